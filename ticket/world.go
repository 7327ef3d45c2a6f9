package ticket

import (
	"cmp"
	"slices"
	"time"
)

// phase is what a member does about a ticket.
type phase int

const (
	resting    phase = iota // nothing but to vote and to follow
	checking                // its handler runs, before it stands
	electing                // it asks for votes
	confirming              // it won, and wants the promises of a majority
	holding                 // it has the ticket
	leaving                 // it has it still, but stops what needs it
)

// world is one ticket, as one member sees it.
type world struct {
	m   *Machine
	set *Settings

	// The member's knowledge and promises.
	leader  ID            // who has the ticket, or had it last; Nobody: it was given up
	revoked bool          // by people: no site takes it by itself
	term    uint32        // of what is known of leader
	before  uint32        // the same before the leap of a restarted owner, until it has the ticket again; 0: no leap
	lease   time.Duration // when the leader's ends
	sworn   ID            // whom this member promised to serve alone
	until   time.Duration // and for how long
	blank   bool          // the promise is for one that was forgotten
	vote    ID            // whom it voted for
	voted   uint32        // and in which term
	reason  Code          // of the one that it voted for
	because Code          // of leader
	rivals  []ID          // who claims a manual ticket

	// The member's own doings, if it is a site.
	phase   phase
	why     Code          // it stands, or leaves
	standAt time.Duration // 0: not by itself
	tell    round
	tenure  tenure
	granted bool          // the cluster has the ticket
	stopBy  time.Duration // when it must give it up, unless the lease is renewed
	checks  bool          // the handler runs
	attrs   []Attr
	wish    wish
	silent  time.Duration // until when sites that do not answer may have it: members that forgot their promises vote for what people ask for
	claim   []bool        // of a manual ticket: who says that it is still this site's, by place
	claimAt time.Duration // when they are asked again
	heir    ID            // who is to have it when it has been revoked, Nobody if that is not said
	turned  uint32        // term of the last revocation that made it this site's turn

	rewrite   time.Duration // when what could not be written is to be tried again
	recordSeq uint64        // of the newest Record, 0 if it is written
	after     []func()      // what waits for it
}

func (w *world) now() time.Duration { return w.m.now.Mono }

// span is how long a promise holds.
func (s *Settings) span() time.Duration { return s.Expire + s.AcquireAfter }

// begin takes up what was written down.
func (w *world) begin() {
	i := slices.IndexFunc(w.m.Memory, func(x Memory) bool { return x.Ticket == w.set.Name })
	if i >= 0 {
		was := w.m.Memory[i]
		w.leader, w.revoked, w.term, w.because = was.Owner, was.Revoked, was.Term, was.Why
		w.seeAttrs(was.Attrs)
		if w.sworn = w.leader; !w.revoked && !w.set.Manual { // what was given up is free to be taken
			w.until = w.now() + w.set.span()
			w.standAt = w.until + w.patience()
		}
		w.resume(was)
	}
	if w.m.Blank && !w.set.Manual {
		w.sworn, w.blank, w.until = Nobody, true, w.now()+w.set.span()
	}
	for o := range w.m.Config.Members {
		if o != w.m.self {
			w.m.send(o, Message{Cmd: AskState, Ticket: w.set.Name, Leader: w.leader, Term: w.term})
		}
	}
}

// patience is how long a site waits beyond a lease before it stands: a timeout, because
// an installed booth daemon gives a ticket up so much too late, and each site a little
// longer than the one before it, so that they do not take each other's votes.
func (w *world) patience() time.Duration {
	return w.set.Timeout + w.turn()
}

// turn is this site's place in the order of standing, as a part of half a timeout.
func (w *world) turn() time.Duration {
	return w.set.Timeout / 2 * time.Duration(w.m.self) / time.Duration(len(w.m.Config.Members))
}

// known is the newest term that this member has heard of.
func (w *world) known() uint32 {
	if w.before != 0 && w.leader == w.m.Self {
		return w.before
	}
	return w.term
}

// left is the rest of the lease, as it travels.
func (w *world) left() uint32 {
	return uint32(max(w.lease-w.now(), 0) / w.m.unit())
}

// bound tells whether somebody else than a member has this one's promise.
func (w *world) bound(to ID) bool {
	return w.sworn != to && w.now() < w.until && !w.blank
}

// forgetful tells whether this member may have made a promise that it does not know of.
func (w *world) forgetful() bool { return w.blank && w.now() < w.until }

// swear promises to serve a member alone.
func (w *world) swear(to ID) { w.sworn, w.until, w.blank = to, w.now()+w.set.span(), false }

func (w *world) answer(to int, msg *Message, cmd, result Code) {
	w.m.send(to, Message{Cmd: cmd, Request: msg.Cmd, Result: result, Ticket: w.set.Name, Leader: w.leader, Term: w.term, Left: w.left()})
}

// hear takes a member's message.
func (w *world) hear(from int, msg *Message) {
	id := msg.From
	switch msg.Cmd {
	case AskState:
		if w.phase != electing {
			w.answer(from, msg, TellState, 0)
		}
	case TellState:
		if w.saysOwner(from, msg); w.phase == resting && msg.Leader != Nobody && msg.Leader != w.m.Self && msg.Left > 0 &&
			msg.Term >= w.term && w.now() >= w.lease && !w.set.Manual {
			w.follow(msg)
		}
	case AskVote:
		w.asksVote(from, msg)
	case Vote:
		switch {
		case msg.Request == AskVote:
			w.gotVote(from, msg)
		case id == w.leader && msg.Leader == Nobody: // it steps down
			w.vacate(false, msg)
			w.standAt = w.until + max(w.turn(), 1)
		}
	case Heartbeat, Update:
		if msg.Leader == id {
			w.beat(from, msg)
		}
	case Revoked:
		w.revokedBy(from, msg)
	case Ack:
		w.acknowledged(from, msg)
	case Reject:
		w.refused(from, msg)
	}
}

// asksVote answers a site that stands. No answer means: not yet.
func (w *world) asksVote(from int, msg *Message) {
	id, now := msg.From, w.now()
	switch {
	case w.forgetful() && msg.Reason != ByPerson:
	case w.revoked && msg.Reason != ByPerson && msg.Term <= w.term+1:
		w.answer(from, msg, Reject, NotLost)
	case w.bound(id) && now < w.lease:
		w.answer(from, msg, Reject, StillValid)
	case w.bound(id):
	case msg.Term < w.term:
		w.answer(from, msg, Reject, TermTooLow)
	default:
		if msg.Term > w.voted || w.vote == Nobody {
			w.vote, w.voted, w.reason = id, msg.Term, msg.Reason
			if w.phase == electing {
				w.tell.end = now + w.set.Timeout + w.turn() // it is the other one's turn
			}
		}
		w.m.send(from, Message{Cmd: Vote, Request: AskVote, Ticket: w.set.Name, Leader: w.vote, Term: w.voted, Left: 0})
	}
}

// beat takes a heartbeat: to acknowledge it is to promise.
func (w *world) beat(from int, msg *Message) {
	id := msg.From
	if w.set.Manual {
		w.manualBeat(from, msg)
		return
	}
	switch {
	case w.bound(id):
		w.answer(from, msg, Reject, StillValid)
		return
	case msg.Term < w.known() && w.leader != id:
		w.answer(from, msg, Reject, TermTooLow)
		return
	}
	w.rest(Granted)
	news := w.sworn != id || w.leader != id || w.revoked || w.granted
	if w.leader != id {
		w.because = 0
	}
	if w.vote == id && w.reason != 0 {
		w.because, w.reason = w.reason, 0
	}
	w.leader, w.term, w.revoked, w.granted = id, msg.Term, false, false
	w.lease = w.now() + w.set.Expire
	w.swear(id)
	w.standAt = w.until + w.patience()
	reply := func() { w.answer(from, msg, Ack, 0) }
	if news {
		w.record(reply)
	} else {
		w.whenRecorded(reply)
	}
}

// follow believes what others say of a ticket; that is no promise.
func (w *world) follow(msg *Message) {
	w.leader, w.term, w.revoked = msg.Leader, max(w.term, msg.Term), false
	w.lease = w.now() + time.Duration(msg.Left)*w.m.unit()
	w.standAt = w.lease + w.set.AcquireAfter + w.set.Timeout/2 + w.turn()
}

// revokedBy takes the news that people revoked a ticket.
func (w *world) revokedBy(from int, msg *Message) {
	gone := Message{Cmd: Ack, Request: Revoked, Ticket: w.set.Name, Leader: Nobody, Term: msg.Term}
	reply := func() {
		w.m.send(from, gone)
		w.succeed(msg)
	}
	if w.leader != msg.From && (w.leader != Nobody || w.revoked) { // old news, or one of two owners by force
		w.withdraw(msg.From)
		w.whenRecorded(reply)
		return
	}
	w.rest(Failed)
	w.vacate(true, msg)
	w.withdraw(msg.From)
	w.record(reply)
}

// succeed has this site stand if the last owner says that it is its turn.
func (w *world) succeed(msg *Message) {
	if msg.Options&YourTurn == 0 || !w.m.Site() || w.turned == msg.Term || msg.Term < w.term || w.leader != Nobody || w.phase != resting {
		return
	}
	w.turned = msg.Term
	w.m.do(Say{Ticket: w.set.Name, Text: "move to this site requested"})
	w.wishes(false)
	w.stand(ByPerson)
}

// vacate notes that nobody has the ticket, as a message tells it.
func (w *world) vacate(revoked bool, msg *Message) {
	w.leader, w.revoked, w.term, w.lease, w.standAt, w.vote = Nobody, revoked, max(w.term, msg.Term), 0, 0, Nobody
	if w.forgetful() { // somebody else may have it
		return
	}
	w.sworn, w.until, w.blank = Nobody, w.now(), false
	if msg.Options&AllStopped == 0 {
		w.until += w.set.AcquireAfter
	}
}

// record has the state written down, and does what waits for that.
func (w *world) record(then ...func()) {
	w.m.seq++
	w.recordSeq, w.after, w.rewrite = w.m.seq, then, 0
	r := Record{Seq: w.m.seq, Memory: Memory{Ticket: w.set.Name, Owner: w.leader, Revoked: w.revoked, Term: w.term, Why: w.because, Granted: w.granted}}
	if w.lease > 0 {
		r.Expires = w.m.now.Wall.Add(w.lease - w.now())
	}
	if w.granted && !w.set.Manual {
		r.Rest = w.stopBy - w.now()
	}
	w.m.do(r)
}

// whenRecorded does something once all that was to be written down is.
func (w *world) whenRecorded(then func()) {
	if w.recordSeq == 0 {
		then()
		return
	}
	w.after = append(w.after, then)
}

func (w *world) recorded(in Recorded) {
	if in.Seq != w.recordSeq {
		return
	}
	after := w.after
	w.recordSeq, w.after = 0, nil
	if in.Err != nil { // what waited for it is asked again by others, or tried again
		w.m.do(Say{Warn: true, Ticket: w.set.Name, Text: "cannot save the ticket state: " + in.Err.Error()})
		w.rewrite = w.now() + w.set.Timeout
		return
	}
	for _, f := range after {
		f()
	}
	switch {
	case w.phase == holding && w.granted:
		w.fulfil(0)
	case w.phase == leaving:
		w.m.do(Drain{w.set.Name})
	}
}

// wake is when tick has something to do.
func (w *world) wake() time.Duration {
	var next time.Duration
	for _, t := range w.timers() {
		if t != 0 && (next == 0 || t < next) {
			next = t
		}
	}
	return next
}

// sortedDown sorts times, the latest first.
func sortedDown(times []time.Duration) []time.Duration {
	return slices.SortedFunc(slices.Values(times), func(a, b time.Duration) int { return cmp.Compare(b, a) })
}
