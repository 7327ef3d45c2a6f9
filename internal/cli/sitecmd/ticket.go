package sitecmd

import (
	"cmp"
	"errors"
	"io/fs"
	"slices"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/workflow/ticketctl"
)

// ticketApp is the state of the ticket commands.
type ticketApp struct {
	command.Base
	sites  ticketctl.Client
	config string // --config
	dryRun bool
}

// ticketCommand is "mainstay ticket …": which site may run a service.
func (a *app) ticketCommand() *cobra.Command {
	t := &ticketApp{Base: a.Base}
	c := &cobra.Command{
		Use: "ticket", Short: "Show, grant, revoke and move the tickets of a multi-site cluster", GroupID: command.GroupManage,
		Long: "Without a subcommand, list each ticket with its owner, its expiry time and the\n" +
			"reason for the last change, followed by the view of each site and arbitrator.\n" +
			"The command works on any node of any site, and on any arbitrator.",
		Example: "  mainstay ticket\n  mainstay ticket grant db 192.0.2.10\n  mainstay ticket move db 198.51.100.10 --dry-run\n" +
			"  mainstay ticket simulate 192.0.2.10",
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return command.Unknown(c, args[0])
			}
			return t.show(c.Context())
		},
	}
	c.PersistentFlags().StringVarP(&t.config, "config", "c", "", "booth configuration: a path, or a name in "+tickets.Dir+" (default booth)")
	c.PersistentPreRunE = func(c *cobra.Command, _ []string) (err error) {
		t.sites.Env = a.Workflow()
		if t.sites.Confined {
			return t.plannable(c)
		}
		t.sites.Conf, err = tickets.Load(c.Context(), tickets.ConfPath(t.config))
		if errors.Is(err, fs.ErrNotExist) {
			return face.Failf(face.NoInput, "%v\n  remedy: copy the file from another site, or create one that lists the sites, arbitrators and tickets", err)
		}
		if err != nil {
			return face.Failf(face.BadConfig, "%v", err)
		}
		for _, n := range t.sites.Conf.Notes {
			a.Errorf("%s:%d: note: %s\n", t.sites.Conf.Path, n.Line, n.Text)
		}
		return nil
	}
	grant := &cobra.Command{
		Use: "grant TICKET [SITE]", Short: "Grant an unowned ticket to a site (default: the local site)", Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			return t.sites.Change(c.Context(), "grant", args[0], append(args, "")[1])
		},
	}
	revoke := &cobra.Command{
		Use: "revoke TICKET", Short: "Revoke a ticket and wait for its resources to stop", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return t.sites.Change(c.Context(), "revoke", args[0], "")
		},
	}
	move := t.moveCommand()
	for _, x := range []*cobra.Command{grant, move} {
		x.Flags().BoolVar(&t.sites.ForceGrant, "force", false, "do not wait for unreachable sites; grant a manual ticket even if another site owns it")
	}
	c.AddCommand(grant, revoke, move, t.simulateCommand(), t.checkCommand())
	return t.JSONFlag(c)
}

// plannable refuses what the node cannot do in this command's place. While a plan is made, the
// command must not talk to the sites: they would act.
func (t *ticketApp) plannable(c *cobra.Command) error {
	if !slices.Contains([]string{"grant", "revoke", "move"}, c.Name()) || t.config != "" || t.dryRun {
		return face.Failf(face.Usage, "only ticket grant, revoke and move can be planned, and not with --config or --dry-run")
	}
	return nil
}

func (t *ticketApp) checkCommand() *cobra.Command {
	return t.JSONFlag(&cobra.Command{
		Use: "check [TICKET...]", Args: cobra.ArbitraryArgs, Short: "Check whether this site could acquire tickets",
		Long: "Run each ticket's before-acquire-handler on this node, as the site does before\n" +
			"it acquires or renews the ticket, and show each program's output, result and\n" +
			"duration. Attribute prerequisites (attr-prereq) are also checked. No ticket is\n" +
			"granted.",
		Example: "  mainstay ticket check db",
		RunE: func(c *cobra.Command, args []string) error {
			if t.JSON {
				var r checkRecorder
				err := t.sites.Check(c.Context(), args, &r)
				return cmp.Or(t.PrintJSON(r.checks), err)
			}
			return t.sites.Check(c.Context(), args, checkPrinter{t.Env})
		},
	})
}

func (t *ticketApp) simulateCommand() *cobra.Command {
	return t.JSONFlag(&cobra.Command{
		Use: "simulate [SITE...]", Args: cobra.ArbitraryArgs, Short: "Show where tickets would fail over if a site failed now",
		Long: "For each SITE, or each site that owns a ticket, show which site would acquire\n" +
			"its tickets, after how long, and which resources would start there. All sites\n" +
			"and arbitrators are queried; nothing is changed.",
		Example: "  mainstay ticket simulate\n  mainstay ticket simulate 192.0.2.10",
		RunE:    func(c *cobra.Command, args []string) error { return t.simulate(c.Context(), args) },
	})
}

func (t *ticketApp) moveCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "move TICKET SITE", Short: "Move a ticket to another site, and report the handover time", Args: cobra.ExactArgs(2),
		Long: "Show what both sites will do, stop the ticket's resources at the current owner,\n" +
			"and grant the ticket to SITE. The sites complete the move even if this command\n" +
			"is interrupted. If SITE does not acquire the ticket, it returns to its previous\n" +
			"owner.",
		Example: "  mainstay ticket move db 198.51.100.10 --dry-run\n  mainstay ticket move db 198.51.100.10",
		RunE:    func(c *cobra.Command, args []string) error { return t.move(c.Context(), args[0], args[1]) },
	}
	c.Flags().BoolVar(&t.dryRun, "dry-run", false, "show what both sites would do, without moving the ticket")
	return c
}
