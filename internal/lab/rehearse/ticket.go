package rehearse

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/engine"
	"mainstay/internal/lab/sim"
	"mainstay/ops"
	"mainstay/ticket"
)

// A rehearsed cluster is a site with all tickets that its services need. Other sites are
// taken to be like it: what stops here starts there as it would start here again.

// tickets finds out which ones the constraints name, and how long it takes until a lost
// site's are taken over.
func (s *Subject) tickets(conf *ticket.Config) {
	for c := range s.CIB.Path("configuration", "constraints").Named("rsc_ticket") {
		if t := c.Get("ticket"); t != "" && !slices.Contains(s.Tickets, t) {
			s.Tickets = append(s.Tickets, t)
		}
	}
	if len(s.Tickets) == 0 {
		return
	}
	s.assume("this site holds the tickets that its resources require (%s), and the other sites are configured identically", strings.Join(s.Tickets, ", "))
	usual, err := ticket.ParseConf("booth", "site = 192.0.2.1\nticket = usual\n")
	if err != nil {
		panic("rehearse: " + err.Error())
	}
	s.takeover = map[string]time.Duration{}
	var guessed []string
	for _, t := range s.Tickets {
		set := &usual.Tickets[0]
		if conf != nil && conf.Ticket(t) != nil {
			set = conf.Ticket(t)
		} else {
			guessed = append(guessed, t)
		}
		_, s.takeover[t] = set.Takeover()
	}
	if len(guessed) > 0 {
		_, most := usual.Tickets[0].Takeover()
		s.assume("the tickets of a lost site fail over after the default of %v; use --tickets FILE to load your booth.conf (%s)", most, strings.Join(guessed, ", "))
	}
}

// aboutTicket tells whether the fault is one of sites.
func (f Fault) aboutTicket() bool { return f.Kind == Ticket || f.Kind == Site }

// hold has the cluster have its tickets, as the member does that speaks for a site: after
// the loss of all nodes they are known and not granted.
func (st *stage) hold() {
	s := st.state()
	if len(st.subject.Tickets) == 0 || s == nil || !s.Quorum.Quorate || st.Now < st.asked+time.Second {
		return
	}
	var edits []cib.Edit
	for _, t := range st.subject.Tickets {
		has := s.CIB.Path("status", "tickets").ChildID("ticket_state", t).Get("granted") == "true"
		if want := !slices.Contains(st.elsewhere, t); has != want {
			state := cib.New("ticket_state", cib.Attr{Name: "id", Value: t}, cib.Attr{Name: "granted", Value: fmt.Sprint(want)})
			edits = append(edits, cib.Edit{Op: cib.OpModify, Scope: "status", Elem: cib.New("tickets").Append(state)})
		}
	}
	if at := st.coordinator(); len(edits) > 0 && at != "" {
		st.asked = st.Now
		st.Ask(at, ops.Edit{Edits: edits, Client: "rehearse"}, func(engine.Reply) {})
	}
}

// give lets a ticket go elsewhere, or has it back, and returns when nothing is left to do
// about that.
func (st *stage) give(t string, here bool) {
	st.elsewhere = slices.DeleteFunc(st.elsewhere, func(x string) bool { return x == t })
	if !here {
		st.elsewhere = append(st.elsewhere, t)
	}
	st.asked = 0
	st.hold()
	st.Run(st.Now + within)
	for end := st.Now + horizon; !st.done() && st.Now < end; {
		st.Run(st.Now + within)
	}
}

// begin has the ticket that a play begins without be at another site, and lists what is
// away for that.
func (st *stage) begin(c Case) map[string]bool {
	away := map[string]bool{}
	for _, f := range c.Faults {
		if f.Kind != Site {
			continue
		}
		before := st.present()
		st.give(f.On, false)
		now := st.present()
		for _, v := range st.subject.Services {
			away[v.ID] = away[v.ID] || len(before[v.ID]) > 0 && len(now[v.ID]) == 0
		}
	}
	return away
}

// handOver plays what happens to a ticket.
func (p *performance) handOver(f Fault) {
	p.handed = true
	p.tell("%s", f.Text())
	if f.Kind == Site {
		p.lease = p.subject.takeover[f.On]
		p.tell("this site acquires the ticket within %v; the wait counts towards the outage but is skipped in this timeline", p.lease)
		p.give(f.On, true)
		return
	}
	p.give(f.On, false)
	p.leftOver(f.On)
	p.tell("the dependent resources have stopped; the other site acquires the ticket and is assumed to start them as this site would")
	p.give(f.On, true)
}

// leftOver notes what runs on although its ticket is at another site.
func (p *performance) leftOver(t string) {
	for _, d := range resolve.AsWritten(p.subject.CIB).TicketDependencies() {
		if d.Ticket != t {
			continue
		}
		for _, v := range p.subject.Services {
			tied := slices.Contains([]string{v.ID, v.Clone, v.Group}, d.Resource)
			if at := p.owner(v.ID); tied && at != "" && (!d.PromotedOnly || p.Agents.Role(v.ID, at) == sim.Promoted) {
				p.runsOn = append(p.runsOn, Finding{Kind: DoubleOwner, Services: []string{v.ID}, Nodes: []string{at, "the other site"}, Lasts: true,
					Why: fmt.Sprintf("loss-policy=%s keeps the resource running after ticket %s has moved to another site, which also starts it", d.LossPolicy, t),
					Do:  "set loss-policy to stop, demote or fence"})
			}
		}
	}
}
