package configurecmd

import (
	"context"
	"fmt"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/pure/ownership"
)

// configureOwners is "mainstay configure owners".
func (a *app) configureOwners() *cobra.Command {
	var agent, administrator string
	c := &cobra.Command{
		Use: "owners", Short: "List what loading a file keeps, or change the owner of a record", Args: cobra.NoArgs,
		Long: "List the operating state, the records of agents and the records of the cluster.\n" +
			"The cluster learns an agent's record when the agent writes it. Use --agent for\n" +
			"a record that another program writes, such as a database's hook.",
		Example: "  mainstay configure owners\n  mainstay configure owners --agent replica-in-sync",
		RunE: func(c *cobra.Command, _ []string) error {
			root, err := a.CIB(c.Context())
			switch {
			case err != nil:
				return err
			case c.Flags().Changed("agent"):
				return a.giveToAgent(c.Context(), root, agent)
			case c.Flags().Changed("administrator"):
				return a.giveToAdministrator(c.Context(), root, administrator)
			}
			return a.listOwners(root)
		},
	}
	c.Flags().StringVar(&agent, "agent", "", "treat the attribute or constraint `NAME` as an agent's record")
	c.Flags().StringVar(&administrator, "administrator", "", "let files change `NAME` again, until an agent writes it")
	c.MarkFlagsMutuallyExclusive("agent", "administrator")
	return a.JSONFlag(a.WaitFlags(c))
}

func (a *app) listOwners(root *cib.Elem) error {
	var list []command.Object
	for _, i := range ownership.List(root) {
		if i.Kind != ownership.Intent && i.Kind != ownership.Derived && !i.IsMark() {
			list = append(list, command.Object{"kind": fmt.Sprint(i.Kind), "section": i.Section,
				"name": i.Key.String()})
		}
	}
	if a.JSON {
		return a.PrintJSON(list)
	}
	table := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "KIND\tSECTION\tNAME")
	for _, i := range list {
		fmt.Fprintf(table, "%s\t%s\t%s\n", i["kind"], i["section"], i["name"])
	}
	return table.Flush()
}

func (a *app) giveToAgent(ctx context.Context, root *cib.Elem, name string) error {
	edits := ownership.Mark(root, func(i ownership.Item) bool { return i.Name == name })
	return a.changeOwner(ctx, root, name, ownership.AgentRecord, edits)
}

func (a *app) giveToAdministrator(ctx context.Context, root *cib.Elem, name string) error {
	return a.changeOwner(ctx, root, name, ownership.Intent, ownership.Unmark(root, name))
}

// changeOwner submits the edits, or explains why there are none.
func (a *app) changeOwner(ctx context.Context, root *cib.Elem, name string, to ownership.Kind, edits []cib.Edit) error {
	if len(edits) > 0 {
		return a.Submit(ctx, edits)
	}
	for _, i := range ownership.List(root) {
		switch {
		case i.Name != name:
		case i.Kind == to:
			return a.Settle(ctx)
		default:
			return face.Failf(face.Usage, "cannot change the owner of %s: its kind (%s) follows from its name",
				name, i.Kind)
		}
	}
	return face.Failf(face.NoSuch, "attribute or constraint %q not found in the configuration\n"+
		"  remedy: look up its name with \"mainstay configure show --exact\"", name)
}
