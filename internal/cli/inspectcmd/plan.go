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
	apply := false
	c := &cobra.Command{
		Use: "plan [--apply] -- COMMAND...", Short: "Show what a command would do, and how long each service would be away", GroupID: command.GroupTest,
		Long: "Runs a command of mainstay, crm or pcs on a copy of the cluster's state and shows what the\n" +
			"cluster would do: which services stop, move and start, why, and how long each is away, by\n" +
			"recorded times. With --apply it asks, and then does what it showed, if nothing has changed.",
		Example: "  mainstay plan -- resource move db node2\n  mainstay plan --apply -- crm configure delete vip\n  mainstay plan --down node1 -- pcs resource disable web",
		Args:    cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			q.Command = args
			if len(args) > 0 && !slices.Contains([]string{face.Program, "crm", "pcs"}, args[0]) {
				q.Command = append([]string{face.Program}, args...)
			}
			return a.plan(c.Context(), q, apply)
		},
	}
	f := c.Flags()
	f.BoolVar(&apply, "apply", false, "ask, and then do what was shown")
	f.StringSliceVar(&q.Suppose.Down, "down", nil, "suppose that these nodes are lost")
	f.StringSliceVar(&q.Suppose.Up, "up", nil, "suppose that these nodes are back")
	f.StringSliceVar(&q.Suppose.Standby, "standby", nil, "suppose that these nodes are in standby")
	f.StringArrayVar(&q.Suppose.Fail, "fail", nil, "suppose that this RESOURCE[@NODE] is found dead")
	return c
}

func (a *app) plan(ctx context.Context, q ops.MakePlan, apply bool) error {
	m := plan.Maker{Run: a.Program.Run, Version: a.Version, Now: a.Now}
	now, err := a.snapshot(ctx)
	if err != nil {
		return err
	}
	shown, err := m.Make(ctx, now, q)
	if err != nil {
		return err
	}
	a.printPlan(shown.Plan)
	if !apply || shown.Empty {
		return nil
	}
	if a.CIBFile() != "" {
		return face.Failf(face.Usage, "a plan for a file is not applied\n  remedy: run the command itself")
	}
	if shown.Refused != "" {
		return face.Failf(face.NoQuorum, "this cannot be done: %s", shown.Refused)
	}
	if err := a.Confirm("Do it?"); err != nil {
		return err
	}
	if now, err = a.snapshot(ctx); err != nil {
		return err
	}
	again, err := m.Make(ctx, now, q)
	if err != nil {
		return err
	}
	if !insight.SameEffect(shown.Plan, again.Plan) {
		a.printPlan(again.Plan)
		return face.Failf(face.Old, "the cluster has changed, and the plan with it; nothing was done\n  remedy: look at the new plan, and try again")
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
func (a *app) printPlan(p ops.Plan) {
	if p.Said != "" {
		a.Printf("%s\n", p.Said)
	}
	for _, line := range strings.Split(p.Diff, "\n") {
		if line != "" {
			a.Printf("  %s\n", line)
		}
	}
	for _, r := range p.Requests {
		a.Printf("asks the cluster to %s\n", r)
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
}

// outageLine tells how long a service is away.
func outageLine(o ops.Outage) string {
	if o.ForGood {
		line := o.Service + " stays away"
		if o.Why != "" {
			line += ": " + o.Why
		}
		return line
	}
	line := o.Service + " is away for " + insight.Seconds(o.Seconds)
	if len(o.Assumed) > 0 {
		line += " (never measured here, so the usual time is taken: " + strings.Join(o.Assumed, ", ") + ")"
	}
	return line
}
