package clustercmd

import (
	"context"

	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/ops"
	"mainstay/status"
)

// clusterCommand is "mainstay cluster …": what concerns all members at once.
func (a *app) clusterCommand() *cobra.Command {
	return command.Family(command.GroupManage, "cluster", "Start or stop nodes, reload cluster.conf, rotate the key, or set the stall tolerance",
		a.startCommand(), a.stopCommand(), a.enableCommand(), a.disableCommand(), a.receiveCommand(),
		a.toleranceCommand(), a.reloadCommand(),
		&cobra.Command{
			Use: "rekey", Short: "Rotate the authentication key while the cluster runs", Args: cobra.NoArgs,
			Long: "Generate a new authentication key, send it over the encrypted links to all\n" +
				"cluster nodes and connected remote nodes, and retire the old key when all of\n" +
				"them use the new one. All cluster nodes must be online.\n\n" +
				"Anyone who has the old key can decrypt the new one in transit. If the key was\n" +
				"compromised, copy a new key file to every node manually, keep the old one beside\n" +
				"it as authkey.old, and run \"mainstay cluster reload\".",
			RunE: func(c *cobra.Command, _ []string) error {
				if err := a.Client().Tell(c.Context(), ops.Rekey{}); err != nil {
					return err
				}
				a.Printf("all cluster nodes now use the new authentication key\n")
				return a.reportOldKeyHolders(c.Context())
			},
		})
}

// reportOldKeyHolders names those that did not get the new key: a witness, and unreachable remote nodes.
func (a *app) reportOldKeyHolders(ctx context.Context) error {
	now, err := a.Client().Status(ctx)
	if err != nil {
		return err
	}
	if now.Node.Quorum.Device != nil {
		a.Printf("a \"mainstay witness\" server does not know the new key; run \"mainstay witness invite\" on it and \"mainstay witness join TOKEN\" here before any daemon restarts\n")
	}
	for _, n := range now.Cluster.Nodes {
		if n.Kind == status.Remote && !n.Online {
			a.Printf("remote node %s was unreachable and did not get the new key; create a token with \"mainstay invite\" and run \"mainstay join --remote --force TOKEN\" on that node\n", n.Name)
		}
	}
	return nil
}

func (a *app) reloadCommand() *cobra.Command {
	var reload ops.Reload
	c := &cobra.Command{
		Use: "reload", Short: "Distribute this node's configuration file and reload it on all nodes", Args: cobra.NoArgs,
		Long: "Validate this node's configuration file, copy it to all online nodes, and apply\n" +
			"it without a restart: nodes, addresses, links, timeouts and votes. If addresses,\n" +
			"ports or links change, the nodes first test that they can still reach each other.\n" +
			"Each node also rereads its authentication key, and accepts packets that use the\n" +
			"previous key until the next reload. If the file has been deleted, the\n" +
			"configuration in use is saved again first.",
		RunE: func(c *cobra.Command, _ []string) error {
			reload.Force = a.Force
			if err := a.Client().Tell(c.Context(), reload); err != nil {
				return err
			}
			a.Printf("all online nodes have loaded this node's configuration file\n")
			return nil
		},
	}
	c.Flags().BoolVar(&reload.NoVerify, "no-verify", false, "do not test changed links first; a wrong address can get a node fenced")
	return c
}
