package node

import (
	"sync/atomic"
	"time"

	"mainstay/engine"
	"mainstay/internal/host"
)

// Planner runs the scheduler outside the event loop, and injects the results. The loop calls its
// methods, so they must not block.
type Planner interface {
	Compute(engine.Compute)
	CancelPlan()
	Foresee(engine.Foresee)
}

// cancelAfter is how long a plan runs before it can be interrupted. Finishing a short one is
// cheaper than losing the scheduler's caches.
const cancelAfter = 50 * time.Millisecond

// backgroundPlanner is the Planner of a real machine. The engine bounds its queues: it has one
// request of each kind outstanding, and cancelled plans are skipped.
type backgroundPlanner struct {
	host        host.Host
	background  *background
	plans       chores
	queries     chores
	cancels     atomic.Uint64
	forecasting atomic.Bool
}

// Compute implements Planner.
func (p *backgroundPlanner) Compute(x engine.Compute) {
	queue, cancels := &p.queries, p.cancels.Load()
	if x.Plan {
		queue = &p.plans
	}
	cancelled := func() bool { return x.Plan && p.cancels.Load() != cancels }
	queue.do(func() {
		if cancelled() {
			return
		}
		var result engine.Computed
		began := time.Now()
		p.background.run(func() {
			result = x.Run(func() bool { return cancelled() && time.Since(began) > cancelAfter })
		})
		p.host.Inject(result)
	})
}

// CancelPlan implements Planner.
func (p *backgroundPlanner) CancelPlan() { p.cancels.Add(1) }

// Foresee implements Planner. Forecasts are optional, so one is dropped while another runs.
func (p *backgroundPlanner) Foresee(x engine.Foresee) {
	if !p.forecasting.CompareAndSwap(false, true) {
		return
	}
	go func() {
		defer p.forecasting.Store(false)
		var result engine.Forecast
		p.background.run(func() { result = x.Plan() })
		p.host.Inject(result)
	}()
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
