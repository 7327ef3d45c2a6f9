package ticket

import (
	"slices"
	"time"
)

// A manual ticket has no lease: people say who has it, and answer for there being one
// owner where they force a grant. Without force, every other site has to agree.

// takeManual makes this site the owner, as soon as the others have heard of it.
func (w *world) takeManual() {
	w.unclaim()
	w.phase, w.leader, w.revoked, w.term = holding, w.m.Self, false, w.term+1
	if !slices.Contains(w.rivals, w.m.Self) {
		w.rivals = append(w.rivals, w.m.Self)
	}
	w.tenure = tenure{seen: make([]bool, len(w.m.Config.Members)), promised: make([]time.Duration, len(w.m.Config.Members))}
	w.broadcast(Heartbeat, 0, w.term)
	w.countedManual()
}

// resumeManual takes up what this site had before its daemon ended. If all its nodes were
// down and its cluster lost the ticket, people may have given it to another site meanwhile:
// it is taken back when the other sites say that it is still ours.
func (w *world) resumeManual(was Memory) {
	if was.Granted {
		w.takeManual()
		w.granted = true
		return
	}
	w.leader, w.claim, w.claimAt = Nobody, make([]bool, len(w.m.Config.Members)), w.now()+w.set.Timeout
	w.m.do(Say{Warn: true, Ticket: w.set.Name, Text: "this site held the ticket before all its nodes went down; it will reacquire the ticket when all other sites confirm that they do not hold it, or when an operator grants it"})
}

// askOwner asks again whom the others take for the owner; the first time is at the start.
func (w *world) askOwner() {
	w.claimAt = w.now() + w.set.Timeout
	for i, said := range w.claim {
		if !said && i != w.m.self {
			w.m.send(i, Message{Cmd: AskState, Ticket: w.set.Name, Leader: Nobody, Term: w.term})
		}
	}
}

// saysOwner hears it.
func (w *world) saysOwner(from int, msg *Message) {
	if w.claim == nil {
		return
	}
	if msg.Leader != w.m.Self {
		w.unclaim()
		return
	}
	w.claim[from] = true
	for i, o := range w.m.Config.Members {
		if o.Site && i != w.m.self && !w.claim[i] {
			return
		}
	}
	w.takeManual()
}

func (w *world) unclaim() { w.claim, w.claimAt = nil, 0 }

// countedManual gives the ticket to the cluster when all sites know, or at once by force.
func (w *world) countedManual() {
	if w.phase != holding || w.granted {
		return
	}
	for i, o := range w.m.Config.Members {
		if o.Site && i != w.m.self && !w.tenure.seen[i] && !w.wish.atOnce {
			return
		}
	}
	w.granted = true
	w.record()
}

// manualBeat hears that a site took the ticket.
func (w *world) manualBeat(from int, msg *Message) {
	w.unclaim()
	if !slices.Contains(w.rivals, msg.From) {
		w.rivals = append(w.rivals, msg.From)
	}
	reply := func() {
		w.m.send(from, Message{Cmd: Ack, Request: msg.Cmd, Ticket: w.set.Name, Leader: msg.From, Term: msg.Term})
	}
	if w.leader == w.m.Self && w.phase != resting || w.leader == msg.From {
		w.whenRecorded(reply)
		return
	}
	w.leader, w.revoked, w.term = msg.From, false, msg.Term
	w.record(reply)
}

// withdraw notes that a site no longer claims a manual ticket; another one may.
func (w *world) withdraw(id ID) {
	w.rivals = slices.DeleteFunc(w.rivals, func(r ID) bool { return r == id })
	if w.leader == Nobody && len(w.rivals) > 0 {
		w.leader, w.revoked = w.rivals[0], false
	}
}
