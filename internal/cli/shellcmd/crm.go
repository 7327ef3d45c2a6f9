package shellcmd

import (
	"strings"

	"github.com/spf13/cobra"

	"mainstay/internal/cli/command"
	"mainstay/internal/compat/crmshell"
)

// crmCommand is "mainstay crm …": the crm shell's levels, one command at a time or
// interactively.
func (a *app) crmCommand() *cobra.Command {
	return &cobra.Command{
		Use: "crm [LEVEL [COMMAND...]]", Short: "The crm shell: configure, resource, node, status, cib, ra", GroupID: command.GroupManage,
		Long: "Carries out one command of the crm shell, or, without one or with a level only, reads\n" +
			"commands: from the terminal with completion, else from standard input or the file that\n" +
			"-f names. Several commands of the configure level are committed together at its end.\n" +
			"-F asks nothing, -w waits for the cluster after each command, -c works on a shadow copy.",
		Example: "  mainstay crm configure primitive vip ocf:heartbeat:IPaddr2 params ip=10.0.0.9\n" +
			"  mainstay crm resource move vip node2\n  mainstay crm configure < statements.crm\n  mainstay crm",
		DisableFlagParsing: true,
		Args:               cobra.ArbitraryArgs,
		ValidArgsFunction: func(_ *cobra.Command, args []string, last string) ([]string, cobra.ShellCompDirective) {
			return crmshell.New(a.Session).Complete(strings.Join(append(args, last), " ")), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 1 && (args[0] == "-h" || args[0] == "--help") {
				return c.Help()
			}
			return crmshell.New(a.Session).Run(c.Context(), args)
		},
	}
}
