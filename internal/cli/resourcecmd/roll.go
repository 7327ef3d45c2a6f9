package resourcecmd

import (
	"context"
	"os"
	"os/signal"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/workflow/settle"
)

// restartRolling has the cluster restart clones one node at a time, and reports its progress.
func (a *app) restartRolling(ctx context.Context, ids []string, force bool) error {
	if a.CIBFile() != "" {
		return face.Failf(face.Disconnected, "cannot restart a resource in a CIB file; a running cluster is required")
	}
	if a.Timeout <= 0 {
		return face.Failf(face.Usage, "--timeout must be greater than 0")
	}
	root, err := a.CIB(ctx)
	if err != nil {
		return err
	}
	var resources []string
	for _, id := range ids {
		p, err := intent.NeedResource(root, id)
		if err != nil {
			return err
		}
		if top := intent.Outermost(p).Elem.ID(); !slices.Contains(resources, top) {
			resources = append(resources, top)
		}
	}
	plan, err := a.planRoll(ctx, root, resources)
	if err != nil {
		return err
	}
	if err := a.reportObstacles(plan, force); err != nil {
		return err
	}
	a.warnOfFindings(ctx, root, resources)
	if err := a.Carry(ctx, root, plan.Edits); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt) // only now is it certain that the cluster continues
	defer stop()
	err = a.followRoll(ctx, plan.Rolling)
	if ctx.Err() != nil {
		return face.Failf(session.Interrupted, "interrupted; the cluster will complete the rolling restart, and \"mainstay status\" shows its progress")
	}
	return err
}

// reportObstacles fails unless the restart is harmless or forced.
func (a *app) reportObstacles(plan *errand.RollPlan, force bool) error {
	final := slices.ContainsFunc(plan.Obstacles, func(o errand.Obstacle) bool { return o.Final })
	if final || len(plan.Obstacles) > 0 && !force {
		var lines []string
		for _, o := range plan.Obstacles {
			lines = append(lines, o.Problem+"\n  remedy: "+o.Remedy)
		}
		if !final {
			lines = append(lines, "Use --force to restart anyway.")
		}
		return face.Failf(face.Unsafe, "cannot restart one node at a time: %s", strings.Join(lines, "\n"))
	}
	for _, o := range plan.Obstacles {
		a.Errorf("warning: %s\n", o.Problem)
	}
	for _, rsc := range plan.Demoted {
		a.Errorf("warning: the clients of %s are interrupted while its primary restarts\n", rsc)
	}
	for _, rsc := range plan.Blocked {
		a.Errorf("warning: commits of %s block while its synchronous standby restarts\n", rsc)
	}
	for _, rsc := range plan.Restarted {
		a.Errorf("warning: %s is ordered after a restarted resource, and restarts with each node\n", rsc)
	}
	return nil
}

// followRoll prints the progress of a rolling restart until it ends.
func (a *app) followRoll(ctx context.Context, begun *errand.Rolling) error {
	var last errand.Errand
	var seen *cib.Elem
	var found bool
	done, progress := 0, begun.Progress()
	err := settle.Follow(ctx, a.Workflow(), func(root *cib.Elem) bool {
		last, found = errand.FindRoll(root)
		if found = found && last.Rolling.ID == begun.ID; !found {
			return true
		}
		seen = root
		r := last.Rolling
		for ; done < len(r.Done); done++ {
			a.Printf("restarted on %s\n", r.Done[done])
		}
		if !r.Ended() && r.Progress() != progress {
			progress = r.Progress()
			a.Printf("%s\n", progress)
		}
		return r.Ended()
	})
	switch {
	case err != nil:
		return err
	case !found:
		return face.Failf(face.Error, "the rolling restart ended without a result: it was canceled, or the DC runs a release without rolling restarts\n"+
			"  remedy: check \"mainstay history\", upgrade all nodes if necessary, and run the command again")
	case last.Rolling.Phase == errand.Halted:
		return face.Failf(face.Error, "the %s %s\n  remedy: find the cause with \"mainstay status\", correct it, and run the command again", last, last.Rolling.Progress())
	}
	_ = a.Edit(ctx, seen, last.RemoveEdits()) // otherwise the cluster removes the record shortly
	return nil
}
