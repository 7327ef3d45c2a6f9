package ticketctl

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/ticket"
)

// Loss predicts what would happen if a site failed now.
type Loss struct {
	Site      string
	Failovers []Failover // one for each ticket that the site owns
	// NoSpare is set if all remaining members would be needed for a majority.
	NoSpare bool
}

// Failover predicts where one ticket would go.
type Failover struct {
	Ticket      string
	To          string        // "" if no site would acquire it
	Least, Most time.Duration // the bounds of the delay, if To is set
	Details     string
}

// Simulate predicts the loss of each named site or, without names, of each site that owns a ticket.
func (t *Client) Simulate(ctx context.Context, names []string) ([]Loss, error) {
	views := t.queryMembers(ctx)
	var sites []*ticket.Member
	for _, n := range names {
		m, err := t.site(n)
		if err != nil {
			return nil, err
		}
		sites = append(sites, m)
	}
	for _, v := range views {
		if len(names) == 0 && len(t.hasNow(v.member.Addr.String(), views)) > 0 {
			sites = append(sites, t.Conf.Member(v.member.ID))
		}
	}
	var losses []Loss
	for _, m := range sites {
		losses = append(losses, t.simulateLoss(ctx, m, views))
	}
	return losses, nil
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

func (t *Client) majority() int { return len(t.Conf.Members)/2 + 1 }

func (t *Client) simulateLoss(ctx context.Context, lost *ticket.Member, views []memberView) Loss {
	left := slices.DeleteFunc(slices.Clone(views), func(v memberView) bool { return v.member.ID == lost.ID || v.err != nil })
	loss := Loss{Site: lost.Host, NoSpare: len(left) == t.majority()}
	for _, s := range t.hasNow(lost.Addr.String(), views) {
		loss.Failovers = append(loss.Failovers, t.findSuccessor(ctx, s, lost, left))
	}
	return loss
}

// findSuccessor finds the site that would acquire a ticket. Sites try in the order of the
// configuration.
func (t *Client) findSuccessor(ctx context.Context, s *ticket.Settings, lost *ticket.Member, left []memberView) Failover {
	f := Failover{Ticket: s.Name}
	if s.Manual {
		f.Details = "manual ticket (mode = manual): run mainstay ticket grant " + s.Name + " SITE --force after confirming that " + lost.Host + " is down"
		return f
	}
	if len(left) < t.majority() {
		f.Details = fmt.Sprintf("only %d of %d members would be reachable, and %d are required", len(left), len(t.Conf.Members), t.majority())
		return f
	}
	var refusals []string
	for _, v := range left {
		if !v.member.Site {
			continue
		}
		p := t.foresee(ctx, &v.member, s.Name, ticket.IfGranted|ticket.IfLost)
		if p.Err == nil && p.Unmet != "" {
			refusals = append(refusals, v.member.Host+" cannot acquire it: "+p.Unmet)
			continue
		}
		steps := p.String()
		if p.Err == nil && p.Handler != "" {
			steps += ", if " + p.Handler + " succeeds"
		}
		f.To, f.Details = v.member.Host, strings.Join(append([]string{steps}, refusals...), "; ")
		f.Least, f.Most = s.Takeover()
		return f
	}
	f.Details = cmp.Or(strings.Join(refusals, "; "), "no other site is reachable")
	return f
}
