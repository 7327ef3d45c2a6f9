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
		Use: "pcs [-f FILE] [COMMAND...]", Short: "The commands of pcs 0.11 and 0.9: resource, constraint, stonith, node, cluster …", GroupID: command.GroupManage,
		Long: "Carries out one command of pcs. With -f it works on a file with a CIB instead of the\n" +
			"cluster. \"mainstay pcs AREA --help\" lists the commands of an area.",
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
