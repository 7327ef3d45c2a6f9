package nodecmd

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/conf"
	"mainstay/internal/workflow/provision"
	"mainstay/ops"
)

// addressCommand changes a node's addresses while the cluster runs.
func (a *app) addressCommand() *cobra.Command {
	var reload ops.Reload
	c := &cobra.Command{
		Use: "address NODE ADDRESS[,ADDRESS...]", Short: "Change a node's addresses while the cluster runs",
		Long: "Set a node's addresses, one per link, in the configuration file of all cluster\n" +
			"nodes, which then use them immediately. Add the new addresses to the host first,\n" +
			"and remove the old ones afterwards. Nothing is changed unless the online nodes can\n" +
			"reach each other at the new addresses. If the local daemon is not running, only the\n" +
			"local file is changed.",
		Example: "  mainstay node address node2 10.0.0.22,10.1.0.22",
		Args:    cobra.ExactArgs(2), ValidArgsFunction: a.CompleteNodes,
		RunE: func(c *cobra.Command, args []string) error {
			return a.changeAddress(c, reload, args[0], strings.Split(args[1], ","))
		},
	}
	c.Flags().BoolVar(&reload.NoVerify, "no-verify", false, "do not test the new addresses first; a wrong one can get the node fenced")
	return c
}

func (a *app) changeAddress(c *cobra.Command, reload ops.Reload, node string, addrs []string) error {
	path, alone, err := provision.New(a.Workflow()).EditConfigWith(c.Context(), reload, func(before []byte) ([]byte, error) {
		return conf.SetAddress(before, a.listedAs(c, before, node), addrs)
	})
	if err != nil {
		return withoutFileAdvice(err)
	}
	if alone {
		a.Printf("updated %s with the new address of %s. The local daemon is not running, so no other node was changed; run the same command on an online node, if there is one\n", path, node)
		return nil
	}
	s, err := a.Client().Node(c.Context())
	if err == nil && !reload.NoVerify && slices.ContainsFunc(s.Peers, func(p ops.Node) bool { return p.Name == node && p.Member }) {
		a.Printf("all online nodes now reach %s at %s\n", node, strings.Join(addrs, ", "))
	} else {
		a.Printf("all online nodes now expect %s at %s; this was not verified\n", node, strings.Join(addrs, ", "))
	}
	return provision.New(a.Workflow()).ReportOfflineNodes(c.Context())
}

// withoutFileAdvice removes the part of the daemon's remedy that is for those who have edited the
// configuration file. This command restores the file itself.
func withoutFileAdvice(err error) error {
	if p, ok := errors.AsType[*ops.Problem](err); ok {
		p.Remedy, _, _ = strings.Cut(p.Remedy, "; if you edited ")
	}
	return err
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
