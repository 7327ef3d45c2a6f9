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
		Use: "sbd [OPTIONS] COMMAND", Short: "Manage SBD, which fences nodes through shared disks", GroupID: command.GroupSetup,
		Long: "Initialize, inspect and monitor SBD devices. Options, output, exit codes and the\n" +
			"on-disk format are those of sbd(8); \"mainstay sbd -h\" lists the options. The\n" +
			"node daemon starts the watcher if SBD_DEVICE is set.",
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
