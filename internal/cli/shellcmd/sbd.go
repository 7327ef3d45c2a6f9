package shellcmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/compat/sbdtools"
	"mainstay/internal/face"
)

// sbdCommand is "mainstay sbd …": the program sbd with its own options.
func (a *app) sbdCommand() *cobra.Command {
	return &cobra.Command{
		Use: "sbd [OPTIONS] COMMAND", Short: "Fence nodes by messages on shared disks", GroupID: command.GroupSetup,
		Long: "Make, read and watch the disks by which nodes fence each other. Options, output and exit\n" +
			"codes are those of the program sbd, and so is what stands on the disks; \"mainstay sbd -h\"\n" +
			"lists them. The node's daemon starts the watch where SBD_DEVICE is set.",
		Example:            "  mainstay sbd -d /dev/disk/by-id/ID create\n  mainstay sbd list\n  mainstay sbd message node2 test",
		DisableFlagParsing: true,
		Args:               cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 1 && args[0] == "--help" {
				return c.Help()
			}
			if code := sbdtools.Program(c.Context(), a.Env, args); code != face.OK {
				return face.Silent(code)
			}
			return nil
		},
	}
}
