package ticketctl

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/api/failure"
	"mainstay/ticket"
	"mainstay/ticket/outlook"
)

// outlookTime is how long a site may think about what it would do.
const outlookTime = 10 * time.Second

// Prospect is what a site says that it would do.
type Prospect struct {
	*tickets.Prospect
	Err error // why the site did not answer
}

// foresee asks a site what it would do.
func (t *Client) foresee(ctx context.Context, site *ticket.Member, name string, options uint32) Prospect {
	ctx, cancel := context.WithTimeout(ctx, outlookTime)
	defer cancel()
	p, err := t.Conf.Foresee(ctx, site, name, options)
	return Prospect{p, err}
}

// String lists the steps in a phrase.
func (p Prospect) String() string {
	switch {
	case p.Err != nil:
		return "unknown: " + p.Err.Error()
	case len(p.Steps) == 0:
		return "nothing"
	}
	return fmt.Sprintf("%s (about %.1f s)", steps(p.Steps), p.Took.Seconds())
}

// steps writes "stop vip and db on n1, start web on n2".
func steps(list []outlook.Step) string {
	var out []string
	for i := 0; i < len(list); {
		var who []string
		s := list[i]
		for ; i < len(list) && list[i].Verb == s.Verb && list[i].Node == s.Node; i++ {
			if list[i].Resource != "" {
				who = append(who, list[i].Resource)
			}
		}
		if len(who) == 0 {
			out = append(out, strings.ToLower(s.Verb)+" "+s.Node)
			continue
		}
		out = append(out, strings.ToLower(s.Verb)+" "+strings.Join(who, ", ")+" on "+s.Node)
	}
	return strings.Join(out, "; ")
}

// MovePlan is what two sites would do to move a ticket.
type MovePlan struct {
	Ticket        string
	From, To      *ticket.Member
	Stops, Starts Prospect // unset if IsDone
}

// IsDone reports whether the ticket is already at its destination.
func (p *MovePlan) IsDone() bool { return p.From.ID == p.To.ID }

// IsKnown reports whether both sites have predicted their steps.
func (p *MovePlan) IsKnown() bool { return !p.IsDone() && p.Stops.Err == nil && p.Starts.Err == nil }

// Check fails if the plan shows that the move cannot succeed.
func (p *MovePlan) Check() error {
	if p.IsKnown() && p.Starts.Unmet != "" {
		return unmet(p.To, p.Ticket, p.Starts.Unmet)
	}
	return nil
}

// PlanMove asks the owner of a ticket and the site "to" what they would do. It changes nothing.
func (t *Client) PlanMove(ctx context.Context, name, to string) (*MovePlan, error) {
	site, err := t.site(to)
	if err != nil {
		return nil, err
	}
	owner, err := t.owner(ctx, name)
	if err != nil {
		return nil, err
	}
	p := &MovePlan{Ticket: name, From: owner, To: site}
	if p.IsDone() {
		return p, nil
	}
	if _, err := t.Conf.List(ctx, site); err != nil {
		return nil, failure.Newf(failure.Unavailable, "%s is unreachable, so ticket %s stays at %s: %v", site.Host, name, owner.Host, err)
	}
	var both sync.WaitGroup
	both.Go(func() { p.Stops = t.foresee(ctx, owner, name, 0) })
	both.Go(func() { p.Starts = t.foresee(ctx, site, name, ticket.IfGranted) })
	both.Wait()
	return p, nil
}

// unmet says which condition keeps a site from taking a ticket.
func unmet(site *ticket.Member, name, condition string) error {
	return failure.Newf(failure.Failed, "%s cannot acquire ticket %s: %s", site.Host, name, condition).
		WithRemedy("when the site is ready, run \"geostore set -s %s -t %s NAME VALUE\"", site.Host, name)
}

// MoveTimes are the durations of a completed move.
type MoveTimes struct {
	Stop    time.Duration // until the previous owner had stopped its resources
	Unowned time.Duration // from then until the new owner had the ticket
}

// Move carries out a plan that is not done. If the new site does not acquire the ticket, it
// returns to its previous owner.
func (t *Client) Move(ctx context.Context, p *MovePlan) (MoveTimes, error) {
	if err := p.Check(); err != nil {
		return MoveTimes{}, err
	}
	begin := t.Now()
	limited, cancel := context.WithTimeout(ctx, t.Conf.Limit(p.Ticket))
	defer cancel()
	result, err := t.Conf.HandOver(limited, p.From, p.To, p.Ticket)
	if err := t.resultError("revoke", p.Ticket, p.From, result, err); err != nil {
		return MoveTimes{}, err
	}
	stopped := t.Now()
	if err := t.take(ctx, p.Ticket, p.From, p.To); err != nil {
		if back := t.grant(ctx, p.Ticket, p.From); back != nil {
			return MoveTimes{}, failure.From(err).WithOutcome("  ticket %s now has no owner, because returning it to the previous site failed: %v", p.Ticket, back)
		}
		return MoveTimes{}, failure.From(err).WithOutcome("  %s owns ticket %s again", p.From.Host, p.Ticket)
	}
	return MoveTimes{Stop: stopped.Sub(begin), Unowned: t.Now().Sub(stopped)}, nil
}

// take has a site take a ticket that was handed over to it. It may have done so by itself by
// now, or not have heard yet that the ticket is free.
func (t *Client) take(ctx context.Context, name string, owner, site *ticket.Member) error {
	end := t.Now().Add(3 * t.Conf.Ticket(name).Timeout)
	for {
		err := t.grant(ctx, name, site)
		if err == nil {
			return nil
		}
		lines, silent := t.Conf.List(ctx, site)
		switch has := lines[name].Owner; {
		case silent == nil && has == site.Addr.String():
			return nil
		case silent != nil || has != owner.Addr.String() || t.Now().After(end):
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}
