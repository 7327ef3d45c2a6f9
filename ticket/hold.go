package ticket

import (
	"slices"
	"time"
)

// tenure is what the owner of a ticket keeps account of.
type tenure struct {
	promised []time.Duration // until when each member serves nobody else
	seen     []bool          // who has acknowledged anything
	renewAt  time.Duration
	grantAt  time.Duration // when the cluster may have it though sites are silent
}

// confirm follows an election that was won: a majority has to promise.
func (w *world) confirm() {
	n := len(w.m.Config.Members)
	w.phase, w.leader, w.revoked, w.term = confirming, w.m.Self, false, w.tell.term
	w.because = w.why
	w.tenure = tenure{promised: make([]time.Duration, n), seen: make([]bool, n)}
	w.tell = round{end: w.now() + 2*w.set.Timeout}
	w.swear(w.m.Self)
	w.record(func() {
		if w.phase == confirming {
			w.heartbeat(w.term)
		}
	})
}

// heartbeat asks all members for new promises. Each has a term of its own, so that an
// acknowledgement that was long on its way does not count for a later one.
func (w *world) heartbeat(term uint32) {
	end := w.tell.end
	w.term = term
	w.swear(w.m.Self)
	w.broadcast(Heartbeat, 0, w.term)
	w.tell.end = end
	w.tenure.promised[w.m.self] = w.now() + w.set.Expire
	w.tenure.seen[w.m.self] = true
	w.tenure.renewAt = w.now() + w.set.Renewal
	w.counted()
}

// acknowledged takes a member's promise, or that it heard of a revocation.
func (w *world) acknowledged(from int, msg *Message) {
	t := &w.tell
	if t.cmd == 0 || msg.Request != t.cmd || t.heard[from] {
		return
	}
	if t.cmd != Revoked {
		if msg.Leader != w.m.Self || msg.Term != t.term {
			return
		}
		left := min(time.Duration(msg.Left)*w.m.unit(), w.set.Expire)
		w.tenure.promised[from] = max(w.tenure.promised[from], t.sent+left)
		w.tenure.seen[from] = true
	}
	t.heard[from] = true
	t.yes++
	if !slices.Contains(t.heard, false) {
		t.again = 0
		if t.cmd == Revoked {
			w.fulfil(0)
		}
	}
	w.counted()
}

// counted looks whether a majority has promised.
func (w *world) counted() {
	if w.set.Manual {
		w.countedManual()
		return
	}
	if w.phase != confirming && w.phase != holding && w.phase != leaving {
		return
	}
	if w.tell.cmd == Heartbeat && w.tell.yes >= w.m.majority() {
		w.renewed()
	}
	if w.phase == holding && !w.granted {
		w.grant()
	}
}

// renewed follows the promises of a majority.
func (w *world) renewed() {
	sent := w.tell.sent
	w.before = 0
	w.lease = sortedDown(w.tenure.promised)[w.m.majority()-1]
	use := w.set.usable(w.lease-sent, w.m.StallTolerance)
	w.stopBy = max(w.stopBy, sent+use)
	w.tenure.renewAt = sent + w.set.renewAfter(use, w.m.StallTolerance)
	if w.phase == confirming {
		w.phase, w.tenure.grantAt = holding, w.silent
	}
	if w.granted {
		w.record()
	}
	w.broadcast(Update, 0, w.term)
}

// stopping is the part of a lease that is left for services to stop.
func (s *Settings) stopping() time.Duration { return max(s.Expire/5-s.AcquireAfter*9/10, 0) }

// grant gives the ticket to the cluster: at once if every site has acknowledged that it is
// ours. One that is silent, and all who knew, may have forgotten that it has it.
func (w *world) grant() {
	if w.now() < w.tenure.grantAt {
		for i, o := range w.m.Config.Members {
			if o.Site && !w.tenure.seen[i] {
				w.fulfil(Pending)
				return
			}
		}
	}
	w.granted, w.silent = true, 0
	w.record()
}

// ended follows a lease that could not be renewed: the ticket is taken from the cluster,
// and this site stands again with the others.
func (w *world) ended() {
	w.m.do(Say{Warn: true, Ticket: w.set.Name, Text: "lost: a majority of the sites and arbitrators could not be reached in time"})
	w.stopBy = 0
	w.until = w.lease + w.set.AcquireAfter // later promises to itself came to nothing
	if w.phase == leaving {                // all that needs it is being stopped already
		return
	}
	if !w.granted {
		w.fulfil(Failed)
	}
	w.drop()
	w.why, w.phase = OwnAgain, electing
	w.elect()
}

// leave gives the ticket up: first everything stops that needs it, then the others hear.
func (w *world) leave(why Code) {
	w.phase, w.why, w.granted = leaving, why, false
	if w.tell.cmd == AskVote {
		w.tell = round{}
	}
	w.record()
}

// farewell tells all members that nobody has the ticket.
func (w *world) farewell() {
	w.phase, w.stopBy = resting, 0
	w.vacate(w.why == ByPerson, &Message{Term: w.term + 1, Options: AllStopped})
	w.withdraw(w.m.Self)
	w.record()
	if w.why == ByPerson {
		if w.broadcast(Revoked, ByPerson, w.term); w.tell.again == 0 { // there are no others
			w.fulfil(0)
		}
		return
	}
	w.broadcast(Vote, CheckFailed, w.term)
	w.standAt = w.now() + 2*w.set.Timeout + w.turn() // others first
}

// abandon ends a confirmation that found no majority. If others were promised to another
// site, those who are promised to this one are set free: else neither would ever win.
func (w *world) abandon() {
	if !w.tell.opposed {
		w.elect()
		return
	}
	if w.why == OwnAgain { // what ran here may not have stopped yet: the promises run out
		w.rest(Failed)
		w.standAt = w.until + w.patience()
		return
	}
	w.rest(Failed)
	w.vacate(false, &Message{Term: w.term, Options: AllStopped})
	w.drop()
	w.broadcast(Vote, CheckFailed, w.term)
	w.standAt = w.now() + w.set.Timeout + w.turn()
}

// resume takes up a ticket that this site had when its daemon ended.
func (w *world) resume(was Memory) {
	switch {
	case !w.m.Site():
	case was.Owner != w.m.Self && was.Granted:
		w.drop()
	case was.Owner != w.m.Self:
	case w.set.Manual:
		w.resumeManual(was)
	default:
		w.granted, w.stopBy = was.Granted, w.now()+max(was.Rest, 0)
		w.lease = w.stopBy + w.m.StallTolerance + w.set.stopping() + w.set.Expire/10 // nobody else is served before all has stopped here
		if !was.Granted && !was.Had {                                                // it waited for silent sites
			w.silent = w.now() + w.set.span()
		}
		w.before, w.term = max(w.term, 1), w.term+leap
		w.stand(OwnAgain)
	}
}

// nextRound follows an election that nobody won.
func (w *world) nextRound() {
	if w.why != ByPerson || w.now() < w.wish.until {
		w.fulfil(More)
		w.elect()
		return
	}
	w.m.do(Say{Warn: true, Ticket: w.set.Name, Text: "not granted: a majority of the sites and arbitrators did not respond"})
	w.rest(Failed)
	if w.leader != Nobody && !w.revoked {
		w.standAt = w.now() + w.set.Timeout
	}
}

// renews tells whether it is time to ask for new promises.
func (w *world) renews() bool {
	return (w.phase == holding || w.phase == leaving) && w.tenure.renewAt != 0 && w.now() >= w.tenure.renewAt
}

// joins tells whether a ticket is renewed a little early, with another one: hundreds that
// are renewed at the same time cost the cluster hardly more than one.
func (w *world) joins() bool {
	return w.m.renews && w.phase == holding && w.granted && w.tell.again == 0 && w.tenure.renewAt-w.now() < w.set.Renewal/4
}

// tick does what is due.
func (w *world) tick() {
	due := func(t time.Duration) bool { return t != 0 && w.now() >= t }
	if due(w.stopBy) && !w.set.Manual {
		w.ended()
	}
	switch w.phase {
	case resting:
		if due(w.standAt) && w.m.Site() {
			why := LeaseOver
			if w.leader == Nobody {
				why = SteppedDown
			}
			w.stand(why)
		}
	case electing:
		if due(w.tell.end) {
			w.nextRound()
		}
	case confirming:
		if due(w.tell.end) {
			w.abandon()
		}
	case holding, leaving:
		if w.renews() || w.joins() {
			if w.phase == holding {
				w.check()
			}
			w.heartbeat(w.term + 1)
		}
		if w.phase == holding && !w.granted && due(w.tenure.grantAt) {
			w.grant()
		}
	}
	if due(w.tell.again) {
		w.repeat()
	}
	if due(w.rewrite) {
		w.record()
	}
	if due(w.claimAt) {
		w.askOwner()
	}
}

// timers are the times at which tick has something to do.
func (w *world) timers() []time.Duration {
	out := []time.Duration{w.tell.again, w.rewrite, w.claimAt}
	if !w.set.Manual {
		out = append(out, w.stopBy)
	}
	switch w.phase {
	case resting:
		if w.m.Site() {
			out = append(out, w.standAt)
		}
	case electing, confirming:
		out = append(out, w.tell.end)
	case holding, leaving:
		out = append(out, w.tenure.renewAt)
		if !w.granted && w.phase == holding {
			out = append(out, w.tenure.grantAt)
		}
	}
	return out
}
