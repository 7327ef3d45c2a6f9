package ticketctl

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/face"
	"mainstay/ticket"
	"mainstay/ticket/outlook"
)

// outlookTime is how long a site may think about what it would do.
const outlookTime = 10 * time.Second

// prospect is what a site says that it would do.
type prospect struct {
	*tickets.Prospect
	err error
}

// foresee asks a site what it would do.
func (t *Client) foresee(ctx context.Context, site *ticket.Member, name string, options uint32) prospect {
	ctx, cancel := context.WithTimeout(ctx, outlookTime)
	defer cancel()
	p, err := t.Conf.Foresee(ctx, site, name, options)
	return prospect{p, err}
}

// text lists the steps.
func (p prospect) text() string {
	switch {
	case p.err != nil:
		return "unknown: " + p.err.Error()
	case len(p.Steps) == 0:
		return "nothing"
	}
	return steps(p.Steps) + " (about " + seconds(p.Took) + ")"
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

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// move has the owner hand a ticket over. That the other site answers, and may take it, is
// looked at before.
func (t *Client) move(ctx context.Context, name, to string) error {
	site, err := t.site(to)
	if err != nil {
		return err
	}
	owner, err := t.owner(ctx, name)
	if err != nil {
		return err
	}
	if owner.ID == site.ID {
		t.Printf("ticket %s is already granted to %s\n", name, site.Host)
		return nil
	}
	if _, err := t.Conf.List(ctx, site); err != nil {
		return face.Failf(face.Unavailable, "%s is unreachable, so ticket %s stays at %s: %v", site.Host, name, owner.Host, err)
	}
	if err := t.plan(ctx, name, owner, site); err != nil || t.DryRun {
		return err
	}
	return t.carryOver(ctx, name, owner, site)
}

// plan shows what both sites are going to do; an error says that the move cannot succeed.
func (t *Client) plan(ctx context.Context, name string, owner, site *ticket.Member) error {
	var stops, starts prospect
	var both sync.WaitGroup
	both.Go(func() { stops = t.foresee(ctx, owner, name, 0) })
	both.Go(func() { starts = t.foresee(ctx, site, name, ticket.IfGranted) })
	both.Wait()
	t.Printf("move ticket %s from %s to %s\n", name, owner.Host, site.Host)
	w := tabwriter.NewWriter(t.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "  %s\t%s\n  %s\t%s\n", owner.Host, stops.text(), site.Host, starts.text())
	if err := w.Flush(); err != nil {
		return face.Failf(face.IOError, "%v", err)
	}
	if stops.err != nil || starts.err != nil {
		return nil
	}
	if starts.Unmet != "" {
		return unmet(site, name, starts.Unmet)
	}
	t.Printf("  expected downtime: about %s, plus less than a second for the handover\n", seconds(stops.Took+starts.Took))
	if starts.Handler != "" {
		t.Printf("  the handler %s must first succeed at %s\n", starts.Handler, site.Host)
	}
	return nil
}

// unmet says which condition keeps a site from taking a ticket.
func unmet(site *ticket.Member, name, condition string) error {
	return face.Failf(face.Error, "%s cannot acquire ticket %s: %s\n  remedy: when the site is ready, run \"geostore set -s %s -t %s NAME VALUE\"", site.Host, name, condition, site.Host, name)
}

// carryOver moves a ticket; one that the other site does not take goes back.
func (t *Client) carryOver(ctx context.Context, name string, owner, site *ticket.Member) error {
	begin := t.Now()
	limited, cancel := context.WithTimeout(ctx, t.Conf.Limit(name))
	defer cancel()
	result, err := t.Conf.HandOver(limited, owner, site, name)
	if err := t.resultError("revoke", name, owner, result, err); err != nil {
		return err
	}
	stopped := t.Now()
	if err := t.take(ctx, name, owner, site); err != nil {
		if back := t.grant(ctx, name, owner); back != nil {
			return fmt.Errorf("%w\n  ticket %s now has no owner, because returning it to the previous site failed: %w", err, name, back)
		}
		return fmt.Errorf("%w\n  %s owns ticket %s again", err, owner.Host, name)
	}
	end := t.Now()
	t.Printf("%s moved from %s to %s: resources stopped in %.1f s, then the ticket had no owner for %.1f s\n",
		name, owner.Host, site.Host, stopped.Sub(begin).Seconds(), end.Sub(stopped).Seconds())
	return nil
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
