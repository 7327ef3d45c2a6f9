package insight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/fence"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// Survival works out what each member's death would cost now. The node's state tells the
// votes; without it the death costs no quorum. Names in only leave the other members out.
func Survival(in sched.Input, node *ops.State, pace *Pace, only ...string) ops.Survival {
	out := ops.Survival{Version: cib.VersionOf(in.CIB).String(), At: in.Now, Nodes: []ops.NodeLoss{}}
	devices := fence.FromCIB(in.CIB).At(in.Now.Unix(), nil)
	planner := new(sched.Planner) // most is the same for each node
	before := planner.Unpack(in)
	for _, n := range before.Nodes {
		if !n.Online || n.Kind != status.Member || n.Unclean || len(only) > 0 && !slices.Contains(only, n.Name) {
			continue
		}
		loss := ops.NodeLoss{Node: n.Name, Level: LevelOf(nil)}
		for _, d := range devices.UsableFor(n.Name) {
			if loss.Fence == "" && devices.Enabled {
				loss.Fence = d.ID
			}
		}
		after := in
		after.CIB = Lose(in.CIB, n.Name)
		quorate := staysQuorate(node, n.Name)
		if !quorate {
			after.CIB = after.CIB.With("have-quorum", "0")
		}
		loss.Outages = pace.Outages(before, n.Name, planner.Schedule(after))
		loss.Level = LevelOf(loss.Outages)
		for i := range loss.Outages {
			loss.Outages[i].Why = whyAway(loss.Outages[i], quorate, devices.Enabled && loss.Fence == "")
		}
		loss.Sentence = lossSentence(loss.Outages)
		out.Nodes = append(out.Nodes, loss)
	}
	slices.SortFunc(out.Nodes, func(a, b ops.NodeLoss) int { return strings.Compare(a.Node, b.Node) })
	return out
}

// LevelOf grades outages: down if something stays away.
func LevelOf(list []ops.Outage) ops.Level {
	if slices.ContainsFunc(list, func(o ops.Outage) bool { return o.ForGood }) {
		return ops.LevelDown
	}
	return ops.LevelOK
}

// whyAway says why a service does not come back after a node's death.
func whyAway(o ops.Outage, quorate, unfenced bool) string {
	switch {
	case !o.ForGood:
		return ""
	case !quorate:
		return "the remaining nodes have no quorum"
	case unfenced:
		return "no fence device can fence the node, and resources cannot be recovered until it is fenced"
	case o.Why != "":
		return o.Why
	}
	return "no other node is eligible to run it"
}

// Lose is the document when a node has just vanished.
func Lose(root *cib.Elem, node string) *cib.Elem {
	return withState(root, node, func(e *cib.Elem) *cib.Elem {
		return e.With("in_ccm", "false").With("crmd", "offline").With("join", "down").With("expected", "member")
	})
}

// Off is the document when a node that vanished is confirmed off.
func Off(root *cib.Elem, node string) *cib.Elem {
	return withState(root, node, func(e *cib.Elem) *cib.Elem {
		e = e.With("in_ccm", "false").With("crmd", "offline").With("join", "down").With("expected", "down")
		return e.Drop(func(k *cib.Elem) bool { return k.Name() == "lrm" || k.Name() == "transient_attributes" })
	})
}

// Return is the document when a node has joined, with nothing running on it.
func Return(root *cib.Elem, node string) *cib.Elem {
	return withState(Off(root, node), node, func(e *cib.Elem) *cib.Elem {
		return e.With("in_ccm", "true").With("crmd", "online").With("join", "member").With("expected", "member")
	})
}

// withState changes what the status section has of a node.
func withState(root *cib.Elem, node string, change func(*cib.Elem) *cib.Elem) *cib.Elem {
	section := root.Child("status")
	if section == nil {
		section = cib.New("status")
	}
	kids := slices.Clone(section.Kids())
	for i, e := range kids {
		if e.Name() == "node_state" && e.Get("uname") == node {
			kids[i] = change(e)
			return root.Put(section.WithKids(kids))
		}
	}
	for n := range root.Path("configuration", "nodes").Named("node") { // it was never seen
		if n.Get("uname") == node {
			kids = append(kids, change(cib.New("node_state", cib.Attr{Name: "id", Value: n.ID()}, cib.Attr{Name: "uname", Value: node})))
		}
	}
	return root.Put(section.WithKids(kids))
}

// staysQuorate tells whether the others have quorum when a node dies.
func staysQuorate(s *ops.State, name string) bool {
	if s == nil || s.Quorum.Needed == 0 {
		return true
	}
	left := s.Quorum.Votes
	for _, p := range s.Peers {
		for _, v := range s.Quorum.Voters {
			if p.Name == name && v.Node == p.ID {
				left -= v.Votes
			}
		}
	}
	return left >= s.Quorum.Needed
}

// lossSentence sums outages up: "db stays down; vip is down for about 1.1 s, then recovers".
func lossSentence(list []ops.Outage) string {
	var gone []string
	var brief []ops.Outage
	for _, o := range list {
		if o.ForGood {
			gone = append(gone, o.Service)
		} else {
			brief = append(brief, o)
		}
	}
	var parts []string
	if len(gone) > 0 {
		parts = append(parts, few(gone)+stays(len(gone)))
	}
	switch len(brief) {
	case 0:
	case 1:
		parts = append(parts, fmt.Sprintf("%s is down for about %s, then recovers", brief[0].Service, Seconds(brief[0].Seconds)))
	default:
		timed := each(brief, func(o ops.Outage) string { return fmt.Sprintf("%s (about %s)", o.Service, Seconds(o.Seconds)) })
		parts = append(parts, few(timed)+" go down, then recover")
	}
	return cmp.Or(strings.Join(parts, "; "), "no resource goes down")
}

func stays(n int) string {
	if n == 1 {
		return " stays down"
	}
	return " stay down"
}

// Seconds writes a time as people say it.
func Seconds(s float64) string {
	if s < 1 {
		return fmt.Sprintf("%.2g s", s)
	}
	return fmt.Sprintf("%.1f s", s)
}

// shownAtOnce is how many things a sentence names.
const shownAtOnce = 3

// few names some of a list, and counts the rest.
func few(list []string) string {
	if more := len(list) - shownAtOnce; more > 0 {
		return strings.Join(list[:shownAtOnce], ", ") + fmt.Sprintf(" and %d more", more)
	}
	if n := len(list); n > 1 {
		return strings.Join(list[:n-1], ", ") + " and " + list[n-1]
	}
	return strings.Join(list, "")
}
