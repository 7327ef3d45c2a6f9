package nodecmd

import (
	"strings"

	"github.com/spf13/cobra"

	"mainstay/conf"
)

// addressCommand changes a node's addresses while the cluster runs.
func (a *app) addressCommand() *cobra.Command {
	return &cobra.Command{
		Use: "address NODE ADDRESS[,ADDRESS...]", Short: "Change a node's addresses while the cluster runs",
		Long: "Set a node's addresses, one per link, in the configuration file of all cluster\n" +
			"nodes, which then use them immediately. Add the new addresses to the host first,\n" +
			"and remove the old ones afterwards. If the local daemon is not running, only the\n" +
			"local file is changed.",
		Example: "  mainstay node address node2 10.0.0.22,10.1.0.22",
		Args:    cobra.ExactArgs(2), ValidArgsFunction: a.CompleteNodes,
		RunE: func(c *cobra.Command, args []string) error {
			return a.changeAddress(c, args[0], strings.Split(args[1], ","))
		},
	}
}

func (a *app) changeAddress(c *cobra.Command, node string, addrs []string) error {
	path, alone, err := a.installer.EditConfig(c.Context(), func(before []byte) ([]byte, error) {
		return conf.SetAddress(before, a.listedAs(c, before, node), addrs)
	})
	if err != nil {
		return err
	}
	if alone {
		a.Printf("updated %s with the new address of %s. The local daemon is not running, so no other node was changed; run the same command on an online node, if there is one\n", path, node)
		return nil
	}
	a.Printf("all online nodes now reach %s at %s\n", node, strings.Join(addrs, ", "))
	return a.installer.ReportOfflineNodes(c.Context())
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
