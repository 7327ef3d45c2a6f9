package configurecmd

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/pure/ownership"
	"mainstay/ops"
	"mainstay/shell/crm"
)

// configureLost is "mainstay configure lost".
func (a *app) configureLost() *cobra.Command {
	var merge, drop bool
	c := &cobra.Command{
		Use: "lost [NAME]", Short: "List, merge or discard configuration changes that were superseded after a split",
		Long: "A partition without quorum rejects configuration changes. Changes made there\n" +
			"with --force are superseded when it rejoins a partition that had quorum, and a\n" +
			"copy is kept on all nodes. Without NAME, list these copies. With NAME, show the\n" +
			"changes in one.",
		Example: "  mainstay configure lost\n  mainstay configure lost cib-0.42.0-1f0c9a3e\n  mainstay configure lost cib-0.42.0-1f0c9a3e --merge",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			switch {
			case len(args) == 0 && (merge || drop):
				return face.Failf(face.Usage, "--merge and --drop require NAME\n  remedy: list the names with \"mainstay configure lost\"")
			case len(args) == 0:
				return a.listLost(c.Context())
			case merge:
				return a.mergeLost(c.Context(), args[0])
			case drop:
				return a.dropLost(c.Context(), args[0])
			}
			return a.showLost(c.Context(), args[0])
		},
	}
	c.Flags().BoolVar(&merge, "merge", false, "apply the changes to the current configuration")
	c.Flags().BoolVar(&drop, "drop", false, "discard the changes")
	c.MarkFlagsMutuallyExclusive("merge", "drop")
	return a.JSONFlag(a.WaitFlags(c))
}

func (a *app) listLost(ctx context.Context) error {
	all, err := client.Do[[]ops.Lost](ctx, a.Client(), ops.ListLost{})
	if err != nil {
		return err
	}
	if a.JSON {
		return a.PrintJSON(all)
	}
	if len(all) == 0 {
		a.Printf("no superseded changes\n")
	}
	for _, l := range all {
		where := strings.Join(l.Nodes, " and ")
		if l.Based && !l.Quorate {
			where += " without quorum"
		}
		a.Printf("%s  changed on %s, superseded at %s\n", l.Name, where, l.Since.Local().Format(time.DateTime))
	}
	return nil
}

// lostCIB reads a configuration that gave way.
func (a *app) lostCIB(ctx context.Context, name string) (ops.LostCIB, error) {
	return client.Do[ops.LostCIB](ctx, a.Client(), ops.ReadLost{Name: name})
}

func (a *app) showLost(ctx context.Context, name string) error {
	l, err := a.lostCIB(ctx, name)
	if err != nil {
		return err
	}
	if l.Base == nil {
		a.Errorf("the configuration before these changes is unknown; showing the difference from the current configuration\n")
		if l.Base, err = a.Client().CIB(ctx); err != nil {
			return err
		}
	}
	return a.PrintLines(insight.DiffConfig(crm.Format(l.Base), crm.Format(l.Config)))
}

func (a *app) mergeLost(ctx context.Context, name string) error {
	l, err := a.lostCIB(ctx, name)
	if err != nil {
		return err
	}
	if l.Base == nil {
		return face.Failf(face.Unsafe, "cannot merge %s: the configuration before these changes is unknown, so they cannot be distinguished from later changes\n"+
			"  remedy: review them with \"mainstay configure lost %s\" and apply them manually", name, name)
	}
	if a.CIBFile() != "" {
		return face.Failf(face.Usage, "cannot merge into a CIB file\n  remedy: unset CIB_file and CIB_shadow")
	}
	now, err := a.Client().CIB(ctx)
	if err != nil {
		return err
	}
	// The records of the other partition are outdated.
	theirs, report := ownership.Import(l.Base, l.Config, ownership.ScopeState)
	for _, note := range report.Notes() {
		a.Errorf("%s: note: %s\n", name, note)
	}
	merged, conflicts := cib.MergeChanges(l.Base, theirs, now)
	for _, c := range conflicts {
		a.Errorf("conflict, not merged: %s\n", c)
	}
	if d := cib.DiffUnversioned(now, merged); d != nil {
		if err := a.ForDocument(ownership.ScopeState).Edit(ctx, now, []cib.Edit{{Op: cib.OpPatch, Elem: d}}); err != nil {
			return err
		}
	}
	if len(conflicts) > 0 {
		a.Printf("merged the other changes; after resolving the conflicts, run: mainstay configure lost %s --drop\n", name)
		return a.Settle(ctx)
	}
	if err := a.Client().Tell(ctx, ops.DropLost{Name: name}); err != nil {
		return err
	}
	a.Printf("merged the changes\n")
	return a.Settle(ctx)
}

func (a *app) dropLost(ctx context.Context, name string) error {
	return a.Client().Tell(ctx, ops.DropLost{Name: name})
}
