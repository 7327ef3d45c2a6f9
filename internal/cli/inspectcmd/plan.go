package inspectcmd

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/conf"
	"mainstay/insight"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/plan"
	"mainstay/ops"
)

// planCommand tells what a command would do.
func (a *app) planCommand() *cobra.Command {
	var q ops.MakePlan
	var apply, yes bool
	c := &cobra.Command{
		Use: "plan [--apply] -- COMMAND...", Short: "Preview the actions and downtime that a command would cause", GroupID: command.GroupTest,
		Long: "Run a mainstay, crm or pcs command against a copy of the cluster state. Show\n" +
			"which resources would stop, move and start, why, and for how long each would be\n" +
			"down, based on recorded operation times. With --apply, ask for confirmation and\n" +
			"then make the change, unless the plan has changed meanwhile." + command.PreviewHelp,
		Example: "  mainstay plan -- resource move db node2\n  mainstay plan --apply -- crm configure delete vip\n  mainstay plan --down node1 -- pcs resource disable web",
		Args:    cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			q.Command = args
			if len(args) > 0 && !slices.Contains([]string{face.Program, "crm", "pcs"}, args[0]) {
				q.Command = append([]string{face.Program}, args...)
			}
			return a.plan(c.Context(), q, apply, yes)
		},
	}
	f := c.Flags()
	f.BoolVar(&apply, "apply", false, "ask for confirmation, then apply the plan")
	f.BoolVarP(&yes, "yes", "y", false, "with --apply, do not ask for confirmation")
	f.StringSliceVar(&q.Suppose.Down, "down", nil, "assume that these nodes have failed")
	f.StringSliceVar(&q.Suppose.Up, "up", nil, "assume that these nodes are online")
	f.StringSliceVar(&q.Suppose.Standby, "standby", nil, "assume that these nodes are in standby")
	f.StringArrayVar(&q.Suppose.Fail, "fail", nil, "assume that this RESOURCE[@NODE] has failed")
	return a.JSONFlag(c)
}

func (a *app) plan(ctx context.Context, q ops.MakePlan, apply, yes bool) error {
	m := plan.Maker{Run: a.Program.Run, Version: a.Version, Now: a.Now}
	now, err := a.snapshot(ctx)
	if err != nil {
		return err
	}
	shown, err := m.Make(ctx, now, q)
	if err != nil {
		return err
	}
	if err := a.printPlan(shown.Plan); err != nil {
		return err
	}
	if !apply || shown.Empty {
		return nil
	}
	if a.CIBFile() != "" {
		return face.Failf(face.Usage, "cannot apply a plan to a CIB file\n  remedy: run the command directly, without \"plan\"")
	}
	if shown.Refused != "" {
		return face.Failf(face.NoQuorum, "cannot apply the plan: %s", shown.Refused)
	}
	if !yes {
		if err := a.Confirm("Apply this plan?"); err != nil {
			return err
		}
	}
	if now, err = a.snapshot(ctx); err != nil {
		return err
	}
	again, err := m.Make(ctx, now, q)
	if err != nil {
		return err
	}
	if !insight.SameEffect(shown.Plan, again.Plan) {
		if err := a.printPlan(again.Plan); err != nil {
			return err
		}
		return face.Failf(face.Old, "the cluster state changed, and the plan is now different; nothing was applied\n"+
			"  remedy: review the new plan and run the command again")
	}
	_, err = again.Apply(ctx, a.Client())
	return err
}

// snapshot is the cluster as it is, or the file that stands for it.
func (a *app) snapshot(ctx context.Context) (plan.Now, error) {
	out := plan.Now{}
	var err error
	if out.CIB, err = a.CIB(ctx); err != nil {
		return out, err
	}
	out.Pace = insight.PaceOf(out.CIB)
	if a.CIBFile() != "" {
		return out, nil
	}
	out.Real = a.Client()
	if out.Node, err = out.Real.Node(ctx); err != nil {
		return out, err
	}
	out.Pace.Learn(out.Node.Fencing)
	if out.Node.Silence > 0 { // an installed Corosync does not say
		out.Pace.Detection = out.Node.Silence
		return out, nil
	}
	if file, err := client.Do[ops.ConfigFile](ctx, a.Client(), ops.ReadConfig{}); err == nil { // else the usual time is taken
		if c, problems := conf.Parse([]byte(file.Text), file.Path); !conf.Failed(problems) {
			out.Pace.Detection = c.LossTimeout()
		}
	}
	return out, nil
}

// printPlan prints a plan.
func (a *app) printPlan(p ops.Plan) error {
	if a.JSON {
		return a.PrintJSON(p)
	}
	if p.Said != "" {
		a.Printf("%s\n", p.Said)
	}
	for _, line := range strings.Split(p.Diff, "\n") {
		if line != "" {
			a.Printf("  %s\n", line)
		}
	}
	for _, r := range p.Requests {
		a.Printf("request to the cluster: %s\n", r)
	}
	for _, x := range p.Actions {
		a.Printf("%s\n", insight.Line(x))
	}
	for _, o := range p.Outages {
		a.Printf("  %s\n", outageLine(o))
	}
	for _, x := range p.Problems {
		a.Printf("%s: %s\n", x.Severity, x.Text)
	}
	a.Printf("%s\n", p.Sentence)
	return nil
}

// outageLine tells how long a service is away.
func outageLine(o ops.Outage) string {
	if o.ForGood {
		line := o.Service + " stays down"
		if o.Why != "" {
			line += ": " + o.Why
		}
		return line
	}
	line := o.Service + " is down for about " + insight.Seconds(o.Seconds)
	if len(o.Assumed) > 0 {
		line += " (not yet measured in this cluster, so typical times are assumed for: " + strings.Join(o.Assumed, ", ") + ")"
	}
	return line
}
