package node

import (
	"fmt"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/ops"
)

// guard feeds the machine's watchdog from the loop: a loop that is stuck does not.
type guard struct {
	asked     time.Duration // as armed; see engine.WatchdogAsked
	extension time.Duration // likewise; see engine.WatchdogExtension
	wanted    time.Duration // the timeout that the engine asked for
	stakes    bool          // see engine.Watchdog
	timeout   time.Duration // of the device
	armed     bool
	every     time.Duration
	next      time.Duration // when it wants food
	hurt      bool          // it is known that it cannot be armed
}

// feedings is how often it is fed in the time of its timeout.
const feedings = 4

// MaxFeedInterval is the longest interval between two watchdog resets while a stall tolerance is
// in force. A stall may begin at the end of the interval.
const MaxFeedInterval = 500 * time.Millisecond

// SurvivedPause is the longest pause after which a daemon feeds a watchdog with this timeout in
// time. It must first wait for the token's next round.
func SurvivedPause(timeout time.Duration, c *conf.Config) time.Duration {
	return timeout - c.Watchdog.Pretimeout - MaxFeedInterval - c.Totem.Token*2/3
}

// prepareWatchdog arms the watchdog of a node that starts, or tells why it cannot run.
func (l *Loop) prepareWatchdog() error {
	if err := l.engine.CheckWatchdog(); err != nil {
		return err
	}
	return l.armWatchdog()
}

func (l *Loop) armWatchdog() error {
	l.guard.asked, l.guard.extension = l.engine.WatchdogAsked(), l.engine.WatchdogExtension()
	if l.guard.asked == 0 {
		if l.guard.armed {
			l.host.Disarm()
		}
		l.guard = guard{}
		return nil
	}
	w := l.engine.Watchdog(l.host.Now())
	if l.guard.wanted, l.guard.stakes = w.Timeout, w.Stakes; w.Err != nil {
		return w.Err
	}
	if err := l.engine.CheckWatchdog(); err != nil {
		return err
	}
	timeout, err := l.host.Arm(w.Timeout, w.Pretimeout, l.guard.asked > 0)
	if err != nil {
		return err
	}
	l.guard.armed, l.guard.every, l.guard.next = true, timeout/feedings, l.host.Now()
	if l.guard.timeout = timeout; l.guard.extension > 0 {
		l.guard.every = min(l.guard.every, MaxFeedInterval)
	}
	return nil
}

// watchdog feeds the watchdog if the node may live; where it cannot be armed the
// node leaves, for the others would count on it.
func (l *Loop) watchdog() {
	if l.exit != "" {
		return
	}
	if l.timeoutChanged() || l.engine.WatchdogAsked() != l.guard.asked || l.engine.WatchdogExtension() != l.guard.extension {
		if err := l.armWatchdog(); err == nil {
			l.engineIn(engine.WatchdogArmed{For: max(l.guard.asked, 0), Extension: l.guard.extension, Timeout: l.guard.timeout})
		} else if !l.guard.hurt {
			l.guard.hurt = true
			l.log.Error("cannot arm the watchdog; this node is leaving the cluster", "error", err)
			l.engineIn(engine.RaiseAlarm{Alarm: ops.Alarm{Kind: "watchdog", Source: l.setup.node(), Text: err.Error(), Remedy: "fix the watchdog error, then start the node again"}})
			l.engineIn(engine.Shutdown{})
		}
	}
	now := l.host.Now()
	if !l.guard.armed || l.guard.next > now && !l.starved {
		return // a starved one is fed as soon as it may be
	}
	l.guard.next = now + l.guard.every
	switch w := l.engine.Watchdog(now); {
	case w.Live:
		l.host.Feed(w.Stakes)
		l.hungry(false, w)
	case w.Inherited:
		l.host.Feed(false) // it stays abandoned
	case w.Overdue:
		l.host.Panic("the watchdog was not fed in time; other nodes may already have recovered this node's resources", true)
	default:
		l.hungry(true, w)
	}
}

// wouldMissFeeding reports whether the watchdog is due and may not be fed. The engine renews its
// lease only in a step, and nothing else makes it take one in an idle cluster of one node.
func (l *Loop) wouldMissFeeding(now time.Duration) bool {
	return l.guard.armed && l.guard.next <= now && !l.engine.Watchdog(now).Live
}

// timeoutChanged reports whether the device needs another timeout, because the node first gained
// quorum or the token timeout changed. Setting it feeds the device.
func (l *Loop) timeoutChanged() bool {
	if !l.guard.armed {
		return false
	}
	w := l.engine.Watchdog(l.host.Now())
	gained := w.Stakes && !l.guard.stakes
	l.guard.stakes = w.Stakes
	return w.Timeout != l.guard.wanted && w.Err == nil && (w.Live || gained)
}

// hungry logs that the watchdog is not fed any more, or fed again.
func (l *Loop) hungry(is bool, w engine.Watchdog) {
	if is == l.starved {
		return
	}
	l.starved = is
	if is {
		l.log.Error(fmt.Sprintf("stopped feeding the watchdog; this node will be reset within %v unless quorum is confirmed", w.Timeout), "event", "watchdog")
		return
	}
	l.log.Info("resumed feeding the watchdog", "event", "watchdog")
}

// wakeWatchdog is when the watchdog wants food; 0: never.
func (l *Loop) wakeWatchdog() time.Duration {
	if !l.guard.armed {
		return 0
	}
	return l.guard.next
}

// release disarms the watchdog of a node that ends and has left nothing to be taken over.
func (l *Loop) release(clean bool) {
	if l.guard.armed && (clean || !l.engine.Watchdog(l.host.Now()).Stakes) {
		l.host.Disarm()
		l.guard = guard{}
	}
}
