// Package hang tells a hung process from a slow one, and decides when to kill it.
//
// A timeout alone never leads to a kill. The kernel must also show that the process makes no attempt
// to run: it is stopped, or all its threads sleep while a request that needs nothing else is waiting.
package hang

import "time"

// Interval is the time between two samples. The limits below count samples, so the time during which
// the whole node stalls is not held against a process.
const Interval = time.Second

const (
	stoppedLimit = 5    // in which it is stopped
	silentLimit  = 15   // without a reply, before that is reported
	asleepLimit  = 45   // without a reply or any activity; several requests fail in that time
	spinLimit    = 600  // without a reply, after which using the CPU is no longer an excuse
	forgiveAfter = 3600 // healthy ones, after which earlier kills no longer count

	// maxGap is the longest time between samples of one series. A longer one is a stall of the node.
	maxGap = 5 * Interval
	// idleDemand is what the timers of an idle server may use between two samples.
	idleDemand = Interval / 20
)

// MaxKills ends a loop of restarts.
const MaxKills = 3

// Reply is the state of the health requests.
type Reply int

// The states.
const (
	Untested Reply = iota // no request could be sent
	Answered
	Awaited // a request has been sent, and none has been answered since
)

// Progress identifies a process and how far it has run.
type Progress struct {
	PID int
	CPU time.Duration
}

// Activity is what the threads of a service do. The zero value means that it is unknown.
type Activity struct {
	Demand   time.Duration // their total time on a CPU or in a run queue
	Runnable bool
	InKernel bool // one is in uninterruptible sleep, usually for a disk, and would survive a kill
	Traced   bool // a debugger holds one
}

// Sample is one observation of a service.
type Sample struct {
	At       time.Duration // on a monotonic clock
	Main     int           // the ID of its oldest process; 0 if it does not run
	Stopped  Progress      // of a process that a signal has stopped, if there is one
	Reply    Reply
	Activity // needed only while a process is stopped or a reply is awaited
}

// Condition is the verdict on a service.
type Condition string

// The conditions. Each completes a sentence that begins with the name of the service.
const (
	Unsuspected Condition = ""
	Busy        Condition = "is slow: it uses or waits for the CPU"
	InKernel    Condition = "is slow: it waits for a disk or the kernel"
	Traced      Condition = "is held by a debugger"
	Silent      Condition = "does not respond"
	Stopped     Condition = "hangs: a signal has stopped it"
	Deadlocked  Condition = "hangs: it sleeps instead of responding"
)

// IsHung reports whether only a restart helps.
func (c Condition) IsHung() bool { return c == Stopped || c == Deadlocked }

// IsDelayed reports whether the service is expected to respond eventually.
func (c Condition) IsDelayed() bool { return c == Busy || c == InKernel || c == Traced }

// Detector follows one service.
type Detector struct {
	// Dependent is set if the service may sleep while it waits for another.
	Dependent bool

	last                    Sample
	hasAnswered             bool      // a server that is starting may listen long before it responds
	excuse                  Condition // its latest activity
	stopped, silent, asleep int       // consecutive samples
	healthy, kills          int
}

// Observe takes the next sample.
func (d *Detector) Observe(s Sample) Condition {
	if s.Main != d.last.Main {
		d.hasAnswered, d.silent = false, 0
	}
	if s.Main != d.last.Main || s.At-d.last.At > maxGap {
		d.stopped, d.asleep = 0, 0
	}
	d.hasAnswered = d.hasAnswered || s.Reply == Answered
	activity := explainActivity(d.last.Activity, s.Activity)
	if activity != Unsuspected {
		d.excuse = activity
	}
	d.stopped = count(d.stopped, s.Stopped.PID != 0 && (d.stopped == 0 || s.Stopped == d.last.Stopped))
	d.silent = count(d.silent, s.Reply == Awaited && d.hasAnswered)
	d.asleep = count(d.asleep, d.silent > 0 && activity == Unsuspected)
	d.last = s
	c := d.judge()
	if d.healthy = count(d.healthy, !c.IsHung()); d.healthy >= forgiveAfter {
		d.kills = 0
	}
	return c
}

func count(n int, continues bool) int {
	if continues {
		return n + 1
	}
	return 0
}

// explainActivity returns Unsuspected only if the service is known to have slept.
func explainActivity(before, now Activity) Condition {
	switch used := now.Demand - before.Demand; {
	case now.Traced:
		return Traced
	case now.InKernel:
		return InKernel
	case now.Demand == 0 || before.Demand == 0:
		return Silent
	case used < 0 || used > idleDemand: // the total falls when a thread exits
		return Busy
	case now.Runnable && before.Runnable: // the kernel adds a wait to the total only when it ends
		return Busy
	}
	return Unsuspected
}

func (d *Detector) judge() Condition {
	switch {
	case d.stopped >= stoppedLimit && d.last.InKernel:
		return InKernel
	case d.stopped >= stoppedLimit:
		return Stopped
	case d.silent < silentLimit:
		return Unsuspected
	case d.asleep >= asleepLimit && !d.Dependent:
		return Deadlocked
	case d.asleep >= silentLimit, d.excuse == Busy && d.silent >= spinLimit:
		return Silent
	}
	return d.excuse
}

// IsExhausted reports whether kills have stopped helping.
func (d *Detector) IsExhausted() bool { return d.kills >= MaxKills }

// RecordKill counts a kill. Another one needs new evidence.
func (d *Detector) RecordKill() { *d = Detector{Dependent: d.Dependent, kills: d.kills + 1} }
