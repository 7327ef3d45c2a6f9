package sitecmd

import (
	"errors"
	"io/fs"
	"slices"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/ticketctl"
	"mainstay/internal/adapter/tickets"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
)

// ticketApp is the state of the ticket commands.
type ticketApp struct {
	ticketctl.Client
	config string // --config
}

// ticketCommand is "mainstay ticket …": which site may run a service.
func (a *app) ticketCommand() *cobra.Command {
	t := &ticketApp{Client: ticketctl.Client{Env: a.Env}}
	c := &cobra.Command{
		Use: "ticket", Short: "Show and change which site has a ticket", GroupID: command.GroupManage,
		Long: "Without more words: every ticket with the site that has it, until when, and why, and how\n" +
			"each member sees it. Any node of any site can be asked, and any arbitrator.",
		Example: "  mainstay ticket\n  mainstay ticket grant db 192.0.2.10\n  mainstay ticket move db 198.51.100.10 --dry-run\n" +
			"  mainstay ticket simulate 192.0.2.10",
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return command.Unknown(c, args[0])
			}
			return t.Show(c.Context())
		},
	}
	c.PersistentFlags().StringVarP(&t.config, "config", "c", "", "configuration: a path, or a name in "+tickets.Dir+" (default booth)")
	c.PersistentPreRunE = func(c *cobra.Command, _ []string) (err error) {
		if a.Node != nil {
			return t.plannable(c)
		}
		t.Conf, err = tickets.Load(c.Context(), tickets.ConfPath(t.config))
		if errors.Is(err, fs.ErrNotExist) {
			return face.Failf(face.NoInput, "%v\n  remedy: copy the file from another site, or write one that names sites, arbitrators and tickets", err)
		}
		if err != nil {
			return face.Failf(face.BadConfig, "%v", err)
		}
		for _, n := range t.Conf.Notes {
			a.Errorf("%s:%d: note: %s\n", t.Conf.Path, n.Line, n.Text)
		}
		return nil
	}
	grant := &cobra.Command{
		Use: "grant TICKET [SITE]", Short: "Give a ticket that nobody has to a site (default: this one)", Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			return t.Change(c.Context(), "grant", args[0], append(args, "")[1])
		},
	}
	revoke := &cobra.Command{
		Use: "revoke TICKET", Short: "Take a ticket away; returns when all that needs it has stopped", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return t.Change(c.Context(), "revoke", args[0], "")
		},
	}
	move := t.moveCommand()
	for _, x := range []*cobra.Command{grant, move} {
		x.Flags().BoolVar(&t.ForceGrant, "force", false, "do not wait for sites that are silent; give a manual ticket although another site has it")
	}
	c.AddCommand(grant, revoke, move, t.simulateCommand(), t.checkCommand())
	return c
}

// plannable refuses what the node cannot do in this command's place. While a plan is made, the
// command must not talk to the sites: they would act.
func (t *ticketApp) plannable(c *cobra.Command) error {
	if !slices.Contains([]string{"grant", "revoke", "move"}, c.Name()) || t.config != "" || t.DryRun {
		return face.Failf(face.Usage, "of the ticket commands, grant, revoke and move can be planned, without --config and --dry-run")
	}
	return nil
}

func (t *ticketApp) checkCommand() *cobra.Command {
	return &cobra.Command{
		Use: "check [TICKET...]", Args: cobra.ArbitraryArgs, Short: "Tell whether this site could take tickets, and what its handlers say",
		Long: "Runs the before-acquire-handler of each ticket on this node, as the site does before it takes\n" +
			"the ticket and at each renewal, and shows what every program prints, how it ends and how\n" +
			"long it takes. Conditions on attributes (attr-prereq) are looked at, too. Nothing is granted.",
		Example: "  mainstay ticket check db",
		RunE:    func(c *cobra.Command, args []string) error { return t.Check(c.Context(), args) },
	}
}

func (t *ticketApp) simulateCommand() *cobra.Command {
	return &cobra.Command{
		Use: "simulate [SITE...]", Args: cobra.ArbitraryArgs, Short: "Tell what would happen to the tickets if a site were lost now",
		Long: "For each of these sites, or each site that has a ticket: which site would take its tickets,\n" +
			"after what time, and what would start there. All members are asked how things are; nothing\n" +
			"is touched.",
		Example: "  mainstay ticket simulate\n  mainstay ticket simulate 192.0.2.10",
		RunE:    func(c *cobra.Command, args []string) error { return t.Simulate(c.Context(), args) },
	}
}

func (t *ticketApp) moveCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "move TICKET SITE", Short: "Have another site take a ticket over, and tell how long nobody had it", Args: cobra.ExactArgs(2),
		Long: "First shows what both sites are going to do. Then all that needs the ticket stops at the one\n" +
			"that has it, and the other one takes it. The sites end the move by themselves if this command\n" +
			"is interrupted. If the other site does not take the ticket, the first one gets it back.",
		Example: "  mainstay ticket move db 198.51.100.10 --dry-run\n  mainstay ticket move db 198.51.100.10",
		RunE:    func(c *cobra.Command, args []string) error { return t.Change(c.Context(), "move", args[0], args[1]) },
	}
	c.Flags().BoolVar(&t.DryRun, "dry-run", false, "only show what both sites would do")
	return c
}
