package inspectcmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
)

// waitCommand waits for the cluster, for scripts.
func (a *app) waitCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "wait", Short: "Return when the cluster has nothing left to do", GroupID: command.GroupInspect, Args: cobra.NoArgs,
		Long: "Returns when the cluster has nothing left to do, and names each resource that should\n" +
			"run and does not, with the cause. It fails at the timeout, and earlier if the rest\n" +
			"cannot be done: this partition has no quorum, a node cannot be fenced, or the cluster\n" +
			"repeats the same actions.",
		Example: "  mainstay wait --timeout 2m",
		RunE: func(c *cobra.Command, _ []string) error {
			a.Wait = true
			return a.Settle(c.Context())
		},
	}
	c.Flags().DurationVar(&a.Timeout, "timeout", session.DefaultTimeout, "how long to wait")
	return c
}
