package witnesscmd

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/qdevice"
)

// showDeviceStatus prints a cluster node's connection to its quorum device server.
func (a *app) showDeviceStatus(c *cobra.Command, dir string) error {
	s, err := a.Client().Node(c.Context())
	switch {
	case errors.Is(err, client.ErrNoDaemon):
		return face.Failf(face.Disconnected, "this machine is no witness (%s is not there), and no node either\n  remedy: start one with \"mainstay witness\"", dir)
	case err != nil:
		return err
	case s.Quorum.Device == nil:
		return face.Failf(face.NoSuch, "this machine is a node, and its cluster has no witness\n"+
			"  remedy: on a machine outside of the cluster run \"mainstay witness\" and \"mainstay witness invite\", and here \"mainstay witness join TOKEN\"")
	}
	d := s.Quorum.Device
	vote := "it gives this node no vote"
	if d.Cast {
		vote = "it gives this node its vote"
	}
	a.Printf("this node asks the witness %s: %s, %s\n", d.Host, d.State, vote)
	if d.Failure != "" {
		a.Printf("  last failure: %s\n", d.Failure)
	}
	a.Printf("\"mainstay witness status\" on %s shows all that it serves\n", d.Host)
	return nil
}

// isWitness tells whether a witness was ever set up in a directory.
func isWitness(dir string) bool {
	_, err := os.Stat(dir)
	return err == nil
}

// statusSocket is where a running witness tells who is connected, in its directory.
const statusSocket = "status.sock"

func (a *app) witnessStatus(o *witnessOptions) *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show the clusters that the witness knows, and their connected nodes", Args: cobra.NoArgs,
		Long: "On the witness: the clusters that it knows, and their nodes. On a node: its\nconnection to the witness.",
		RunE: func(c *cobra.Command, _ []string) error {
			if !isWitness(o.dir) {
				return a.showDeviceStatus(c, o.dir)
			}
			store, err := a.store(o)
			if err != nil {
				return err
			}
			_, print, err := store.Certificate()
			if err != nil {
				return face.Failf(face.Error, "%v", err)
			}
			a.Printf("fingerprint %s\n", hex.EncodeToString(print))
			known, err := store.Clusters()
			if err != nil {
				return face.Failf(face.Error, "%v", err)
			}
			for _, k := range known {
				a.Printf("cluster %s, invited %s\n", k.Cluster, k.Since.Format(time.DateTime))
			}
			return a.showConnections(filepath.Join(o.dir, statusSocket))
		},
	}
}

// showConnections prints who is connected to the running witness.
func (a *app) showConnections(socket string) error {
	c, err := net.Dial("unix", socket)
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED) {
		return face.Failf(face.Disconnected, "no witness serves here\n  remedy: start it with \"mainstay witness\"")
	}
	if err != nil {
		return face.Failf(face.Error, "%v", err)
	}
	defer c.Close()
	var seats []qdevice.Seat
	if err := json.NewDecoder(c).Decode(&seats); err != nil {
		return face.Failf(face.Error, "the witness's answer: %v", err)
	}
	w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	for _, s := range seats {
		var ids []string
		for _, id := range s.Members {
			ids = append(ids, id.String())
		}
		tls := "TLS"
		if !s.Secure {
			tls = "no TLS"
		}
		w.Write([]byte(strings.Join([]string{"cluster " + s.Cluster, "node " + s.Node.String(), s.Algorithm.String(),
			"ring " + s.Ring.String(), "members " + strings.Join(ids, ","), "vote " + s.Vote.String(), tls}, "\t") + "\n"))
	}
	return w.Flush()
}
