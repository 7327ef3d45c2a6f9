package cli

import (
	"context"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
	"mainstay/sched"
)

// poll is how often a node that does not answer is asked again.
const poll = time.Second

// waitCommand waits for the cluster, for scripts.
func (a *app) waitCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "wait", Short: "Return when the cluster has nothing left to do", GroupID: "look", Args: cobra.NoArgs,
		Long: "Returns when the cluster has nothing left to do, and names each resource that should\n" +
			"run and does not, with the cause. It fails at the timeout, and earlier if the rest\n" +
			"cannot be done: this partition has no quorum, a node cannot be fenced, or the cluster\n" +
			"repeats the same actions.",
		Example: "  mainstay wait --timeout 2m",
		RunE: func(c *cobra.Command, _ []string) error {
			a.wait = true
			return a.settle(c.Context())
		},
	}
	c.Flags().DurationVar(&a.timeout, "timeout", defaultWait, "how long to wait")
	return c
}

// settle waits until the cluster is idle, if --wait was given, and judges what it came
// to. The change must already be in the CIB that is asked.
func (a *app) settle(ctx context.Context, wanted ...string) error {
	if !a.wait {
		return nil
	}
	r, err := crmtools.Await(ctx, a.Env, a.timeout)
	if err != nil {
		return err
	}
	return a.judge(r, wanted)
}

// judge tells what does not run although it should: of all resources, or of the wanted
// ones, whose failure is the command's.
func (a *app) judge(r *sched.Result, wanted []string) error {
	var failed []string
	for _, n := range sched.WhyNot(r) {
		if slices.ContainsFunc(wanted, func(id string) bool { return r.Status.Holds(id, n.About) }) {
			failed = append(failed, n.About+": "+n.Text)
		}
		if len(wanted) == 0 {
			a.Errorf("%s: %s\n", n.About, n.Text)
		}
	}
	if len(failed) > 0 {
		return face.Failf(face.Error, "%s", strings.Join(failed, "\n"))
	}
	return nil
}

// awaitIdle waits until the cluster is idle.
func (a *app) awaitIdle(ctx context.Context) error {
	_, err := crmtools.Await(ctx, a.Env, a.timeout)
	return err
}

// interrupted is the exit code of a command that was ended by Ctrl-C.
const interrupted face.Code = 130

// carry begins what takes several steps, and waits for its end. Ctrl-C ends the waiting
// only: the steps that are left are the cluster's.
func (a *app) carry(ctx context.Context, what string, edits []cib.Edit, limit time.Duration) (*sched.Result, error) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	defer stop()
	err := a.Carry(ctx, a.seen, edits)
	var r *sched.Result
	if err == nil {
		r, err = crmtools.Await(ctx, a.Env, limit)
	}
	if ctx.Err() != nil {
		return nil, face.Failf(interrupted, "interrupted; the cluster ends the %s by itself, and \"mainstay status\" shows how far it is", what)
	}
	return r, err
}

// change makes edits of the document that was looked at last, and waits if asked to, then
// also for the wanted resources to run; no edits are no error.
func (a *app) change(ctx context.Context, edits []cib.Edit, wanted ...string) error {
	if err := a.Carry(ctx, a.seen, edits); err != nil || a.CIBFile() != "" {
		return err
	}
	return a.settle(ctx, wanted...)
}

// CIB is the document that the command is about; what it changes then, it changes of that.
func (a *app) CIB(ctx context.Context) (*cib.Elem, error) {
	root, err := a.Env.CIB(ctx)
	if err == nil {
		a.seen = root
	}
	return root, err
}
