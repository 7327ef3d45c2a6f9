package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/ticket"
)

// ticketRun is one run of "mainstay ticket".
type ticketRun struct {
	*app
	config string
	force  bool
	dryRun bool
	conf   *tickets.Conf
}

// ticketCommand is "mainstay ticket …": which site may run a service.
func (a *app) ticketCommand() *cobra.Command {
	t := &ticketRun{app: a}
	c := &cobra.Command{
		Use: "ticket", Short: "Show and change which site has a ticket", GroupID: "change",
		Long: "Without more words: every ticket with the site that has it, until when, and why, and how\n" +
			"each member sees it. Any node of any site can be asked, and any arbitrator.",
		Example: "  mainstay ticket\n  mainstay ticket grant db 192.0.2.10\n  mainstay ticket move db 198.51.100.10 --dry-run\n" +
			"  mainstay ticket simulate 192.0.2.10",
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return unknownCommand(c, args[0])
			}
			return t.show(c.Context())
		},
	}
	c.PersistentFlags().StringVarP(&t.config, "config", "c", "", "configuration: a path, or a name in "+tickets.Dir+" (default booth)")
	c.PersistentPreRunE = func(c *cobra.Command, _ []string) (err error) {
		if a.Node != nil {
			return t.plannable(c)
		}
		t.conf, err = tickets.Load(c.Context(), tickets.ConfPath(t.config))
		if errors.Is(err, fs.ErrNotExist) {
			return face.Failf(face.NoInput, "%v\n  remedy: copy the file from another site, or write one that names sites, arbitrators and tickets", err)
		}
		if err != nil {
			return face.Failf(face.BadConfig, "%v", err)
		}
		for _, n := range t.conf.Notes {
			a.Errorf("%s:%d: note: %s\n", t.conf.Path, n.Line, n.Text)
		}
		return nil
	}
	grant := &cobra.Command{
		Use: "grant TICKET [SITE]", Short: "Give a ticket that nobody has to a site (default: this one)", Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			return t.change(c.Context(), "grant", args[0], append(args, "")[1])
		},
	}
	revoke := &cobra.Command{
		Use: "revoke TICKET", Short: "Take a ticket away; returns when all that needs it has stopped", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return t.change(c.Context(), "revoke", args[0], "")
		},
	}
	move := t.moveCommand()
	for _, x := range []*cobra.Command{grant, move} {
		x.Flags().BoolVar(&t.force, "force", false, "do not wait for sites that are silent; give a manual ticket although another site has it")
	}
	c.AddCommand(grant, revoke, move, t.simulateCommand(), t.checkCommand())
	return c
}

// plannable refuses what the node cannot do in this command's place. While a plan is made, the
// command must not talk to the sites: they would act.
func (t *ticketRun) plannable(c *cobra.Command) error {
	if !slices.Contains([]string{"grant", "revoke", "move"}, c.Name()) || t.config != "" || t.dryRun {
		return face.Failf(face.Usage, "of the ticket commands, grant, revoke and move can be planned, without --config and --dry-run")
	}
	return nil
}

// change grants, revokes or moves a ticket; to is the site that is to get it.
func (t *ticketRun) change(ctx context.Context, action, name, to string) error {
	switch {
	case t.Node != nil:
		return t.Client().Tell(ctx, ops.ChangeTicket{Ticket: name, Action: action, Site: to, Force: t.force})
	case action == "move":
		return t.move(ctx, name, to)
	case action == "revoke":
		owner, err := t.owner(ctx, name)
		if err != nil {
			return err
		}
		return t.revoke(ctx, name, owner)
	}
	site, err := t.site(to)
	if err != nil {
		return err
	}
	return t.grant(ctx, name, site)
}

// site finds a site by address or name; "" is the one here.
func (t *ticketRun) site(name string) (*ticket.Member, error) {
	local, err := tickets.LocalAddrs()
	if err != nil {
		return nil, face.Failf(face.Error, "%v", err)
	}
	m := t.conf.Near(local)
	if name != "" {
		m = t.conf.Find(name, local)
	}
	if m == nil || !m.Site {
		var known []string
		for _, m := range t.conf.Members {
			if m.Site {
				known = append(known, m.Host)
			}
		}
		return nil, face.Failf(face.NoSuch, "which site? %s has %s", t.conf.Path, strings.Join(known, ", "))
	}
	return m, nil
}

// testimony is what one member says of the tickets.
type testimony struct {
	member ticket.Member
	lines  map[string]tickets.Line
	err    error
	other  bool // it decides by another configuration
}

// ask asks all members at once.
func (t *ticketRun) ask(ctx context.Context) []testimony {
	out := make([]testimony, len(t.conf.Members))
	var all sync.WaitGroup
	for i, m := range t.conf.Members {
		all.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
			defer cancel()
			lines, err := t.conf.List(ctx, &m)
			out[i] = testimony{member: m, lines: lines, err: err}
			if err == nil {
				same, told := t.conf.SameRules(ctx, &m)
				out[i].other = told && !same
			}
		})
	}
	all.Wait()
	return out
}

// owner is the site that has a ticket: the one that says so itself counts.
func (t *ticketRun) owner(ctx context.Context, name string) (*ticket.Member, error) {
	if t.conf.Ticket(name) == nil {
		return nil, face.Failf(face.NoSuch, "%s has no ticket %q", t.conf.Path, name)
	}
	var said string
	answers := 0
	for _, v := range t.ask(ctx) {
		l, ok := v.lines[name]
		if ok {
			answers++
		}
		if l.Owner == v.member.Addr.String() {
			return t.conf.Member(v.member.ID), nil
		}
		if l.Owner != "" {
			said = l.Owner
		}
	}
	if said != "" {
		return nil, face.Failf(face.Unavailable, "%s has %s, and does not answer\n  remedy: wait until its lease is over (\"mainstay ticket\" shows when)", said, name)
	}
	if 2*answers <= len(t.conf.Members) { // only a majority is sure to know of every lease
		return nil, face.Failf(face.Unavailable, "the owner of %s is unknown: only %d of %d members answered\n  remedy: \"mainstay ticket\" shows which members are unreachable",
			name, answers, len(t.conf.Members))
	}
	return nil, face.Failf(face.NoSuch, "no site has %s", name)
}

func (t *ticketRun) show(ctx context.Context) error {
	views := t.ask(ctx)
	w := tabwriter.NewWriter(t.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "TICKET\tSITE\tUNTIL\tWHY")
	records := t.records(ctx)
	for _, s := range t.conf.Tickets {
		best, record := holder(s.Name, views, records)
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", s.Name, dash(best.Owner), dash(best.Until), dash(record.why))
	}
	w.Flush()
	t.Printf("\n")
	fmt.Fprintln(w, "MEMBER\tROLE\tSAYS")
	for _, v := range views {
		var says []string
		for _, s := range t.conf.Tickets {
			says = append(says, s.Name+": "+dash(v.lines[s.Name].Owner))
		}
		if v.err != nil {
			says = []string{"does not answer: " + v.err.Error()}
		}
		role := map[bool]string{true: "site", false: "arbitrator"}[v.member.Site]
		fmt.Fprintf(w, "%s\t%s\t%s\n", v.member.Host, role, strings.Join(says, ", "))
	}
	if err := w.Flush(); err != nil {
		return face.Failf(face.IOError, "%v", err)
	}
	for _, v := range views {
		if v.other {
			t.Errorf("warning: %s decides by other members, tickets or times than %s here has\n  remedy: put the same file on all members\n", v.member.Host, t.conf.Path)
		}
	}
	return nil
}

func dash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// holder is the best of what the members say of a ticket: a site's word about itself counts most.
func holder(name string, views []testimony, records map[string]leaseRecord) (best tickets.Line, record leaseRecord) {
	for _, v := range views {
		if l := v.lines[name]; l.Owner != "" && (best.Owner == "" || l.Owner == v.member.Addr.String()) {
			best = l
		} else if best.Owner == "" && l.State != "" {
			best = l
		}
	}
	if best.Owner == "" {
		return best, leaseRecord{why: map[string]string{"none": "it was revoked", "NONE": "it was never granted, or was lost"}[best.State]}
	}
	return best, records[name+" "+best.Owner]
}

// leaseRecord is what this cluster knows of a lease.
type leaseRecord struct {
	why     string
	expires time.Time
}

// records reads the leases from the CIB, by ticket and owner.
func (t *ticketRun) records(ctx context.Context) map[string]leaseRecord {
	out := map[string]leaseRecord{}
	node := t.Client()
	defer node.Close()
	states, err := (&tickets.Cluster{Client: node}).Tickets(ctx)
	if err != nil {
		return out // on an arbitrator there is none
	}
	for e := range states.Named("ticket_state") {
		m := ticket.MemoryOf(e)
		if owner := t.conf.Member(m.Owner); owner != nil {
			end, _ := strconv.ParseInt(e.Get("expires"), 10, 64) // none is one long past
			out[m.Ticket+" "+owner.Addr.String()] = leaseRecord{tickets.Why(m.Why), time.Unix(end, 0)}
		}
	}
	return out
}

func (t *ticketRun) grant(ctx context.Context, name string, site *ticket.Member) error {
	if t.conf.Ticket(name) == nil {
		return face.Failf(face.NoSuch, "%s has no ticket %q", t.conf.Path, name)
	}
	options := uint32(ticket.Wait | ticket.WaitGrant)
	if t.force {
		options |= ticket.AtOnce
	}
	ctx, cancel := context.WithTimeout(ctx, t.conf.Limit(name))
	defer cancel()
	told := false
	result, err := t.conf.Grant(ctx, site, name, options, func(so ticket.Code) bool {
		if so == ticket.Pending && !told {
			told = true
			t.Errorf("%s: %s\n", name, tickets.Tell(so))
		}
		return false
	})
	return t.judge("grant", name, site, result, err)
}

func (t *ticketRun) revoke(ctx context.Context, name string, owner *ticket.Member) error {
	ctx, cancel := context.WithTimeout(ctx, t.conf.Limit(name))
	defer cancel()
	result, err := t.conf.Revoke(ctx, owner, name, ticket.Wait, func(ticket.Code) bool { return false })
	return t.judge("revoke", name, owner, result, err)
}

func (t *ticketRun) judge(what, name string, site *ticket.Member, result ticket.Code, err error) error {
	switch {
	case err != nil:
		return face.Failf(face.Timeout, "%s %s at %s: it is not known how it ended: %v\n  remedy: \"mainstay ticket\" shows who has it", what, name, site.Host, err)
	case result != 0:
		return face.Failf(face.Error, "%s %s at %s: %s", what, name, site.Host, tickets.Tell(result))
	}
	return nil
}
