package control

import (
	"time"

	"mainstay/cib"
	"mainstay/sched"
)

// Compute is an effect, with Config.Async: it asks for Run to be called outside the event loop,
// and for the result to be fed back. The runs of one control share caches and must not overlap.
type Compute struct{ job *job }

// Cancel is an effect: the result of the last Compute is no longer needed.
type Cancel struct{}

// Computed is an input: the result of a Compute.
type Computed struct {
	job    *job
	result *sched.Result
}

func (Compute) effect() {}
func (Cancel) effect()  {}
func (Computed) input() {}

// Run calls the scheduler. It returns early if cancelled reports true, which that may do only
// after a Cancel.
func (x Compute) Run(cancelled func() bool) Computed {
	in := x.job.question()
	return Computed{x.job, withReconnections(in, x.job.planner.ScheduleUnless(in, cancelled))}
}

// purpose is what a plan is computed for.
type purpose int

const (
	forTransition purpose = iota
	forStandstill
	forOvertaking // it is only inspected
)

// job is one call of the scheduler. It does not change while it is being computed.
type job struct {
	purpose        purpose
	planner        *sched.Planner
	basis          *cib.Elem // the CIB
	input          *cib.Elem // as Control.input has adjusted it
	root           *cib.Elem // what is planned: input, pinned for a standstill
	at             time.Time
	unproven       bool
	trigger        string
	foreseen       bool
	constrained    bool          // root has the bans of a switchover
	began          time.Duration // by Control.clock
	protectedUntil time.Duration // changes do not cancel it before
}

func (j *job) question() sched.Input {
	return sched.Input{CIB: sched.Unreached(j.root), Now: j.at, Unproven: j.unproven}
}

func (c *Control) newJob(p purpose, root *cib.Elem) *job {
	return &job{purpose: p, planner: &c.planner, basis: c.root, input: root, root: root, at: c.now.Wall, unproven: c.unproven, began: c.clock()}
}

// submit has a job computed: at once, unless the control is asynchronous.
func (c *Control) submit(j *job) {
	c.job = j
	if !c.cfg.Async {
		c.computed(Compute{j}.Run(nil))
		return
	}
	if j.purpose != forOvertaking {
		j.protectedUntil = c.now.Mono + c.protection()
		c.become(Planning)
	}
	c.emit(Compute{j})
}

// cancelJob abandons the running job, if there is one. The plan that it was for is due again.
func (c *Control) cancelJob() {
	if c.job == nil {
		return
	}
	if c.job.purpose != forOvertaking {
		c.trigger = c.job.trigger
	}
	c.job = nil
	c.emit(Cancel{})
}

func (c *Control) computed(in Computed) {
	if in.job == nil || in.job != c.job {
		return
	}
	c.job = nil
	if in.job.purpose == forOvertaking {
		c.overtakeFor(c.verifying.orderAfterProbes(in.job.root, in.result))
		return
	}
	c.adopt(in.job, in.result)
}
