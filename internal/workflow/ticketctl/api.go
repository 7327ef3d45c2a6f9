package ticketctl

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/host"
	"mainstay/internal/workflow"
	"mainstay/ops"
	"mainstay/ticket"
)

// API answers the API's requests about tickets as "mainstay ticket" does, for the node at a
// socket. The daemon runs it, because only root can read the key that the sites share.
func API(config, socket string) func(context.Context, ops.Request) (any, error) {
	env := workflow.Env{Client: func() *client.Client { return client.New(socket, host.Program) }, Now: time.Now, Progress: func(workflow.Event) {}}
	return func(ctx context.Context, asked ops.Request) (any, error) {
		t := &Client{Env: env}
		var answer any
		var err error
		t.Conf, err = tickets.Load(ctx, config)
		if _, reads := asked.(ops.ReadTickets); reads && t.Conf == nil && errors.Is(err, fs.ErrNotExist) {
			return ops.Tickets{Tickets: []ops.Lease{}, Members: []ops.TicketMember{}}, nil
		}
		if err == nil {
			answer, err = t.answer(ctx, asked)
		}
		if p := (*ops.Problem)(nil); err != nil && !errors.As(err, &p) {
			p = failure.From(err).Problem()
			p.Kind = ops.Failed // clients of these routes rely on this kind and its HTTP status
			err = p
		}
		return answer, err
	}
}

// ticketPatience is how long the API waits for the end of a change. A grant can take a whole lease.
const ticketPatience = 45 * time.Second

func (t *Client) answer(ctx context.Context, asked ops.Request) (any, error) {
	switch q := asked.(type) {
	case ops.ForeseeTicket:
		return t.preview(ctx, q)
	case ops.ChangeTicket:
		t.ForceGrant = q.Force
		done := make(chan error, 1)
		// The change goes on without the asker: a ticket that its new site refuses has to go back.
		go func() { done <- t.Change(context.WithoutCancel(ctx), q.Action, q.Ticket, q.Site) }()
		select {
		case err := <-done:
			return nil, err
		case <-time.After(ticketPatience):
			return nil, &ops.Problem{Kind: ops.TimedOut, Msg: "timed out waiting for ticket " + q.Ticket + ": resources are still stopping, or a site is unreachable",
				Remedy: "the sites continue with the request; check the ticket's owner with \"mainstay ticket\""}
		}
	}
	return t.list(ctx), nil
}

func (t *Client) list(ctx context.Context) ops.Tickets {
	views, records := t.queryMembers(ctx), t.records(ctx)
	here, _ := t.site("") // without one, no member is marked
	out := ops.Tickets{Tickets: []ops.Lease{}}
	for _, v := range views {
		m := ops.TicketMember{Host: v.member.Host, Site: v.member.Site, Here: here != nil && here.ID == v.member.ID}
		if v.err != nil {
			m.Failure = v.err.Error()
		}
		out.Members = append(out.Members, m)
	}
	for _, s := range t.Conf.Tickets {
		line, record := holder(s.Name, views, records)
		l := ops.Lease{Ticket: s.Name, Site: line.Owner, Why: record.why}
		if m := t.Conf.Find(line.Owner, nil); m != nil {
			l.Site = m.Host
		}
		// Members tell the end of a lease without their time zone, so the CIB's record counts.
		if !s.Manual && record.expires.After(t.Now()) {
			l.Expires = &record.expires
		}
		out.Tickets = append(out.Tickets, l)
	}
	return out
}

// preview asks the site that would lose a ticket, and the one that would get it, what they would do.
func (t *Client) preview(ctx context.Context, q ops.ForeseeTicket) (*ops.TicketPlan, error) {
	out := &ops.TicketPlan{Request: q.Action + " ticket " + q.Ticket}
	owner, err := t.owner(ctx, q.Ticket)
	var took time.Duration
	switch {
	case q.Action != "grant" && err != nil, t.Conf.Ticket(q.Ticket) == nil:
		return nil, err
	case q.Action != "grant":
		out.Request += " from " + owner.Host
		took = t.foresee(ctx, owner, q.Ticket, 0).addTo(out, owner)
	case owner != nil && !q.Force:
		return nil, &ops.Problem{Kind: ops.Exists, Msg: owner.Host + " already owns ticket " + q.Ticket, Remedy: "move the ticket, or revoke it first"}
	}
	leaving := len(out.Actions)
	if q.Action != "revoke" {
		site, err := t.site(q.Site)
		if err != nil {
			return nil, err
		}
		if owner != nil && owner.ID == site.ID {
			return nil, ops.Problemf(ops.Exists, "ticket %s is already granted to %s", q.Ticket, site.Host)
		}
		p := t.foresee(ctx, site, q.Ticket, ticket.IfGranted)
		if p.Err == nil && p.Unmet != "" {
			return nil, unmet(site, q.Ticket, p.Unmet)
		}
		out.Request += " to " + site.Host
		took += p.addTo(out, site)
	}
	if q.Force {
		out.Warnings = append(out.Warnings, "--force does not wait for the other sites: if one of them still owns the ticket, its resources run at two sites")
	}
	for _, a := range out.Actions[:leaving] {
		if a.Resource != "" {
			returns := slices.ContainsFunc(out.Actions[leaving:], func(b ops.PlannedAction) bool { return b.Resource == a.Resource })
			out.Outages = append(out.Outages, ticketOutage(a.Resource, took, returns))
		}
	}
	return out, nil
}

func ticketOutage(service string, took time.Duration, returns bool) ops.Outage {
	o := ops.Outage{Service: service, Assumed: []string{}, Phases: []ops.Phase{}}
	if returns {
		o.Seconds, o.Assumed = took.Seconds(), []string{"the ticket handover"}
	} else {
		o.ForGood, o.Why = true, "no site reports that it would start the resource"
	}
	return o
}

// addTo adds what a site would do to a plan, and returns how long that takes.
func (p Prospect) addTo(plan *ops.TicketPlan, site *ticket.Member) time.Duration {
	if p.Err != nil {
		plan.Warnings = append(plan.Warnings, "the actions at "+site.Host+" are "+p.String())
		return 0
	}
	for _, s := range p.Steps {
		place := s.Node + " at " + site.Host
		a := ops.PlannedAction{Verb: strings.ToLower(s.Verb), Resource: s.Resource, To: place, Detail: place}
		if a.Verb == "stop" || a.Resource == "" {
			a.From, a.To = place, ""
		}
		plan.Actions = append(plan.Actions, a)
	}
	return p.Took
}
