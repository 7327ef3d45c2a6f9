// Package ticketctl queries, grants, revokes and moves the tickets of a multi-site cluster,
// for "mainstay ticket" and for the API.
package ticketctl

import (
	"context"
	"strings"
	"sync"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/ticket"
)

// Client talks to the sites and arbitrators of one booth configuration.
type Client struct {
	*face.Env
	Conf       *tickets.Conf
	ForceGrant bool // do not wait for unreachable sites
	DryRun     bool // only show what a move would do
}

// Change grants, revokes or moves a ticket. The site "to" receives it.
func (t *Client) Change(ctx context.Context, action, name, to string) error {
	switch {
	case t.Node != nil:
		return t.Client().Tell(ctx, ops.ChangeTicket{Ticket: name, Action: action, Site: to, Force: t.ForceGrant})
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
func (t *Client) site(name string) (*ticket.Member, error) {
	local, err := tickets.LocalAddrs()
	if err != nil {
		return nil, face.Failf(face.Error, "%v", err)
	}
	m := t.Conf.Near(local)
	if name != "" {
		m = t.Conf.Find(name, local)
	}
	if m == nil || !m.Site {
		var known []string
		for _, m := range t.Conf.Members {
			if m.Site {
				known = append(known, m.Host)
			}
		}
		return nil, face.Failf(face.NoSuch, "unknown or missing site: %s lists %s", t.Conf.Path, strings.Join(known, ", "))
	}
	return m, nil
}

// memberView is what one member reports about the tickets.
type memberView struct {
	member ticket.Member
	lines  map[string]tickets.Line
	err    error
	other  bool // it decides by another configuration
}

// queryMembers queries all members concurrently.
func (t *Client) queryMembers(ctx context.Context) []memberView {
	out := make([]memberView, len(t.Conf.Members))
	var all sync.WaitGroup
	for i, m := range t.Conf.Members {
		all.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
			defer cancel()
			lines, err := t.Conf.List(ctx, &m)
			out[i] = memberView{member: m, lines: lines, err: err}
			if err == nil {
				same, told := t.Conf.SameRules(ctx, &m)
				out[i].other = told && !same
			}
		})
	}
	all.Wait()
	return out
}

// owner is the site that has a ticket: the one that says so itself counts.
func (t *Client) owner(ctx context.Context, name string) (*ticket.Member, error) {
	if t.Conf.Ticket(name) == nil {
		return nil, face.Failf(face.NoSuch, "%s does not define ticket %q", t.Conf.Path, name)
	}
	var said string
	answers := 0
	for _, v := range t.queryMembers(ctx) {
		l, ok := v.lines[name]
		if ok {
			answers++
		}
		if l.Owner == v.member.Addr.String() {
			return t.Conf.Member(v.member.ID), nil
		}
		if l.Owner != "" {
			said = l.Owner
		}
	}
	if said != "" {
		return nil, face.Failf(face.Unavailable, "%s owns ticket %s but is unreachable\n"+
			"  remedy: wait until its lease expires; \"mainstay ticket\" shows the expiry time", said, name)
	}
	if 2*answers <= len(t.Conf.Members) { // only a majority is sure to know of every lease
		return nil, face.Failf(face.Unavailable, "the owner of %s is unknown: only %d of %d members answered\n"+
			"  remedy: run \"mainstay ticket\" to see which members are unreachable",
			name, answers, len(t.Conf.Members))
	}
	return nil, face.Failf(face.NoSuch, "ticket %s is not granted to any site", name)
}

func (t *Client) grant(ctx context.Context, name string, site *ticket.Member) error {
	if t.Conf.Ticket(name) == nil {
		return face.Failf(face.NoSuch, "%s does not define ticket %q", t.Conf.Path, name)
	}
	options := uint32(ticket.Wait | ticket.WaitGrant)
	if t.ForceGrant {
		options |= ticket.AtOnce
	}
	ctx, cancel := context.WithTimeout(ctx, t.Conf.Limit(name))
	defer cancel()
	told := false
	result, err := t.Conf.Grant(ctx, site, name, options, func(so ticket.Code) bool {
		if so == ticket.Pending && !told {
			told = true
			t.Errorf("%s: %s\n", name, tickets.Tell(so))
		}
		return false
	})
	return t.resultError("grant", name, site, result, err)
}

func (t *Client) revoke(ctx context.Context, name string, owner *ticket.Member) error {
	ctx, cancel := context.WithTimeout(ctx, t.Conf.Limit(name))
	defer cancel()
	result, err := t.Conf.Revoke(ctx, owner, name, ticket.Wait, func(ticket.Code) bool { return false })
	return t.resultError("revoke", name, owner, result, err)
}

// resultError turns the result of a request into an error.
func (t *Client) resultError(what, name string, site *ticket.Member, result ticket.Code, err error) error {
	switch {
	case err != nil:
		return face.Failf(face.Timeout, "%s %s at %s: the outcome is unknown: %v\n  remedy: check the ticket's owner with \"mainstay ticket\"", what, name, site.Host, err)
	case result != 0:
		return face.Failf(face.Error, "%s %s at %s: %s", what, name, site.Host, tickets.Tell(result))
	}
	return nil
}
