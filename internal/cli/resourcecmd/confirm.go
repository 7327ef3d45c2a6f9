package resourcecmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/pure/fenceloop"
	"mainstay/sched"
	"mainstay/status"
)

func (a *app) confirmStoppedCommand() *cobra.Command {
	var node string
	var yes bool
	c := &cobra.Command{
		Use: "confirm-stopped RESOURCE", Short: "Confirm that a resource whose probe gets a node fenced is stopped there",
		Long: "End the repeated fencing of a node on which an agent can neither probe nor stop\n" +
			"its resource. The resource is kept off the node, and counts as stopped there\n" +
			"for as long as the agent repeats its error, even after a reboot.\n\n" +
			"The cluster cannot see a start at boot or by hand during that time. A wrong\n" +
			"confirmation lets the resource run on two nodes, which can corrupt its data.",
		Args: cobra.ExactArgs(1), ValidArgsFunction: a.CompleteResources,
		Example: "  mainstay resource confirm-stopped db --node node1",
		RunE:    func(c *cobra.Command, args []string) error { return a.confirmStopped(c.Context(), args[0], node, yes) },
	}
	c.Flags().StringVar(&node, "node", "", "node on which the resource is stopped (required)")
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return a.WaitFlags(c)
}

func (a *app) confirmStopped(ctx context.Context, id, node string, yes bool) error {
	if node == "" {
		return face.Failf(face.Usage, "--node is required")
	}
	root, err := a.CIB(ctx)
	if err != nil {
		return err
	}
	records := slices.DeleteFunc(fenceloop.List(root), func(r fenceloop.Record) bool {
		return r.Primitive() != id || r.Node != node || !r.IsConfirmable() && !r.NeedsProbe()
	})
	if len(records) == 0 {
		return face.Failf(face.NoSuch, "%s was not fenced after an error from a probe of %s\n"+
			"  remedy: follow the alarm \"fence loop\" in \"mainstay status\"", node, id)
	}
	if isKnownToRun(sched.Unpack(sched.Input{CIB: root, Now: a.Now()}), id, node) {
		return face.Failf(face.Unsafe, "%s is running on %s\n"+
			"  remedy: to stop it there, run \"mainstay resource ban %[1]s %[2]s\"", id, node)
	}
	if !yes {
		const question = "Are you sure that %s is stopped on %s, and that nothing starts it there, not even at boot?"
		if err := a.Confirm(fmt.Sprintf(question, id, node)); err != nil {
			return err
		}
		return a.confirmStopped(ctx, id, node, true) // the node may have been fenced again meanwhile
	}
	var edits []cib.Edit
	for _, r := range records {
		edits = append(edits, r.Confirm().Edits(root)...)
	}
	if err := a.Submit(ctx, edits); err != nil {
		return err
	}
	a.Printf("%s counts as stopped on %s; repair it there, then run %q\n", id, node, records[0].Command())
	return nil
}

// isKnownToRun excludes a failed instance, which counts as active even if only its probe has failed.
func isKnownToRun(c *status.Cluster, id, node string) (runs bool) {
	c.Within(id, func(r *status.Resource) {
		runs = runs || !r.Failed && slices.ContainsFunc(r.Places, func(p status.Place) bool { return p.Node == node })
	})
	return runs
}
