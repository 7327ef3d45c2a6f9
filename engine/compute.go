package engine

import "mainstay/control"

// Compute is an effect, with Config.AsyncPlanning: it asks for Run to be called outside the event
// loop, and for the result to be fed back.
type Compute struct {
	// Plan marks the DC's plans. Their runs must not overlap, and should not wait for other runs.
	Plan bool
	run  func(cancelled func() bool) Computed
}

// CancelPlan is an effect: the result of the last Compute with Plan is no longer needed.
type CancelPlan struct{}

// Computed is an input: the result of a Compute.
type Computed struct{ apply func() }

func (Compute) effect()    {}
func (CancelPlan) effect() {}
func (Computed) input()    {}

// Run calls the scheduler; any goroutine may call it. A plan ends early if cancelled is not nil
// and reports true, which it may do only after a CancelPlan.
func (x Compute) Run(cancelled func() bool) Computed { return x.run(cancelled) }

func (e *Engine) computePlan(x control.Compute) {
	e.emit(Compute{Plan: true, run: func(cancelled func() bool) Computed {
		result := x.Run(cancelled)
		return Computed{func() { e.controlIn(result) }}
	}})
}

// compute has work done outside the event loop, and apply called with its result inside.
// work must not touch the engine.
func compute[T any](e *Engine, work func() T, apply func(T)) {
	if !e.cfg.AsyncPlanning {
		apply(work())
		return
	}
	e.emit(Compute{run: func(func() bool) Computed {
		result := work()
		return Computed{func() { apply(result) }}
	}})
}
