package inspectcmd

import (
	"context"

	"github.com/spf13/cobra"

	"mainstay/insight"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/sched"
)

// survivalCommand tells what each node's death would cost.
func (a *app) survivalCommand() *cobra.Command {
	return &cobra.Command{
		Use: "survival", Short: "Show the downtime that each node's failure would cause right now", GroupID: command.GroupInspect, Args: cobra.NoArgs,
		Long: "Based on where resources run now, show for each node which resources its failure\n" +
			"would interrupt, for how long, and which would not recover. The exit code is 1\n" +
			"if any resource would not recover, and otherwise 3 if a recovery is uncertain.\n" +
			"\"mainstay doctor\" shows the causes." + command.PreviewHelp,
		Example: "  mainstay survival",
		RunE: func(c *cobra.Command, _ []string) error {
			s, err := a.predictSurvival(c.Context())
			if err != nil {
				return err
			}
			lost, uncertain := false, false
			for _, n := range s.Nodes {
				a.Printf("If %s fails: %s\n", n.Node, n.Sentence)
				for _, o := range n.Outages {
					a.Printf("  %s\n", outageLine(o))
					lost = lost || o.ForGood
				}
				for _, doubt := range n.Doubts {
					a.Printf("  uncertain: %s\n", doubt)
					uncertain = true
				}
			}
			if lost {
				return face.Silent(face.Error)
			}
			if uncertain {
				return face.Silent(exitUnknown)
			}
			return nil
		},
	}
}

func (a *app) predictSurvival(ctx context.Context) (ops.Survival, error) {
	now, err := a.snapshot(ctx)
	if err != nil {
		return ops.Survival{}, err
	}
	if now.Node != nil {
		now.Node = a.Client().WithFacts(ctx, now.Node)
	}
	return insight.Survival(sched.Input{CIB: sched.Unreached(now.CIB), Now: a.Now()}, now.Node, now.Pace), nil
}
