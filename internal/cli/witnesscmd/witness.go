package witnesscmd

import (
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/witness"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/hostnet"
	"mainstay/internal/node"
	"mainstay/internal/text/bounded"
	"mainstay/ops"
	"mainstay/qdevice"
)

// witnessOptions are the flags of the witness's commands.
type witnessOptions struct {
	dir, listen, tls, logFile string
	debug                     bool
	addrs                     []string
	valid                     time.Duration
	device                    ops.JoinWitness
}

// witnessCommand is "mainstay witness …": a vote from outside of the cluster.
func (a *app) witnessCommand() *cobra.Command {
	o := &witnessOptions{}
	c := &cobra.Command{
		Use: "witness", Aliases: []string{"qnetd", "qdevice"}, Short: "Run a quorum device server (qnetd), or add one to a cluster", GroupID: command.GroupSetup,
		Long: "Run a quorum device server in the foreground. When a cluster splits into equal\n" +
			"partitions, the server gives its vote to exactly one of them. It runs outside\n" +
			"the cluster, needs little memory and one TCP port, and serves any number of\n" +
			"clusters. It implements the corosync-qnetd protocol, so clusters that run\n" +
			"corosync-qdevice can also use it.\n\n" +
			"On the server:        mainstay witness &  mainstay witness invite\n" +
			"On one cluster node:  mainstay witness join TOKEN",
		Example: "  mainstay witness --listen :5403\n  mainstay witness invite --addr 192.0.2.9\n  mainstay witness join mainstay-witness1-…",
		Args:    cobra.NoArgs,
		RunE:    func(c *cobra.Command, _ []string) error { return a.serveWitness(c.Context(), o) },
	}
	f := c.PersistentFlags()
	f.StringVar(&o.dir, "dir", filepath.Join(node.DefaultStateDir, "witness"), "directory for the server's certificates and state")
	f.StringVar(&o.listen, "listen", ":"+strconv.Itoa(qdevice.Port), "address and TCP port of the server")
	c.Flags().StringVar(&o.tls, "tls", "required", "TLS for connections from nodes: required or off")
	c.Flags().StringVar(&o.logFile, "log", "-", "log file (JSON lines), or - for standard error")
	c.Flags().BoolVar(&o.debug, "debug", false, "enable debug logging")
	c.AddCommand(a.witnessInvite(o), a.witnessJoin(o), a.witnessLeave(), a.witnessSign(o), a.witnessStatus(o), a.witnessForget(o))
	return c
}

// store is the witness's directory, with everything in it that it needs.
func (a *app) store(o *witnessOptions) (*witness.Store, error) {
	s := &witness.Store{Dir: o.dir, Now: a.Now}
	if err := s.Init(); err != nil {
		return nil, face.Failf(face.CantCreate, "cannot initialize the server's directory: %v", err)
	}
	return s, nil
}

func (a *app) witnessInvite(o *witnessOptions) *cobra.Command {
	c := &cobra.Command{
		Use: "invite [CLUSTER]", Short: "Create a token with which a cluster can register with this server", Args: cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			_, port, err := net.SplitHostPort(o.listen)
			n, bad := strconv.Atoi(port)
			if err != nil || bad != nil {
				return face.Failf(face.Usage, "invalid --listen %s: expected ADDRESS:PORT", o.listen)
			}
			store, err := a.store(o)
			if err != nil {
				return err
			}
			if len(o.addrs) == 0 {
				local, err := hostnet.Addresses()
				if err != nil {
					return face.Failf(face.NoHost, "%v\n  remedy: specify an address with --addr", err)
				}
				o.addrs = local.Stable().Strings()
			}
			if len(o.addrs) == 0 {
				return face.Failf(face.NoHost, "cannot detect an address of this host\n  remedy: specify one with --addr")
			}
			token, err := store.Invite(strings.Join(args, ""), o.addrs, n, o.valid)
			if err != nil {
				return face.Failf(face.Error, "%v", err)
			}
			a.Printf("%s\n", token)
			return nil
		},
	}
	c.Flags().StringSliceVar(&o.addrs, "addr", nil, "addresses at which clusters can reach this server (default: detected)")
	c.Flags().DurationVar(&o.valid, "valid", time.Hour, "lifetime of the token")
	return c
}

func (a *app) witnessJoin(o *witnessOptions) *cobra.Command {
	c := &cobra.Command{
		Use: "join TOKEN", Short: "Add a quorum device to this cluster", Args: cobra.ExactArgs(1),
		Long: "Register this cluster with the quorum device server that issued the token, and\n" +
			"add the device to the configuration file of all nodes, which then connect to it.\n" +
			"The two_node option is removed, because the quorum device replaces it.",
		RunE: func(c *cobra.Command, args []string) error {
			o.device.Token = args[0]
			if err := a.Client().Tell(c.Context(), o.device); err != nil {
				return err
			}
			a.Printf("added the quorum device to this cluster\n")
			return nil
		},
	}
	c.Flags().StringVar(&o.device.Algorithm, "algorithm", "ffsplit", "ffsplit (vote for the largest partition with at least half of the nodes) or lms (last man standing)")
	c.Flags().StringVar(&o.device.TieBreaker, "tie-breaker", "lowest", "node whose partition wins a tie: lowest, highest, or a node ID")
	return c
}

func (a *app) witnessLeave() *cobra.Command {
	return &cobra.Command{
		Use: "leave", Short: "Remove the quorum device from this cluster", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.Client().Tell(c.Context(), ops.RemoveDevice{}) },
	}
}

func (a *app) witnessSign(o *witnessOptions) *cobra.Command {
	return &cobra.Command{
		Use: "sign CLUSTER REQUEST", Short: "Sign the certificate request of a cluster that runs corosync-qdevice", Args: cobra.ExactArgs(2),
		Long: "Sign the certificate request of a cluster that runs corosync-qdevice.\n\n" +
			"On that cluster, first import this server's ca.pem with\n" +
			"\"corosync-qdevice-net-certutil -i -c\", and create REQUEST with\n" +
			"\"corosync-qdevice-net-certutil -r -n CLUSTER\". The certificate is written next\n" +
			"to REQUEST as cluster-CLUSTER.crt. Import it with\n" +
			"\"corosync-qdevice-net-certutil -M -c\".",
		RunE: func(_ *cobra.Command, args []string) error {
			store, err := a.store(o)
			if err != nil {
				return err
			}
			request, err := bounded.ReadFile(args[1])
			if err != nil {
				return &face.Failure{Code: face.NoInput, Err: err}
			}
			cert, err := store.SignRequest(args[0], request)
			if err != nil {
				return face.Failf(face.BadData, "%v", err)
			}
			out := filepath.Join(filepath.Dir(args[1]), "cluster-"+args[0]+".crt")
			if err := os.WriteFile(out, cert, 0o644); err != nil {
				return &face.Failure{Code: face.CantCreate, Err: err}
			}
			a.Printf("%s\n", out)
			return nil
		},
	}
}

func (a *app) witnessForget(o *witnessOptions) *cobra.Command {
	return &cobra.Command{
		Use: "forget CLUSTER", Short: "Unregister a cluster from this server", Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			store, err := a.store(o)
			if err != nil {
				return err
			}
			if err := store.Forget(args[0]); err != nil {
				return face.Failf(face.NoSuch, "%v", err)
			}
			return nil
		},
	}
}
