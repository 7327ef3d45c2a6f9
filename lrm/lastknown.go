package lrm

import (
	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/pure/evidence"
)

// lastKnown returns what a cleanup leaves of the history. It reads the records as the CIB has them,
// pending ones included, so that the members come to the same result.
func (r *resource) lastKnown() []record {
	ops := make([]*cib.Elem, len(r.history))
	for i, h := range r.history {
		ops[i] = h.elem
	}
	history := r.elem().WithKids(ops)
	switch reduced := evidence.Reduce(history); reduced {
	case nil:
		return nil
	case history:
		return r.history
	default:
		op := reduced.Kids()[0]
		return []record{{id: op.ID(), op: op.Get("operation"), elem: op}}
	}
}

func (h record) isLastKnown() bool { return h.elem.Get(evidence.LastKnown) != "" }

// withLastKnown keeps a pending probe from hiding the state that it is about to verify.
func (h record) withLastKnown() record {
	if state := h.before.Get(evidence.LastKnown); state != "" && h.op == "monitor" {
		h.elem = h.elem.With(evidence.LastKnown, state)
	}
	return h
}

// eraseRecurring drops the record of a cancelled operation. If that has found the resource running
// again after "not running", the failure goes too, because it would now be the latest result.
func (m *Machine) eraseRecurring(r *resource, id string) {
	i, found := r.find(id)
	if !found {
		return
	}
	monitor := r.history[i]
	m.erase(r, func(h record) bool {
		isRefuted := r.foundActive(monitor) && h.code() == agent.NotRunning && callID(h.elem) == callID(monitor.elem)
		return h.id == id || isRefuted
	})
}
