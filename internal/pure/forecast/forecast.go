// Package forecast predicts what a cluster does after a change. It prepares the scheduler's input
// as the DC does, and follows the transitions until the cluster is idle.
//
// A forecast assumes that every action succeeds, that no time passes, that agents change no
// promotion score or other attribute except by an election, and that a fenced node stays off.
package forecast

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/graph"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/internal/pure/restartloop"
	"mainstay/internal/pure/switchover"
	"mainstay/replica"
	"mainstay/sched"
	"mainstay/status"
)

// maxTransitions ends the forecast for a configuration that never settles.
const maxTransitions = 12

// Outcome is what a cluster does until it is idle.
type Outcome struct {
	// Plans are the transitions in order. The first is present even if it has no actions.
	Plans  []*sched.Result
	CIB    *cib.Elem       // after the last transition
	Status *status.Cluster // of CIB

	before *status.Cluster // without the changes
	idle   *sched.Result   // the plan for CIB, which shows what remains blocked
}

// After predicts the outcome of changes that are made together. It includes what the cluster
// would do anyway. It fails if a change cannot be applied.
func After(root *cib.Elem, now time.Time, changes ...Change) (*Outcome, error) {
	changed, err := Apply(root, changes...)
	if err != nil {
		return nil, err
	}
	var f Forecaster
	before := f.Status(sched.Input{CIB: root, Now: now})
	o := f.Settle(sched.Input{CIB: changed, Now: now})
	o.before = before
	return o, nil
}

// Settle predicts the outcome for a CIB that already contains the changes.
func Settle(in sched.Input) *Outcome { return new(Forecaster).Settle(in) }

// Transitions returns only the plans of Settle.
func Transitions(in sched.Input) []*sched.Result { return Settle(in).Plans }

// Next returns only the transition that the DC would begin now.
func Next(root *cib.Elem, now time.Time) *sched.Result {
	return sched.Schedule(prepare(sched.Input{CIB: root, Now: now}))
}

// Forecaster shares the scheduler's work between forecasts for similar CIBs. The zero value is ready.
type Forecaster struct{ planner sched.Planner }

// Status returns the present state as the DC sees it.
func (f *Forecaster) Status(in sched.Input) *status.Cluster { return f.planner.Unpack(prepare(in)) }

// Settle is like the function Settle.
func (f *Forecaster) Settle(in sched.Input) *Outcome {
	return f.follow(in, f.planner.Schedule(prepare(in)))
}

// follow executes plan, which is the first transition for an input, and those after it.
func (f *Forecaster) follow(in sched.Input, plan *sched.Result) *Outcome {
	if in.CIB.Child("status") == nil { // a new document, or an ACL hides the section
		in.CIB = in.CIB.Append(cib.New("status"))
	}
	o := &Outcome{before: plan.Status}
	var previous []*graph.Action
	var guard switchover.Guard
	for {
		if root, unsafe := guard.Constrain(in.CIB, plan.Graph); unsafe {
			constrained := in
			constrained.CIB = root
			plan = f.planner.Schedule(prepare(constrained))
		}
		work := plan.Graph.Work()
		if len(work) == 0 && o.Plans != nil {
			if root, elected := f.elect(in, o.before, plan.Status); elected {
				in.CIB = root
				plan = f.planner.Schedule(prepare(in))
				work = plan.Graph.Work()
			}
		}
		// Some actions leave no trace in a copy, such as a shutdown, and would be planned forever.
		done := len(work) == 0 || slices.EqualFunc(work, previous, isSameAction) || len(o.Plans) == maxTransitions
		if !done || o.Plans == nil {
			o.Plans = append(o.Plans, plan)
		}
		if done {
			o.CIB, o.Status, o.idle = in.CIB, plan.Status, plan
			return o
		}
		in.CIB, previous = clearFailures(dryrun.LiveOutcome(in, plan.Graph), work), work
		plan = f.planner.Schedule(prepare(in))
	}
}

// clearFailures carries out the clear_failcount actions, which the DC does itself. It omits retries:
// a start that has failed must not be predicted to succeed.
func clearFailures(root *cib.Elem, work []*graph.Action) *cib.Elem {
	var all replica.Update
	for _, a := range work {
		if a.Task == "clear_failcount" && a.Rsc != nil && a.Reason != restartloop.RetryReason {
			u := control.ClearFailures(root, a.Node, a.Rsc.ID)
			all.Attributes, all.Erasures = append(all.Attributes, u.Attributes...), append(all.Erasures, u.Erasures...)
		}
	}
	return updateStatus(root, all)
}

func isSameAction(a, b *graph.Action) bool { return a.Key == b.Key && a.Node == b.Node }

// Prepare returns the CIB that the DC would pass to the scheduler.
func Prepare(root *cib.Elem) *cib.Elem {
	return sched.Unreached(control.BanFormerPrimaries(updateStatus(root, control.Corrections(root))))
}

func prepare(in sched.Input) sched.Input {
	in.CIB = Prepare(in.CIB)
	return in
}

// updateStatus applies attributes and erasures. An update that members would reject changes nothing.
func updateStatus(root *cib.Elem, u replica.Update) *cib.Elem {
	if len(u.Attributes)+len(u.Erasures) == 0 {
		return root
	}
	updated, err := replica.Applied(root, u)
	if err != nil {
		return root
	}
	return updated
}
