package migratecmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/handover"
	"mainstay/internal/adapter/ssh"
	"mainstay/internal/face"
	"mainstay/internal/workflow/finisher"
)

type finishOptions struct {
	local, dryRun, yes bool
	timeout            time.Duration
}

func (a *app) finishCommand() *cobra.Command {
	var o finishOptions
	c := &cobra.Command{
		Use: "finish", Short: "Make the cluster independent of the old packages, and list those that can go",
		Long: "Move the configuration, the key, the SBD settings and the certificates to\n" +
			"/etc/mainstay on all nodes, and list the packages that can be removed. No daemon\n" +
			"or resource is restarted, and no package is removed. The command reaches the other\n" +
			"nodes with ssh ($" + ssh.ProgramVariable + " replaces the ssh command), and can be repeated.\n" +
			"A rollback remains possible while Pacemaker and Corosync are installed.\n\n" +
			"The exit code is 0 on success, 2 if a check failed and nothing was changed, and 1\n" +
			"if a node could not be finished.",
		Example: "  mainstay migrate finish --dry-run\n  mainstay migrate finish",
		Args:    cobra.NoArgs,
		RunE:    func(c *cobra.Command, _ []string) error { return a.finish(c.Context(), o) },
	}
	f := c.Flags()
	f.BoolVar(&o.local, "local", false, "finish only this node, which may be a remote node, without ssh")
	f.BoolVarP(&o.dryRun, "dry-run", "n", false, "check the nodes and show the changes, but change nothing")
	f.BoolVarP(&o.yes, "yes", "y", false, "do not ask for confirmation")
	f.DurationVar(&o.timeout, "timeout", 10*time.Minute, "maximum time for each node")
	return c
}

func (a *app) finish(ctx context.Context, o finishOptions) error {
	if err := a.checkInstalledCluster(o.timeout); err != nil {
		return err
	}
	c, err := a.newFinisher(ctx, o)
	if err != nil {
		return face.Failf(exitRefused, "%v", err)
	}
	for _, name := range c.Cluster.Offline {
		a.Printf("warning: %s: this remote node is not online, and is left out\n  remedy: run \"mainstay migrate finish --local\" on it later\n", name)
	}
	reports, err := c.Run(ctx, false)
	if err != nil {
		return face.Failf(exitRefused, "%v\nNothing was changed.", err)
	}
	a.printByNode("Changes on %s:\n", c.Cluster.Targets, reports, formatChanges)
	if o.dryRun {
		a.printByNode("Packages on %s afterwards:\n", c.Cluster.Targets, reports, formatPackages)
		return nil
	}
	if !o.yes {
		if err := a.Confirm("Proceed?"); err != nil {
			return err
		}
	}
	if reports, err = c.Run(ctx, true); err != nil {
		return face.Failf(face.Error, "%v\nThe cluster keeps running. Correct the cause, and repeat the command before you remove any package.", err)
	}
	a.Printf("The migration is finished.\n")
	a.printByNode("Packages on %s:\n", c.Cluster.Targets, reports, formatPackages)
	return nil
}

func (a *app) newFinisher(ctx context.Context, o finishOptions) (*finisher.Coordinator, error) {
	agent, err := a.newFinishAgent()
	if err != nil {
		return nil, err
	}
	c := &finisher.Coordinator{Timeout: o.timeout}
	if o.local {
		c.Cluster.Targets = []finisher.Target{{Name: "this node", Hosts: []string{""}}}
		c.Call = func(ctx context.Context, _ string, r finisher.Request) (finisher.Report, error) {
			return agent.Handle(ctx, r), nil
		}
		return c, nil
	}
	// A failure to ask systemd shows again in the check of the node.
	if remote, _ := agent.Host.RunsRemoteDaemon(ctx); remote {
		return nil, face.Failf(face.Usage, "this is a remote node\n  remedy: run the command on a cluster node, or add --local")
	}
	if c.Cluster, err = finisher.FindCluster(ctx, a.Client()); err != nil {
		return nil, err
	}
	remote := ssh.New(a.Getenv, c.Cluster.Self)
	remote.Timeout = o.timeout + time.Minute // the agent reports its own timeout first
	c.Call = callThrough[finisher.Request, finisher.Report](remote, "finish-step")
	return c, nil
}

func (a *app) newFinishAgent() (*finisher.Agent, error) {
	host, err := handover.Local()
	return &finisher.Agent{Host: host, Client: a.Client(), Tools: a.listTools()}, err
}

// printByNode prints one section for all nodes whose reports have the same text.
func (a *app) printByNode(heading string, targets []finisher.Target, reports []finisher.Report, format func(finisher.Report) string) {
	var texts []string
	names := map[string][]string{}
	for i, r := range reports {
		text := format(r)
		if names[text] == nil {
			texts = append(texts, text)
		}
		names[text] = append(names[text], targets[i].Name)
	}
	for _, text := range texts {
		a.Printf(heading+"%s", strings.Join(names[text], ", "), text)
	}
}

func formatChanges(r finisher.Report) string {
	var b bytes.Buffer
	for _, change := range r.Changes {
		fmt.Fprintf(&b, "  %s\n", change)
	}
	if r.Packages != nil && len(r.Packages.Removable) > 0 {
		b.WriteString("  keep the agents' packages installed when the old packages are removed\n")
	}
	if b.Len() == 0 {
		b.WriteString("  none\n")
	}
	for _, warning := range r.Warnings {
		fmt.Fprintf(&b, "  warning: %s\n", warning)
	}
	return b.String()
}

func formatPackages(r finisher.Report) string {
	p := r.Packages
	if p == nil {
		return "  The packages of this host were not examined. See \"Remove the old packages\" in migrate.md.\n"
	}
	text := "  None of the old packages is left to remove.\n"
	if len(p.Removable) > 0 {
		command := cmp.Or(r.RemovalCommand, handover.AptRemoval)
		text = "  These can go:\n    " + command + " " + strings.Join(p.Removable, " ") + "\n"
	}
	if len(p.Needed) > 0 {
		text += "  These must stay:\n"
	}
	for _, name := range slices.Sorted(maps.Keys(p.Needed)) {
		text += "    " + name + ": " + p.Needed[name] + "\n"
	}
	return text
}

// finishStepCommand is the agent that finish starts on each node.
func (a *app) finishStepCommand() *cobra.Command {
	return &cobra.Command{
		Use: "finish-step", Short: "Finish the migration on this node", Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var r finisher.Request
			if err := json.NewDecoder(a.Stdin).Decode(&r); err != nil {
				return face.Failf(face.Usage, "invalid request: %v\n  remedy: use \"mainstay migrate finish\", which calls this command", err)
			}
			agent, err := a.newFinishAgent()
			if err != nil {
				return err
			}
			return json.NewEncoder(a.Stdout).Encode(agent.Handle(c.Context(), r))
		},
	}
}

// protectCommand is called by the packages after an upgrade.
func (a *app) protectCommand() *cobra.Command {
	return &cobra.Command{
		Use: "protect", Short: "Protect a switched node from a removal of the old packages", Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			host, err := handover.Local()
			if err != nil {
				return err
			}
			if state, err := host.State(); err != nil || state != handover.Switched {
				return err
			}
			keep, err := usesCorosync()
			if err != nil {
				return err
			}
			return host.Protect(c.Context(), handover.Options{KeepCorosync: keep, Tools: a.listTools()})
		},
	}
}

// triggerCommand is called by the triggers of the RPM that a switch installs.
func (a *app) triggerCommand() *cobra.Command {
	return &cobra.Command{
		Use: "trigger STEP", Short: "Protect a switched node while rpm changes an old package", Hidden: true,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			host, err := handover.Local()
			if err != nil {
				return err
			}
			return host.RunTrigger(c.Context(), args[0], a.listTools())
		},
	}
}
