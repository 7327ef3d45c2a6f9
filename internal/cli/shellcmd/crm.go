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
		Use: "crm [LEVEL [COMMAND...]]", Short: "Run the crm shell (crmsh): configure, resource, node, cluster, corosync, …", GroupID: command.GroupManage,
		Long: "Run one crm shell command. Without a command, or with only a level, read\n" +
			"commands from the terminal (with completion), from standard input, or from the\n" +
			"file given with -f. Commands of the configure level are committed together when\n" +
			"that level is left.\n\n" +
			"-F skips confirmations, -w waits for the cluster after each command, and -c\n" +
			"selects a shadow CIB. Commands may be abbreviated; \"mainstay crm help [LEVEL]\"\n" +
			"lists them.",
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
