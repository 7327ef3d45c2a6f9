package sched

import (
	"slices"
	"weak"

	"mainstay/sched/model"
	"mainstay/status"
)

// Schedule plans the transition from the present state to the wanted one.
func Schedule(in Input) *Result {
	s := new(Planner)
	s.begin(in)
	return s.all(in)
}

// Unpack only works out the state of the cluster.
func Unpack(in Input) *status.Cluster { return new(Planner).Unpack(in) }

// Planner schedules again and again and keeps, from one call to the next, what
// it unpacked from those parts of the information base that did not change. The
// tree is immutable, so that an element that is the same pointer has the same
// content: what is kept is kept by element (see setting.Memory). It is for one caller at a
// time; the zero value is ready. Its results are those of Schedule and Unpack, but for
// the numbers of the actions.
type Planner struct {
	memory memory
	kept   *trace // of the last plan, if something may sleep in the next

	scratch weak.Pointer[model.Scratch] // plans come in bursts; at rest the garbage collector may have it
}

// newPlan begins a plan in the memory of the one before.
func (s *Planner) newPlan(in Input) *planner {
	scratch := s.scratch.Value()
	if scratch == nil {
		scratch = new(model.Scratch)
		s.scratch = weak.Make(scratch)
	}
	scratch.Reset()
	return newPlan(in, &s.memory, scratch)
}

// begin prepares for a call.
func (s *Planner) begin(in Input) {
	s.memory.settings.Begin(in.CIB.Child("configuration"))
	s.memory.archive.Begin()
}

// Schedule plans the transition from the present state to the wanted one. What
// the result holds is not changed by later calls, and shared with their results.
func (s *Planner) Schedule(in Input) *Result {
	s.begin(in)
	if !plain(in.Options) {
		return s.all(in)
	}
	var res *Result
	if s.kept != nil && s.kept.holds(in) {
		if res, s.kept = follow(s.newPlan(in), s.kept); s.kept != nil {
			return res
		}
	}
	res, s.kept = remember(s.newPlan(in))
	return res
}

// all plans everything.
func (s *Planner) all(in Input) *Result {
	p := s.newPlan(in)
	p.unpack()
	res := p.finish()
	return p.revise(res, p.suggest(res))
}

// Unpack only works out the state of the cluster.
func (s *Planner) Unpack(in Input) *status.Cluster {
	s.begin(in)
	p := s.newPlan(in)
	p.unpack()
	c := p.display.Status()
	p.display.Resources(c)
	for e := range p.Conf.Child("constraints").Named("rsc_location") {
		p.binder.Read(e)
	}
	c.Bans = p.binder.Bans
	slices.Reverse(c.Bans)
	return c
}
