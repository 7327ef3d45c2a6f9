// Package cleanup deletes operation history and fail counts at an operator's request.
//
// The node that gets the request resolves it to primitives, and multicasts one message.Cleanup for
// each. All members apply it at the same position of the agreed order, and the DC then probes again.
//
//	requested ──► sent ──► applied
//	     ▲          └──► missed, if the membership was not synced
//	     └──────────────────┘
//
// Invariants:
//
//   - A cleanup affects only the named resource and its members.
//   - A request never deletes the record that a remote node's connection, or a guest's machine, is running.
//     That node would count as lost, and its resources would be started elsewhere.
//   - A resource that may be active keeps its last known state until a probe replaces it. The exception
//     is a deleted resource on a node that is present: nothing would probe it, or start it elsewhere.
//   - A cleanup that no member applied is sent again.
package cleanup

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/internal/pure/evidence"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/replica"
)

// retryDelay gives the recovery from the loss of a member a head start, because a cleanup aborts it.
const retryDelay = time.Second

// Machine holds this node's missed cleanups. The zero value is ready for use.
type Machine struct {
	missed  []message.Cleanup
	retryAt time.Duration // 0 if there are none

	configured primitives
}

// Request begins a cleanup. A group, clone or bundle stands for the primitives in it.
func Request(f cluster.Facts, c message.Cleanup) (out effect.List) {
	if !f.Caps.OperationCleanup {
		c.Failure = replica.Failure{}
	}
	out.Add(effect.ReadmitRemote{Node: c.Rsc}) // it may have returned at another address
	config := resolve.AsWritten(f.CIB)
	nodeResources, ids := listNodeResources(f.CIB, config), evidence.HistoryIDs(config, c.Rsc)
	if c.Rsc == "" && len(nodeResources) > 0 {
		ids = listAllHistoryIDs(f.CIB)
	}
	for _, id := range ids {
		one := c
		if one.Rsc = id; slices.Contains(nodeResources, id) {
			out.Add(eraseFailures(f, one))
		} else {
			out.Add(send(f, one)...)
		}
	}
	return out
}

// send multicasts a cleanup. Older members erase whatever it names, so for them it must not name an
// absent node on which resources may be active.
func send(f cluster.Facts, c message.Cleanup) (out effect.List) {
	states := slices.Collect(f.CIB.Child("status").Named("node_state"))
	mustStay := func(s *cib.Elem) bool { return evidence.IsAbsent(f.CIB, s) && affectsActive(c, s) }
	if f.Caps.KeptHistory || !slices.ContainsFunc(states, mustStay) {
		return effect.List{effect.Multicast{Message: message.Message{Cleanup: &c}}}
	}
	for _, state := range states {
		one := c
		if one.Node = state.Get("uname"); !mustStay(state) && (c.Node == "" || c.Node == one.Node) {
			out.Add(effect.Multicast{Message: message.Message{Cleanup: &one}})
		}
	}
	return out
}

// eraseFailures deletes a resource's failures and keeps the rest of its history.
func eraseFailures(f cluster.Facts, c message.Cleanup) effect.Effect {
	var u replica.Update
	for state := range f.CIB.Child("status").Named("node_state") {
		if node := state.Get("uname"); c.Node == "" || c.Node == node {
			u.Erasures = append(u.Erasures, replica.Erasure{Node: node, Rsc: c.Rsc, Ops: []string{c.Rsc + "_last_failure_0"}, FailCounts: true, Failure: c.Failure})
		}
	}
	return effect.Submit{Update: u}
}

// Delivered applies the cleanup of any member. history is that of this node's executor.
func (m *Machine) Delivered(f cluster.Facts, from member.NodeID, c message.Cleanup, history *cib.Elem) (out effect.List) {
	if !f.Synced {
		if from == f.Self && !slices.Contains(m.missed, c) {
			m.missed, m.retryAt = append(m.missed, c), f.Now+retryDelay
		}
		return nil
	}
	isConfigured := m.configured.lookup(f.CIB)
	forget := func(rsc string) lrm.Forget {
		return lrm.Forget{Rsc: rsc, Wall: f.Unix(), KeepState: f.Caps.KeptHistory && isConfigured(rsc)}
	}
	if c.Node == "" || c.Node == f.Name {
		for _, rsc := range listAffected(c, history) {
			out.Add(effect.Executor{In: forget(rsc)})
		}
	}
	var u replica.Update
	for state := range f.CIB.Child("status").Named("node_state") {
		node := state.Get("uname")
		if c.Node != "" && c.Node != node {
			continue
		}
		for _, rsc := range listAffected(c, state.Child("lrm")) {
			if state.Get("remote_node") == "true" {
				out.Add(effect.RemoteExecutor{Node: node, In: forget(rsc)})
			}
			if f.Caps.KeptHistory && !isConfigured(rsc) && !evidence.IsAbsent(f.CIB, state) {
				u.Erasures = append(u.Erasures, replica.Erasure{Node: node, Rsc: rsc})
			}
		}
	}
	u.Erasures = append(u.Erasures, replica.Erasure{Node: c.Node, Rsc: c.Rsc, FailuresOnly: c.FailuresOnly,
		FailCounts: true, Failure: c.Failure, KeepState: true})
	return append(out, effect.Replica{In: replica.Agreed{Update: u}})
}

// Wake is when Tick must be called, or 0.
func (m *Machine) Wake() time.Duration { return m.retryAt }

// Tick requests the missed cleanups again, if that is due.
func (m *Machine) Tick(f cluster.Facts) (out effect.List) {
	if f.Now < m.retryAt {
		return nil
	}
	for _, c := range m.missed {
		out.Add(Request(f, c)...)
	}
	m.missed, m.retryAt = nil, 0
	return out
}
