package sched

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/state"
)

// wakingRecords are those records of a node that do not sleep; the actions that those before
// each of them (and behind the last) make are skipped.
type wakingRecords struct {
	list []*state.Record
	skip []int
}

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
	if w := s.i.waking[state.ID()]; w != nil {
		return w.list
	}
	return nil
}

// Turn implements state.Records.
func (s sleepers) Turn(node *cib.Elem, at int) {
	if at == 0 {
		s.i.walked = s.i.waking[node.ID()]
	}
	if w := s.i.walked; w != nil {
		s.i.skip(w.skip[at])
	}
	s.i.judging = s.i.mark()
}

// Judged implements state.Records.
func (s sleepers) Judged(rec *state.Record, r *model.Resource) {
	s.i.noteRecord(rec, r, s.i.made(s.i.judging))
}

// noteRecord notes for which resource a record was judged, and what it made.
func (i *islands) noteRecord(rec *state.Record, r *model.Resource, made int) {
	switch {
	case r == nil:
		i.spoilt = i.spoilt || made > 0
	case r.Uber(true).Turn == 0:
		i.spoilt = true
	default:
		rec.Noted = state.Note{Plan: i.t, Turn: int32(r.Uber(true).Turn - 1), Made: int32(made)}
		if !rec.Calm.Is || rec.Locked {
			i.stir(r)
		}
	}
}
