package ticketctl

import (
	"context"
	"strings"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/face"
	"mainstay/ticket"
)

// Check reports whether the local site could acquire the named tickets, or all of them.
func (t *Client) Check(ctx context.Context, names []string) error {
	site, err := t.site("")
	if err != nil {
		return err
	}
	for _, n := range names {
		if t.Conf.Ticket(n) == nil {
			return face.Failf(face.NoSuch, "%s does not define ticket %q", t.Conf.Path, n)
		}
	}
	if len(names) == 0 {
		for _, s := range t.Conf.Tickets {
			names = append(names, s.Name)
		}
	}
	var not []string
	for _, n := range names {
		if !t.couldTake(ctx, site, t.Conf.Ticket(n)) {
			not = append(not, n)
		}
	}
	if len(not) > 0 {
		return face.Failf(face.Error, "%s would not be able to acquire %s", site.Host, strings.Join(not, ", "))
	}
	return nil
}

// couldTake tells all about one ticket.
func (t *Client) couldTake(ctx context.Context, site *ticket.Member, s *ticket.Settings) bool {
	t.Printf("%s\n", s.Name)
	good := true
	for _, x := range []struct {
		options uint32
		what    string
	}{{ticket.IfGranted, "a grant would be refused"}, {ticket.IfGranted | ticket.IfLost, "the ticket would not fail over to this site"}} {
		if p := t.foresee(ctx, site, s.Name, x.options); p.err == nil && p.Unmet != "" {
			t.Printf("  %s is not satisfied: %s\n", p.Unmet, x.what)
			good = false
		}
	}
	if len(s.Handler) == 0 {
		t.Printf("  no before-acquire-handler\n")
		return good
	}
	err := t.Conf.RunHandler(ctx, site.Addr, ticket.Check{Ticket: s.Name, Handler: s.Handler, Expires: t.Now().Add(s.Expire)}, func(r tickets.Ran) {
		verdict := "ok"
		if r.Err != nil {
			verdict = r.Err.Error()
		}
		t.Printf("  %s: %s after %s\n", r.Program, verdict, seconds(r.Took))
		if r.Said != "" {
			t.Printf("    %s\n", strings.ReplaceAll(r.Said, "\n", "\n    "))
		}
	})
	return good && err == nil
}
