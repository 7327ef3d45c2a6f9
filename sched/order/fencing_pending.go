package order

import "mainstay/sched/model"

// blockRestartsBeforeFencing keeps a restart from activating a resource on a node that a fence device
// may be about to take down. The resource stops, and the next plan places it elsewhere.
//
// The agenda cannot decide this: only the orderings show which active resources must restart, and
// an unrunnable start would stop the others too.
func (p *Solver) blockRestartsBeforeFencing() {
	for again := true; again; {
		again = false
		for _, a := range p.agenda.Acts {
			if activatesBeforeFencing(a) {
				a.Runnable, again = false, true
				p.blockDependents(a)
				p.update(a)
				p.changed(a)
			}
		}
		if again {
			p.updateAll()
		}
	}
}

func activatesBeforeFencing(a *model.Action) bool {
	return a.Node != nil && a.Node.FencingPending && a.Runnable && !a.Optional && !a.Pseudo &&
		(a.Task == "start" || a.Task == "promote")
}
