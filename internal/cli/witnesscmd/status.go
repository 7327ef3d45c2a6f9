package witnesscmd

import (
	"cmp"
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
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/qdevice"
)

// showDeviceStatus prints a cluster node's connection to its quorum device server.
func (a *app) showDeviceStatus(c *cobra.Command, dir string) error {
	s, err := a.Client().Node(c.Context())
	switch {
	case errors.Is(err, client.ErrNoDaemon):
		return face.Failf(face.Disconnected, "this host is neither a quorum device server (%s does not exist) nor a running cluster node\n"+
			"  remedy: start a server with \"mainstay witness\"", dir)
	case err != nil:
		return err
	case s.Quorum.Device == nil:
		return face.Failf(face.NoSuch, "this cluster has no quorum device\n"+
			"  remedy: on a host outside the cluster, run \"mainstay witness\" and \"mainstay witness invite\"; then run \"mainstay witness join TOKEN\" here")
	}
	d := s.Quorum.Device
	if a.JSON {
		return a.PrintJSON(d)
	}
	vote := "vote not granted to this node"
	if d.Cast {
		vote = "vote granted to this node"
	}
	a.Printf("quorum device server %s: %s, %s\n", d.Host, d.State, vote)
	if d.Failure != "" {
		a.Printf("  last failure: %s\n", d.Failure)
	}
	a.Printf("run \"mainstay witness status\" on %s to see all of its clients\n", d.Host)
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
	return a.JSONFlag(&cobra.Command{
		Use: "status", Short: "Show the clusters and nodes that use the quorum device server", Args: cobra.NoArgs,
		Long: "On the quorum device server, show the registered clusters and their connected\n" +
			"nodes. On a cluster node, show its connection to the server.",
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
			known, err := store.Clusters()
			if err != nil {
				return face.Failf(face.Error, "%v", err)
			}
			seats, err := readConnections(filepath.Join(o.dir, statusSocket))
			if a.JSON {
				var clusters []command.Object
				for _, k := range known {
					clusters = append(clusters, command.Object{"name": k.Cluster, "invited": k.Since})
				}
				return cmp.Or(a.PrintJSON(command.Object{"fingerprint": hex.EncodeToString(print), "clusters": clusters,
					"connections": convertConnections(seats)}), err)
			}
			a.Printf("fingerprint %s\n", hex.EncodeToString(print))
			for _, k := range known {
				a.Printf("cluster %s, invited %s\n", k.Cluster, k.Since.Format(time.DateTime))
			}
			return cmp.Or(a.printConnections(seats), err)
		},
	})
}

// readConnections asks the running server who is connected.
func readConnections(socket string) (seats []qdevice.Seat, _ error) {
	c, err := net.Dial("unix", socket)
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED) {
		return nil, face.Failf(face.Disconnected, "the quorum device server is not running on this host\n"+
			"  remedy: start it with \"mainstay witness\"")
	}
	if err != nil {
		return nil, face.Failf(face.Error, "%v", err)
	}
	defer c.Close()
	if err := json.NewDecoder(c).Decode(&seats); err != nil {
		return nil, face.Failf(face.Error, "invalid response from the quorum device server: %v", err)
	}
	return seats, nil
}

func convertConnections(seats []qdevice.Seat) (out []command.Object) {
	for _, s := range seats {
		out = append(out, command.Object{"cluster": s.Cluster, "node": s.Node, "algorithm": s.Algorithm.String(),
			"ring": s.Ring.String(), "members": s.Members, "vote": s.Vote.String(), "tls": s.Secure})
	}
	return out
}

func (a *app) printConnections(seats []qdevice.Seat) error {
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
