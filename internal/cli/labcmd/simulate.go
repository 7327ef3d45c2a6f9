package labcmd

import (
	"bytes"
	"context"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/workflow/change"
)

// simulateOptions are the flags of "simulate".
type simulateOptions struct {
	down, up, standby []string
	fail, ops         []string
	load              string
	replace, scores   bool
}

// simulateCommand tells what would happen if.
func (a *app) simulateCommand() *cobra.Command {
	var o simulateOptions
	c := &cobra.Command{
		Use: "simulate", Short: "Show how the cluster would respond to a failure or a new configuration", GroupID: command.GroupTest,
		Long: "Apply the given failures and configuration changes to a copy of the current\n" +
			"cluster state, and show the resulting transition and final placement, as\n" +
			"crm_simulate does. The cluster is not changed." + command.PreviewHelp,
		Example: "  mainstay simulate --node-down node1\n  mainstay simulate --fail p_mysql --fail vip__public@node2\n" +
			"  mainstay simulate --load new.crm\n  CIB_file=cib.xml mainstay simulate",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.simulate(c.Context(), o) },
	}
	f := c.Flags()
	f.StringSliceVar(&o.down, "node-down", nil, "simulate the failure and fencing of these nodes")
	f.StringSliceVar(&o.up, "node-up", nil, "simulate these nodes coming online")
	f.StringSliceVar(&o.standby, "standby", nil, "simulate putting these nodes in standby")
	f.StringArrayVar(&o.fail, "fail", nil, "simulate a monitor that finds this RESOURCE[@NODE] stopped")
	f.StringArrayVar(&o.ops, "op-fail", nil, "simulate an operation that fails during the transition: RESOURCE_TASK_INTERVAL@NODE=RC, as in crm_simulate")
	f.StringVar(&o.load, "load", "", "load this configuration (crm text or CIB XML) first")
	f.BoolVar(&o.replace, "replace", false, "with --load, replace the configuration instead of updating it")
	f.BoolVarP(&o.scores, "show-scores", "s", false, "show allocation scores")
	for _, name := range []string{"node-down", "node-up", "standby"} {
		if err := c.RegisterFlagCompletionFunc(name, a.CompleteNodes); err != nil {
			panic(err) // the flags are declared above
		}
	}
	return a.JSONFlag(c)
}

func (a *app) simulate(ctx context.Context, o simulateOptions) error {
	root, err := a.CIB(ctx)
	if err != nil {
		return err
	}
	if root, err = a.supposed(root, o); err != nil {
		return err
	}
	args := []string{"--simulate", "--xml-pipe"}
	for _, n := range append(o.down, o.up...) {
		if _, err := intent.NeedNode(root, n); err != nil {
			return err
		}
	}
	for _, n := range o.down {
		args = append(args, "--node-fail="+n)
	}
	for _, n := range o.up {
		args = append(args, "--node-up="+n)
	}
	for _, r := range o.fail {
		op, err := a.failedMonitor(root, r)
		if err != nil {
			return err
		}
		args = append(args, "--op-inject="+op)
	}
	for _, op := range o.ops {
		args = append(args, "--op-fail="+op)
	}
	if o.scores {
		args = append(args, "--show-scores")
	}
	return a.runSimulator(ctx, root, args)
}

// runSimulator prints the result of crm_simulate. JSON has the structure of its XML, which is stable.
func (a *app) runSimulator(ctx context.Context, root *cib.Elem, args []string) error {
	var xml bytes.Buffer
	env := *a.Env
	env.Stdin = bytes.NewReader(root.AppendXML(nil, true))
	if a.JSON {
		env.Stdout, args = &xml, append(args, "--output-as=xml")
	}
	code := a.Program.Tool("crm_simulate")(ctx, &env, args)
	if xml.Len() > 0 {
		result, err := cib.Parse(xml.Bytes())
		if err != nil {
			return face.Failf(face.Error, "cannot convert the simulation to JSON: %v", err)
		}
		if err := a.PrintJSON(command.ConvertElement(result)); err != nil {
			return err
		}
	}
	if code != face.OK {
		return face.Silent(code)
	}
	return nil
}

// supposed is the document after the configuration changes that are to be tried.
func (a *app) supposed(root *cib.Elem, o simulateOptions) (*cib.Elem, error) {
	if o.load != "" {
		text, err := a.Input(o.load)
		if err != nil {
			return nil, err
		}
		ch := change.Load(root, text, o.replace, ownership.ScopeIntent)
		ch.Validate(root, a.Catalog().AllowMissing(true))
		if err := a.ReportProblems(o.load, ch, session.LoadOptions{Quiet: true}); err != nil {
			return nil, err
		}
		root = ch.After
	}
	edits, err := change.SetNodeAttribute(root, o.standby, "standby", "on")
	if err != nil {
		return nil, err
	}
	return cib.Apply(root, edits)
}

// failedMonitor writes the result of a monitor that finds a resource stopped, in
// crm_simulate's way: RESOURCE_monitor_INTERVAL@NODE=7.
func (a *app) failedMonitor(root *cib.Elem, what string) (string, error) {
	id, node, named := strings.Cut(what, "@")
	p, err := intent.NeedResource(root, id)
	if err != nil {
		return "", err
	}
	if p.Elem.Name() != "primitive" {
		return "", face.Failf(face.Usage, "%q is a %s\n  remedy: specify one of its primitive resources", id, p.Elem.Name())
	}
	if !named {
		on := a.ActiveOn(root, p.Elem.ID())
		if len(on) == 0 {
			return "", face.Failf(face.Error, "cannot simulate a monitor failure: resource %q is not running\n  remedy: specify a node: %s@NODE", id, id)
		}
		node = on[0]
	} else if _, err := intent.NeedNode(root, node); err != nil {
		return "", err
	}
	return id + "_monitor_" + strconv.FormatInt(monitorInterval(p.Elem), 10) + "@" + node + "=7", nil
}

// monitorInterval is the interval of a resource's recurring monitor in
// milliseconds, 10 s if it has none.
func monitorInterval(rsc *cib.Elem) int64 {
	for op := range rsc.Child("operations").Named("op") {
		if d, err := cib.ParseDuration(op.Get("interval")); op.Get("name") == "monitor" && err == nil && d > 0 {
			return d.Milliseconds()
		}
	}
	return 10000
}
