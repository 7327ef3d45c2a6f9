package session

import (
	"cmp"
	"context"
	"os"
	"os/signal"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/workflow/settle"
	"mainstay/sched"
	"mainstay/status"
)

// DefaultTimeout is how long commands wait for the cluster by default.
const DefaultTimeout = 5 * time.Minute

// Settle waits until the cluster is idle, if Wait is set. It fails if one of the wanted
// resources is not running; without any, it only reports inactive resources. The change must
// already be in the CIB.
func (s *Session) Settle(ctx context.Context, wanted ...string) error {
	if !s.Wait {
		return nil
	}
	before := s.Seen
	r, err := settle.Await(ctx, s.Workflow(), s.Timeout)
	if err != nil {
		return err
	}
	s.reportFailures(before, r.Status.Failures)
	if len(wanted) == 0 {
		for _, n := range sched.WhyNot(r) {
			s.Errorf("%s: %s\n", n.About, n.Text)
		}
	}
	return settle.CheckRunning(r, wanted...)
}

// reportFailures warns of the actions that have failed since the command read the CIB, if it
// did. The list of inactive resources omits those that have recovered or are blocked.
func (s *Session) reportFailures(before *cib.Elem, failures []status.Failure) {
	if before == nil || len(failures) == 0 {
		return
	}
	known := sched.Unpack(sched.Input{CIB: before, Now: s.Now()}).Failures
	for _, f := range failures {
		if slices.ContainsFunc(known, func(k status.Failure) bool { return k.Node == f.Node && k.Key == f.Key && k.CallID == f.CallID }) {
			continue
		}
		s.Errorf("warning: %s of %s failed on %s: %s\n", f.Task, f.Resource, f.Node, cmp.Or(f.ExitReason, f.RCText))
	}
}

// AwaitIdle waits until the cluster is idle.
func (s *Session) AwaitIdle(ctx context.Context) error {
	_, err := settle.Await(ctx, s.Workflow(), s.Timeout)
	return err
}

// Interrupted is the exit code of a command that was ended by Ctrl-C.
const Interrupted face.Code = 130

// SubmitOperation starts a multi-step operation and waits for its end. Ctrl-C only ends the
// wait: the cluster performs the remaining steps.
func (s *Session) SubmitOperation(ctx context.Context, what string, edits []cib.Edit, limit time.Duration) (*sched.Result, error) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	defer stop()
	err := s.Carry(ctx, s.Seen, edits)
	var r *sched.Result
	if err == nil {
		r, err = settle.Await(ctx, s.Workflow(), limit)
	}
	if ctx.Err() != nil && face.CodeOf(err) != face.Unsafe { // otherwise it was not submitted
		return nil, face.Failf(Interrupted, "interrupted; the cluster will complete the %s, and \"mainstay status\" shows its progress", what)
	}
	return r, err
}

// Submit applies edits to the CIB that was last read, and then calls Settle. An empty list of
// edits is not an error.
func (s *Session) Submit(ctx context.Context, edits []cib.Edit, wanted ...string) error {
	if err := s.Carry(ctx, s.Seen, edits); err != nil || s.CIBFile() != "" {
		return err
	}
	return s.Settle(ctx, wanted...)
}
