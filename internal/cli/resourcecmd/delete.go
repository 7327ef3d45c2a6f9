package resourcecmd

import (
	"context"
	"os"
	"os/signal"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/internal/face"
	"mainstay/internal/pure/authorize"
	"mainstay/internal/workflow/resources"
	"mainstay/internal/workflow/settle"
	"mainstay/ops"
)

func (a *app) deleteCommand() *cobra.Command {
	return a.WaitFlags(&cobra.Command{
		Use: "delete RESOURCE...", Short: "Stop resources, and delete them with their constraints",
		Long: "Stop the resources in order, wait until they have stopped, and delete them with\n" +
			"their members and constraints. Resources that depend on them stop too, and then\n" +
			"start without them. Data and unit files are not touched.\n\n" +
			"Nothing is deleted if a resource cannot stop. If the command is interrupted, the\n" +
			"resources stay stopped; run it again.",
		Example: "  mainstay resource delete web\n  mainstay plan -- resource delete web",
		Args:    cobra.MinimumNArgs(1), ValidArgsFunction: a.CompleteResources,
		RunE: func(c *cobra.Command, args []string) error { return a.delete(c.Context(), args) },
	})
}

func (a *app) delete(ctx context.Context, ids []string) error {
	d, err := a.prepareDeletion(ctx, ids)
	if err != nil {
		return err
	}
	if err := a.checkPermission(ctx, d); err != nil {
		return err
	}
	if err := a.warnOfDisruption(ctx, d.Warnings...); err != nil {
		return err
	}
	if a.CIBFile() != "" {
		return a.deleteStopped(ctx, ids)
	}
	fencing, err := settle.WatchFencing(ctx, a.Workflow())
	if err != nil {
		return err
	}
	if err := a.stopForDeletion(ctx, d); err != nil {
		return err
	}
	if err := a.deleteStopped(ctx, ids); err != nil {
		return err
	}
	if err := fencing.Check(ctx, "deletion of "+strings.Join(ids, ", ")); err != nil {
		return err
	}
	return a.Settle(ctx)
}

func (a *app) prepareDeletion(ctx context.Context, ids []string) (*resources.Deletion, error) {
	if a.CIBFile() == "" {
		state, err := a.Client().Node(ctx)
		if err == nil {
			err = authorize.NeedState(state, "check that the resources have stopped")
		}
		if err != nil {
			return nil, err
		}
	}
	root, err := a.CIB(ctx)
	if err != nil {
		return nil, err
	}
	return resources.PrepareDeletion(root, ids, a.Now(), a.CIBFile() != "")
}

// checkPermission keeps a resource running if ACLs or a remaining reference would prevent its deletion.
func (a *app) checkPermission(ctx context.Context, d *resources.Deletion) error {
	if len(d.Active) == 0 {
		return nil
	}
	_, err := a.Client().Submit(ctx, ops.Edit{Edits: d.Edits, DryRun: true})
	return err
}

func (a *app) stopForDeletion(ctx context.Context, d *resources.Deletion) error {
	if len(d.Active) == 0 {
		return nil
	}
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt) // to say what is left to do
	defer stop()
	// The user has been warned, and the guard would take these stops for lasting ones.
	unguarded := *a.Env
	unguarded.Approve = nil
	if err := unguarded.Carry(ctx, a.Seen, d.Stop); err != nil || a.Node != nil { // a plan waits when it is applied
		return err
	}
	_, err := resources.AwaitStop(ctx, a.Workflow(), d.Resources, a.Timeout)
	return err
}

// deleteStopped looks again, because others may have started a resource or added a reference meanwhile.
func (a *app) deleteStopped(ctx context.Context, ids []string) error {
	var d *resources.Deletion
	err := a.Again(ctx, func(env *face.Env) (err error) {
		if d, err = a.prepareDeletion(ctx, ids); err != nil {
			return err
		}
		if len(d.Active) > 0 && a.Node == nil {
			return face.Failf(face.Error, "%s may be active again, so nothing was deleted\n"+
				"  remedy: repeat this command", d.Active[0])
		}
		return env.Edit(ctx, a.Seen, d.Edits)
	})
	if err == nil {
		a.reportDone("deleted", d.Resources)
		a.reportDone("deleted constraints:", d.Constraints)
	}
	return err
}
