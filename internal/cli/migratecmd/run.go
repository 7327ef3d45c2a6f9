package migratecmd

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/handover"
	"mainstay/internal/adapter/ssh"
	"mainstay/internal/face"
	"mainstay/internal/workflow/migrator"
	"mainstay/migration"
	"mainstay/migration/cutover"
)

const runHelp = "The resources keep running, but are not monitored meanwhile. The command reaches\n" +
	"the other nodes with ssh ($" + ssh.ProgramVariable + " replaces the ssh command). It checks all\n" +
	"nodes first, and leaves maintenance mode only if no resource would be started,\n" +
	"stopped or moved. After an interruption, repeat the command on any node.\n\n" +
	"The exit code is 0 on success, 2 if a check failed and nothing was changed, 3 if\n" +
	"the cluster was left in maintenance mode for review, and 1 if a step failed."

// Exit codes of run and rollback.
const (
	exitRefused face.Code = 2
	exitHeld    face.Code = 3
)

// stepTimeout is the default limit of a step on one node.
const stepTimeout = 10 * time.Minute

const trustHelp = "do not block on what the agent of this resource, fence device or alert appears to need of Pacemaker (repeatable)"

type runOptions struct {
	target                    cutover.Manager
	keepCorosync, dryRun, yes bool
	timeout                   time.Duration
	trusted                   []string
}

func (a *app) runCommand() *cobra.Command {
	o := &runOptions{target: cutover.Mainstay}
	c := a.addRunFlags(o, &cobra.Command{
		Use: "run", Short: "Replace Pacemaker with Mainstay on all nodes",
		Long:    "Replace Pacemaker and Corosync with Mainstay on all nodes of a running cluster.\n\n" + runHelp,
		Example: "  mainstay migrate run --dry-run\n  mainstay migrate run",
	})
	c.Flags().BoolVar(&o.keepCorosync, "keep-corosync", false, "replace only Pacemaker, and run on top of Corosync")
	c.Flags().StringArrayVar(&o.trusted, "trust-agent", nil, trustHelp)
	return c
}

func (a *app) rollbackCommand() *cobra.Command {
	return a.addRunFlags(&runOptions{target: cutover.Pacemaker}, &cobra.Command{
		Use: "rollback", Short: "Return all nodes to Pacemaker",
		Long: "Return all nodes to Pacemaker and Corosync, with the current configuration. This\n" +
			"also undoes a migration that was interrupted.\n\n" + runHelp,
		Example: "  mainstay migrate rollback",
	})
}

func (a *app) addRunFlags(o *runOptions, c *cobra.Command) *cobra.Command {
	c.Args = cobra.NoArgs
	c.RunE = func(c *cobra.Command, _ []string) error { return a.changeManager(c.Context(), *o) }
	f := c.Flags()
	f.BoolVarP(&o.dryRun, "dry-run", "n", false, "check the nodes and show the steps, but change nothing")
	f.BoolVarP(&o.yes, "yes", "y", false, "do not ask for confirmation")
	f.DurationVar(&o.timeout, "timeout", stepTimeout, "maximum time for each step")
	return c
}

func (a *app) changeManager(ctx context.Context, o runOptions) error {
	if err := a.checkInstalledCluster(o.timeout); err != nil {
		return err
	}
	c, options, err := a.newCoordinator(ctx, o)
	if err != nil {
		return face.Failf(exitRefused, "%v", err)
	}
	a.Printf("Checking %d nodes\n", len(options.Nodes))
	p, err := c.Prepare(ctx, options)
	if err != nil {
		return face.Failf(exitRefused, "%v\nNothing was changed.", err)
	}
	if p.Journal.Next == cutover.Done {
		a.Printf("All nodes already run %s.\n", o.target)
		return nil
	}
	a.printFindings(p.Findings)
	for _, gap := range p.Unchecked {
		a.Printf("Incomplete: %s.\n", gap)
	}
	if migration.Blocked(p.Findings) {
		return face.Failf(exitRefused, "the cluster cannot change to %s; nothing was changed", o.target)
	}
	if o.target == cutover.Mainstay && p.Journal.Next == cutover.Hold {
		a.Printf("Nothing blocks the migration. To review past decisions as well, run \"mainstay migrate check\" on the DC.\n")
	}
	a.printPlan(p)
	if o.dryRun {
		return nil
	}
	if !o.yes {
		if err := a.Confirm("Proceed?"); err != nil {
			return err
		}
	}
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM) // to say how to continue
	defer stop()
	return a.executePlan(ctx, c, p.Journal)
}

// checkInstalledCluster checks the options of a command that works on the hosts of the cluster.
func (a *app) checkInstalledCluster(timeout time.Duration) error {
	switch {
	case timeout <= 0:
		return face.Failf(face.Usage, "invalid --timeout %v: expected a positive duration", timeout)
	case a.CIBFile() != "" || a.Socket != "":
		return face.Failf(face.Usage, "this command works on the installed cluster\n  remedy: omit --socket, and unset MAINSTAY_SOCKET, CIB_file and CIB_shadow")
	}
	return nil
}

// newCoordinator returns a coordinator for the cluster of this node, and the options for its plan.
func (a *app) newCoordinator(ctx context.Context, o runOptions) (*migrator.Coordinator, migrator.Options, error) {
	nodes, local, err := findNodes(ctx)
	if err != nil {
		return nil, migrator.Options{}, err
	}
	config, err := migrator.ReadConfig(migrator.FindConfig())
	if err != nil {
		return nil, migrator.Options{}, err
	}
	remote := ssh.New(a.Getenv, local)
	remote.Timeout = o.timeout + time.Minute // the agent reports its own timeout first
	return &migrator.Coordinator{Call: callThrough[migrator.Request, migrator.Response](remote, "step"), Now: a.Now, Timeout: o.timeout},
		migrator.Options{Target: o.target, Nodes: nodes, KeepCorosync: o.keepCorosync, Owner: rand.Text(), TrustedAgents: o.trusted,
			TwoNode: config.Quorum.TwoNode && config.Quorum.Device == nil && len(nodes) == 2}, nil
}

// findNodes returns the nodes of the cluster, this one first, and the name of this one if known.
func findNodes(ctx context.Context) (nodes []cutover.Node, local string, err error) {
	path := migrator.FindConfig()
	if _, err := migrator.ReadConfig(path); err != nil {
		return nil, "", fmt.Errorf("%w\n  remedy: run the command as root on a cluster node", err)
	}
	if nodes, err = migrator.ReadNodes(ctx, path); err != nil {
		return nil, "", err
	}
	if len(nodes) == 0 {
		return nil, "", fmt.Errorf("%s has no nodelist", path)
	}
	host, err := os.Hostname()
	if err != nil {
		return nil, "", err
	}
	short, _, _ := strings.Cut(host, ".")
	if i := slices.IndexFunc(nodes, func(n cutover.Node) bool { return n.Name == host || n.Name == short }); i >= 0 {
		nodes[0], nodes[i] = nodes[i], nodes[0]
		local = nodes[0].Name
	}
	return nodes, local, nil
}

// callThrough returns a function that exchanges JSON with a hidden subcommand on a node.
func callThrough[Request, Response any](remote ssh.Client, subcommand string) func(context.Context, string, Request) (Response, error) {
	return func(ctx context.Context, node string, r Request) (response Response, err error) {
		request, err := json.Marshal(r)
		if err != nil {
			return response, err
		}
		out, err := remote.Run(ctx, node, bytes.NewReader(request), face.Program, "migrate", subcommand)
		if err != nil {
			return response, err
		}
		// The response is the last line; a login script may print something before it.
		out = bytes.TrimSpace(out)
		if err := json.Unmarshal(out[bytes.LastIndexByte(out, '\n')+1:], &response); err != nil {
			return response, fmt.Errorf("%s: invalid response: %w", node, err)
		}
		return response, nil
	}
}

func (a *app) printFindings(findings []migration.Finding) {
	for _, f := range findings {
		kind := "warning"
		if f.Blocker {
			kind = "blocker"
		}
		a.Printf("%s: %s: %s\n", kind, f.Subject, f.Text)
		if f.Remedy != "" {
			a.Printf("  remedy: %s\n", f.Remedy)
		}
	}
}

func (a *app) printPlan(p *migrator.Plan) {
	j := p.Journal
	if old := p.Interrupted; old != nil {
		a.Printf("A change to %s is unfinished at the step %q.\n", old.Target, old.Next)
	}
	if j.Snapshot != nil {
		a.Printf("The cluster's state was saved at %s.\n", j.SavedAt.Format(time.DateTime+" MST"))
	}
	a.Printf("Steps to run %s on %s:\n", j.Target, strings.Join(j.AllNames(), ", "))
	for i, step := range j.Remaining() {
		a.Printf("  %d. %s\n", i+1, j.Describe(step))
	}
	if j.InMaintenance {
		a.Printf("The cluster was in maintenance mode before, and stays in it.\n")
	}
}

func (a *app) executePlan(ctx context.Context, c *migrator.Coordinator, j *cutover.Journal) error {
	again, back := "mainstay migrate run", "mainstay migrate rollback"
	if j.Target == cutover.Pacemaker {
		again, back = back, again
	}
	planned, began := *j, a.Now()
	steps := planned.Remaining()
	objections, err := c.Execute(ctx, j, func(step cutover.Step) {
		a.Printf("[%d/%d] %s\n", slices.Index(steps, step)+1, len(steps), planned.Describe(step))
	})
	if err != nil {
		return face.Failf(face.Error, "%v\nThe change to %s is unfinished, and the resources may not be monitored.\nRun %q to continue, or %q to undo it.", err, j.Target, again, back)
	}
	if len(objections) > 0 {
		a.Printf("Outside of maintenance mode, the cluster would not stay as it was:\n  %s\n", strings.Join(objections, "\n  "))
	}
	if j.Next != cutover.Done {
		return face.Failf(exitHeld, "%s is running, but the cluster remains in maintenance mode\n"+
			"  remedy: correct the cause, or accept it by disabling maintenance mode, and then repeat %q; or run %q", j.Target, again, back)
	}
	a.Printf("%s runs on all nodes. The change took %v.\n", j.Target, a.Now().Sub(began).Round(time.Second))
	if j.InMaintenance {
		a.Printf("The cluster is still in maintenance mode.\n")
	}
	if j.Target == cutover.Mainstay {
		a.Printf("Next: check the cluster with \"mainstay doctor\", and run \"mainstay migrate finish\" before you remove the old packages.\n")
	}
	return nil
}

// stepCommand is the agent that run and rollback start on each node.
func (a *app) stepCommand() *cobra.Command {
	return &cobra.Command{
		Use: "step", Short: "Execute one step of a migration on this node", Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var r migrator.Request
			if err := json.NewDecoder(a.Stdin).Decode(&r); err != nil {
				return face.Failf(face.Usage, "invalid request: %v\n  remedy: use \"mainstay migrate run\", which calls this command", err)
			}
			host, err := handover.Local()
			if err != nil {
				return err
			}
			agent := migrator.Agent{Host: host, Client: a.Client(), Tools: a.listTools(), Version: a.Version, Now: a.Now}
			return json.NewEncoder(a.Stdout).Encode(agent.Handle(c.Context(), r))
		},
	}
}
