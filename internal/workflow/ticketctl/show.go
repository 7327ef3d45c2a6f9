package ticketctl

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/face"
	"mainstay/ticket"
)

// Show prints the owner of each ticket, and each member's view.
func (t *Client) Show(ctx context.Context) error {
	views := t.queryMembers(ctx)
	w := tabwriter.NewWriter(t.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "TICKET\tOWNER\tEXPIRES\tREASON")
	records := t.records(ctx)
	for _, s := range t.Conf.Tickets {
		best, record := holder(s.Name, views, records)
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", s.Name, dash(best.Owner), dash(best.Until), dash(record.why))
	}
	w.Flush()
	t.Printf("\n")
	fmt.Fprintln(w, "MEMBER\tROLE\tREPORTED OWNERS")
	for _, v := range views {
		var says []string
		for _, s := range t.Conf.Tickets {
			says = append(says, s.Name+": "+dash(v.lines[s.Name].Owner))
		}
		if v.err != nil {
			says = []string{"unreachable: " + v.err.Error()}
		}
		role := map[bool]string{true: "site", false: "arbitrator"}[v.member.Site]
		fmt.Fprintf(w, "%s\t%s\t%s\n", v.member.Host, role, strings.Join(says, ", "))
	}
	if err := w.Flush(); err != nil {
		return face.Failf(face.IOError, "%v", err)
	}
	for _, v := range views {
		if v.other {
			t.Errorf("warning: %s is configured with different members, tickets or timeouts than the local %s\n"+
				"  remedy: install the same file on all members\n", v.member.Host, t.Conf.Path)
		}
	}
	return nil
}

func dash(s string) string {
	if s == "" {
		return "-"
	}
	return s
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
