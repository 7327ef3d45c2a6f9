package ticket

import (
	"slices"
	"strconv"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
)

// Attributes of a ticket_state that people do not set. The first ones are those that
// installed booth daemons write, too.
const (
	attrGranted = "granted"
	attrLast    = "last-granted"
	attrOwner   = "owner"   // an ID; ownerNone or ownerRevoked
	attrExpires = "expires" // end of the lease, in Unix seconds
	attrTerm    = "term"
	attrRest    = "lease-rest-ms" // how long after it was written the site may have the ticket
	attrMark    = "lease-mark"    // another one each time
	attrWhy     = "lease-why"     // the owner got it: a Code

	ownerNone    = "0"
	ownerRevoked = "-1"
)

// StateElem is a Record as the CIB has it. Attributes that it does not name stay as they
// are there.
func StateElem(r Record, was *cib.Elem, now time.Time) *cib.Elem {
	owner := strconv.FormatUint(uint64(r.Owner), 10)
	if r.Owner == Nobody {
		owner = map[bool]string{true: ownerRevoked, false: ownerNone}[r.Revoked]
	}
	e := cib.New("ticket_state", cib.Attr{Name: "id", Value: r.Ticket}).
		With(attrGranted, strconv.FormatBool(r.Granted)).
		With(attrOwner, owner).
		With(attrTerm, strconv.FormatUint(uint64(r.Term), 10)).
		With(attrExpires, strconv.FormatInt(max(r.Expires.Unix(), 0), 10)).
		With(attrRest, strconv.FormatInt(r.Rest.Milliseconds(), 10)).
		With(attrMark, strconv.FormatInt(now.UnixNano(), 36))
	if r.Why != 0 {
		e = e.With(attrWhy, r.Why.String())
	}
	if r.Granted && !resolve.TicketGranted(was) {
		e = e.With(attrLast, strconv.FormatInt(now.Unix(), 10))
	}
	return e
}

// MemoryOf reads a ticket's state back; Rest is for a Guard to say.
func MemoryOf(e *cib.Elem) Memory {
	m := Memory{Ticket: e.ID(), Owner: Nobody, Granted: resolve.TicketGranted(e), Revoked: e.Get(attrOwner) == ownerRevoked}
	if id, err := strconv.ParseUint(e.Get(attrOwner), 10, 32); err == nil && id != 0 {
		m.Owner = ID(id)
	}
	term, _ := strconv.ParseUint(e.Get(attrTerm), 10, 32) // none is as good as 0
	m.Term = uint32(term)
	if why := e.Get(attrWhy); len(why) == 4 {
		m.Why = code(why)
	}
	m.Had = m.Granted || e.Get(attrRest) != "" && e.Get(attrRest) != "0"
	m.Attrs = FreeAttrs(e)
	return m
}

// FreeAttrs are the attributes that people set.
func FreeAttrs(e *cib.Elem) []Attr {
	known := []string{"id", attrGranted, attrLast, attrOwner, attrExpires, attrTerm, attrRest, attrMark, attrWhy, "standby", "booth-cfg-name"}
	var out []Attr
	for _, a := range e.Attrs() {
		if !slices.Contains(known, a.Name) {
			out = append(out, Attr{Name: a.Name, Value: a.Value})
		}
	}
	return out
}

// Regain judges tickets that a cluster finds on disk when all its daemons were down. What
// ran here runs on only if the machine did not restart, and may do so until the lease ends,
// by the calendar. A ticket without a lease may have been given to another site
// meanwhile. Promises to others hold in any case.
func Regain(tickets *cib.Elem, now time.Time, sameBoot bool) *cib.Elem {
	var out []*cib.Elem
	for _, e := range tickets.Kids() {
		left := leased(e, now)
		switch {
		case !resolve.TicketGranted(e):
		case !sameBoot || left == 0:
			e = e.With(attrGranted, "false")
		case e.Get(attrRest) != "": // guards count from when they see it
			e = e.With(attrRest, strconv.FormatInt(left.Milliseconds(), 10)).With(attrMark, strconv.FormatInt(now.UnixNano(), 36))
		}
		out = append(out, e)
	}
	return tickets.WithKids(out)
}

// leased is how much of a ticket's lease is left by the calendar, 0 if there is none. Where
// more is left than there was, the calendar was set back, and nobody knows.
func leased(e *cib.Elem, now time.Time) time.Duration {
	ms, err := strconv.ParseInt(e.Get(attrRest), 10, 64)
	if err != nil { // an installed booth daemon wrote it
		expires, _ := strconv.ParseInt(e.Get(attrExpires), 10, 64) // none is long ago
		return max(time.Unix(expires, 0).Sub(now), 0)
	}
	written, err := strconv.ParseInt(e.Get(attrMark), 36, 64)
	rest := time.Duration(ms) * time.Millisecond
	left := time.Unix(0, written).Add(rest).Sub(now)
	if err != nil || left > rest {
		return 0
	}
	return max(left, 0)
}

// Guard watches the leases of a site's tickets. It runs on every node, so that a ticket is
// taken from the cluster in time even if the daemon that spoke for the site is gone. The
// clocks of the nodes need not agree: what is new at a look was written after the one
// before.
type Guard struct {
	leases map[string]guarded
	looked time.Duration
	rest   time.Duration // the shortest that is left
}

// pauses between the looks of a guard: the less, the shorter the leases are.
const (
	shortPause = 50 * time.Millisecond
	longPause  = time.Second
)

// Pause is how soon a guard should look again.
func (g *Guard) Pause() time.Duration { return min(max(g.rest/20, shortPause), longPause) }

type guarded struct {
	mark string
	end  time.Duration // 0: nobody holds it to a lease
}

// Look takes the state of the tickets as it was asked for at a moment, and lists those
// that the cluster has in spite of their lease being over.
func (g *Guard) Look(asked Time, tickets *cib.Elem) (late []string) {
	before, first := g.looked, g.leases == nil || asked.Mono-g.looked > 3*longPause
	g.rest = 20 * longPause
	leases := map[string]guarded{}
	for e := range tickets.Named("ticket_state") {
		if !resolve.TicketGranted(e) {
			continue
		}
		mark := e.Get(attrMark) + " " + e.Get(attrExpires)
		l, known := g.leases[e.ID()]
		if !known || l.mark != mark {
			l = guarded{mark: mark, end: leaseEnd(e, asked, before, first)}
		}
		if l.end != 0 {
			g.rest = min(g.rest, l.end-asked.Mono)
		}
		leases[e.ID()] = l
		if l.end != 0 && asked.Mono >= l.end {
			late = append(late, e.ID())
		}
	}
	g.leases, g.looked = leases, asked.Mono
	return late
}

// leaseEnd tells when a lease that is new to a guard ends. A lease found by the first look is
// older than that look. The calendar tells by how much, unless it is impossible: then this
// node's is wrong, and the other nodes' guards have seen the lease begin.
func leaseEnd(e *cib.Elem, asked Time, before time.Duration, first bool) time.Duration {
	ms, err := strconv.ParseInt(e.Get(attrRest), 10, 64)
	rest := time.Duration(ms) * time.Millisecond
	left := leased(e, asked.Wall)
	switch {
	case err != nil && left == 0: // a manual ticket of an installed booth daemon, which never lay ahead
		return 0
	case err != nil:
		return asked.Mono + left
	case rest == 0:
		return 0
	case !first:
		return before + rest
	case left > 0:
		return asked.Mono + left
	}
	return asked.Mono + rest
}

// Rest is how much longer the cluster may have a ticket, at a moment.
func (g *Guard) Rest(ticket string, now time.Duration) time.Duration {
	return g.leases[ticket].end - now
}
