package clustercmd

import (
	"context"

	"github.com/spf13/cobra"

	"mainstay/internal/workflow/lifecycle"
)

const sshHelp = "Other nodes are reached with ssh, which must log in without a password, as root\n" +
	"or as a user who may run sudo. MAINSTAY_SSH replaces the ssh command."

// nodesCommand completes a command that acts on this node, on named nodes, or on all.
func (a *app) nodesCommand(c *cobra.Command, r *lifecycle.Request, run func(*lifecycle.Controller, context.Context, lifecycle.Request) error) *cobra.Command {
	c.Use += " [--all | NODE...]"
	c.Args, c.ValidArgsFunction = cobra.ArbitraryArgs, a.CompleteNodes
	c.Flags().BoolVar(&r.All, "all", false, "act on all cluster nodes (default: this node)")
	c.RunE = func(c *cobra.Command, args []string) error {
		r.Nodes = args
		return run(lifecycle.New(a.Workflow()), c.Context(), *r)
	}
	return c
}

func (a *app) stopCommand() *cobra.Command {
	var r lifecycle.Request
	c := &cobra.Command{
		Use: "stop", Short: "Stop some nodes, or the whole cluster",
		Long: "Stop or move the nodes' resources, then stop their daemons. With --all, no\n" +
			"resource moves: all stop in order, and then the nodes leave together. The\n" +
			"cluster completes the stop even if this command is interrupted.\n\n" +
			"Cluster members need no ssh. It is used only for nodes outside this node's\n" +
			"partition, or if this node's daemon is not running.",
		Example: "  mainstay cluster stop --all\n  mainstay cluster stop node2",
	}
	c.Flags().BoolVar(&r.Force, "force", false, "stop the nodes even if the remaining ones lose quorum")
	c.Flags().BoolVar(&r.NoSSH, "no-ssh", false, "stop only members of this node's partition")
	c.Flags().DurationVar(&r.Timeout, "timeout", 0, "maximum time to wait (default 15m)")
	return a.nodesCommand(c, &r, (*lifecycle.Controller).Stop)
}

func (a *app) startCommand() *cobra.Command {
	r := lifecycle.Request{AwaitJoin: true}
	c := &cobra.Command{
		Use: "start", Short: "Start some nodes, or the whole cluster",
		Long:    "Start the nodes' daemons at the same time, and wait until they have joined.\nThis does not enable them at boot.\n\n" + sshHelp,
		Example: "  mainstay cluster start --all --wait",
	}
	c.Flags().BoolVar(&r.Force, "force", false, "start a stopped cluster even if some nodes are unreachable, and may be fenced")
	c.Flags().DurationVar(&r.Timeout, "timeout", 0, "maximum time for a daemon to start, and to join (default 15m and 1m)")
	return a.nodesCommand(c, &r, (*lifecycle.Controller).Start)
}

func (a *app) enableCommand() *cobra.Command {
	return a.nodesCommand(&cobra.Command{Use: "enable", Short: "Start the daemon at boot",
		Long: "Enable the nodes' systemd units. This starts nothing.\n\n" + sshHelp}, &lifecycle.Request{}, (*lifecycle.Controller).Enable)
}

func (a *app) disableCommand() *cobra.Command {
	return a.nodesCommand(&cobra.Command{Use: "disable", Short: "Do not start the daemon at boot",
		Long: "Disable the nodes' systemd units. This stops nothing.\n\n" + sshHelp}, &lifecycle.Request{}, (*lifecycle.Controller).Disable)
}

// receiveCommand is what "pcs cluster setup" runs on the other nodes.
func (a *app) receiveCommand() *cobra.Command {
	return &cobra.Command{
		Use: "receive", Short: "Install the files of a new cluster from standard input", Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return lifecycle.New(a.Workflow()).Receive(c.Context(), a.Stdin)
		},
	}
}
