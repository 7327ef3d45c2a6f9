package ticket

import (
	"slices"
	"time"
)

// wish is what people asked for: a grant, or a revocation.
type wish struct {
	clients []client
	until   time.Duration // when it is given up
	atOnce  bool          // a grant does not wait for sites that are silent
}

// client waits for the end of it.
type client struct {
	conn    uint64
	options uint32
	pending bool // it was told so
}

// asked answers a client, at once or later.
func (m *Machine) asked(in Asked) {
	msg, err := Decode(in.Data, m.Key)
	if err != nil || m.stale(msg) {
		m.result(in.Conn, BadAuth, nil)
		return
	}
	switch msg.Cmd {
	case AskList:
		m.text(in.Conn, AnswerText, m.List())
		return
	case AskPeers:
		m.text(in.Conn, AnswerText, m.Peers())
		return
	case AskRules:
		m.text(in.Conn, AnswerSealed, m.Config.Rules())
		return
	case AskGrant, AskRevoke, AskOutlook, AttrList, AttrGet, AttrSet, AttrDelete:
	default:
		m.result(in.Conn, BadArgument, nil)
		return
	}
	w := m.world(msg.Ticket)
	switch {
	case w == nil:
		m.result(in.Conn, BadArgument, &Message{})
	case msg.Cmd == AskGrant:
		w.askGrant(in.Conn, msg.Options)
	case msg.Cmd == AskRevoke:
		w.askRevoke(in.Conn, msg)
	case msg.Cmd == AskOutlook:
		w.askOutlook(in.Conn, msg.Options)
	default:
		w.attribute(in.Conn, msg)
	}
}

// result ends a client's request; about is the ticket that the answer tells of, if it
// tells of one.
func (m *Machine) result(conn uint64, result Code, about *Message) {
	m.reply(conn, result, about, true)
}

func (m *Machine) reply(conn uint64, result Code, about *Message, last bool) {
	msg := Message{}
	if about != nil {
		msg = *about
		msg.Body = TicketBody
	}
	msg.Cmd, msg.Result, msg.From, msg.Sent = AnswerResult, result, m.Self, m.now.Wall
	m.do(Answer{Conn: conn, Data: msg.Encode(m.Key), Last: last})
}

// text answers with a text.
func (m *Machine) text(conn uint64, cmd Code, text string) {
	msg := Message{Cmd: cmd, From: m.Self, Sent: m.now.Wall}
	m.do(Answer{Conn: conn, Data: msg.encode(m.Key, text), Last: true})
}

// about is a ticket as clients are told of it.
func (w *world) about() *Message {
	return &Message{Ticket: w.set.Name, Leader: w.leader, Term: w.term, Left: w.left()}
}

// elsewhere tells whether another site has the ticket.
func (w *world) elsewhere() bool {
	return w.leader != Nobody && w.leader != w.m.Self && (w.set.Manual || w.now() < w.lease)
}

func (w *world) askGrant(conn uint64, options uint32) {
	forced := options&AtOnce != 0
	switch {
	case w.phase == holding && w.granted, w.elsewhere() && !(w.set.Manual && forced):
		w.m.result(conn, Granted, w.about())
		return
	case !w.m.Site(), w.phase == leaving:
		w.m.result(conn, Failed, w.about())
		return
	}
	if w.phase != holding {
		w.rest(More)
	}
	w.wish.clients = append(w.wish.clients, client{conn: conn, options: options})
	w.m.reply(conn, More, w.about(), false)
	w.wishes(forced)
	if w.phase == holding { // the cluster does not have it yet
		if forced {
			w.tenure.grantAt = 0
			w.counted()
		}
		return
	}
	w.m.do(Say{Ticket: w.set.Name, Text: "grant requested"})
	w.stand(ByPerson)
}

// wishes notes since when somebody wants this site to have the ticket.
func (w *world) wishes(forced bool) {
	w.wish.atOnce = forced
	if forced {
		w.silent = 0
	} else if w.phase != holding {
		w.silent = w.now() + w.set.span()
	}
	w.wish.until = max(w.until, w.now()) + w.set.Timeout*time.Duration(w.set.Retries+1)
}

func (w *world) askRevoke(conn uint64, msg *Message) {
	switch {
	case w.elsewhere() && !slices.Contains(w.rivals, w.m.Self):
		w.m.result(conn, Redirect, w.about())
		return
	case !w.m.Site() || w.leader != w.m.Self && w.phase == resting:
		w.m.result(conn, NotGranted, w.about())
		return
	}
	w.m.do(Say{Ticket: w.set.Name, Text: "revoke requested"})
	w.fulfil(Failed) // who asked for it before
	w.wish = wish{clients: []client{{conn: conn, options: msg.Options}}}
	if w.heir = Nobody; msg.Options&HandOver != 0 {
		w.heir = msg.Leader
	}
	if w.phase != leaving {
		w.leave(ByPerson)
	}
}

// askOutlook has the cluster tell what it would do.
func (w *world) askOutlook(conn uint64, options uint32) {
	if !w.m.Site() {
		w.m.result(conn, BadArgument, w.about())
		return
	}
	f := Foresee{Conn: conn, Ticket: w.set.Name, Granted: options&IfGranted != 0}
	if f.Granted {
		f.Handler = w.set.Handler
		if p := w.unmet(options&IfLost == 0); p != nil {
			f.Unmet = p.String()
		}
	}
	w.m.do(f)
}

// foreseen passes on what it would do.
func (m *Machine) foreseen(in Foreseen) {
	if in.Err != nil {
		m.do(Say{Warn: true, Text: "cannot predict the effect of the ticket change: " + in.Err.Error()})
		m.result(in.Conn, Failed, nil)
		return
	}
	m.text(in.Conn, AnswerSealed, in.Text)
}

// fulfil answers all who wait for a grant or a revocation. More and Pending say how far it
// is; who does not want to wait for the cluster is content with Pending.
func (w *world) fulfil(result Code) {
	var waiting []client
	for _, c := range w.wish.clients {
		goesOn := result == More || result == Pending && c.options&WaitGrant != 0
		if result != Pending || !c.pending {
			w.m.reply(c.conn, result, w.about(), !goesOn)
		}
		if c.pending = result == Pending; goesOn {
			waiting = append(waiting, c)
		}
	}
	w.wish.clients = waiting
}

// seeAttrs takes what the cluster has, and notes since when.
func (w *world) seeAttrs(list []Attr) {
	for i, a := range list {
		list[i].Since = w.m.now.Wall
		if at := slices.IndexFunc(w.attrs, func(o Attr) bool { return o.Name == a.Name && o.Value == a.Value }); at >= 0 {
			list[i].Since = w.attrs[at].Since
		}
	}
	w.attrs = list
}

// attribute reads and changes what people keep with a ticket.
func (w *world) attribute(conn uint64, msg *Message) {
	at := slices.IndexFunc(w.attrs, func(a Attr) bool { return a.Name == msg.Name })
	switch {
	case !w.m.Site():
		w.m.result(conn, BadArgument, nil)
	case msg.Cmd == AttrList:
		w.m.text(conn, AttrList, w.listAttrs())
	case msg.Cmd == AttrSet:
		a := Attr{Name: msg.Name, Value: msg.Value, Since: w.m.now.Wall}
		if at < 0 {
			w.attrs = append(w.attrs, a)
		} else {
			w.attrs[at] = a
		}
		w.m.do(Change{Ticket: w.set.Name, Attr: a})
		w.m.result(conn, 0, nil)
	case at < 0:
		w.m.result(conn, NoAttribute, nil)
	case msg.Cmd == AttrGet:
		w.m.text(conn, AttrGet, w.attrs[at].Value+"\n")
	default:
		w.m.do(Change{Ticket: w.set.Name, Attr: w.attrs[at], Gone: true})
		w.attrs = slices.Delete(w.attrs, at, at+1)
		w.m.result(conn, 0, nil)
	}
}
