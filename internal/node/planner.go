package node

import "mainstay/engine"

// Planner runs the scheduler outside the event loop, and injects the results. The loop calls its
// methods, so they must not block.
type Planner interface {
	Compute(engine.Compute)
	CancelPlan()
	Foresee(engine.Foresee)
}

// plan passes an effect to the planner.
func (l *Loop) plan(x engine.Effect) {
	switch x := x.(type) {
	case engine.Compute:
		l.setup.Planner.Compute(x)
	case engine.CancelPlan:
		l.setup.Planner.CancelPlan()
	case engine.Foresee:
		if l.setup.Planner == nil {
			l.engineIn(x.Plan())
		} else {
			l.setup.Planner.Foresee(x)
		}
	}
}
