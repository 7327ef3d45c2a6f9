package cli

import (
	"os"

	"github.com/spf13/cobra"

	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
)

// commands lists the commands of the first level.
func (a *app) commands() []*cobra.Command {
	if a.Node != nil { // on a copy, nothing is there that reaches beyond the node
		return []*cobra.Command{a.resourceCommand(), a.nodeCommand(), a.fenceCommand(), a.configureCommand(), a.crmCommand(), a.pcsCommand(), a.ticketCommand(),
			a.drbdCommand(), a.statusCommand(), a.explainCommand(), a.historyCommand(), a.waitCommand()}
	}
	return []*cobra.Command{
		a.statusCommand(),
		a.resourceCommand(),
		a.nodeCommand(),
		a.fenceCommand(),
		a.ticketCommand(),
		a.drbdCommand(),
		a.galeraCommand(),
		a.explainCommand(),
		a.historyCommand(),
		a.survivalCommand(),
		a.consoleCommand(),
		a.configureCommand(),
		a.siteCommand(),
		a.crmCommand(),
		a.pcsCommand(),
		a.initCommand(),
		a.joinCommand(),
		a.inviteCommand(),
		a.importCommand(),
		a.pairCommand(),
		a.configCommand(),
		a.clusterCommand(),
		a.witnessCommand(),
		a.arbitratorCommand(),
		a.sbdCommand(),
		a.runCommand(),
		a.metricsCommand(),
		a.novaFrontCommand(),
		a.remoteCommand(),
		a.planCommand(),
		a.simulateCommand(),
		a.rehearseCommand(),
		a.simCommand(),
		a.playgroundCommand(),
		a.openstackCommand(),
		a.installToolsCommand(),
		a.installAgentsCommand(),
		a.manualCommand(),
		a.waitCommand(),
		{Use: "version", Short: "Print the version", GroupID: "look", Args: cobra.NoArgs,
			Run: func(*cobra.Command, []string) { a.Printf("%s %s\n", Name, a.Version) }},
	}
}

// installToolsCommand links the names of the tools to this program.
func (a *app) installToolsCommand() *cobra.Command {
	var program string
	force := false
	c := &cobra.Command{
		Use: "install-tools DIR", Short: "Link the names of Pacemaker's tools to this program", GroupID: "make",
		Example: "  mainstay install-tools /usr/sbin",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			program, err := programPath(program)
			if err != nil {
				return err
			}
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return &face.Failure{Code: face.CantCreate, Err: err}
			}
			return crmtools.Install(args[0], program, force, faceNames()...)
		},
	}
	c.Flags().BoolVar(&force, "force", false, "replace files of other programs")
	c.Flags().StringVar(&program, "program", "", "link to this path (default: where this program is)")
	return c
}
