package labcmd

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/lab/playground"
)

// playgroundCommand is "mainstay playground …": whole nodes on this machine.
func (a *app) playgroundCommand() *cobra.Command {
	var o playground.Options
	detach := false
	c := command.Family(command.GroupTest, "playground [CONFIG]", "Run a test cluster on this host, with simulated power and network failures")
	c.Long = "Start cluster nodes in namespaces on top of this host's root file system,\n" +
		"connect them by two networks, load CONFIG (crm text or CIB XML), and show the\n" +
		"cluster status until Ctrl-C. Everything is removed on exit.\n\n" +
		"Without root, the nodes run in a user namespace. --systemd, --machines,\n" +
		"--scenario and --engine corosync require root."
	c.Example = "  mainstay playground examples/controllers.crm\n" +
		"  mainstay playground --detach --nodes 5\n" +
		"  mainstay playground exec node1 -- mainstay status\n" +
		"  mainstay playground power off node2\n" +
		"  mainstay playground cut node1 0\n" +
		"  mainstay playground down"
	c.Args = cobra.MaximumNArgs(1)
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) > 0 {
			if !hostfs.Exists(args[0]) {
				return command.Unknown(c, args[0])
			}
			o.Config = args[0]
		}
		o.Out = a.Stdout
		return playgroundError(playground.Up(c.Context(), o, detach))
	}
	f := c.Flags()
	f.IntVar(&o.Nodes, "nodes", 3, "number of nodes")
	f.DurationVar(&o.Token, "token", 0, "token timeout (totem.token); 0 uses the default")
	f.BoolVar(&o.Systemd, "systemd", false, "run systemd in each node, so that the daemon runs as a unit and systemd resources work")
	f.StringVar(&o.Engine, "engine", "ring", "membership and messaging layer: ring (built-in) or corosync (must be installed)")
	f.BoolVar(&o.Plain, "plain", false, "start nodes without the database and the proxy")
	f.StringVar(&o.Scenario, "scenario", "", "predefined workload instead of CONFIG: openstack (control plane with identity, images, database and message broker) or drbd (MySQL on DRBD in two virtual machines)")
	f.BoolVar(&o.Full, "full", false, "with --scenario openstack, add Placement, Nova, Neutron and Cinder (needs 12 GiB, and about 12 minutes on two cores)")
	f.StringVar(&o.Services, "services", "", "with --scenario openstack, the services to deploy, as in a cloud description (default \"keystone,glance\")")
	f.StringVar(&o.TLS, "tls", "", "with --scenario openstack, add a public address and serve TLS on it (public) or on both addresses (all)")
	f.BoolVar(&o.OVN, "ovn", false, "with --scenario openstack and Neutron, use OVN instead of Neutron's agents (requires a Debian 13 --root)")
	f.IntVar(&o.Computes, "computes", 0, "with --scenario openstack and Nova, make this many of the nodes compute nodes (default: the controllers run the instances)")
	f.BoolVar(&o.Ceph, "ceph", false, "with --scenario openstack, keep images, volumes and instance disks in a small Ceph cluster on a separate host")
	f.BoolVar(&o.Machines, "machines", false, "run each node as a QEMU virtual machine, for DRBD, watchdogs and shared disks")
	f.StringVar(&o.Root, "root", "", "directory with another root file system for the nodes, such as one from debootstrap; implies --plain")
	f.BoolVar(&detach, "detach", false, "run the playground in the background")
	c.PersistentFlags().StringVar(&o.Dir, "dir", "", "directory of the playground (default $MAINSTAY_PLAYGROUND, or a standard location)")
	c.AddCommand(a.playgroundCommands(&o.Dir)...)
	return c
}

// playgroundError gives the absence of a playground its exit code.
func playgroundError(err error) error {
	if errors.Is(err, playground.ErrNone) {
		return face.Failf(face.NoSuch, "%v\n  remedy: start one with \"mainstay playground --detach\"", err)
	}
	return err
}

// nodeOf makes a command about one node of the playground.
func nodeOf(use, short string, do func(node string) error) *cobra.Command {
	return &cobra.Command{Use: use + " NODE", Short: short, Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error { return playgroundError(do(args[0])) }}
}

func (a *app) playgroundCommands(dir *string) []*cobra.Command {
	return []*cobra.Command{
		a.playgroundExec(dir),
		a.playgroundRehearse(dir),
		command.Family("", "power", "Power a node off or on",
			nodeOf("off", "Power a node off abruptly; its disk is preserved", func(n string) error { return playground.Power(*dir, n, false) }),
			nodeOf("on", "Power a node on", func(n string) error { return playground.Power(*dir, n, true) })),
		command.Family("", "daemon", "Start or stop a node's daemon",
			nodeOf("start", "Start a node's daemon", func(n string) error { return playground.Daemon(*dir, n, true) }),
			nodeOf("stop", "Stop a node's daemon, so that the node leaves the cluster cleanly", func(n string) error { return playground.Daemon(*dir, n, false) })),
		{Use: "cut NODE LINK", Short: "Disconnect one of a node's links (0 or 1)", Args: cobra.ExactArgs(2),
			RunE: func(_ *cobra.Command, args []string) error {
				n, err := strconv.Atoi(args[1])
				if err != nil {
					return face.Failf(face.Usage, "invalid link %q: expected 0 or 1", args[1])
				}
				return playgroundError(playground.Cut(*dir, args[0], n))
			}},
		{Use: "heal [NODE]", Short: "Reconnect the links of one node, or of all nodes", Args: cobra.MaximumNArgs(1),
			RunE: func(_ *cobra.Command, args []string) error {
				return playgroundError(playground.Heal(*dir, append(args, "")[0]))
			}},
		nodeOf("freeze", "Suspend all processes of a node", func(n string) error { return playground.Freeze(*dir, n) }),
		nodeOf("thaw", "Resume a frozen node", func(n string) error { return playground.Thaw(*dir, n) }),
		a.failFencing(dir),
		{Use: "console", Short: "Print a login link to the playground's web console", Args: cobra.NoArgs,
			RunE: func(*cobra.Command, []string) error {
				link, err := playground.Console(*dir)
				if err != nil {
					return playgroundError(err)
				}
				a.Printf("%s\n", link)
				return nil
			}},
		a.JSONFlag(&cobra.Command{Use: "status", Args: cobra.NoArgs,
			Short: "Show the power state, links and processes of each node",
			RunE: func(*cobra.Command, []string) error {
				r, err := playground.Status(*dir)
				if err != nil {
					return playgroundError(err)
				}
				if a.JSON {
					return a.PrintJSON(r)
				}
				playground.WriteReport(a.Stdout, r)
				return nil
			}}),
		{Use: "down", Short: "Stop the playground and remove its files", Args: cobra.NoArgs,
			RunE: func(*cobra.Command, []string) error {
				if err := playground.Down(*dir); !errors.Is(err, playground.ErrNone) {
					return err
				}
				a.Printf("no playground is running\n")
				return nil
			}},
	}
}

func (a *app) failFencing(dir *string) *cobra.Command {
	var delay time.Duration
	c := &cobra.Command{Use: "fail-fencing COUNT", Short: "Make the next COUNT fence agent requests fail", Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			n, err := strconv.Atoi(args[0])
			if err != nil {
				return face.Failf(face.Usage, "invalid count %q: expected a number", args[0])
			}
			return playgroundError(playground.FailFencing(*dir, n, delay))
		}}
	c.Flags().DurationVar(&delay, "delay", 0, "delay each request by this time")
	return c
}

func (a *app) playgroundExec(dir *string) *cobra.Command {
	c := &cobra.Command{
		Use: "exec NODE [--] COMMAND...", Short: "Run a command inside a node", Args: cobra.MinimumNArgs(1),
		Example: "  mainstay playground exec node1 -- ip addr",
		RunE: func(c *cobra.Command, args []string) error {
			return a.execIn(c.Context(), *dir, args[0], args[1:])
		},
	}
	c.Flags().SetInterspersed(false)
	return c
}

// execIn runs a command inside a node and ends with its exit code.
func (a *app) execIn(ctx context.Context, dir, node string, args []string) error {
	if len(args) == 0 {
		args = []string{"bash"}
	}
	code, err := playground.Exec(ctx, dir, node, args)
	if err != nil {
		return playgroundError(err)
	}
	if code != 0 {
		return face.Silent(face.Code(code))
	}
	return nil
}

// playgroundRehearse cuts the power of the node that holds a virtual IP and tells what that did.
func (a *app) playgroundRehearse(dir *string) *cobra.Command {
	var h playground.Rehearsal
	c := &cobra.Command{
		Use: "rehearse [CONFIG]", Short: "Power off the node that has the virtual IP, and measure the outage",
		Aliases: []string{"demo"},
		Long: "Power off the node that has the public virtual IP, while an external client\n" +
			"polls that address every 5 ms and writes rows to the database through it. Print\n" +
			"a timeline, and report whether any acknowledged rows were lost. If no playground\n" +
			"is running, a temporary one is created.",
		Example: "  mainstay playground rehearse\n  mainstay playground rehearse --rounds 10 --token 1s",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				h.Config = args[0]
			}
			h.Dir, h.Out = *dir, a.Stdout
			return playgroundError(playground.Rehearse(c.Context(), h))
		},
	}
	f := c.Flags()
	f.IntVar(&h.Nodes, "nodes", 3, "number of nodes, if a playground is created")
	f.DurationVar(&h.Token, "token", 0, "token timeout, if a playground is created; 0 uses the default")
	f.IntVar(&h.Rounds, "rounds", 1, "number of failovers")
	return c
}
