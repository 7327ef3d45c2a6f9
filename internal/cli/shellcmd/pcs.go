package shellcmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/compat/pcsshell"
	"mainstay/shell/pcs"
)

// pcsCommand is "mainstay pcs …": the commands of pcs.
func (a *app) pcsCommand() *cobra.Command {
	return &cobra.Command{
		Use: "pcs [-f FILE] [COMMAND...]", Short: "Run pcs commands (0.9 to 0.12 syntax): resource, constraint, stonith, cluster, …", GroupID: command.GroupManage,
		Long: "Run one pcs command. With -f, work on a CIB file instead of the live cluster.\n" +
			"\"mainstay pcs COMMAND --help\" lists the subcommands of COMMAND.",
		Example: "  mainstay pcs resource create vip ocf:heartbeat:IPaddr2 ip=10.0.0.9 op monitor interval=10s\n" +
			"  mainstay pcs constraint colocation add web with vip\n  mainstay pcs status",
		DisableFlagParsing: true,
		Args:               cobra.ArbitraryArgs,
		ValidArgsFunction:  a.completePcs,
		RunE: func(c *cobra.Command, args []string) error {
			return pcsshell.Run(c.Context(), a.Session, args)
		},
	}
}

// completePcs completes commands, then the names of what they are about.
func (a *app) completePcs(c *cobra.Command, args []string, last string) ([]string, cobra.ShellCompDirective) {
	out := pcs.Names(args)
	if len(out) == 0 {
		if root, err := a.CIB(c.Context()); err == nil {
			out = pcs.Objects(root)
		}
	}
	return slices.DeleteFunc(out, func(w string) bool { return !strings.HasPrefix(w, last) }), cobra.ShellCompDirectiveNoFileComp
}
