package clustercmd

import (
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/provision"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/node"
)

func (a *app) setupFlags(c *cobra.Command, o *provision.Options) *cobra.Command {
	f := c.Flags()
	f.StringVar(&o.Name, "name", "", "name of this node (default: the host name)")
	f.StringSliceVar(&o.Addrs, "addr", nil, "addresses of this node, one per link, separated by commas (default: found)")
	f.BoolVar(&o.Force, "force", false, "overwrite an existing configuration")
	f.BoolVar(&o.NoStart, "no-start", false, "write the files, start nothing")
	f.BoolVar(&o.Foreground, "foreground", false, "run the node daemon in this terminal")
	a.placeFlags(c, o)
	return c
}

// placeFlags say where files are; they are for tests and odd installations.
func (a *app) placeFlags(c *cobra.Command, o *provision.Options) {
	f := c.Flags()
	f.StringVar(&o.Etc, "etc", "", "directory of configuration and key (default "+filepath.Dir(node.DefaultConfig)+"; on an installed Corosync "+filepath.Dir(node.CorosyncConfig)+")")
	f.StringVar(&o.State, "state", node.DefaultStateDir, "directory of the node's state")
	f.IntVar(&o.Port, "enrol-port", setup.Port, "TCP port for joining nodes")
}

func (a *app) initCommand() *cobra.Command {
	var o provision.Options
	c := &cobra.Command{
		Use: "init", Short: "Make a cluster: this machine is its first node", GroupID: command.GroupSetup,
		Long: "Writes configuration and key, starts the node daemon, sets the defaults of a new\n" +
			"cluster, and prints a join token for the next machine. On a machine in two networks\n" +
			"the cluster gets a link in each.",
		Example: "  mainstay init --cluster shop --addr 10.0.0.1,10.1.0.1",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := o.Complete(); err != nil {
				return err
			}
			return a.installer.Init(c.Context(), &o)
		},
	}
	c.Flags().StringVar(&o.Cluster, "cluster", "mainstay", "name of the cluster")
	c.Flags().StringVar(&o.Engine, "engine", "ring", "provider of membership and messages: ring (built in) or corosync (installed on all nodes)")
	c.Flags().StringVar(&o.Tolerance, "stall-tolerance", "", "how long a node or the network may stall without being fenced (default: about 8s; 30s on Azure and AWS, 20s on Google Cloud)")
	c.Flags().DurationVar(&o.Valid, "valid", time.Hour, "how long the join token is good")
	return a.setupFlags(c, &o)
}

func (a *app) joinCommand() *cobra.Command {
	var o provision.Options
	var remote bool
	c := &cobra.Command{
		Use: "join TOKEN", Short: "Join a cluster with the token that a member printed", GroupID: command.GroupSetup,
		Long: "Asks the member that made the token to let this machine in, writes the configuration\n" +
			"and key that it gets, and starts the node daemon. The member is known by the\n" +
			"certificate that the token names; no ssh is needed.\n\n" +
			"With --remote the machine becomes a remote node: it runs services and is no member. It\n" +
			"gets the key, the configuration a resource ocf:pacemaker:remote, and \"mainstay remote\" is\n" +
			"started.",
		Example: "  mainstay join mainstay1-eyJhIjpbIjEwLjAuMC4xIl0s...\n  mainstay join --remote mainstay1-eyJhIjpbIjEwLjAuMC4xIl0s...",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			token, err := setup.ParseToken(args[0])
			if err != nil {
				return face.Failf(face.Usage, "%v\n  remedy: copy the whole token; \"mainstay invite\" on a member prints a new one", err)
			}
			if err := o.Complete(); err != nil {
				return err
			}
			if remote {
				return a.installer.JoinRemote(c.Context(), token, &o)
			}
			return a.installer.Join(c.Context(), token, &o)
		},
	}
	c.Flags().BoolVar(&remote, "remote", false, "as a remote node, which runs services and is no member")
	return a.setupFlags(c, &o)
}

func (a *app) inviteCommand() *cobra.Command {
	var o provision.Options
	c := &cobra.Command{
		Use: "invite", Short: "Print a token with which one more machine can join", GroupID: command.GroupSetup,
		Example: "  mainstay invite --valid 10m",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return a.installer.Invite(&o)
		},
	}
	c.Flags().StringVar(&o.Name, "name", "", "name of this node (default: found by host name)")
	c.Flags().StringSliceVar(&o.Addrs, "addr", nil, "addresses at which this node is reached")
	c.Flags().DurationVar(&o.Valid, "valid", time.Hour, "how long the token is good")
	a.placeFlags(c, &o)
	return c
}
