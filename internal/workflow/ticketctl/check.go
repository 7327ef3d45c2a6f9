package ticketctl

import (
	"context"
	"strings"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/api/failure"
	"mainstay/ticket"
)

// CheckObserver receives the findings of Check as they are made, because a handler can be slow.
type CheckObserver interface {
	// Begin announces the ticket to which the following calls refer.
	Begin(ticket string)
	// Unmet reports a prerequisite that would prevent a grant or, with failover, a failover.
	Unmet(condition string, failover bool)
	// NoHandler reports that the ticket has no before-acquire-handler.
	NoHandler()
	// Ran reports the result of one program of the handler.
	Ran(tickets.Ran)
}

// Check fails if the local site could not acquire the named tickets or, without names, all tickets.
func (t *Client) Check(ctx context.Context, names []string, o CheckObserver) error {
	site, err := t.site("")
	if err != nil {
		return err
	}
	for _, n := range names {
		if t.Conf.Ticket(n) == nil {
			return failure.Newf(failure.NotFound, "%s does not define ticket %q", t.Conf.Path, n)
		}
	}
	if len(names) == 0 {
		for _, s := range t.Conf.Tickets {
			names = append(names, s.Name)
		}
	}
	var not []string
	for _, n := range names {
		if !t.canAcquire(ctx, site, t.Conf.Ticket(n), o) {
			not = append(not, n)
		}
	}
	if len(not) > 0 {
		return failure.Newf(failure.Failed, "%s would not be able to acquire %s", site.Host, strings.Join(not, ", "))
	}
	return nil
}

// canAcquire checks the prerequisites of one ticket, and runs its handler.
func (t *Client) canAcquire(ctx context.Context, site *ticket.Member, s *ticket.Settings, o CheckObserver) bool {
	o.Begin(s.Name)
	met := true
	for _, options := range []uint32{ticket.IfGranted, ticket.IfGranted | ticket.IfLost} {
		if p := t.foresee(ctx, site, s.Name, options); p.Err == nil && p.Unmet != "" {
			o.Unmet(p.Unmet, options&ticket.IfLost != 0)
			met = false
		}
	}
	if len(s.Handler) == 0 {
		o.NoHandler()
		return met
	}
	err := t.Conf.RunHandler(ctx, site.Addr, ticket.Check{Ticket: s.Name, Handler: s.Handler, Expires: t.Now().Add(s.Expire)}, o.Ran)
	return met && err == nil
}
