package sched

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/state"
)

// sleepers are the records of a plan in which some sleep, and how each of the
// others is taken note of.
type sleepers struct {
	i   *islands
	all state.Records
}

// Of implements state.Records.
func (s sleepers) Of(state *cib.Elem) []*state.Record {
	if !s.i.partial {
		return s.all.Of(state)
	}
	return s.i.waking[state.ID()]
}

// Judged implements state.Records.
func (s sleepers) Judged(rec *state.Record, r *model.Resource) {
	switch {
	case r == nil:
	case r.Uber(true).Turn == 0:
		s.i.spoilt = true
	default:
		rec.Noted = state.Note{Plan: s.i.t, Turn: int32(r.Uber(true).Turn - 1)}
		if !rec.Calm.Is || rec.Locked {
			s.i.stir(r)
		}
	}
}
