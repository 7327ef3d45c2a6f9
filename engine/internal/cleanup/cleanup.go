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
}

// Request begins a cleanup. A group, clone or bundle stands for the primitives in it.
func Request(f cluster.Facts, c message.Cleanup) (out effect.List) {
	if !f.Caps.OperationCleanup {
		c.Failure = replica.Failure{}
	}
	out.Add(effect.ReadmitRemote{Node: c.Rsc}) // it may have returned at another address
	config := resolve.AsWritten(f.CIB)
	nodeResources, ids := listNodeResources(f.CIB, config), listHistoryIDs(config, c.Rsc)
	if c.Rsc == "" && len(nodeResources) > 0 {
		ids = listAllHistoryIDs(f.CIB)
	}
	for _, id := range ids {
		one := c
		if one.Rsc = id; slices.Contains(nodeResources, id) {
			out.Add(eraseFailures(f, one))
		} else {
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
	if c.Node == "" || c.Node == f.Name {
		for _, rsc := range listAffected(c, history) {
			out.Add(effect.Executor{In: lrm.Forget{Rsc: rsc, Wall: f.Unix()}})
		}
	}
	for state := range f.CIB.Child("status").Named("node_state") {
		if node := state.Get("uname"); state.Get("remote_node") == "true" && (c.Node == "" || c.Node == node) {
			for _, rsc := range listAffected(c, state.Child("lrm")) {
				out.Add(effect.RemoteExecutor{Node: node, In: lrm.Forget{Rsc: rsc, Wall: f.Unix()}})
			}
		}
	}
	erasure := replica.Erasure{Node: c.Node, Rsc: c.Rsc, FailuresOnly: c.FailuresOnly, FailCounts: true, Failure: c.Failure}
	return append(out, effect.Replica{In: replica.Agreed{Update: replica.Update{Erasures: []replica.Erasure{erasure}}}})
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
	*m = Machine{}
	return out
}
