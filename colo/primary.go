package colo

import (
	"slices"
	"time"
)

const (
	// breather is how long a guest runs alone before it is protected. Copying its memory
	// pauses it, and clients that waited for a failover get their answers first. Every
	// failure doubles it, up to longestBreather.
	breather        = 2 * time.Second
	longestBreather = 2 * time.Minute
	// reply is how long a spare may take to start its QEMU.
	reply = time.Minute
)

// lead is advance for a host that runs the guest for clients.
func (p *Pair) lead() {
	if p.leaving() && p.resign() {
		return
	}
	switch p.phase {
	case Alone:
		p.invite()
	case Parting:
		p.strike()
	default:
		p.accompany()
	}
}

// resign takes the next step towards a demotion, and tells whether there was one.
func (p *Pair) resign() bool {
	switch {
	case p.phase == Alone:
		p.do(Ending, Do{Op: Shutdown})
	case !p.pair.InStep:
		p.part("")
	case !p.view.Quorate,
		p.phase == Protected && p.view.Heir() && !p.view.Stopped && !p.view.Host(p.pair.Secondary).Leaving:
		// The secondary goes on, or may: to it this is the primary's death.
		p.do(Ending, Do{Op: Kill})
	case p.phase == Protected:
		p.part("")
	default:
		return false
	}
	return true
}

func (p *Pair) alone() {
	p.phase, p.pair = Alone, Record{}
	p.due = p.now + min(breather<<min(p.failures, 10), longestBreather)
}

// invite chooses a spare; after a failure, the next one.
func (p *Pair) invite() {
	if !p.record(Record{Primary: p.cfg.Node}) || p.now < p.due {
		return
	}
	spares := slices.DeleteFunc(slices.Clone(p.view.Hosts), func(h Host) bool {
		return h.Name == p.cfg.Node || h.Word.Part != Spare || h.Leaving
	})
	if len(spares) == 0 {
		return
	}
	h := spares[p.failures%len(spares)]
	p.phase, p.due = Inviting, p.now+reply
	p.pair = Record{Primary: p.cfg.Node, Secondary: h.Name, Offer: h.Word.Offer, Size: p.size}
}

// accompany keeps the record of the pair, and watches the secondary.
func (p *Pair) accompany() {
	h := p.view.Host(p.pair.Secondary)
	switch {
	case p.view.Quorate && h.Presence == Off:
		p.part(h.Name + " is powered off")
	case h.Word.Part != "" && h.Word.Offer != p.pair.Offer: // a daemon that is back has no word at first
		p.part("QEMU exited on " + h.Name)
	case p.phase == Inviting && p.now >= p.due:
		p.part(h.Name + " did not start QEMU in time")
	case p.phase == Protected && p.now >= p.due:
		p.part("checkpoints are not reaching " + h.Name)
	case p.phase == Copying && p.view.Quorate && h.Presence == Lost:
		p.part(h.Name + " is unreachable")
	case p.record(p.pair) && p.phase == Inviting && h.Word.Part == Secondary:
		p.do(Copying, Do{Op: Protect, Address: h.Word.Address})
	}
}

// part gives the secondary up. One that was never recorded as in step cannot take over,
// so the guest need not wait for the cluster.
func (p *Pair) part(why string) {
	if p.why = why; p.phase == Protected {
		p.phase = Parting
		return
	}
	if why != "" {
		p.failures, p.trouble = p.failures+1, why
	}
	if p.phase == Inviting {
		p.alone()
	} else {
		p.do(Detaching, Do{Op: Detach})
	}
}

// strike takes the secondary out of the record and lets the guest go on alone. While the
// secondary is lost it may have quorum too, as one of two nodes has, and a record of its
// own: fencing decides which of the two goes on.
func (p *Pair) strike() {
	if p.view.Host(p.pair.Secondary).Presence != Lost && p.record(Record{Primary: p.cfg.Node}) {
		p.do(Detaching, Do{Op: Detach})
	}
}
