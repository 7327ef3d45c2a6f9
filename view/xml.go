package view

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/status"
)

// apiVersion is the version of Pacemaker's output schema that the XML keeps to
// (/usr/share/pacemaker/api/api-result.rng); pcs checks it against that.
const apiVersion = "2.25"

// Reply is what surrounds every XML answer: the command that was asked, and
// how it ended.
type Reply struct {
	Request string   // "crm_mon --output-as=xml"
	Code    int      // exit code
	Message string   // its name: "OK"
	Errors  []string // what went wrong
}

// XML is the cluster's state as crm_mon --output-as=xml writes it. Without
// chosen sections everything is in it.
func XML(f *Frame, opt Options, r Reply) string {
	if opt.Sections == nil {
		opt.Sections = AllSections()
	}
	titles := listTitles(opt)
	opt.Inactive = opt.Inactive || !opt.Listed
	s := newScreen(f, opt)
	s.asXML = true
	kids := []*cib.Elem{s.xmlSummary()} // nil, if nothing of it was chosen
	if opt.has(Nodes) {
		kids = append(kids, s.xmlNodes())
	}
	if opt.has(Resources) && (opt.Inactive || !opt.GroupByNode) {
		kids = append(kids, s.xmlResources())
	}
	if opt.has(Attributes) {
		kids = append(kids, s.xmlAttributes())
	}
	if opt.has(Operations) || opt.has(Failcounts) {
		kids = append(kids, s.xmlHistory())
	}
	if opt.has(Failures) {
		kids = append(kids, s.xmlFailures())
	}
	if opt.has(FencingFailures) || opt.has(FencingPendings) || opt.has(FencingSuccesses) {
		kids = append(kids, s.xmlFencing())
	}
	if opt.has(Tickets) {
		kids = append(kids, s.xmlTickets())
	}
	if opt.has(Bans) {
		kids = append(kids, s.xmlBans())
	}
	if opt.Listed {
		for i, k := range kids {
			if title := titles[k.Name()]; title != "" {
				kids[i] = counted(elem("list", "name", title).WithKids(k.Kids()))
			}
		}
	}
	return XMLReply(r, kids...)
}

// counted has a list, and the lists in it, tell how many there are.
func counted(e *cib.Elem) *cib.Elem {
	kids := slices.Clone(e.Kids())
	for i, k := range kids {
		if k.Name() == "node" || k.Name() == "resource_history" && len(k.Kids()) > 0 {
			kids[i] = counted(k)
		}
	}
	return e.WithKids(kids).With("count", itoa(len(kids)))
}

// listTitles are what sections are called as lists.
func listTitles(opt Options) map[string]string {
	resources := "active resources"
	switch {
	case opt.Inactive && opt.GroupByNode:
		resources = "inactive resources"
	case opt.Inactive:
		resources = "full list of resources"
	}
	history := "migration summary"
	if opt.has(Operations) {
		history = "operations"
	}
	return map[string]string{"summary": "cluster summary", "nodes": "nodes", "resources": resources, "node_attributes": "node attributes",
		"node_history": history, "failures": "failed resource actions", "fence_history": "fencing history", "tickets": "tickets", "bans": "negative location constraints"}
}

// AllSections is what XML shows when nothing is chosen.
func AllSections() map[Section]bool {
	all := map[Section]bool{}
	for _, s := range []Section{Attributes, Bans, Counts, DC, Failcounts, Failures, FencingFailures, FencingPendings, FencingSuccesses,
		MaintMode, Nodes, Operations, ClusterOptions, Resources, Stack, Tickets, Times} {
		all[s] = true
	}
	return all
}

// XMLReply wraps elements into a <pacemaker-result>; nil ones are left out.
func XMLReply(r Reply, kids ...*cib.Elem) string {
	state := elem("status", "code", itoa(r.Code), "message", orElse(r.Message, "OK"))
	if len(r.Errors) > 0 {
		var list []*cib.Elem
		for _, e := range r.Errors {
			list = append(list, cib.New("error").WithText(e))
		}
		state = state.WithKids([]*cib.Elem{elem("errors").WithKids(list)})
	}
	kids = slices.DeleteFunc(append(slices.Clone(kids), state), func(e *cib.Elem) bool { return e == nil })
	return elem("pacemaker-result", "api-version", apiVersion, "request", r.Request).WithKids(kids).String()
}

// elem makes an element from names and values.
func elem(name string, kv ...string) *cib.Elem {
	attrs := make([]cib.Attr, 0, len(kv)/2)
	for i := 0; i+1 < len(kv); i += 2 {
		attrs = append(attrs, cib.Attr{Name: kv[i], Value: kv[i+1]})
	}
	return cib.New(name, attrs...)
}

// yes writes a boolean.
func yes(b bool) string { return strconv.FormatBool(b) }

// xmlSummary is <summary>.
func (s *screen) xmlSummary() *cib.Elem {
	c := s.c
	var kids []*cib.Elem
	if s.opt.has(Stack) {
		kids = append(kids, elem("stack", "type", orElse(c.Stack, "unknown")))
	}
	if s.opt.has(DC) {
		if c.DC == "" {
			kids = append(kids, elem("current_dc", "present", "false"))
		} else {
			kids = append(kids, elem("current_dc", "present", "true", "version", c.DCVersion, "name", c.DC, "id", c.DCID,
				"with_quorum", yes(c.Quorate), "mixed_version", yes(mixed(c))))
		}
	}
	if s.opt.has(Times) {
		kids = append(kids, elem("last_update", "time", s.stamp(s.f.Now)),
			elem("last_change", "time", c.LastChange, "user", c.LastChangeUser, "client", c.LastChangeTool, "origin", c.LastChangeNode))
	}
	if s.opt.has(Counts) {
		kids = append(kids, elem("nodes_configured", "number", itoa(c.NodesConfigured)),
			elem("resources_configured", "number", itoa(c.Instances), "disabled", itoa(c.Disabled), "blocked", itoa(c.Blocked)))
	}
	if s.opt.has(ClusterOptions) {
		kids = append(kids, elem("cluster_options", "stonith-enabled", yes(c.FencingEnabled), "symmetric-cluster", yes(c.Symmetric),
			"no-quorum-policy", quorumPolicy(c.NoQuorumPolicy), "maintenance-mode", yes(c.Maintenance), "stop-all-resources", yes(c.StopAll),
			"stonith-timeout-ms", s.millisOption(option.FencingTimeout),
			"priority-fencing-delay-ms", s.millisOption(option.PriorityFencingDelay)))
	}
	return orNone("summary", kids)
}

// quorumPolicy is the name that Pacemaker's schema of answers has for what a partition without quorum does.
func quorumPolicy(name string) string {
	if name == "fence" {
		return "suicide"
	}
	return orElse(name, "stop")
}

// millisOption reads a cluster option that is a time span, in milliseconds.
func (s *screen) millisOption(key option.Duration) string {
	return strconv.FormatInt(key.Get(cib.Options(s.f.CIB, s.f.Now)).Milliseconds(), 10)
}

// xmlNodes is <nodes>.
func (s *screen) xmlNodes() *cib.Elem {
	var kids []*cib.Elem
	for _, n := range s.nodes() {
		e := elem("node", "name", n.Name, "id", n.ID, "online", yes(n.Online), "standby", yes(n.Standby), "standby_onfail", yes(n.StandbyOnFail),
			"maintenance", yes(n.Maintenance), "pending", yes(n.Pending), "unclean", yes(n.Unclean), "health", orElse(n.Health, "green"))
		if n.Online && n.Kind == status.Member {
			e = e.With("feature_set", orElse(n.FeatureSet, "<3.15.1"))
		}
		e = e.With("shutdown", yes(n.Shutdown)).With("expected_up", yes(n.ExpectedUp)).With("is_dc", yes(n.IsDC)).
			With("resources_running", itoa(n.Running)).With("type", either(n.Kind == status.Member, "member", "remote"))
		if n.Kind == status.Guest {
			e = e.With("id_as_resource", n.Container)
		}
		if s.opt.GroupByNode {
			var list []*cib.Elem
			for _, r := range s.runningOn(n.Name) {
				list = append(list, s.xmlPrimitive(r))
			}
			e = e.WithKids(list)
		}
		kids = append(kids, e)
	}
	return elem("nodes").WithKids(kids)
}

// xmlResources is <resources>.
func (s *screen) xmlResources() *cib.Elem {
	var kids []*cib.Elem
	some := false
	for _, r := range s.all(true) {
		some = some || !(s.opt.GroupByNode && s.fullyActive(r)) && (!r.Orphan || s.active(r)) && (s.opt.GroupByNode || s.visible(r))
		if !s.listed(r) || r.Kind == status.Bundle && !slices.ContainsFunc(r.Children, s.visible) {
			continue
		}
		kids = append(kids, s.xmlResource(r))
	}
	if !some || len(kids) == 0 && !s.opt.Inactive { // else the list is there, also if none of it was asked for
		return nil
	}
	return elem("resources").WithKids(kids)
}

// withNewAttributes adds the attributes that Pacemaker 2.1.6 introduced to a resource's element.
func (s *screen) withNewAttributes(e *cib.Elem, r *status.Resource) *cib.Elem {
	if !s.opt.NewAttributes {
		return e
	}
	if r.Description != "" {
		e = e.With("description", r.Description)
	}
	return e.With("maintenance", yes(r.Maintenance))
}

// xmlResource is a resource of any kind.
func (s *screen) xmlResource(r *status.Resource) *cib.Elem {
	switch r.Kind {
	case status.Group:
		e := elem("group", "id", r.ID, "number_resources", itoa(len(r.Children)), "managed", yes(r.Managed), "disabled", yes(r.Disabled))
		return s.withNewAttributes(e, r).WithKids(s.xmlChildren(r))
	case status.Clone:
		e := elem("clone", "id", r.ID, "multi_state", yes(r.Promotable), "unique", yes(r.Unique), "managed", yes(r.Managed),
			"disabled", yes(r.Disabled), "failed", yes(r.Failed), "failure_ignored", yes(r.FailIgnored))
		if r.TargetRole != "" {
			e = e.With("target_role", s.target(r))
		}
		return s.withNewAttributes(e, r).WithKids(s.xmlChildren(r))
	case status.Bundle:
		e := elem("bundle", "id", r.ID, "type", orElse(r.BundleType, "podman"), "image", r.Image, "unique", yes(r.Unique),
			"managed", yes(r.Managed), "failed", yes(r.Failed))
		var reps []*cib.Elem
		for i, k := range r.Children {
			if !s.picked(k) || !s.visible(k) {
				continue
			}
			reps = append(reps, elem("replica", "id", itoa(i)).WithKids(s.xmlChildren(k)))
		}
		return s.withNewAttributes(e, r).WithKids(reps)
	}
	return s.xmlPrimitive(r)
}

func (s *screen) xmlChildren(r *status.Resource) []*cib.Elem {
	var kids []*cib.Elem
	for _, k := range r.Children {
		gone := r.Kind == status.Clone && (k.Orphan && !s.active(k) && !s.asXML || !s.visible(k))
		idle := (r.Kind == status.Group || k.Kind == status.Group) && !s.opt.Inactive && !s.active(k)
		if gone || idle || !s.picked(k) && !s.instanceOf(r) {
			continue
		}
		kids = append(kids, s.xmlResource(k))
	}
	return kids
}

// xmlPrimitive is <resource>.
func (s *screen) xmlPrimitive(r *status.Resource) *cib.Elem {
	role := string(r.Role)
	if changing(r.Pending) {
		role = r.Pending
	}
	e := elem("resource", "id", r.ID, "resource_agent", r.Agent, "role", role)
	if r.TargetRole != "" {
		e = e.With("target_role", s.target(r))
	}
	for _, a := range [][2]string{
		{"active", yes(s.active(r))}, {"orphaned", yes(r.Orphan)}, {"blocked", yes(r.Blocked)}, {"managed", yes(r.Managed)},
		{"failed", yes(r.Failed)}, {"failure_ignored", yes(r.FailIgnored)}, {"nodes_running_on", itoa(len(r.Places))},
	} {
		e = e.With(a[0], a[1])
	}
	if r.Pending != "" && !changing(r.Pending) {
		e = e.With("pending", r.Pending)
	}
	if r.LockedTo != "" {
		e = e.With("locked_to", r.LockedTo)
	}
	var places []*cib.Elem
	for _, p := range r.Places {
		cached := "true"
		if n := s.where[p.Node]; n != nil && !n.Online {
			cached = "false"
		}
		places = append(places, elem("node", "name", p.Node, "id", p.NodeID, "cached", cached))
	}
	return s.withNewAttributes(e, r).WithKids(places)
}

// xmlAttributes is <node_attributes>.
func (s *screen) xmlAttributes() *cib.Elem {
	var kids []*cib.Elem
	for _, n := range s.nodes() {
		list := s.attributesOf(n)
		if len(list) == 0 || !n.Online {
			continue
		}
		var attrs []*cib.Elem
		for _, a := range list {
			e := elem("attribute", "name", a.Name, "value", a.Value)
			if a.Expected != "" {
				e = e.With("expected", a.Expected)
			}
			attrs = append(attrs, e)
		}
		kids = append(kids, elem("node", "name", n.Name).WithKids(attrs))
	}
	return orNone("node_attributes", kids)
}

// orNone makes an element, or nil if it would be empty.
func orNone(name string, kids []*cib.Elem) *cib.Elem {
	if len(kids) == 0 {
		return nil
	}
	return elem(name).WithKids(kids)
}

// xmlHistory is <node_history>; only fail counts if operations were not chosen.
func (s *screen) xmlHistory() *cib.Elem {
	list := s.failedBefore()
	if s.opt.has(Operations) {
		list = s.operated()
	}
	if len(list) == 0 && !s.anyOnline() {
		return nil
	}
	var kids []*cib.Elem
	for _, h := range list {
		e := elem("node", "name", h.Node)
		for _, r := range h.Resources {
			e = e.Append(s.xmlResourceHistory(h.Node, r))
		}
		kids = append(kids, e)
	}
	return elem("node_history").WithKids(kids)
}

func (s *screen) xmlResourceHistory(node string, r ResourceHistory) *cib.Elem {
	fc := s.failCount(node, r.ID)
	e := elem("resource_history", "id", s.unnumbered(r.ID), "orphan", yes(r.Orphan), "migration-threshold", s.threshold(r.ID, fc))
	if fc != nil && fc.Count > 0 {
		e = e.With("fail-count", itoa(fc.Count))
		if fc.LastFailure > 0 {
			e = e.With("last-failure", s.stampUnix(fc.LastFailure))
		}
	}
	if !s.opt.has(Operations) {
		return e
	}
	var ops []*cib.Elem
	for _, o := range r.Operations {
		op := elem("operation_history", "call", itoa(o.Call), "task", o.Task, "rc", itoa(o.RC), "rc_text", agent.Code(o.RC).String())
		if o.IntervalMS > 0 {
			op = op.With("interval", itoa(o.IntervalMS)+"ms")
		}
		timing := s.opt.Timing || !s.opt.Listed
		if timing && o.LastChange > 0 {
			op = op.With("last-rc-change", s.stampUnix(o.LastChange))
		}
		if timing && o.timed {
			op = op.With("exec-time", itoa(o.ExecMS)+"ms").With("queue-time", itoa(o.QueueMS)+"ms")
		}
		ops = append(ops, op)
	}
	return e.WithKids(ops)
}

// xmlFailures is <failures>.
func (s *screen) xmlFailures() *cib.Elem {
	var kids []*cib.Elem
	for i := range s.c.Failures {
		f := &s.c.Failures[i]
		if !s.failureShown(f) {
			continue
		}
		reason := f.ExitReason
		if f.Unreasoned {
			reason = "none"
		}
		e := elem("failure", "op_key", f.Key, "node", f.Node, "exitstatus", f.RCText, "exitreason", reason,
			"exitcode", itoa(f.RC), "call", itoa(f.CallID), "status", f.StatusText)
		if f.LastChange > 0 {
			e = e.With("last-rc-change", isoStamp(time.Unix(f.LastChange, 0).In(s.location()))).With("queued", itoa(f.QueueMS)).
				With("exec", itoa(f.ExecMS)).With("interval", itoa(f.IntervalMS)).With("task", f.Task)
		}
		kids = append(kids, e)
	}
	return orNone("failures", kids)
}

// isoStamp writes a moment as Pacemaker's XML does: "2023-11-14 22:13:20Z".
func isoStamp(t time.Time) string { return strings.Replace(t.Format(time.RFC3339), "T", " ", 1) }

// xmlFencing is <fence_history>.
func (s *screen) xmlFencing() *cib.Elem {
	var kids []*cib.Elem
	for _, f := range s.f.Fencing {
		if !s.shows(f.Target) {
			continue
		}
		e := elem("fence_event", "status", string(f.State))
		if f.ExitReason != "" {
			e = e.With("exit-reason", f.ExitReason)
		}
		if f.Delegate != "" {
			e = e.With("delegate", f.Delegate)
		}
		e = e.With("action", f.Action).With("target", f.Target).With("client", f.Client).With("origin", f.Origin)
		if !f.Completed.IsZero() {
			e = e.With("completed", isoStamp(f.Completed.In(s.location())))
		}
		kids = append(kids, e)
	}
	return orNone("fence_history", kids)
}

// xmlTickets is <tickets>.
func (s *screen) xmlTickets() *cib.Elem {
	var kids []*cib.Elem
	for _, t := range Hashed(s.c.Tickets, ticketID) {
		e := elem("ticket", "id", t.ID, "status", either(t.Granted, "granted", "revoked"), "standby", yes(t.Standby))
		if at := s.ticketTime(t.LastGranted); at != "" {
			e = e.With("last-granted", at)
		}
		kids = append(kids, e)
	}
	return orNone("tickets", kids)
}

// xmlBans is <bans>.
func (s *screen) xmlBans() *cib.Elem {
	var kids []*cib.Elem
	for _, b := range s.shownBans() {
		kids = append(kids, elem("ban", "id", b.ID, "resource", b.Resource, "node", b.Node, "weight", score(b.Score),
			"promoted-only", yes(b.PromotedOnly), "master_only", yes(b.PromotedOnly)))
	}
	return orNone("bans", kids)
}

// XMLState is the state within an answer of crm_simulate: nodes and resources
// below an element of a given name.
func XMLState(name string, f *Frame, opt Options) *cib.Elem {
	opt.Inactive = true
	s := newScreen(f, opt)
	s.asXML = opt.AsMon
	kids := []*cib.Elem{s.xmlNodes()}
	if e := s.xmlResources(); e != nil {
		kids = append(kids, e)
	}
	if s.opt.has(Attributes) {
		if e := s.xmlAttributes(); e != nil {
			kids = append(kids, e)
		}
	}
	if s.opt.has(Failcounts) {
		if e := s.xmlHistory(); e != nil {
			kids = append(kids, e)
		}
	}
	if s.opt.has(Failures) {
		if e := s.xmlFailures(); len(e.Kids()) > 0 {
			kids = append(kids, e)
		}
	}
	return elem(name).WithKids(kids)
}
