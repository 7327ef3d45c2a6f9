package cli

import (
	"context"
	"errors"
	"os"
	"strings"

	"github.com/google/renameio/v2"
	"github.com/spf13/cobra"

	"mainstay/conf"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
)

// addressCommand changes a node's addresses while the cluster runs.
func (a *app) addressCommand() *cobra.Command {
	return &cobra.Command{
		Use: "address NODE ADDRESS[,ADDRESS...]", Short: "Change the addresses of a node on all members, while they run",
		Long: "Gives a node other addresses, one for each link, in the configuration file of all\n" +
			"members, which speak to it there from then on. The machine has to have them already;\n" +
			"take the old ones off it afterwards. Where no daemon runs, only this node's file is\n" +
			"changed.",
		Example: "  mainstay node address node2 10.0.0.22,10.1.0.22",
		Args:    cobra.ExactArgs(2), ValidArgsFunction: a.completeNodes,
		RunE: func(c *cobra.Command, args []string) error {
			return a.changeAddress(c, args[0], strings.Split(args[1], ","))
		},
	}
}

func (a *app) changeAddress(c *cobra.Command, node string, addrs []string) error {
	path, alone, err := a.editConfigFile(c.Context(), func(before []byte) ([]byte, error) {
		return conf.SetAddress(before, a.listedAs(c, before, node), addrs)
	})
	if err != nil {
		return err
	}
	if alone {
		a.Printf("%s has the new address of %s; no daemon runs here. Run the same command on a member, if there is one\n", path, node)
		return nil
	}
	a.Printf("all members reach %s at %s\n", node, strings.Join(addrs, ", "))
	return a.listAbsentNodes(c.Context())
}

// editConfigFile changes the configuration file on all members or, if no daemon runs here, on this
// node alone.
func (a *app) editConfigFile(ctx context.Context, edit func([]byte) ([]byte, error)) (path string, alone bool, err error) {
	file, err := a.Client().ConfigFile(ctx)
	before, path := []byte(file.Text), file.Path
	if alone = errors.Is(err, client.ErrNoDaemon); alone {
		before, path, err = readConfig("")
	}
	if err != nil {
		return "", false, err
	}
	after, err := edit(before)
	if err != nil {
		return "", false, face.Failf(face.Usage, "%v", err)
	}
	if err := renameio.WriteFile(path, after, 0o644); err != nil {
		return "", false, &face.Failure{Code: face.CantCreate, Err: err}
	}
	if alone {
		return path, true, nil
	}
	if err := a.Client().Tell(ctx, ops.Reload{}); err != nil {
		return "", false, errors.Join(err, renameio.WriteFile(path, before, 0o644))
	}
	return path, false, nil
}

// listAbsentNodes names the nodes that have missed a change of the configuration file.
func (a *app) listAbsentNodes(ctx context.Context) error {
	s, err := a.Client().Node(ctx)
	if err != nil {
		return err
	}
	for _, p := range s.Peers {
		if !p.Member {
			a.Printf("%s is not a member now, and has not heard of it: run the same command there\n", p.Name)
		}
	}
	return nil
}

// listedAs is how the configuration file calls a node: by its name, or, where it gives
// none, by the address.
func (a *app) listedAs(c *cobra.Command, file []byte, node string) string {
	s, err := a.Client().Node(c.Context())
	if err != nil {
		return node
	}
	listed, _ := conf.Parse(file, "")
	for _, p := range s.Peers {
		if n, ok := listed.Node(p.ID); ok && p.Name == node {
			return n.Name
		}
	}
	return node
}

// seesWitness tells what this machine, which is no witness, knows of the cluster's.
func (a *app) seesWitness(c *cobra.Command, dir string) error {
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
