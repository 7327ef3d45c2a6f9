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
	"mainstay/internal/node"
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
		Use: "witness", Short: "Give clusters of two or four nodes a deciding vote from a third place", GroupID: command.GroupSetup,
		Long: "Run an arbiter for quorum devices in the foreground: of a cluster that falls into equal\n" +
			"parts, exactly one gets its vote. It needs no node of its own, little memory, and one\n" +
			"TCP port; it watches any number of clusters, and speaks the protocol of corosync-qnetd,\n" +
			"so that clusters with corosync-qdevice can use it, too.\n\n" +
			"On the witness:  mainstay witness &  mainstay witness invite\n" +
			"On one node:     mainstay witness join TOKEN",
		Example: "  mainstay witness --listen :5403\n  mainstay witness invite --addr 192.0.2.9\n  mainstay witness join mainstay-witness1-…",
		Args:    cobra.NoArgs,
		RunE:    func(c *cobra.Command, _ []string) error { return a.serveWitness(c.Context(), o) },
	}
	f := c.PersistentFlags()
	f.StringVar(&o.dir, "dir", filepath.Join(node.DefaultStateDir, "witness"), "directory of the witness's certificates and state")
	f.StringVar(&o.listen, "listen", ":"+strconv.Itoa(qdevice.Port), "address and TCP port of the witness")
	c.Flags().StringVar(&o.tls, "tls", "required", "TLS with nodes: required or off")
	c.Flags().StringVar(&o.logFile, "log", "-", "log file, JSON lines; - for standard error")
	c.Flags().BoolVar(&o.debug, "debug", false, "log more")
	c.AddCommand(a.witnessInvite(o), a.witnessJoin(o), a.witnessLeave(), a.witnessSign(o), a.witnessStatus(o), a.witnessForget(o))
	return c
}

// store is the witness's directory, with everything in it that it needs.
func (a *app) store(o *witnessOptions) (*witness.Store, error) {
	s := &witness.Store{Dir: o.dir, Now: a.Now}
	if err := s.Init(); err != nil {
		return nil, face.Failf(face.CantCreate, "the witness's directory: %v", err)
	}
	return s, nil
}

func (a *app) witnessInvite(o *witnessOptions) *cobra.Command {
	c := &cobra.Command{
		Use: "invite [CLUSTER]", Short: "Print a token by which a cluster takes this witness", Args: cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			_, port, err := net.SplitHostPort(o.listen)
			n, bad := strconv.Atoi(port)
			if err != nil || bad != nil {
				return face.Failf(face.Usage, "--listen %s: want ADDRESS:PORT", o.listen)
			}
			store, err := a.store(o)
			if err != nil {
				return err
			}
			if len(o.addrs) == 0 {
				o.addrs = ownAddrs()
			}
			if len(o.addrs) == 0 {
				return face.Failf(face.NoHost, "the address of this machine could not be found\n  remedy: give --addr")
			}
			token, err := store.Invite(strings.Join(args, ""), o.addrs, n, o.valid)
			if err != nil {
				return face.Failf(face.Error, "%v", err)
			}
			a.Printf("%s\n", token)
			return nil
		},
	}
	c.Flags().StringSliceVar(&o.addrs, "addr", nil, "addresses at which this witness is reached (default: found)")
	c.Flags().DurationVar(&o.valid, "valid", time.Hour, "how long the token is good")
	return c
}

// ownAddrs are the addresses of this machine that others may reach.
func ownAddrs() []string {
	var out []string
	have, err := net.InterfaceAddrs()
	if err != nil {
		return nil
	}
	for _, a := range have {
		if p, ok := a.(*net.IPNet); ok && p.IP.IsGlobalUnicast() {
			out = append(out, p.IP.String())
		}
	}
	return out
}

func (a *app) witnessJoin(o *witnessOptions) *cobra.Command {
	c := &cobra.Command{
		Use: "join TOKEN", Short: "Have this cluster take a witness as its quorum device", Args: cobra.ExactArgs(1),
		Long: "Makes the witness know this cluster by its key, and writes the device into the\n" +
			"configuration file of all members, which ask it from then on. two_node, which a device\n" +
			"replaces, is taken out.",
		RunE: func(c *cobra.Command, args []string) error {
			o.device.Token = args[0]
			if err := a.Client().Tell(c.Context(), o.device); err != nil {
				return err
			}
			a.Printf("the witness is this cluster's quorum device\n")
			return nil
		},
	}
	c.Flags().StringVar(&o.device.Algorithm, "algorithm", "ffsplit", "ffsplit (vote for the larger part, half at least) or lms (vote for the last node)")
	c.Flags().StringVar(&o.device.TieBreaker, "tie-breaker", "lowest", "of equal parts, vote for the one with this node: lowest, highest, or a node id")
	return c
}

func (a *app) witnessLeave() *cobra.Command {
	return &cobra.Command{
		Use: "leave", Short: "Take the quorum device out of this cluster's configuration", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.Client().Tell(c.Context(), ops.RemoveDevice{}) },
	}
}

func (a *app) witnessSign(o *witnessOptions) *cobra.Command {
	return &cobra.Command{
		Use: "sign CLUSTER REQUEST", Short: "Sign the certificate request of a cluster that runs corosync-qdevice", Args: cobra.ExactArgs(2),
		Long: "REQUEST is what \"corosync-qdevice-net-certutil -r -n CLUSTER\" makes, where the witness's\n" +
			"ca.pem was given to \"corosync-qdevice-net-certutil -i -c\" before. The certificate is\n" +
			"written beside it, as cluster-CLUSTER.crt, for \"corosync-qdevice-net-certutil -M -c\".",
		RunE: func(_ *cobra.Command, args []string) error {
			store, err := a.store(o)
			if err != nil {
				return err
			}
			request, err := os.ReadFile(args[1])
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
		Use: "forget CLUSTER", Short: "Stop giving a cluster a vote", Args: cobra.ExactArgs(1),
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
