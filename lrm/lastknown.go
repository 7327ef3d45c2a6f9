package lrm

import (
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
