package replica

import (
	"cmp"

	"mainstay/cib"
)

// Tickets are the one thing in the status that nobody but the status knows: what
// nodes run and what their attributes are, each of them tells in its head. A view
// may take on the configuration of a member that was away, for it has seen the
// latest change of that; the tickets it takes from whom a view with quorum had last.

// vouch notes that this replica holds the status of a view with quorum, if the view
// that ends is one. The number of its ring tells which was later: of two views with
// quorum, some member was in both.
func (r *Replica) vouch() {
	if r.phase == synced && r.root.Get("have-quorum") == "1" {
		r.vouched = r.view.Ring.Seq
	}
}

// tickets is the section as XML, "" if there is none.
func tickets(root *cib.Elem) string {
	t := root.Path("status", "tickets")
	if t == nil {
		return ""
	}
	return string(t.AppendXML(nil, false))
}

// testimony is what a member says of the tickets.
type testimony struct {
	ring     uint64 // of the last view with quorum that it speaks of
	lives    bool   // it was in that view, and does not have it from its disk
	version  cib.Version
	sameBoot bool // what ran on its machine then may still do so
	tickets  string
}

// testify is what a head says of the tickets, ring 0 if nothing.
func (r *Replica) testify(h *Head) testimony {
	switch {
	case h.Vouched != 0:
		return testimony{ring: h.Vouched, lives: true, version: h.Version, tickets: h.Tickets}
	case h.Kept != nil && r.caps.DurableTickets:
		return testimony{ring: h.Kept.Ring, version: h.Kept.Version, sameBoot: h.SameBoot, tickets: h.Kept.Tickets}
	}
	return testimony{}
}

func (t testimony) compare(o testimony) int {
	return cmp.Or(cmp.Compare(t.ring, o.ring), truth(t.lives)-truth(o.lives), t.version.Compare(o.version), truth(t.sameBoot)-truth(o.sameBoot))
}

// withTickets gives the CIB that a view takes on the tickets of the member that
// speaks of the latest; of several, of the one with the highest version. The same
// on all members, since it is made of the heads.
func (r *Replica) withTickets(root *cib.Elem) *cib.Elem {
	var best testimony
	for _, m := range r.view.Members {
		if t := r.testify(r.heads[m]); t.ring != 0 && t.compare(best) > 0 {
			best = t
		}
	}
	if best.ring == 0 || best.tickets == tickets(root) {
		return root
	}
	return change(root, "status", "", func(status *cib.Elem) *cib.Elem {
		return r.graft(status, "tickets", best.tickets)
	})
}
