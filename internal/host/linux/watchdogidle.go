package linux

import (
	"errors"
	"time"
)

// errUnstoppable is the result of disarming a timer that cannot be stopped. The timer stays open.
var errUnstoppable = errors.New("the driver was loaded with nowayout, so this machine will reset soon after the daemon exits, unless another daemon starts")

// idleFeedInterval is below the shortest timeout that a device can have.
const idleFeedInterval = 500 * time.Millisecond

// idleTimer feeds a timer that nobody needs and nobody can stop, whatever the event loop does.
type idleTimer struct {
	timer       timer
	stop, ended chan struct{}
}

func keepFeeding(t timer, onError func(error)) *idleTimer {
	idle := &idleTimer{t, make(chan struct{}), make(chan struct{})}
	go func() {
		defer close(idle.ended)
		tick := time.NewTicker(idleFeedInterval)
		defer tick.Stop()
		for failed := false; ; {
			err := t.feed()
			if err != nil && !failed {
				onError(err)
			}
			failed = err != nil
			select {
			case <-idle.stop:
				return
			case <-tick.C:
			}
		}
	}()
	return idle
}

// take ends the feeding and returns the timer, which is still running.
func (i *idleTimer) take() timer {
	close(i.stop)
	<-i.ended
	return i.timer
}

// stopTimer disarms a timer, or keeps it from expiring if that is impossible.
func (w *watchdog) stopTimer(t timer) error {
	err := t.disarm()
	if errors.Is(err, errUnstoppable) {
		w.idle = keepFeeding(t, func(err error) { w.log.Error("cannot feed the watchdog", "device", w.path, "error", err) })
	}
	return err
}

// acquireTimer opens the device, unless it is still open.
func (w *watchdog) acquireTimer(timeout time.Duration) (timer, error) {
	if idle := w.idle; idle != nil {
		w.idle = nil
		return idle.take(), nil
	}
	if err := checkUnopened(w.sysfs, w.path, int(timeout/time.Second)); err != nil {
		return nil, err
	}
	return w.open(w.path)
}
