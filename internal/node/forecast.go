package node

import (
	"sync/atomic"

	"mainstay/engine"
	"mainstay/internal/host"
)

// forecaster makes forecasts beside the loop, one at a time. A loop that planned itself would
// fall silent just when another member has.
func forecaster(h host.Host) func(engine.Foresee) {
	var busy atomic.Bool
	return func(x engine.Foresee) {
		if busy.CompareAndSwap(false, true) {
			go func() {
				defer busy.Store(false)
				h.Inject(x.Plan())
			}()
		}
	}
}

// foresee has a forecast made; on a simulated machine, where that takes no time, at once.
func (l *Loop) foresee(x engine.Foresee) {
	if l.Foresee == nil {
		l.engineIn(x.Plan())
		return
	}
	l.Foresee(x)
}
