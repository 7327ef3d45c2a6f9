package sitecmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/face"
	"mainstay/internal/workflow/ticketctl"
)

// show prints the owner of each ticket, and each member's view.
func (t *ticketApp) show(ctx context.Context) error {
	state := t.sites.Status(ctx)
	if t.JSON {
		return t.PrintJSON(convertStatus(state))
	}
	rows := []string{"TICKET\tOWNER\tEXPIRES\tREASON"}
	for _, s := range state.Tickets {
		rows = append(rows, strings.Join([]string{s.Name, cmp.Or(s.Owner, "-"), cmp.Or(s.Expires, "-"), cmp.Or(s.Reason, "-")}, "\t"))
	}
	rows = append(rows, "", "MEMBER\tROLE\tREPORTED OWNERS")
	for _, m := range state.Members {
		var owners []string
		for _, s := range state.Tickets {
			owners = append(owners, s.Name+": "+cmp.Or(m.Owners[s.Name], "-"))
		}
		if m.Err != nil {
			owners = []string{"unreachable: " + m.Err.Error()}
		}
		role := "arbitrator"
		if m.Site {
			role = "site"
		}
		rows = append(rows, m.Host+"\t"+role+"\t"+strings.Join(owners, ", "))
	}
	if err := t.printTable(rows...); err != nil {
		return err
	}
	for _, m := range state.Members {
		if m.Differs {
			t.Errorf("warning: %s is configured with different members, tickets or timeouts than the local %s\n"+
				"  remedy: install the same file on all members\n", m.Host, t.sites.Conf.Path)
		}
	}
	return nil
}

// printTable aligns rows of tab-separated cells. An empty row starts a new table.
func (t *ticketApp) printTable(rows ...string) error {
	w := tabwriter.NewWriter(t.Stdout, 0, 0, 2, ' ', 0)
	_, err := fmt.Fprintln(w, strings.Join(rows, "\n"))
	if err = cmp.Or(err, w.Flush()); err != nil {
		return face.Failf(face.IOError, "%v", err)
	}
	return nil
}

// move prints what both sites will do, and then moves the ticket.
func (t *ticketApp) move(ctx context.Context, name, to string) error {
	if t.sites.Confined {
		return t.sites.Change(ctx, "move", name, to)
	}
	p, err := t.sites.PlanMove(ctx, name, to)
	if err != nil {
		return err
	}
	if p.IsDone() {
		t.Printf("ticket %s is already granted to %s\n", name, p.To.Host)
		return nil
	}
	if err := t.printPlan(p); err != nil || t.dryRun {
		return err
	}
	took, err := t.sites.Move(ctx, p)
	if err == nil {
		t.Printf("%s moved from %s to %s: resources stopped in %s, then the ticket had no owner for %s\n",
			name, p.From.Host, p.To.Host, formatSeconds(took.Stop), formatSeconds(took.Unowned))
	}
	return err
}

// printPlan prints the plan of a move, and fails if the move cannot succeed.
func (t *ticketApp) printPlan(p *ticketctl.MovePlan) error {
	t.Printf("move ticket %s from %s to %s\n", p.Ticket, p.From.Host, p.To.Host)
	if err := t.printTable("  "+p.From.Host+"\t"+p.Stops.String(), "  "+p.To.Host+"\t"+p.Starts.String()); err != nil {
		return err
	}
	if err := p.Check(); err != nil || !p.IsKnown() {
		return err
	}
	t.Printf("  expected downtime: about %s, plus less than a second for the handover\n", formatSeconds(p.Stops.Took+p.Starts.Took))
	if p.Starts.Handler != "" {
		t.Printf("  the handler %s must first succeed at %s\n", p.Starts.Handler, p.To.Host)
	}
	return nil
}

// simulate prints where tickets would go if each of the named sites failed.
func (t *ticketApp) simulate(ctx context.Context, names []string) error {
	losses, err := t.sites.Simulate(ctx, names)
	if err != nil {
		return err
	}
	if t.JSON {
		return t.PrintJSON(convertLosses(losses))
	}
	if len(losses) == 0 {
		t.Printf("no ticket is granted\n")
	}
	for i, loss := range losses {
		if i > 0 {
			t.Printf("\n")
		}
		if err := t.printLoss(loss); err != nil {
			return err
		}
	}
	return nil
}

func (t *ticketApp) printLoss(loss ticketctl.Loss) error {
	t.Printf("if %s fails now:\n", loss.Site)
	rows := []string{"TICKET\tNEW OWNER\tAFTER\tDETAILS"}
	for _, f := range loss.Failovers {
		after := "-"
		if f.To != "" {
			after = fmt.Sprintf("%d to %d s", int(f.Least.Seconds()), int((f.Most + time.Second - 1).Seconds()))
		}
		rows = append(rows, strings.Join([]string{f.Ticket, cmp.Or(f.To, "none"), after, f.Details}, "\t"))
	}
	if len(loss.Failovers) == 0 {
		t.Printf("  the site owns no tickets\n")
	} else if err := t.printTable(rows...); err != nil {
		return err
	}
	if loss.NoSpare {
		t.Printf("  all remaining members would be needed for a majority: if another fails, no site can keep a ticket\n")
	}
	return nil
}

// checkPrinter prints the findings of "ticket check".
type checkPrinter struct{ *face.Env }

func (p checkPrinter) Begin(ticket string) { p.Printf("%s\n", ticket) }

func (p checkPrinter) Unmet(condition string, failover bool) {
	effect := "a grant would be refused"
	if failover {
		effect = "the ticket would not fail over to this site"
	}
	p.Printf("  %s is not satisfied: %s\n", condition, effect)
}

func (p checkPrinter) NoHandler() { p.Printf("  no before-acquire-handler\n") }

func (p checkPrinter) Ran(r tickets.Ran) {
	verdict := "ok"
	if r.Err != nil {
		verdict = r.Err.Error()
	}
	p.Printf("  %s: %s after %s\n", r.Program, verdict, formatSeconds(r.Took))
	if r.Said != "" {
		p.Printf("    %s\n", strings.ReplaceAll(r.Said, "\n", "\n    "))
	}
}

func formatSeconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
