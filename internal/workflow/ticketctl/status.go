package ticketctl

import (
	"context"
	"strconv"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/ticket"
)

// Status is the state of all tickets.
type Status struct {
	Tickets []TicketStatus
	Members []MemberStatus
}

// TicketStatus is the most reliable report about a ticket. Unknown fields are empty.
type TicketStatus struct {
	Name, Owner string
	Expires     string // in the words of the member that reported it
	Reason      string // for the last change
}

// MemberStatus is the view of one site or arbitrator.
type MemberStatus struct {
	ticket.Member
	Owners  map[string]string // by ticket
	Err     error             // why it did not answer
	Differs bool              // its members, tickets or timeouts differ from the local configuration
}

// Status queries all members.
func (t *Client) Status(ctx context.Context) Status {
	views, records := t.queryMembers(ctx), t.records(ctx)
	var out Status
	for _, s := range t.Conf.Tickets {
		best, record := holder(s.Name, views, records)
		out.Tickets = append(out.Tickets, TicketStatus{Name: s.Name, Owner: best.Owner, Expires: best.Until, Reason: record.why})
	}
	for _, v := range views {
		m := MemberStatus{Member: v.member, Owners: map[string]string{}, Err: v.err, Differs: v.other}
		for name, line := range v.lines {
			m.Owners[name] = line.Owner
		}
		out.Members = append(out.Members, m)
	}
	return out
}

// holder is the best of what the members say of a ticket: a site's word about itself counts most.
func holder(name string, views []memberView, records map[string]leaseRecord) (best tickets.Line, record leaseRecord) {
	for _, v := range views {
		if l := v.lines[name]; l.Owner != "" && (best.Owner == "" || l.Owner == v.member.Addr.String()) {
			best = l
		} else if best.Owner == "" && l.State != "" {
			best = l
		}
	}
	if best.Owner == "" {
		return best, leaseRecord{why: map[string]string{"none": "revoked", "NONE": "never granted, or lost"}[best.State]}
	}
	return best, records[name+" "+best.Owner]
}

// leaseRecord is what this cluster knows of a lease.
type leaseRecord struct {
	why     string
	expires time.Time
}

// records reads the leases from the CIB, by ticket and owner.
func (t *Client) records(ctx context.Context) map[string]leaseRecord {
	out := map[string]leaseRecord{}
	node := t.Client()
	defer node.Close()
	states, err := (&tickets.Cluster{Client: node}).Tickets(ctx)
	if err != nil {
		return out // on an arbitrator there is none
	}
	for e := range states.Named("ticket_state") {
		m := ticket.MemoryOf(e)
		if owner := t.Conf.Member(m.Owner); owner != nil {
			end, _ := strconv.ParseInt(e.Get("expires"), 10, 64) // none is one long past
			out[m.Ticket+" "+owner.Addr.String()] = leaseRecord{tickets.Why(m.Why), time.Unix(end, 0)}
		}
	}
	return out
}
