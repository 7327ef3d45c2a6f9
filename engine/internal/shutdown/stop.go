package shutdown

import (
	"fmt"
	"slices"
	"strconv"

	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
)

// stopClient marks the update of a stop request that is not a full stop.
const stopClient = "stop"

// Stop is a client's request to stop nodes, with what the other machines know about it.
type Stop struct {
	ops.Stop
	Client   uint64
	Admitted bool // as for Begin
	// QuorateWith reports whether a set of members would have quorum.
	QuorateWith func([]member.NodeID) bool
	// ResetsWithoutQuorum says that a watchdog resets a node which loses quorum.
	ResetsWithoutQuorum bool
}

// RequestStop marks the nodes as shutting down in one update, so that no resource moves from one of
// them to another.
func (m *Machine) RequestStop(f cluster.Facts, r Stop) effect.List {
	stopping, full, err := m.checkStop(f, r)
	if err != nil {
		return effect.List{effect.Reply{ID: r.Client, Err: err}}
	}
	var u replica.Update
	var result ops.Stopped
	for _, id := range stopping {
		result.Nodes = append(result.Nodes, f.NameOf(id))
		u.Attributes = append(u.Attributes, stopAttributes(f.NameOf(id), strconv.FormatInt(f.Unix(), 10), full)...)
	}
	switch {
	case r.DryRun || len(stopping) == 0 || m.SaidGoodbye():
		return effect.List{effect.Reply{ID: r.Client, Body: result}}
	case !full && slices.Equal(stopping, []member.NodeID{f.Self}): // this needs no membership
		return append(m.Begin(f, r.Admitted), effect.Reply{ID: r.Client, Body: result})
	case !full:
		u.Client = stopClient
	}
	return effect.List{effect.SubmitAndReply{ID: r.Client, Update: u, Body: result}}
}

func stopAttributes(node, since string, full bool) []replica.Attribute {
	out := []replica.Attribute{{Node: node, Name: "shutdown", Value: since}}
	if full {
		out = append(out, replica.Attribute{Node: node, Name: control.FullStopAttribute, Value: "1"})
	}
	return out
}

// checkStop returns the members that a request stops, and whether they do so in a full stop.
func (m *Machine) checkStop(f cluster.Facts, r Stop) (stopping []member.NodeID, full bool, err error) {
	named, err := namedNodes(f, r.Stop)
	if err != nil {
		return nil, false, err
	}
	onlySelf := !r.All && slices.Equal(named, []member.NodeID{f.Self})
	if !onlySelf && (!f.Synced || m.SaidGoodbye() && !r.All) {
		return nil, false, &ops.Problem{Kind: ops.Unavailable, Msg: "this node is joining or leaving the cluster", Remedy: "try again, or run the command on another node"}
	}
	var before, after []member.NodeID // the members that stay without the request, and with it
	for _, id := range f.View.Members {
		if slices.Contains(named, id) {
			stopping = append(stopping, id)
		}
		if !isShuttingDown(f, id) {
			if before = append(before, id); !slices.Contains(named, id) {
				after = append(after, id)
			}
		}
	}
	if onlySelf {
		stopping = named
	}
	// An installed Corosync keeps running, and keeps its vote.
	if !r.Force && len(named) < len(f.Conf.Nodes) && f.Caps.OwnQuorum && r.QuorateWith(before) && !r.QuorateWith(after) {
		return nil, false, &ops.Problem{Kind: ops.Unsafe, Msg: fmt.Sprintf("stopping %s would cause a loss of quorum", f.Names(stopping)),
			Remedy: "use --all to stop the whole cluster, or --force to override"}
	}
	full = !onlySelf && len(stopping) == len(f.View.Members)
	if full && !f.Caps.FullStop && !r.Force && (r.ResetsWithoutQuorum || f.FencesWithoutQuorum()) {
		return nil, false, &ops.Problem{Kind: ops.Unsafe, Msg: "some nodes run an older version and would leave early; the others could then fence themselves for lack of quorum",
			Remedy: "finish the upgrade, or set stop-all-resources=true, wait until the resources have stopped, and use --force"}
	}
	return stopping, full && f.Caps.FullStop, nil
}

// namedNodes returns the configured nodes that a request names, members or not.
func namedNodes(f cluster.Facts, r ops.Stop) (named []member.NodeID, err error) {
	if r.All && len(r.Nodes) > 0 {
		return nil, ops.Problemf(ops.Invalid, "specify either all nodes or a list of nodes, not both")
	}
	for _, name := range r.Nodes {
		if _, ok := f.Conf.ByName(name); !ok {
			return nil, ops.Problemf(ops.NotFound, "%q is not a cluster node", name)
		}
	}
	for _, n := range f.Conf.Nodes {
		if r.All || slices.Contains(r.Nodes, n.Name) || len(r.Nodes) == 0 && n.ID == f.Self {
			named = append(named, n.ID)
		}
	}
	return named, nil
}

// isShuttingDown reports whether a member was asked to leave, or has said goodbye.
func isShuttingDown(f cluster.Facts, id member.NodeID) bool {
	value, _ := f.Attribute(f.NameOf(id), "shutdown")
	return value != "" && value != "0" || f.IsDown(id)
}

// Updated reacts to an applied update, if it is that of a stop request.
func (m *Machine) Updated(f cluster.Facts, u *replica.Update) (out effect.List) {
	for _, a := range u.Attributes {
		switch {
		case a.Name == control.FullStopAttribute && !a.Delete:
			return append(out, m.FollowFullStop(f)...)
		case u.Client == stopClient && a.Node == f.Name:
			out.Add(m.beginDraining(f)...)
		}
	}
	return out
}

// FollowFullStop has this node take part in a full stop that began without it, or removes the
// mark of one that ended while its daemon was down.
func (m *Machine) FollowFullStop(f cluster.Facts) (out effect.List) {
	since, pending := control.FullStop(f.CIB)
	_, marked := f.Attribute(f.Name, control.FullStopAttribute)
	switch {
	case m.SaidGoodbye():
	case pending && (!marked || !isShuttingDown(f, f.Self)):
		out.Add(effect.Submit{Update: replica.Update{Attributes: stopAttributes(f.Name, since, true)}})
	case !pending && marked:
		out.Add(effect.Submit{Update: replica.Update{Attributes: []replica.Attribute{{Node: f.Name, Name: control.FullStopAttribute, Delete: true}}}})
	}
	if pending && !m.inFullStop {
		out.Add(effect.NewLog(effect.Info, "the whole cluster is being stopped; this node leaves when all resources have stopped"))
	}
	m.inFullStop = pending
	return out
}
