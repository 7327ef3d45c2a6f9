package inspectcmd

import (
	"github.com/spf13/cobra"

	"mainstay/insight"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/sched"
)

// survivalCommand tells what each node's death would cost.
func (a *app) survivalCommand() *cobra.Command {
	return &cobra.Command{
		Use: "survival", Short: "Tell what each node's death would cost now: services, seconds, what stays away", GroupID: command.GroupInspect, Args: cobra.NoArgs,
		Long: "Works out, from where services run at this moment, what would be away for how long if a\n" +
			"node died now, and what would not come back. \"mainstay rehearse\" plays more faults, from a\n" +
			"cluster at rest. The exit code is 1 if something would stay away.",
		Example: "  mainstay survival",
		RunE: func(c *cobra.Command, _ []string) error {
			now, err := a.snapshot(c.Context())
			if err != nil {
				return err
			}
			s := insight.Survival(sched.Input{CIB: sched.Unreached(now.CIB), Now: a.Now()}, now.Node, now.Pace)
			lost := false
			for _, n := range s.Nodes {
				a.Printf("if %s dies now: %s\n", n.Node, n.Sentence)
				for _, o := range n.Outages {
					a.Printf("  %s\n", outageLine(o))
					lost = lost || o.ForGood
				}
			}
			if lost {
				return face.Silent(face.Error)
			}
			return nil
		},
	}
}
