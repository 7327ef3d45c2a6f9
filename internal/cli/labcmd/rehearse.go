package labcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/internal/adapter/tickets"
	"mainstay/internal/api/failure"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/lab/rehearse"
	"mainstay/internal/node/process"
	"mainstay/internal/ra/catalog"
	"mainstay/internal/workflow/change"
	"mainstay/internal/workflow/provision"
	"mainstay/ticket"
)

// rehearseOptions are the flags of "rehearse".
type rehearseOptions struct {
	conf     string
	tickets  string
	nodes    []string
	phases   []string
	failOn   []string
	only     []string
	explain  string
	boot     time.Duration
	bootSaid bool
	json     bool
	list     bool
	run      rehearse.Options
}

// defaultBudget is how many pairs of faults are played unless --budget says otherwise.
const defaultBudget = 500

// rehearseCommand plays every fault on a configuration.
func (a *app) rehearseCommand() *cobra.Command {
	var o rehearseOptions
	c := &cobra.Command{
		Use: "rehearse [CONFIG]", Short: "Simulate every single fault against a configuration, and report weaknesses", GroupID: command.GroupTest,
		Long: "Simulate every single fault against CONFIG (crm text or CIB XML; - for standard\n" +
			"input; default: the live configuration). The simulated nodes run the real daemon\n" +
			"code, and the live cluster is not affected. The faults cover each node's power,\n" +
			"links, daemon and disk, each resource that fails or cannot start or stop, and\n" +
			"each fence device.\n\n" +
			"Each row of the report is one scenario. It shows which resources stopped, moved\n" +
			"or did not recover, the longest outage, and which nodes were fenced. Problems\n" +
			"caused by the configuration are marked red. An outage that a monitor detects is\n" +
			"counted from the previous monitor, which is the worst case.\n\n" +
			"Kinds of findings:\n" + findingsHelp() + command.PreviewHelp,
		Example: "  mainstay rehearse examples/controllers.crm --nodes node1,node2,node3\n" +
			"  mainstay rehearse new.crm --conf /etc/corosync/corosync.conf --fail-on 'outage>30s,double-owner'\n" +
			"  mainstay rehearse new.crm --explain power:node1\n" +
			"  mainstay rehearse --pairs --budget 2000 -o json > rehearsal.json",
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			o.bootSaid = c.Flags().Changed("boot")
			if err := o.check(c.Flags().Changed); err != nil {
				return err
			}
			return a.runRehearsal(c.Context(), args, o)
		},
	}
	f := c.Flags()
	f.StringVar(&o.conf, "conf", "", "corosync.conf that defines links, timeouts and quorum (default: the local file for the live cluster, otherwise typical settings)")
	f.StringVar(&o.tickets, "tickets", "", "booth.conf that defines ticket leases (default: the local file for the live cluster, otherwise typical leases)")
	f.StringSliceVar(&o.nodes, "nodes", nil, "node names (default: the nodes in --conf or CONFIG)")
	f.StringSliceVar(&o.phases, "phases", []string{string(rehearse.Idle), string(rehearse.Recovery)}, "when to inject single faults: idle (while the cluster is idle), recovery (while another resource is recovering)")
	f.BoolVar(&o.run.Pairs, "pairs", false, "also simulate pairs of faults, injecting the second fault during and after recovery from the first")
	f.IntVar(&o.run.Budget, "budget", defaultBudget, "maximum number of pairs of faults to simulate, chosen at random using --seed; 0 for no limit")
	f.DurationVar(&o.boot, "boot", rehearse.UsualBoot, "time from a node's reboot until its daemon runs again")
	f.IntVar(&o.run.Alike, "alike", rehearse.DefaultAlike, "number of resources to test with each fault, among resources that differ only in name; 0 for all of them")
	f.Uint64Var(&o.run.Seed, "seed", 1, "random seed")
	f.IntVar(&o.run.Workers, "jobs", runtime.GOMAXPROCS(0), "number of simulations to run in parallel; the default is the number of CPUs")
	f.StringSliceVar(&o.failOn, "fail-on", nil, "exit with 1 if a scenario meets one of these conditions: outage>TIME, fenced, red, or a kind of finding")
	f.StringArrayVar(&o.only, "only", nil, "run only this scenario, such as stop:db@idle; can be repeated")
	f.StringVar(&o.explain, "explain", "", "run only this scenario and print its timeline")
	f.BoolVar(&o.list, "list", false, "list the scenarios without running them")
	f.BoolVar(&o.json, "json", false, "same as --output json")
	return a.JSONFlag(c)
}

// check refuses values that mean nothing, and flags that do not go together: a gate
// that is told to look for nothing would let everything through.
func (o rehearseOptions) check(said func(string) bool) error {
	empty := func(list []string) bool {
		return len(list) == 0 || slices.ContainsFunc(list, func(s string) bool { return strings.TrimSpace(s) == "" })
	}
	for _, x := range []struct {
		flag   string
		wrong  bool
		remedy string
	}{
		{"fail-on", empty(o.failOn), "specify conditions such as outage>30s,double-owner, or omit the flag"},
		{"phases", empty(o.phases), "specify idle, recovery or both"},
		{"nodes", empty(o.nodes), "specify nodes such as n1,n2, or omit the flag"},
		{"only", empty(o.only), "specify a scenario such as stop:db@idle; --list shows them"},
		{"explain", strings.TrimSpace(o.explain) == "", "specify a scenario such as stop:db@idle; --list shows them"},
	} {
		if said(x.flag) && x.wrong {
			return face.Failf(face.Usage, "--%s: empty value\n  remedy: %s", x.flag, x.remedy)
		}
	}
	for i, n := range o.nodes {
		if slices.Contains(o.nodes[:i], n) {
			return face.Failf(face.Usage, "--nodes: duplicate name %s\n  remedy: give each node a unique name", n)
		}
	}
	switch {
	case o.boot <= 0:
		return face.Failf(face.Usage, "--boot must be greater than 0, not %v", o.boot)
	case o.run.Workers < 1:
		return face.Failf(face.Usage, "--jobs must be at least 1, not %d", o.run.Workers)
	case o.run.Budget < 0:
		return face.Failf(face.Usage, "--budget must be at least 0, not %d\n  remedy: use 0 to simulate all pairs", o.run.Budget)
	case o.run.Alike < 0:
		return face.Failf(face.Usage, "--alike must be at least 0, not %d\n  remedy: use 0 to test all resources", o.run.Alike)
	case said("budget") && !o.run.Pairs:
		return face.Failf(face.Usage, "--budget requires --pairs")
	}
	for _, other := range []string{"only", "list", "pairs"} {
		if o.explain != "" && said(other) {
			return face.Failf(face.Usage, "--explain cannot be combined with --%s", other)
		}
	}
	return nil
}

// findingsHelp lists the kinds of findings.
func findingsHelp() string {
	var b strings.Builder
	for _, k := range rehearse.Findings() {
		fmt.Fprintf(&b, "  %-15s %s\n", k[0], k[1])
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// runRehearsal reads what is to be played, plays it and prints the result.
func (a *app) runRehearsal(ctx context.Context, args []string, o rehearseOptions) error {
	conditions, err := rehearse.ParseConditions(o.failOn)
	if err != nil {
		return face.Failf(face.Usage, "--fail-on: %v", err)
	}
	for _, p := range o.phases {
		if p != string(rehearse.Idle) && p != string(rehearse.Recovery) {
			return face.Failf(face.Usage, "--phases: unknown phase %q\n  remedy: specify idle, recovery or both", p)
		}
		o.run.Phases = append(o.run.Phases, rehearse.Phase(p))
	}
	s, err := a.loadSubject(ctx, args, o)
	if err != nil {
		return err
	}
	flag := "--only"
	if o.explain != "" {
		o.only, flag = []string{o.explain}, "--explain"
	}
	for _, id := range o.only {
		c, err := s.ParseCase(id)
		if err != nil {
			return face.Failf(face.NoSuch, "%s: %v", flag, err)
		}
		o.run.Only = append(o.run.Only, c)
	}
	if o.list {
		faults, _ := s.Unlike(s.Faults(), o.run.Alike)
		return a.listScenarios(rehearse.Singles(faults, o.run.Phases))
	}
	process.TuneGC(a.Getenv, process.RehearsalGrowth, process.RehearsalLimit)
	bar := a.progressBar()
	if bar.width > 0 || len(o.run.Only) == 0 {
		o.run.Progress = bar.show
	}
	rep, err := rehearse.Run(ctx, s, o.run)
	bar.end()
	if err != nil {
		return face.Failf(face.Error, "%v", err)
	}
	if err := a.printRehearsal(rep, o); err != nil {
		return err
	}
	return a.failOn(conditions, rep)
}

func (a *app) listScenarios(cases []rehearse.Case) error {
	var list []command.Object
	var lines []string
	for _, c := range cases {
		list = append(list, command.Object{"scenario": c.String(), "description": c.Text()})
		lines = append(lines, fmt.Sprintf("%-40s %s", c, c.Text()))
	}
	if a.JSON {
		return a.PrintJSON(list)
	}
	return a.PrintLines(lines)
}

// loadSubject is what is to be played: configuration and machines.
func (a *app) loadSubject(ctx context.Context, args []string, o rehearseOptions) (*rehearse.Subject, error) {
	var root *cib.Elem
	m := rehearse.Machines{Nodes: o.nodes}
	if o.bootSaid {
		m.Boot = o.boot
	}
	if len(args) > 0 {
		text, err := a.Input(args[0])
		if err != nil {
			return nil, err
		}
		ch := change.Parse(cib.Empty(), text, false)
		ch.Validate(cib.Empty(), catalog.Catalog{}.AllowMissing(true))
		if err := a.ReportProblems(args[0], ch, session.LoadOptions{Quiet: true}); err != nil {
			return nil, face.Failf(face.BadData, "cannot rehearse %s: the configuration is not valid", args[0])
		}
		root = ch.WithStatus(text)
	} else {
		var err error
		if root, err = a.CIB(ctx); err != nil {
			return nil, err
		}
	}
	leases, err := a.leases(o.tickets, len(args) == 0 && a.CIBFile() == "")
	if err != nil {
		return nil, err
	}
	m.Tickets = leases
	m.File = o.conf
	if o.conf != "" || len(args) == 0 && a.CIBFile() == "" {
		text, _, err := provision.ReadConfig(o.conf)
		switch {
		case err == nil:
			m.Conf = text
		case o.conf == "" && failure.KindOf(err) == failure.NoInput:
		default:
			return nil, err
		}
	}
	s, err := rehearse.NewSubject(root, m)
	if err != nil {
		return nil, face.Failf(face.BadData, "%v", err)
	}
	return s, nil
}

// leases reads a booth.conf; the node's own need not be there.
func (a *app) leases(path string, own bool) (*ticket.Config, error) {
	if path == "" && !own {
		return nil, nil
	}
	name := tickets.ConfPath(path)
	text, err := a.Input(name)
	if path == "" && errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	c, err := ticket.ParseConf("booth", string(text))
	if err != nil {
		return nil, face.Failf(face.BadConfig, "%s: %v", name, err)
	}
	return c, nil
}

// printRehearsal writes the result.
func (a *app) printRehearsal(rep *rehearse.Report, o rehearseOptions) error {
	switch {
	case o.json || a.JSON:
		e := json.NewEncoder(a.Stdout)
		e.SetIndent("", "  ")
		if err := e.Encode(rep); err != nil {
			return face.Failf(face.IOError, "%v", err)
		}
	case o.explain != "" && len(rep.Rows) == 1:
		a.Printf("%s\n%s", rep.Rows[0].Timeline(), rep.Rows[0].Verdict())
	default:
		a.Printf("%s", rep.Table())
	}
	return nil
}

// failOn ends with an error if a row shows what must not be.
func (a *app) failOn(conditions []rehearse.Condition, rep *rehearse.Report) error {
	failed := false
	for _, c := range conditions {
		for _, line := range c.Broken(rep) {
			a.Errorf("--fail-on %s: %s\n", c, line)
			failed = true
		}
	}
	if failed {
		return face.Silent(face.Error)
	}
	return nil
}
