package inspectcmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

// waitCommand waits for the cluster, for scripts.
func (a *app) waitCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "wait", Short: "Wait until the cluster is idle", GroupID: command.GroupInspect, Args: cobra.NoArgs,
		Long: "Wait until the cluster has no actions left, then list each resource that should\n" +
			"be running but is not, with the cause. The command fails at the timeout, or\n" +
			"earlier if the cluster cannot make progress: this partition has no quorum, a\n" +
			"node cannot be fenced, or the cluster is in a transition loop.",
		Example: "  mainstay wait --timeout 2m",
		RunE: func(c *cobra.Command, _ []string) error {
			a.Wait = true
			return a.Settle(c.Context())
		},
	}
	c.Flags().DurationVar(&a.Timeout, "timeout", session.DefaultTimeout, "maximum time to wait")
	return c
}
