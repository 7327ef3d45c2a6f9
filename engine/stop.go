package engine

import (
	"fmt"
	"slices"
	"strconv"

	"mainstay/control"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
)

// stopClient marks the update of an ops.Stop that is not a full stop.
const stopClient = "stop"

// requestStop gives the nodes the attribute "shutdown" in one update, so that no resource moves
// from one of them to another.
func (e *Engine) requestStop(id uint64, r ops.Stop) {
	stopping, full, err := e.checkStop(r)
	if err != nil {
		e.emit(Reply{ID: id, Err: err})
		return
	}
	var u replica.Update
	var done ops.Stopped
	now := strconv.FormatInt(e.wall(), 10)
	for _, m := range stopping {
		name := e.nameOf(m)
		done.Nodes = append(done.Nodes, name)
		u.Attributes = append(u.Attributes, stopAttributes(name, now, full)...)
	}
	switch {
	case r.DryRun || len(stopping) == 0 || e.leaving.said:
		e.emit(Reply{ID: id, Body: done})
	case !full && slices.Equal(stopping, []member.NodeID{e.cfg.Self}): // this needs no membership
		e.shutdown()
		e.emit(Reply{ID: id, Body: done})
	default:
		if !full {
			u.Client = stopClient
		}
		e.stops[id] = done
		e.ask(id, u, true)
	}
}

func stopAttributes(node, since string, full bool) []replica.Attribute {
	out := []replica.Attribute{{Node: node, Name: "shutdown", Value: since}}
	if full {
		out = append(out, replica.Attribute{Node: node, Name: control.FullStopAttribute, Value: "1"})
	}
	return out
}

// checkStop returns the members that a request stops, and whether they do so in a full stop.
func (e *Engine) checkStop(r ops.Stop) (stopping []member.NodeID, full bool, err error) {
	named, err := e.nodesToStop(r)
	if err != nil {
		return nil, false, err
	}
	onlySelf := !r.All && slices.Equal(named, []member.NodeID{e.cfg.Self})
	if !onlySelf && (!e.replica.Synced() || e.leaving.said && !r.All) {
		return nil, false, &ops.Problem{Kind: ops.Unavailable, Msg: "this node is joining or leaving the cluster", Remedy: "try again, or run the command on another node"}
	}
	var staying, before []member.NodeID
	for _, m := range e.view.Members {
		if slices.Contains(named, m) {
			stopping = append(stopping, m)
		}
		if !e.isShuttingDown(m) {
			if before = append(before, m); !slices.Contains(named, m) {
				staying = append(staying, m)
			}
		}
	}
	if onlySelf {
		stopping = named
	}
	// An installed Corosync keeps running, and keeps its vote.
	if !r.Force && len(named) < len(e.cfg.Conf.Nodes) && e.replica.Capabilities().OwnQuorum && e.quorum.QuorateWith(before) && !e.quorum.QuorateWith(staying) {
		return nil, false, &ops.Problem{Kind: ops.Unsafe, Msg: fmt.Sprintf("stopping %s would cause a loss of quorum", e.facts().Names(stopping)),
			Remedy: "use --all to stop the whole cluster, or --force to override"}
	}
	full = !onlySelf && len(stopping) == len(e.view.Members)
	if full && !e.replica.Capabilities().FullStop {
		if full = false; !r.Force && (e.selfFence.ResetsWithoutQuorum() || e.facts().FencesWithoutQuorum()) {
			return nil, false, &ops.Problem{Kind: ops.Unsafe, Msg: "some nodes run an older version and would leave early; the others could then fence themselves for lack of quorum",
				Remedy: "finish the upgrade, or set stop-all-resources=true, wait until the resources have stopped, and use --force"}
		}
	}
	return stopping, full, nil
}

// nodesToStop returns the configured nodes that a request names, members or not.
func (e *Engine) nodesToStop(r ops.Stop) ([]member.NodeID, error) {
	if r.All && len(r.Nodes) > 0 {
		return nil, ops.Problemf(ops.Invalid, "specify either all nodes or a list of nodes, not both")
	}
	for _, name := range r.Nodes {
		if _, ok := e.cfg.Conf.ByName(name); !ok {
			return nil, ops.Problemf(ops.NotFound, "%q is not a cluster node", name)
		}
	}
	var named []member.NodeID
	for _, n := range e.cfg.Conf.Nodes {
		if r.All || slices.Contains(r.Nodes, n.Name) || len(r.Nodes) == 0 && n.ID == e.cfg.Self {
			named = append(named, n.ID)
		}
	}
	return named, nil
}

// isShuttingDown reports whether a member was asked to leave, or has said goodbye.
func (e *Engine) isShuttingDown(id member.NodeID) bool {
	value, _ := e.present(e.nameOf(id), "", "shutdown")
	return value != "" && value != "0" || e.facts().IsDown(id)
}

// noteStop reacts to the update of an ops.Stop. A full stop has no deadline after which nodes
// leave anyway: each of its operations has its own timeout.
func (e *Engine) noteStop(u *replica.Update) {
	for _, a := range u.Attributes {
		switch {
		case a.Name == control.FullStopAttribute && !a.Delete:
			e.followFullStop()
			return
		case u.Client == stopClient && a.Node == e.name:
			e.beginLeaving()
		}
	}
}

// followFullStop has this node take part in a full stop that began without it, or removes the
// mark of one that ended while its daemon was down.
func (e *Engine) followFullStop() {
	since, pending := control.FullStop(e.replica.Root())
	_, marked := e.present(e.name, "", control.FullStopAttribute)
	switch {
	case e.leaving.said:
	case pending && (!marked || !e.isShuttingDown(e.cfg.Self)):
		e.submit(replica.Update{Attributes: stopAttributes(e.name, since, true)})
	case !pending && marked:
		e.submit(replica.Update{Attributes: []replica.Attribute{{Node: e.name, Name: control.FullStopAttribute, Delete: true}}})
	}
	if pending && !e.leaving.fullStop {
		e.note(Info, "the whole cluster is being stopped; this node leaves when all resources have stopped")
	}
	e.leaving.fullStop = pending
}
