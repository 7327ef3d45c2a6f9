// Package command holds what the command families share: help groups, --wait, shell completion
// and parent commands.
package command

import (
	"github.com/spf13/cobra"

	"mainstay/internal/face/session"
)

// Base is embedded by each command family. It adds the helpers that need cobra to a session.
type Base struct {
	*session.Session
	JSON bool // see JSONFlag
}

// The groups under which "mainstay --help" lists the top-level commands.
const (
	GroupInspect = "inspect"
	GroupManage  = "manage"
	GroupSetup   = "setup"
	GroupTest    = "test"
)

// Family returns a command that only holds subcommands.
func Family(group, use, short string, subs ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{
		Use: use, Short: short, GroupID: group,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return Unknown(c, args[0])
			}
			return c.Help()
		},
	}
	c.AddCommand(subs...)
	return c
}

// WaitFlags adds --wait and --timeout to c, and returns c.
func (b *Base) WaitFlags(c *cobra.Command) *cobra.Command {
	c.Flags().BoolVar(&b.Wait, "wait", false, "wait until the cluster is idle")
	c.Flags().DurationVar(&b.Timeout, "timeout", session.DefaultTimeout, "maximum time to wait; implies --wait")
	c.PreRun = func(c *cobra.Command, _ []string) {
		b.Wait = b.Wait || c.Flags().Changed("timeout") && !c.Flags().Changed("wait")
	}
	return c
}
