package remotes

import (
	"maps"
	"slices"
	"strconv"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/internal/pure/evidence"
	"mainstay/journal"
	"mainstay/lrm"
	"mainstay/replica"
)

// recordHistory puts a node into the CIB as it reports itself: online, with its history, and with no
// need to be fenced.
func (m *Machine) recordHistory(f cluster.Facts, in Up, isNew bool) (out effect.List) {
	old := f.RemoteState(in.Node)
	recorded, attributes, history := old.Child("lrm"), old.Child("transient_attributes"), in.LRM
	var restore []cib.Edit
	if missing := in.Inherited.FindMissing(f.CIB, in.Node); missing != nil {
		restore = []cib.Edit{modifyState(cib.RemoteState(in.Node).Append(missing))}
	}
	if in.Journal.AsksPeers() {
		if isAccountedFor(old) { // otherwise the node keeps asking
			recall := journal.Recall(history, recorded.Child("lrm_resources"), in.Journal, journal.Config{CIB: f.CIB, Node: in.Node, Now: f.Wall})
			out.Add(effect.RemoteExecutor{Node: in.Node, In: recall})
		}
		history = journal.Merge(history, recorded)
	} else if isNew && !in.Journal.NeedsProbes() && len(history.Child("lrm_resources").Kids()) == 0 {
		attributes, restore = nil, nil // it has just booted, so they and their fail counts are outdated
	}
	if resources := history.Child("lrm_resources"); recorded == nil && resources != nil {
		// The members have lost their status, and may have migrated a resource there before. The
		// node forgets its inactive resources, so that they are probed.
		history = history.Put(resources.Drop(func(r *cib.Elem) bool {
			inactive := !replica.Holds(r) && !awaitsStop(r)
			if inactive {
				out.Add(effect.RemoteExecutor{Node: in.Node, In: lrm.Forget{Rsc: r.ID(), Wall: f.Unix()}})
			}
			return inactive
		}))
	}
	if in.Again {
		history = withOrderedStarts(history, recorded)
	}
	state := cib.RemoteState(in.Node).With("in_ccm", "true").With("crmd", "online").With("join", "member").
		With("expected", "member").With("node_fenced", "0").Append(replica.KeepLocks(history, recorded))
	if state = markHistoryLost(state, old, in.Journal); attributes != nil {
		state = state.Append(attributes)
	}
	if old.Get(cib.ConnectionLost) != "" {
		state = state.With(cib.ConnectionLost, "")
	}
	if start := m.connections[in.Node].start; isNew && start != nil && start.Op == "start" && !in.Leaving {
		out.Add(Readmit(f, in.Node)...) // it is back before the DC's next poll, and must not be drained
	}
	out.Add(effect.FlushResults{}) // the node's earlier results must not overwrite this history
	if !isSameState(old, state) {
		out.Add(replaceState(old, state, restore...))
	}
	if isGuest := cib.NodeMaker(f.CIB.Path("configuration", "resources"), in.Node).ID() != in.Node; !isGuest {
		out.Add(effect.RemoteArming{Node: in.Node, Arming: in.Arming, NewConnection: isNew})
		m.update(in.Node, func(c *connection) { c.starting = false })
		m.listing.add(in.Node, f.Now)
	}
	return out
}

// awaitsStop reports whether a resource's history ends with a failed operation other than a probe.
// The resource may not be running, but only a stop releases what it has left behind.
func awaitsStop(r *cib.Elem) bool {
	failure := r.ChildID("lrm_rsc_op", r.ID()+"_last_failure_0")
	if failure == nil || failure.Get("operation") == "monitor" && failure.Get("interval") == "0" {
		return false
	}
	callID := func(op *cib.Elem) int {
		id, _ := strconv.Atoi(op.Get("call-id")) // a record without one counts as the oldest
		return id
	}
	return callID(failure) >= callID(r.ChildID("lrm_rsc_op", r.ID()+"_last_0"))
}

// withOrderedStarts adds to a reported history the starts that the CIB has as ordered, and that have not
// reached the node yet. Without them it would seem to have booted, and they would start elsewhere too.
func withOrderedStarts(reported, recorded *cib.Elem) *cib.Elem {
	resources := reported.Child("lrm_resources")
	for r := range recorded.Child("lrm_resources").Named("lrm_resource") {
		if last := r.ChildID("lrm_rsc_op", r.ID()+"_last_0"); control.IsOrdered(last) && resources.ChildID("lrm_resource", r.ID()) == nil {
			resources = resources.Append(r.WithKids([]*cib.Elem{last}))
		}
	}
	return reported.Put(resources)
}

// markHistoryLost updates cib.HistoryLost in the new state of a remote node. The value counts the
// losses, so that the DC notices each one and stops waiting for its orders.
func markHistoryLost(state, old *cib.Elem, s journal.State) *cib.Elem {
	losses, _ := strconv.Atoi(old.Get(cib.HistoryLost)) // 0 if it is not set
	switch {
	case s.AsksPeers():
		return state.With(cib.HistoryLost, strconv.Itoa(losses+1)).With(cib.HistoryUnknown, map[bool]string{true: "0", false: "1"}[isAccountedFor(old)])
	case s.NeedsProbes():
		return state.With(cib.HistoryLost, strconv.Itoa(max(losses, 1)))
	case losses > 0:
		return state.With(cib.HistoryLost, "0").With(cib.HistoryUnknown, "0")
	}
	return state
}

// isAccountedFor reports whether the state of a remote node tells what may run there.
func isAccountedFor(state *cib.Elem) bool {
	fencedAt, _ := strconv.Atoi(state.Get("node_fenced")) // 0 if it is not set
	return fencedAt > 0 || state.Child("lrm") != nil && state.Get(cib.HistoryUnknown) != "1"
}

// isSameState reports whether a new node_state adds nothing to the old one, whatever the order of its
// records. That is usual when a connection moves or a membership begins.
func isSameState(old, next *cib.Elem) bool {
	if slices.ContainsFunc(next.Attrs(), func(a cib.Attr) bool { return old.Get(a.Name) != a.Value }) || len(old.Kids()) != len(next.Kids()) {
		return false
	}
	records := func(state *cib.Elem) map[[16]byte]bool {
		set := map[[16]byte]bool{}
		for r := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
			for _, op := range r.Kids() {
				set[cib.Hash(op)] = true
			}
		}
		return set
	}
	return maps.Equal(records(old), records(next))
}

// replaceState replaces a node's history and status. Its transient attributes are deleted if next has
// none; otherwise they are left alone, because agents may be changing them.
func replaceState(old, next *cib.Elem, more ...cib.Edit) effect.Effect {
	const attributes = "transient_attributes"
	path := "/cib/status/node_state[@id='" + next.ID() + "']/"
	edits := []cib.Edit{{Op: cib.OpDelete, XPath: path + "lrm"}}
	if next.Child(attributes) == nil && old.Child(attributes) != nil {
		edits = append(edits, cib.Edit{Op: cib.OpDelete, XPath: path + attributes})
	}
	next = next.Drop(func(k *cib.Elem) bool { return k.Name() == attributes })
	return submitEdits(slices.Concat(edits, []cib.Edit{modifyState(next)}, more))
}

func modifyState(state *cib.Elem) cib.Edit {
	// Without the enclosing section, the edit would search every history for the element.
	return cib.Edit{Op: cib.OpModify, Scope: "status", Elem: cib.New("status").Append(state)}
}

func submitEdits(edits []cib.Edit) effect.Effect {
	return effect.Submit{Update: replica.Update{Edits: replica.WireEdits(edits)}}
}

// RecordFencing stores when a node was fenced, if it is a remote node. After a restart of all members,
// only the configuration knows of it.
func RecordFencing(f cluster.Facts, node string) effect.List {
	old := f.RemoteState(node)
	if old == nil && f.CIB.Path("configuration", "nodes").ChildID("node", node).Get("type") != "remote" {
		return nil
	}
	if isDeleted(f, node) {
		return remove(f, node)
	}
	return effect.List{replaceState(old, cib.RemoteState(node).With("node_fenced", strconv.FormatInt(f.Unix(), 10)))}
}

// RemoveIfDeleted removes a node from the CIB if the resource that defined it no longer exists.
// A remote node on which resources may be active stays until it has been fenced.
func RemoveIfDeleted(f cluster.Facts, node string) effect.List {
	if !isDeleted(f, node) {
		return nil
	}
	mayBeActive := len(evidence.Active(f.RemoteState(node))) > 0
	if mayBeActive && isListed(f, node) && option.FencingEnabled.Get(cib.Options(f.CIB, f.Wall)) {
		return nil
	}
	return remove(f, node)
}

func isDeleted(f cluster.Facts, node string) bool {
	return f.RemoteState(node) != nil && cib.NodeMaker(f.CIB.Path("configuration", "resources"), node) == nil
}

func isListed(f cluster.Facts, node string) bool {
	return f.CIB.Path("configuration", "nodes").ChildID("node", node) != nil
}

func remove(f cluster.Facts, node string) effect.List {
	edits := []cib.Edit{{Op: cib.OpDelete, Scope: "status", Elem: cib.New("node_state", cib.Attr{Name: "id", Value: node})}}
	if isListed(f, node) {
		edits = append(edits, cib.Edit{Op: cib.OpDelete, Scope: "nodes", Elem: cib.New("node", cib.Attr{Name: "id", Value: node})})
	}
	return effect.List{submitEdits(edits)}
}
