package authorize

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// FilterState returns the part of a daemon's state that the caller may read. The membership is
// public, but what the nodes run is not.
func (g Grant) FilterState(state *ops.State, now time.Time) *ops.State {
	if g.ReadsAll() {
		return state
	}
	part := *state
	part.Attributes, part.History, part.Fencing, part.Transition = nil, nil, nil, ops.Running{}
	part.Alarms = slices.Clone(part.Alarms)
	for i, a := range part.Alarms { // they name resources and quote agents
		text := a.Kind + " (ACLs hide the details)"
		part.Alarms[i] = ops.Alarm{Kind: a.Kind, Text: text, Since: a.Since, Last: a.Last, Count: a.Count}
	}
	part.Hidden = findHidden(g.root, g.readable(), now)
	return &part
}

// findHidden lists the nodes and resources in a part of the CIB whose state is missing from it, or
// would be derived wrongly. It returns nil if the part gives a true status.
func findHidden(root, part *cib.Elem, now time.Time) *ops.Hidden {
	out := &ops.Hidden{Nodes: []string{}, Resources: []string{}}
	if part == nil {
		return out
	}
	actual, derived := sched.Unpack(sched.Input{CIB: root, Now: now}), sched.Unpack(sched.Input{CIB: part, Now: now})
	nodes := map[string]nodeCondition{}
	for _, n := range actual.Nodes {
		nodes[n.Name] = conditionOf(root, n)
	}
	for _, n := range derived.Nodes {
		if conditionOf(part, n) != nodes[n.Name] {
			out.Nodes = append(out.Nodes, n.Name)
		}
	}
	want, got := describeResources(root, actual), describeResources(part, derived)
	for _, id := range slices.Sorted(maps.Keys(got)) {
		if !slices.Equal(slices.Sorted(slices.Values(got[id])), slices.Sorted(slices.Values(want[id]))) {
			out.Resources = append(out.Resources, id)
		}
	}
	if len(out.Nodes)+len(out.Resources) == 0 && derived.Quorate == actual.Quorate && derived.DC == actual.DC {
		return nil
	}
	return out
}

type nodeCondition struct{ recorded, online, pending, unclean bool }

func conditionOf(root *cib.Elem, n status.Node) nodeCondition {
	return nodeCondition{cib.NodeState(root, n.Name) != nil, n.Online, n.Pending, n.Unclean}
}

// describeResources returns comparable facts about each primitive: its instances, and the nodes
// that have its history.
func describeResources(root *cib.Elem, c *status.Cluster) map[string][]string {
	out := map[string][]string{}
	var visit func(list []*status.Resource)
	visit = func(list []*status.Resource) {
		for _, r := range list {
			if visit(r.Children); r.Kind != status.Primitive {
				continue
			}
			facts := out[baseID(r.ID)]
			if len(r.Places) > 0 || r.Failed {
				facts = append(facts, fmt.Sprint(r.Places, r.Failed, r.Blocked, r.Orphan))
			}
			out[baseID(r.ID)] = facts
		}
	}
	visit(c.WithConnections())
	for state := range root.Child("status").Named("node_state") {
		for entry := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
			if facts, listed := out[baseID(entry.ID())]; listed {
				out[baseID(entry.ID())] = append(facts, state.ID())
			}
		}
	}
	return out
}

// MarkHidden corrects a status that was derived from a filtered CIB, in which a node without a
// readable state looks unclean, and a resource without a readable history looks stopped.
func MarkHidden(c *status.Cluster, state *ops.State) *status.Cluster {
	if state.Hidden == nil {
		return c
	}
	out := *c
	out.DC, out.Quorate, out.Blocked = state.Coordinator, state.Quorum.Quorate, 0
	out.Notes = []status.Note{{Text: hiddenText + "; " + hiddenRemedy}}
	out.Nodes = slices.Clone(c.Nodes)
	for i := range out.Nodes {
		n := &out.Nodes[i]
		if n.IsDC = n.Name == out.DC; n.IsDC {
			out.DCID = n.ID
		}
		if slices.Contains(state.Hidden.Nodes, n.Name) {
			n.Hidden, n.Unclean, n.Pending = true, false, false
			n.Online = slices.ContainsFunc(state.Peers, func(p ops.Node) bool { return p.Name == n.Name && p.Member })
		}
	}
	out.Resources = markResources(c.Resources, state.Hidden.Resources)
	out.Connections = markResources(c.Connections, state.Hidden.Resources)
	return &out
}

func markResources(list []*status.Resource, hidden []string) []*status.Resource {
	out := slices.Clone(list)
	for i := range out {
		r := *out[i]
		r.Children = markResources(r.Children, hidden)
		r.Hidden = slices.Contains(hidden, baseID(r.ID)) ||
			slices.ContainsFunc(r.Children, func(k *status.Resource) bool { return k.Hidden })
		if r.Hidden {
			r.Role, r.Places, r.NodesRunning, r.Pending = status.Unknown, nil, 0, ""
			r.Failed, r.Blocked, r.Orphan = false, false, false
		}
		out[i] = &r
	}
	return out
}

const (
	hiddenText   = "part of the cluster's state is hidden by ACLs"
	hiddenRemedy = "request a role with read access to /cib, including its status section"
)

// NeedState refuses an action that would draw conclusions from hidden state. The state may be nil.
func NeedState(state *ops.State, action string) error {
	if state == nil || state.Hidden == nil {
		return nil
	}
	return deny("cannot "+action+": "+hiddenText, hiddenRemedy)
}
