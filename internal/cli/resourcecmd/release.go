package resourcecmd

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/workflow/backup"
)

func (a *app) releaseCommand() *cobra.Command {
	var d backup.Decision
	c := &cobra.Command{
		Use: "release RESOURCE", Short: "Say which replica is current after a restore, and let the resource start",
		Long: "\"mainstay restore\" keeps a replicated resource stopped, unless you specify which\n" +
			"replica is current. Make that decision now. A wrong one loses data.\n\n" +
			"With --newest, the resource does not fail over until \"mainstay resource clear\".",
		Args: cobra.ExactArgs(1), ValidArgsFunction: a.CompleteResources,
		Example: "  mainstay resource release db --newest node2 --wait",
		RunE:    func(c *cobra.Command, args []string) error { return a.release(c.Context(), args[0], d) },
	}
	c.Flags().StringVar(&d.Newest, "newest", "", "node that has the newest data")
	c.Flags().BoolVar(&d.Unchanged, "unchanged", false, "every node has the data that it had at the backup")
	return a.WaitFlags(c)
}

func (a *app) release(ctx context.Context, id string, d backup.Decision) error {
	if d.Unchanged == (d.Newest != "") {
		return face.Failf(face.Usage, "specify either --newest NODE or --unchanged")
	}
	root, err := a.CIB(ctx)
	if err != nil {
		return err
	}
	p, err := intent.NeedResource(root, id)
	if err != nil {
		return err
	}
	all, top := backup.ListReplicated(root), intent.Outermost(p).Elem.ID()
	i := slices.IndexFunc(all, func(r backup.Replicated) bool { return r.ID == top && r.IsHeld(root) })
	if i < 0 {
		return face.Failf(face.NoSuch, "%s is not held after a restore\n  remedy: see \"mainstay explain %[1]s\"", id)
	}
	edits, err := all[i].Release(root, d.Newest)
	if err != nil {
		return err
	}
	if err := a.Carry(ctx, a.Seen, edits); err != nil {
		return err
	}
	if a.Printf("%s%s\n", all[i].DescribeRemoved(root, d), all[i].Describe(d)); a.CIBFile() != "" {
		return nil
	}
	return a.Settle(ctx, top)
}
