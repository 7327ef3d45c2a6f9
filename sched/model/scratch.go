package model

import "mainstay/sched/slab"

// Scratch is the memory for what is needed only while a plan is made. The next plan may use it
// again, so neither a result nor what is remembered of a plan may point into it.
type Scratch struct {
	Resources slab.Slab[Resource]
	Rows      slab.Slab[Candidate]
	Actions   slab.Slab[Action]
	Names     slab.Slab[NamedActions]
	Lists     slab.Slab[*Action]
	Copies    slab.Slab[Copy]
	Edges     slab.Slab[Edge]
	Orderings slab.Slab[Ordering]
}

// Reset prepares for the next plan.
func (s *Scratch) Reset() {
	s.Resources.Reset()
	s.Rows.Reset()
	s.Actions.Reset()
	s.Names.Reset()
	s.Lists.Reset()
	s.Copies.Reset()
	s.Edges.Reset()
	s.Orderings.Reset()
}
