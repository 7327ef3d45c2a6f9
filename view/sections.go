package view

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/status"
)

// attributes is the block of node attributes.
func (s *screen) attributes() {
	if !s.opt.has(Attributes) {
		return
	}
	opened := false
	for _, n := range s.nodes() {
		list := s.attributesOf(n)
		if len(list) == 0 || !n.Online {
			continue
		}
		if !opened {
			s.out.gap()
			s.out.open("Node Attributes")
			opened = true
		}
		s.out.openNode(s.nodeName(n))
		for _, a := range list {
			s.out.entry(fmt.Sprintf("%-32s\t: %-10s", a.Name, a.Value)+expectation(a), htmlAttribute(a)...)
		}
		s.out.close()
	}
	if opened {
		s.out.close()
	}
}

// sortedAttributes returns the attributes that are worth showing, by name.
func sortedAttributes(list []status.Attribute) []status.Attribute {
	var out []status.Attribute
	for _, a := range list {
		if !hiddenAttribute(a.Name) {
			out = append(out, a)
		}
	}
	sort.SliceStable(out, func(i, j int) bool { return out[i].Name < out[j].Name })
	return out
}

// attributesOf are a node's attributes that are worth showing, with what they should be.
func (s *screen) attributesOf(n *status.Node) []status.Attribute {
	if s.asked == nil {
		s.asked = askers(s.f.CIB)
	}
	out := sortedAttributes(n.Attributes)
	for i := range out {
		for _, a := range s.asked {
			if a.name == out[i].Name && s.isOn(a.resource, n.Name) {
				out[i].Expected = a.expected
				break
			}
		}
	}
	return out
}

// isOn tells whether an instance of a configured resource is active on a node.
func (s *screen) isOn(id, node string) bool {
	return slices.ContainsFunc(s.c.Resources, func(top *status.Resource) bool {
		return anyOf(top, func(r *status.Resource) bool {
			return r.BaseID == id && slices.ContainsFunc(r.Places, func(p status.Place) bool { return p.Node == node })
		})
	})
}

// asker is a resource that tells in an attribute how many hosts its node reaches, with what that
// should be: so much for each host.
type asker struct{ resource, name, expected string }

func askers(root *cib.Elem) []asker {
	out := []asker{}
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if t := e.Get("type"); e.Name() != "primitive" || t != "ping" && t != "pingd" {
			return true
		}
		has := map[string]string{}
		(&cib.Facts{}).MergeValues(has, e, "instance_attributes", "")
		each, _ := strconv.Atoi(orElse(has["multiplier"], "1"))
		if hosts := strings.Fields(has["host_list"]); len(hosts) > 0 {
			out = append(out, asker{e.ID(), orElse(has["name"], "pingd"), itoa(each * len(hosts))})
		}
		return true
	})
	return out
}

// hiddenAttribute tells whether an attribute is shown in another block, or is
// the cluster's own business.
func hiddenAttribute(name string) bool {
	for _, p := range []string{"fail-count-", "last-failure-", "shutdown", "terminate", "standby", "#"} {
		if strings.HasPrefix(name, p) {
			return true
		}
	}
	return false
}

// expectation is the remark on a connectivity attribute below what it should be.
func expectation(a status.Attribute) string {
	has, _ := strconv.Atoi(a.Value) // what is no number reaches nobody
	wanted, _ := strconv.Atoi(a.Expected)
	switch {
	case a.Expected == "" || has >= wanted:
		return ""
	case has <= 0:
		return "\t: Connectivity is lost"
	}
	return "\t: Connectivity is degraded (Expected=" + a.Expected + ")"
}

// failures is the block of failed operations.
func (s *screen) failures() {
	opened := false
	for i := range s.c.Failures {
		f := &s.c.Failures[i]
		if !s.failureShown(f) {
			continue
		}
		if !opened {
			s.out.gap()
			s.out.open("Failed Resource Actions")
			opened = true
		}
		if s.opt.Detail {
			s.out.item(s.failureDetail(f))
		} else {
			s.out.item(s.failure(f))
		}
	}
	if opened {
		s.out.close()
	}
}

// failureShown tells whether a failure is worth a line. Where a probe found no agent the
// resource just cannot run, and what a lost node did is past.
func (s *screen) failureShown(f *status.Failure) bool {
	n := s.where[f.Node]
	return s.shows(f.Node) && (s.only == nil || s.only.ids[f.Resource]) && (s.simulated() || !unfit(f) && (n == nil || n.Online))
}

// failure tells a failed operation in a sentence.
func (s *screen) failure(f *status.Failure) string {
	text := f.Resource + " "
	if f.IntervalMS > 0 {
		text += millis(f.IntervalMS) + "-interval "
	}
	task := f.Task
	if task == "monitor" && f.IntervalMS == 0 {
		task = "probe"
	}
	text += task + " on " + f.Node
	switch {
	case f.Status == 0:
		text += " returned '" + f.RCText + "'"
	case f.StatusText == "Timed Out" || f.Status > 0:
		text += " could not be executed (" + f.StatusText + ")"
	default:
		text += " is pending"
	}
	if f.ExitReason != "" {
		text = insertReason(text, f)
	}
	if f.LastChange > 0 {
		text += " at " + s.stampUnix(f.LastChange)
		if f.ExecMS > 0 {
			text += " after " + millis(f.ExecMS)
		}
	}
	return text
}

// insertReason adds what the agent said.
func insertReason(text string, f *status.Failure) string {
	if f.Status == 0 {
		return text + " (" + f.ExitReason + ")"
	}
	return strings.TrimSuffix(text, ")") + ": " + f.ExitReason + ")"
}

// failureDetail tells a failed operation with all its fields.
func (s *screen) failureDetail(f *status.Failure) string {
	text := fmt.Sprintf("%s on %s '%s' (%d): call=%d, status='%s'", f.Key, f.Node, f.RCText, f.RC, f.CallID, f.StatusText)
	if f.ExitReason != "" {
		text += ", exitreason='" + f.ExitReason + "'"
	}
	if f.LastChange > 0 {
		text += fmt.Sprintf(", last-rc-change='%s', queued=%dms, exec=%dms", s.stampUnix(f.LastChange), f.QueueMS, f.ExecMS)
	}
	return text
}

// millis writes a span of milliseconds as operators say it: 20ms, 2s, 1m30s.
func millis(ms int) string {
	if ms <= 0 {
		return "0s"
	}
	var b strings.Builder
	d := time.Duration(ms) * time.Millisecond
	for _, u := range []struct {
		name string
		size time.Duration
	}{{"d", 24 * time.Hour}, {"h", time.Hour}, {"m", time.Minute}} {
		if d >= u.size {
			fmt.Fprintf(&b, "%d%s", d/u.size, u.name)
			d %= u.size
		}
	}
	switch {
	case d == 0:
	case d%time.Second == 0:
		fmt.Fprintf(&b, "%ds", d/time.Second)
	case b.Len() == 0 && d < time.Second:
		fmt.Fprintf(&b, "%dms", d/time.Millisecond)
	default:
		fmt.Fprintf(&b, "%d.%03ds", d/time.Second, d%time.Second/time.Millisecond)
	}
	return b.String()
}

// tickets is the block of site tickets.
func (s *screen) tickets() {
	if len(s.c.Tickets) == 0 {
		return
	}
	s.out.gap()
	s.out.open("Tickets")
	defer s.out.close()
	for _, t := range Hashed(s.c.Tickets, ticketID) {
		text := either(t.Granted, "granted", "revoked")
		if t.Standby {
			text += " [standby]"
		}
		if at := s.ticketTime(t.LastGranted); at != "" {
			text += ` last-granted="` + at + `"`
		}
		s.out.entry(t.ID+": "+text, &tag{text: t.ID + ":\t" + text})
	}
}

// Hashed puts tickets in the order in which the peer tells them, that of its hash table, so that
// who compares texts finds no difference. The table holds seven before it grows; more stay as they are.
func Hashed[T any](list []T, id func(T) string) []T { return hashed(list, id, 5381, 33) }

// HashedParameters is Hashed for parameters, which the peer's tables mix otherwise.
func HashedParameters[T any](list []T, name func(T) string) []T {
	return hashed(list, func(x T) string { return strings.ToLower(name(x)) }, 0, 31)
}

// hashed is the order of a hash table whose function begins with start and multiplies by factor.
func hashed[T any](list []T, id func(T) string, start, factor uint32) []T {
	const slots, prime = 8, 7
	if len(list) >= slots {
		return list
	}
	var table [slots]*T
	for i := range list {
		h := start
		for _, c := range []byte(id(list[i])) {
			h = h*factor + uint32(c)
		}
		at := h * 11 % prime
		for step := uint32(1); table[at] != nil; step++ {
			at = (at + step) % slots
		}
		table[at] = &list[i]
	}
	var out []T
	for _, t := range table {
		if t != nil {
			out = append(out, *t)
		}
	}
	return out
}

func ticketID(t status.Ticket) string { return t.ID }

// ticketTime reads when a ticket was granted: Unix seconds, or a text as it is.
func (s *screen) ticketTime(text string) string {
	var sec int64
	if _, err := fmt.Sscanf(text, "%d", &sec); err == nil && fmt.Sprint(sec) == text {
		if sec <= 0 {
			return ""
		}
		return s.stampUnix(sec)
	}
	return text
}

// bans is the block of constraints that keep a resource off a node.
func (s *screen) bans() {
	opened := false
	for _, b := range s.shownBans() {
		if !opened {
			s.out.gap()
			s.out.open("Negative Location Constraints")
			opened = true
		}
		s.out.item(b.ID + "\tprevents " + b.Resource + " from running" + either(b.PromotedOnly, " in Promoted role", "") + " on " + s.banned(b.Node))
	}
	if opened {
		s.out.close()
	}
}

// shownBans are the bans that are worth a line, in the peer's order: the last first, but the
// nodes of a rule that holds where one of its expressions does as they come.
func (s *screen) shownBans() []status.Ban {
	out := slices.DeleteFunc(slices.Clone(s.c.Bans), func(b status.Ban) bool {
		return !strings.HasPrefix(b.ID, s.opt.BanPrefix) || s.only != nil && !s.only.parts[s.find(b.Resource)]
	})
	for i := 0; i < len(out); {
		j := i + 1
		for j < len(out) && out[j].ID == out[i].ID && out[j].Resource == out[i].Resource {
			j++
		}
		if s.anyHolds(out[i].ID) {
			slices.Reverse(out[i:j])
		}
		i = j
	}
	return out
}

// anyHolds tells whether an id is that of a rule for which one expression that holds is enough.
func (s *screen) anyHolds(id string) bool {
	for c := range s.f.CIB.Path("configuration", "constraints").Named("rsc_location") {
		if c.ChildID("rule", id).Get("boolean-op") == "or" {
			return true
		}
	}
	return false
}

// banned is the node of a ban, with its id if details are wanted.
func (s *screen) banned(node string) string {
	if n := s.where[node]; n != nil {
		return s.nodeName(n)
	}
	return node
}

// notes is the block on why things are as they are.
func (s *screen) notes() {
	if !s.opt.has(Notes) || len(s.c.Notes) == 0 {
		return
	}
	s.out.gap()
	s.out.open("Notes")
	defer s.out.close()
	for _, n := range s.c.Notes {
		if n.About == "" {
			s.out.item(n.Text)
			continue
		}
		s.out.item(n.About + ": " + n.Text)
	}
}

// connections is the block on votes, links and alarms.
func (s *screen) connections() {
	if !s.opt.has(Connections) {
		return
	}
	if q := s.f.Quorum; q != nil {
		s.out.gap()
		s.out.open("Quorum")
		text := fmt.Sprintf("%d of %d votes, %d needed: %s", q.Votes, q.Expected, q.Needed, either(q.Quorate, "quorate", "NOT quorate"))
		if q.Why != "" {
			text += " (" + q.Why + ")"
		}
		s.out.item(text)
		s.out.close()
	}
	if len(s.f.Links) > 0 {
		s.out.gap()
		s.out.open("Links")
		for _, l := range s.f.Links {
			s.out.item(linkLine(l))
		}
		if s.f.Silence > 0 {
			s.out.item("a node is declared lost after " + s.f.Silence.String() + " without a response")
		}
		s.out.close()
	}
	if len(s.f.Alarms) > 0 {
		s.out.gap()
		s.out.open("Alarms")
		for _, a := range s.f.Alarms {
			s.out.item(a)
		}
		s.out.close()
	}
}

// linkLine tells how one link does.
func linkLine(l Link) string {
	if !l.Up {
		return fmt.Sprintf("%s link %d: DOWN", l.Node, l.Link)
	}
	text := fmt.Sprintf("%s link %d: up", l.Node, l.Link)
	if l.RTT > 0 {
		text += ", round trip " + l.RTT.Round(10*time.Microsecond).String()
	}
	if l.Loss > 0 {
		text += fmt.Sprintf(", %.1f %% lost", 100*l.Loss)
	}
	return text
}

// score writes a score for machines: a plain number.
func score(n int) string {
	if n > cib.Infinity {
		n = cib.Infinity
	}
	return itoa(n)
}
