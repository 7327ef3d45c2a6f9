package background

import (
	"sync/atomic"
	"time"

	"mainstay/engine"
	"mainstay/internal/host"
	"mainstay/internal/node/workqueue"
)

// cancelAfter is how long a plan runs before it can be interrupted. Finishing a short one is
// cheaper than losing the scheduler's caches.
const cancelAfter = 50 * time.Millisecond

// Planner is the node.Planner of a real machine. The engine bounds its queues: it has one
// request of each kind outstanding, and cancelled plans are skipped.
type Planner struct {
	host        host.Host
	background  *Runner
	plans       workqueue.Queue
	queries     workqueue.Queue
	cancels     atomic.Uint64
	forecasting atomic.Bool
}

// NewPlanner returns a Planner that computes on r and injects the results into h.
func NewPlanner(h host.Host, r *Runner) *Planner { return &Planner{host: h, background: r} }

// Compute implements node.Planner.
func (p *Planner) Compute(x engine.Compute) {
	queue, cancels := &p.queries, p.cancels.Load()
	if x.Plan {
		queue = &p.plans
	}
	cancelled := func() bool { return x.Plan && p.cancels.Load() != cancels }
	queue.Add(func() {
		if cancelled() {
			return
		}
		var result engine.Computed
		began := time.Now()
		p.background.Run(func() {
			result = x.Run(func() bool { return cancelled() && time.Since(began) > cancelAfter })
		})
		p.host.Inject(result)
	})
}

// CancelPlan implements node.Planner.
func (p *Planner) CancelPlan() { p.cancels.Add(1) }

// Foresee implements node.Planner. Forecasts are optional, so one is dropped while another runs.
func (p *Planner) Foresee(x engine.Foresee) {
	if !p.forecasting.CompareAndSwap(false, true) {
		return
	}
	go func() {
		defer p.forecasting.Store(false)
		var result engine.Forecast
		p.background.Run(func() { result = x.Plan() })
		p.host.Inject(result)
	}()
}
