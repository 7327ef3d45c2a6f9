package ticket

import (
	"fmt"
	"slices"
	"time"
)

// round is a message to all members that is repeated to those who have not answered.
type round struct {
	cmd, reason Code // cmd 0: there is none
	term        uint32
	sent        time.Duration
	heard       []bool // by place; this member counts
	yes         int    // who agreed, this member included
	opposed     bool   // somebody serves another site
	tries       int
	again       time.Duration // 0: no more
	end         time.Duration // of an election or a confirmation
}

// leap is added to the term when an owner starts again: acknowledgements of rounds that
// it does not remember must not count for new ones.
const leap = 100

// broadcast begins a round.
func (w *world) broadcast(cmd, reason Code, term uint32) {
	w.tell = round{cmd: cmd, reason: reason, term: term, sent: w.now(), heard: make([]bool, len(w.m.Config.Members)), yes: 1}
	w.tell.heard[w.m.self] = true
	w.sendRound(reason)
}

// pace is how soon a round is repeated. Votes are asked for more often, because a member
// that may not vote yet is silent.
func (w *world) pace() time.Duration {
	if w.tell.cmd == AskVote {
		return w.set.Timeout / 4
	}
	return w.set.Timeout
}

// sendRound sends the round's message to all who have not answered.
func (w *world) sendRound(reason Code) {
	t := &w.tell
	msg := Message{Cmd: t.cmd, Reason: reason, Ticket: w.set.Name, Leader: w.m.Self, Term: t.term}
	switch t.cmd {
	case Vote, Revoked:
		msg.Leader, msg.Options = Nobody, AllStopped
	case Heartbeat, Update:
		if !w.set.Manual {
			msg.Left = uint32(max(t.sent+w.set.Expire-w.now(), 0) / w.m.unit())
		}
	}
	for i, heard := range t.heard {
		if heard {
			continue
		}
		to := msg
		if t.cmd == Revoked && w.m.Config.Members[i].ID == w.heir {
			to.Options |= YourTurn
		}
		w.m.send(i, to)
	}
	t.again = 0
	if slices.Contains(t.heard, false) {
		t.again = w.now() + w.pace()
	}
}

// repeat sends the round once more, as long as that is worth it.
func (w *world) repeat() {
	t := &w.tell
	t.tries++
	needed := t.cmd != Vote && t.cmd != Update && t.yes < w.m.majority()
	if t.tries > w.set.Retries && w.set.Manual && w.phase == holding && !w.granted {
		w.m.do(Say{Warn: true, Ticket: w.set.Name, Text: "not granted: not all sites agreed; if they are down, you can force the grant"})
		w.fulfil(Failed)
		w.leave(ByPerson)
		return
	}
	if t.tries > w.set.Retries && !needed {
		t.again = 0
		return
	}
	for i, heard := range t.heard {
		if !heard {
			w.m.peers[i].Resent++
		}
	}
	reason := Code(0)
	if t.cmd == AskVote {
		reason = t.reason
	}
	w.sendRound(reason)
	if t.cmd == Revoked {
		w.fulfil(0) // who has not heard it by now may be down
	}
}

// stand has this site try to get the ticket.
func (w *world) stand(why Code) {
	w.why, w.standAt = why, 0
	if why == OwnAgain {
		w.elect()
		return
	}
	if p := w.unmet(why == ByPerson); p != nil {
		w.unfit(BadPrereq, fmt.Errorf("prerequisite %s is not met", p))
		return
	}
	w.phase = checking
	if len(w.set.Handler) == 0 {
		w.checked(nil)
		return
	}
	w.check()
}

// unmet is the first condition on attributes that does not hold, nil if all do.
func (w *world) unmet(manual bool) *Prereq {
	for i, p := range w.set.Prereqs {
		at := slices.IndexFunc(w.attrs, func(a Attr) bool { return a.Name == p.Name })
		if same := at >= 0 && w.attrs[at].Value == p.Value; p.Manual == manual && same != p.Equal {
			return &w.set.Prereqs[i]
		}
	}
	return nil
}

// check starts the handler, unless it runs.
func (w *world) check() {
	if !w.checks && len(w.set.Handler) > 0 {
		w.checks = true
		w.m.do(Check{Ticket: w.set.Name, Handler: w.set.Handler, Expires: w.m.now.Wall.Add(w.set.Expire)})
	}
}

// checked takes the handler's word.
func (w *world) checked(err error) {
	w.checks = false
	switch {
	case w.phase == checking && err != nil:
		w.unfit(BadHandler, err)
	case w.phase == checking && w.set.Manual:
		w.takeManual()
	case w.phase == checking:
		w.elect()
	case w.phase == holding && err != nil:
		w.m.do(Say{Warn: true, Ticket: w.set.Name, Text: "released, so another site can acquire it: " + err.Error()})
		w.leave(CheckFailed)
	}
}

// unfit ends an attempt of a site that could not run what needs the ticket. By itself it
// tries again, as long as nobody else has it.
func (w *world) unfit(why Code, err error) {
	w.m.do(Say{Warn: true, Ticket: w.set.Name, Text: "not acquired: " + err.Error()})
	w.rest(why)
	if !w.revoked && w.why != ByPerson {
		w.standAt = w.now() + w.set.Timeout
	}
}

// elect asks all members for their votes. A round that nobody answered keeps its term.
// A member that promised to serve another site keeps to that, too.
func (w *world) elect() {
	if w.bound(w.m.Self) || w.forgetful() && w.why != ByPerson {
		w.phase, w.tell = electing, round{end: w.until}
		return
	}
	term := w.tell.term
	if w.phase != electing || w.tell.cmd != AskVote || w.tell.yes > 1 || w.tell.opposed || term <= w.term || term < w.voted {
		term = max(w.term, w.voted) + 1
	}
	w.phase, w.vote, w.voted = electing, w.m.Self, term
	w.broadcast(AskVote, w.why, term)
	w.tell.end = w.now() + w.set.Timeout + w.turn()
	if w.m.majority() == 1 {
		w.confirm()
	}
}

// gotVote counts a member's vote.
func (w *world) gotVote(from int, msg *Message) {
	t := &w.tell
	if w.phase != electing || t.cmd != AskVote || msg.Term < t.term || t.heard[from] {
		return
	}
	if msg.Term > t.term { // it voted in a later term
		w.voted = max(w.voted, msg.Term)
		w.elect()
		return
	}
	t.heard[from] = true
	if msg.Leader != w.m.Self {
		t.opposed = true
		return
	}
	if t.yes++; t.yes >= w.m.majority() {
		w.confirm()
	}
}

// refused takes a member's refusal.
func (w *world) refused(from int, msg *Message) {
	other := msg.Leader != Nobody && msg.Leader != w.m.Self
	switch {
	case w.set.Manual:
	case msg.Request == AskVote && msg.Result == StillValid && msg.Term < w.known(): // it has not heard yet that the ticket is free
	case msg.Request == AskVote && w.phase == electing:
		switch {
		case msg.Result == NotLost && w.why != ByPerson && msg.Term >= w.term:
			w.rest(Failed)
			w.vacate(true, msg)
			w.drop()
		case msg.Result == StillValid && other && msg.Left > 0:
			w.rest(Granted)
			w.follow(msg)
			w.drop()
		case msg.Result == TermTooLow && msg.Term >= w.tell.term:
			w.term = msg.Term
			w.elect()
		}
	case msg.Request == Heartbeat && (w.phase == confirming || w.phase == holding || w.phase == leaving):
		w.tell.opposed = w.tell.opposed || other
		if msg.Result == TermTooLow && msg.Term >= w.tell.term {
			w.heartbeat(msg.Term + 1)
		}
	}
}

// drop takes the ticket away from the cluster, if it has it.
func (w *world) drop() {
	w.granted = false
	w.record()
}

// rest ends what this site does to have the ticket; why is for who asked for it.
func (w *world) rest(why Code) {
	if w.phase != resting {
		w.phase, w.tell = resting, round{}
		w.fulfil(why)
	}
}
