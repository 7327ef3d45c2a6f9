package replica

import (
	"slices"

	"mainstay/cib"
	"mainstay/member"
)

// A restarted daemon has an empty status section, although its resources still run. If it forms a
// membership alone before it finds its peers, it must not present that emptiness as the truth:
// rules on pingd would move resources, and missing promotion scores would demote them.

// restart is what a replica knows about the previous daemon of this boot.
type restart struct {
	isolated bool // it has neither synced with a peer nor held the mandate
	unknown  bool // the previous daemon saved no attributes, as releases before version 9 do not
}

// blind reports whether only the peers know this node's attributes. The node then keeps joining as
// a fresh member, whose attributes every release leaves as they are.
func (r *Replica) blind() bool { return r.restart.unknown && r.isolated() }

func (r *Replica) isolated() bool {
	return r.restart.isolated && (r.phase != synced || len(r.view.Members) == 1 && !r.claimed)
}

// OwnAttributes returns this node's <transient_attributes>, nil if it has none. known is false
// while the status section cannot be trusted to have them.
func (r *Replica) OwnAttributes() (attributes *cib.Elem, known bool) {
	state := r.root.Child("status").ChildID("node_state", r.cfg.Self.String())
	return state.Child("transient_attributes"), r.phase == synced && !r.blind()
}

// resubmitAttributes repeats what was set while the node was blind, because the CIB that has it
// is about to be replaced. Sent before the head, it is applied before anything is scheduled.
func (r *Replica) resubmitAttributes() []Effect {
	if !r.blind() {
		return nil
	}
	var u Update
	own, _ := r.OwnAttributes()
	for set := range own.Named("instance_attributes") {
		for nv := range set.Named("nvpair") {
			u.Attributes = append(u.Attributes, Attribute{Node: r.cfg.Name, Set: set.ID(), Name: nv.Get("name"), Value: nv.Get("value")})
		}
	}
	if len(u.Attributes) == 0 {
		return nil
	}
	return r.submit(Submit{Update: u})
}

// restoreAttributes gives a restarted member its saved attributes if the CIB has no record of the
// node, because the daemon that provided the CIB was restarted too.
func (r *Replica) restoreAttributes(ns *cib.Elem, h *Head) *cib.Elem {
	if !r.caps.ReplicatedAttributes || !h.Fresh || !h.SameBoot || ns.Get("expected") != "" {
		return ns
	}
	return r.graft(ns, "transient_attributes", h.Attributes)
}

// completeHistory keeps what the CIB recorded of a member that may have lost part of its history,
// so that the membership's first transition is already planned with it. A node that is down was
// fenced or has shut down cleanly, and needs no record.
func (r *Replica) completeHistory(ns, recorded *cib.Elem, down bool, h *Head) *cib.Elem {
	if !r.caps.HistoryRecall {
		return ns
	}
	if h.AsksHistory && r.cfg.MergeHistory != nil {
		ns = ns.Put(r.cfg.MergeHistory(ns.Child("lrm"), recorded))
	}
	switch {
	case !h.HistoryLost:
		return ns.Without(cib.HistoryLost).Without(cib.HistoryUnknown)
	case down:
		ns = ns.Without(cib.HistoryUnknown)
	case h.AsksHistory && (recorded == nil || r.hasUnreportedStart(h.Name)):
		ns = set(ns, cib.HistoryUnknown, "1")
	}
	return set(ns, cib.HistoryLost, "1")
}

// hasUnreportedStart reports whether any member knows of a start that the record of a node lacks.
func (r *Replica) hasUnreportedStart(node string) bool {
	knows := func(m member.NodeID) bool { return slices.Contains(r.heads[m].Starting, node) }
	return r.caps.KeptHistory && slices.ContainsFunc(r.view.Members, knows)
}
