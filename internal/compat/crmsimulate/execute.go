package crmsimulate

import (
	"fmt"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/sched"
)

// ledger opens the session's status section. Failures get Pacemaker's made-up reason only where they
// are listed: "mainstay explain" would take it for an agent's words, and leave out the exit code.
func (s *session) ledger() *dryrun.Ledger {
	l := dryrun.NewLedger(s.root, s.now)
	if s.o.failCounts {
		l.ExitReason = "Simulated action result"
	}
	return l
}

// execute simulates the transition, and returns the CIB with its results.
func (s *session) execute(res *sched.Result) *cib.Elem {
	o := dryrun.Options{Digests: s.o.inPlace || s.o.saveOutput != "", Status: res.Status, Observer: narrator{s}}
	for _, spec := range s.o.failing {
		op, _ := parseOp(spec) // checked when the options were read
		o.Failures = append(o.Failures, op)
	}
	s.out.executing()
	l := s.ledger()
	s.stuck = l.Execute(res.Graph, o)
	return l.Close()
}

// narrator writes the progress of a transition to the output of a session.
type narrator struct{ s *session }

func (n narrator) Action(a *graph.Action, resource string) { n.s.out.action(a, resource) }

func (n narrator) Failed(a *graph.Action, rc int, updates []dryrun.Update) {
	n.s.out.note(fmt.Sprintf("Pretending action %d failed with rc=%d", a.ID, rc))
	n.s.tell(updates)
}

func (n narrator) Refused(reason string) { n.s.out.remark("Cannot execute the transition: " + reason) }
