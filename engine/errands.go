package engine

import (
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/replica"
)

// errands runs the multi-step operations while this node is the DC.
type errands struct {
	machine   errand.Machine
	computing bool // their next steps are being computed
	replicas  *errand.ReplicaCheck
}

// ReplicasChecked is an input: the check that errand.PlanReplicaCheck has asked for, with its results.
type ReplicasChecked struct{ Check *errand.ReplicaCheck }

func (ReplicasChecked) input() {}

// wake is when they must be looked at although nothing happens, or 0.
func (x *errands) wake(now Time) time.Duration {
	due := x.machine.Due()
	if due.IsZero() || x.computing {
		return 0
	}
	return now.Mono + max(due.Sub(now.Wall), time.Millisecond)
}

// advanceErrands carries on what operations of several steps have left to do, if this node
// coordinates; it tells whether it asked for a change.
func (e *Engine) advanceErrands() bool {
	if !e.replica.Synced() || e.replica.Coordinator() != e.cfg.Self || !e.votes.Quorate || e.votes.Pending {
		e.errands.machine = errand.Machine{}
		return false
	}
	if e.errands.computing {
		return false
	}
	if e.errands.replicas == nil {
		e.errands.replicas = new(errand.ReplicaCheck)
	}
	in := errand.Input{CIB: e.replica.Root(), Now: e.now.Wall, Replicas: e.errands.replicas}
	switch idle, held := e.control.AtRest(); {
	case idle:
		in.Rest = errand.Idle
	case held:
		in.Rest = errand.Held
	}
	begun, due := e.errands.machine.Poll(in)
	for _, x := range begun {
		e.event("errand", x.String()+" is in progress: "+x.Outlook(time.UTC), "errand", x.String(), "until", x.Until.UTC().Format(time.RFC3339))
	}
	if !due {
		return false
	}
	ring, submitted := e.view.Ring, false
	e.errands.computing = true
	compute(e, func() []errand.Step { return errand.Next(in) }, func(steps []errand.Step) {
		e.errands.computing = false
		// After any of these changes, the next Poll asks again.
		if submitted = len(steps) > 0 && ring == e.view.Ring && e.votes.Quorate && e.facts().HasConfigurationOf(in.CIB); submitted {
			e.submitSteps(in, steps)
		}
	})
	return submitted
}

func (e *Engine) submitSteps(in errand.Input, steps []errand.Step) {
	base := cib.VersionOf(in.CIB)
	u := replica.Update{Base: &base}
	var names []string
	for _, s := range steps {
		e.event("errand", s.Errand.String()+": "+s.Why, "errand", s.Errand.String(), "why", s.Why)
		names = append(names, s.Errand.String())
		u.Edits = append(u.Edits, replica.WireEdits(s.Edits)...)
	}
	u.Client = "the " + strings.Join(names, " and the ")
	e.submit(u)
}
