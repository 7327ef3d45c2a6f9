package inspectcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/insight"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/pure/authorize"
	"mainstay/internal/text/words"
	"mainstay/ops"
	"mainstay/sched"
)

// survivalCommand tells what each node's death would cost.
func (a *app) survivalCommand() *cobra.Command {
	var format string
	c := &cobra.Command{
		Use: "survival", Short: "Show the downtime that each node's failure would cause right now", GroupID: command.GroupInspect, Args: cobra.NoArgs,
		Long: "Based on where resources run now, show for each node which resources its failure\n" +
			"would interrupt, for how long, and which would not recover. The exit code is 1\n" +
			"if any resource would not recover, and otherwise 3 if a recovery is uncertain.\n" +
			"Each recovery is proven (it has served a client on that node, and nothing relevant\n" +
			"has changed), checked or unknown. \"mainstay doctor\" shows the causes." + command.PreviewHelp,
		Example: "  mainstay survival\n  mainstay survival -o json",
		RunE: func(c *cobra.Command, _ []string) error {
			if format != "text" && format != "json" {
				return face.Failf(face.Usage, "invalid output format %q: expected text or json", format)
			}
			s, err := a.predictSurvival(c.Context())
			if err != nil {
				return err
			}
			if format == "json" {
				text, err := json.MarshalIndent(s, "", "  ")
				if err != nil {
					return err
				}
				a.Printf("%s\n", text)
			} else {
				a.printSurvival(s)
			}
			lost := slices.ContainsFunc(s.Nodes, func(n ops.NodeLoss) bool { return n.Level == ops.LevelDown })
			uncertain := slices.ContainsFunc(s.Nodes, func(n ops.NodeLoss) bool { return len(n.Doubts) > 0 })
			if lost {
				return face.Silent(face.Error)
			}
			if uncertain {
				return face.Silent(exitUnknown)
			}
			return nil
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "text", "output format: text or json")
	return c
}

// printSurvival names the resources that share a fate on one line, and each assumption once.
func (a *app) printSurvival(s ops.Survival) {
	var assumed []string
	for _, n := range s.Nodes {
		a.Printf("If %s fails: %s\n", n.Node, n.Sentence)
		var lines groupedLines
		for _, o := range n.Outages {
			if o.Evidence == nil {
				lines.add(o.Service, strings.TrimSuffix("stays down: "+o.Why, ": "))
				continue
			}
			lines.add(o.Service+" ("+insight.Seconds(o.Seconds)+")", describeTakeover(*o.Evidence, a.Now()))
			assumed = append(assumed, o.Assumed...)
		}
		a.printGrouped(lines, " ")
		for _, doubt := range n.Doubts {
			if !strings.HasSuffix(n.Sentence, doubt) {
				a.Printf("  uncertain: %s\n", doubt)
			}
		}
	}
	if slices.Sort(assumed); len(assumed) > 0 {
		a.Printf("Not yet measured in this cluster, so typical times are assumed for: %s\n", strings.Join(slices.Compact(assumed), ", "))
	}
}

// describeTakeover says where a resource recovers, and how far that is known.
func describeTakeover(e ops.Evidence, now time.Time) string {
	if e.ProvenAt != nil {
		e.Caveat = strings.TrimSuffix(describeAge(now.Sub(*e.ProvenAt))+" ago; fencing not included; "+e.Caveat, "; ")
	}
	return "on " + cmp.Or(e.Node, "another node") + ": " + insight.DescribeEvidence(e, now.Location())
}

func describeAge(age time.Duration) string {
	switch {
	case age >= 48*time.Hour:
		return words.Plural(int(age.Hours()/24), "day")
	case age >= time.Hour:
		return words.Plural(int(age.Hours()), "hour")
	}
	return words.Plural(max(int(age.Minutes()), 0), "minute")
}

// groupedLines collects the names to which the same text applies.
type groupedLines struct {
	texts []string
	names map[string][]string
}

func (g *groupedLines) add(name, text string) {
	if g.names == nil {
		g.names = map[string][]string{}
	}
	if g.names[text] == nil {
		g.texts = append(g.texts, text)
	}
	if !slices.Contains(g.names[text], name) {
		g.names[text] = append(g.names[text], name)
	}
}

func (a *app) printGrouped(g groupedLines, separator string) {
	for _, text := range g.texts {
		names := g.names[text]
		if len(names) > 1 {
			text = strings.Replace(text, "stays down", "stay down", 1)
		}
		a.Printf("  %s%s%s\n", strings.Join(names, ", "), separator, text)
	}
}

func (a *app) predictSurvival(ctx context.Context) (ops.Survival, error) {
	now, err := a.snapshot(ctx)
	if err != nil {
		return ops.Survival{}, err
	}
	if err := authorize.NeedState(now.Node, "predict failures"); err != nil {
		return ops.Survival{}, err
	}
	if now.Node != nil {
		now.Node = a.Client().WithFacts(ctx, now.Node)
	}
	return insight.Survival(sched.Input{CIB: now.CIB, Now: a.Now()}, now.Node, now.Pace), nil
}
