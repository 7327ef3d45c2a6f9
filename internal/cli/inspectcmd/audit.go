package inspectcmd

import (
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/api/client"
	"mainstay/ops"
)

// auditCommand is "mainstay history users", which prints the audit log.
func (a *app) auditCommand() *cobra.Command {
	var q ops.ReadLog
	c := &cobra.Command{
		Use: "users [RESOURCE|NODE]", Aliases: []string{"audit"}, Short: "Show the audit log: who changed what, when, and from where",
		Example: "  mainstay history users\n  mainstay history users db --user ann",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				q.Resource = args[0]
			}
			list, err := client.Do[[]ops.Deed](c.Context(), a.Client(), q)
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(list)
			}
			for i := len(list) - 1; i >= 0; i-- {
				d := list[i]
				from := d.Node
				if d.From != "" {
					from = d.From + " via " + d.Node
				}
				what := d.Changed
				if d.Did != "" {
					what = d.Did + ": " + what
				}
				a.Printf("%s  %s on %s: %s", d.At.Local().Format(time.DateTime), d.User, from, what)
				if d.Result != "ok" {
					a.Printf("; rejected: %s", d.Result)
				}
				a.Printf("\n")
			}
			return nil
		},
	}
	c.Flags().StringVar(&q.User, "user", "", "show only changes made by this user")
	c.Flags().IntVar(&q.Limit, "limit", 100, "maximum number of entries")
	return a.JSONFlag(c)
}
