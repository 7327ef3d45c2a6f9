package ticketctl

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"mainstay/internal/face"
	"mainstay/ticket"
)

// Simulate prints where tickets would go if each of the named sites failed.
func (t *Client) Simulate(ctx context.Context, names []string) error {
	views := t.queryMembers(ctx)
	var sites []*ticket.Member
	for _, n := range names {
		m, err := t.site(n)
		if err != nil {
			return err
		}
		sites = append(sites, m)
	}
	for _, v := range views {
		if len(names) == 0 && len(t.hasNow(v.member.Addr.String(), views)) > 0 {
			sites = append(sites, t.Conf.Member(v.member.ID))
		}
	}
	if len(sites) == 0 {
		t.Printf("no ticket is granted\n")
		return nil
	}
	for i, m := range sites {
		if i > 0 {
			t.Printf("\n")
		}
		if err := t.simulateLoss(ctx, m, views); err != nil {
			return err
		}
	}
	return nil
}

// hasNow lists the tickets that a site has, as it says itself, or if it is silent, as others
// do.
func (t *Client) hasNow(address string, views []memberView) []*ticket.Settings {
	var out []*ticket.Settings
	for i, s := range t.Conf.Tickets {
		if slices.ContainsFunc(views, func(v memberView) bool { return v.lines[s.Name].Owner == address }) {
			out = append(out, &t.Conf.Tickets[i])
		}
	}
	return out
}

// simulateLoss tells what would happen without a site.
func (t *Client) simulateLoss(ctx context.Context, lost *ticket.Member, views []memberView) error {
	t.Printf("if %s fails now:\n", lost.Host)
	has := t.hasNow(lost.Addr.String(), views)
	left := slices.DeleteFunc(slices.Clone(views), func(v memberView) bool { return v.member.ID == lost.ID || v.err != nil })
	w := tabwriter.NewWriter(t.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "TICKET\tNEW OWNER\tAFTER\tDETAILS")
	for _, s := range has {
		to, after, there := t.findSuccessor(ctx, s, lost, left)
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", s.Name, to, after, there)
	}
	if len(has) == 0 {
		t.Printf("  the site owns no tickets\n")
	} else if err := w.Flush(); err != nil {
		return face.Failf(face.IOError, "%v", err)
	}
	if need := len(t.Conf.Members)/2 + 1; len(left) == need {
		t.Printf("  all remaining members would be needed for a majority: if another fails, no site can keep a ticket\n")
	}
	return nil
}

// findSuccessor finds out which site would take a ticket: sites try in the order of the
// configuration.
func (t *Client) findSuccessor(ctx context.Context, s *ticket.Settings, lost *ticket.Member, left []memberView) (to, after, there string) {
	if s.Manual {
		return "none", "-", "manual ticket (mode = manual): run mainstay ticket grant " + s.Name + " SITE --force after confirming that " + lost.Host + " is down"
	}
	if need := len(t.Conf.Members)/2 + 1; len(left) < need {
		return "none", "-", fmt.Sprintf("only %d of %d members would be reachable, and %d are required", len(left), len(t.Conf.Members), need)
	}
	least, most := s.Takeover()
	var not []string
	for _, v := range left {
		if !v.member.Site {
			continue
		}
		p := t.foresee(ctx, &v.member, s.Name, ticket.IfGranted|ticket.IfLost)
		if p.err == nil && p.Unmet != "" {
			not = append(not, v.member.Host+" cannot acquire it: "+p.Unmet)
			continue
		}
		there = p.text()
		if p.err == nil && p.Handler != "" {
			there += ", if " + p.Handler + " succeeds"
		}
		return v.member.Host, between(least, most), strings.Join(append([]string{there}, not...), "; ")
	}
	if not == nil {
		not = []string{"no other site is reachable"}
	}
	return "none", "-", strings.Join(not, "; ")
}

// between writes a span of time.
func between(least, most time.Duration) string {
	return fmt.Sprintf("%d to %d s", int(least.Seconds()), int((most + time.Second - 1).Seconds()))
}
