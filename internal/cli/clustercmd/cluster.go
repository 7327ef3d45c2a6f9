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
	return command.Family(command.GroupManage, "cluster", "Give all members a changed configuration file, or a new key",
		a.toleranceCommand(),
		&cobra.Command{
			Use: "reload", Short: "Give all members this node's present configuration file", Args: cobra.NoArgs,
			Long: "Checks this node's configuration file, gives it to all members, and has them take it\n" +
				"over while they run: nodes, addresses, links, timing, votes. Each member reads its key\n" +
				"file again, too; packets under the key before are taken until the next reload.",
			RunE: func(c *cobra.Command, _ []string) error {
				if err := a.Client().Tell(c.Context(), ops.Reload{}); err != nil {
					return err
				}
				a.Printf("all members have this node's configuration file\n")
				return nil
			},
		},
		&cobra.Command{
			Use: "rekey", Short: "Give all members a new cluster key while the cluster runs", Args: cobra.NoArgs,
			Long: "Makes a new cluster key, gives it to all members and connected remote nodes over the\n" +
				"encrypted links, and when all use it has them forget the old one. All nodes but the remote\n" +
				"ones must be members. Anybody with the old key\n" +
				"can read the new one: after a theft put a new key file on every node by hand (the old one\n" +
				"beside it, as authkey.old), and run \"mainstay cluster reload\".",
			RunE: func(c *cobra.Command, _ []string) error {
				if err := a.Client().Tell(c.Context(), ops.Rekey{}); err != nil {
					return err
				}
				a.Printf("all members use a new cluster key\n")
				return a.reportOfflineRemotes(c.Context())
			},
		})
}

// reportOfflineRemotes lists the remote nodes that were unreachable when the key changed.
func (a *app) reportOfflineRemotes(ctx context.Context) error {
	now, err := a.Client().Status(ctx)
	if err != nil {
		return err
	}
	for _, n := range now.Cluster.Nodes {
		if n.Kind == status.Remote && !n.Online {
			a.Printf("remote node %s was out of reach: run \"mainstay join --remote --force TOKEN\" there; \"mainstay invite\" prints a token\n", n.Name)
		}
	}
	return nil
}
