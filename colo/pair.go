package colo

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// Promotion scores. A host that would lose the guest's state must not be promoted whatever
// the constraints say.
const (
	scorePrimary = "1000"
	scoreHeir    = "100" // goes on where the primary was
	scoreDisk    = "10"  // boots the guest
	scoreNever   = "-INFINITY"
)

// again is how long a host waits after the cluster refused a Write or Say.
const again = 200 * time.Millisecond

// Pair is one host's side of a protected guest.
type Pair struct {
	cfg   Config
	phase Phase
	view  View
	now   time.Duration
	out   []Effect
	why   string // the fault of this step

	asked    Request // not answered yet
	promoted bool
	failure  string
	trouble  string

	posting Effect // the Write or Say under way
	postAt  time.Duration
	written Record // the last one that the cluster acknowledged to this host

	offer   uint64
	address string // of this host's secondary QEMU; "" if none runs

	size     uint64
	pair     Record        // the invitation that this primary made
	due      time.Duration // when the present phase has waited long enough
	failures int           // attempts to protect the guest that failed in a row
}

// New makes the Pair of a host on which no QEMU runs.
func New(cfg Config) *Pair { return &Pair{cfg: cfg, phase: Idle, offer: cfg.Offer} }

// Health tells how this side is.
func (p *Pair) Health() Health { return Health{p.phase, p.why, p.promoted, p.failure, p.trouble} }

// Step takes an event at a time of a monotonic clock, and returns what to do.
func (p *Pair) Step(now time.Duration, e Event) []Effect {
	p.now, p.out, p.why = now, nil, ""
	p.take(e)
	for was := Phase(""); was != p.phase; {
		was = p.phase
		p.advance()
	}
	// After the record, which clients may be waiting for.
	if own, say := p.view.Host(p.cfg.Node), (Say{p.word(), p.score()}); say != (Say{own.Word, own.Score}) {
		p.post(say)
	}
	return p.out
}

func (p *Pair) take(e Event) {
	switch e := e.(type) {
	case Request:
		p.asked = e
	case Seen:
		p.view = e.View
	case Posted:
		if w, ok := p.posting.(Write); ok && e.OK {
			p.written = w.New
		}
		if !e.OK {
			p.postAt = p.now + again
		}
		p.view, p.posting = e.View, nil
	case Done:
		p.done(e)
	case Exited:
		if p.phase != Idle && p.phase != Ending {
			p.fail(e.Why)
		}
	case Broken:
		if p.phase == Copying || p.phase == Protected {
			p.part(e.Why)
		}
	case Checkpoint:
		if p.phase == Protected {
			p.due = p.now + p.cfg.Stall
		}
	}
}

func (p *Pair) done(d Done) {
	switch {
	case p.phase == Ending:
		p.phase, p.address, p.pair, p.written = Idle, "", Record{}, Record{}
		p.offer++
	case p.phase == Copying && d.Err != nil:
		p.part(d.Err.Error())
	case d.Err != nil:
		p.fail(d.Err.Error())
	case p.phase == Preparing:
		p.phase, p.address, p.trouble = Following, d.Address, ""
	case p.phase == Starting:
		p.size, p.address, p.failures, p.cfg.Disk = d.Size, "", 0, true
		p.alone()
	case p.phase == Copying:
		p.phase, p.pair.InStep, p.due = Protected, true, p.now+p.cfg.Stall
		p.failures, p.trouble = 0, ""
	case p.phase == Detaching:
		p.alone()
	}
}

// advance does what is due in the present phase.
func (p *Pair) advance() {
	switch p.phase {
	case Idle:
		p.idle()
	case Preparing, Following:
		p.follow()
	case Claiming:
		p.claim()
	case Alone, Inviting, Copying, Protected, Parting:
		if p.asked == Promote {
			p.answer(nil)
		}
		p.lead()
	}
}

func (p *Pair) idle() {
	switch {
	case p.leaving():
		p.promoted, p.failure = false, ""
		p.answer(nil)
	case p.asked == Promote && p.failure != "":
		p.answer(errors.New(p.failure))
	case p.asked == Promote:
		p.phase = Claiming
	case p.invited() && !p.promoted:
		p.cfg.Disk = false
		p.do(Preparing, Do{Op: Listen, Size: p.view.Record.Size})
	}
}

func (p *Pair) follow() {
	switch {
	case p.asked == Demote:
		p.answer(nil)
	case p.asked == Stop, p.view.Quorate && !p.invited():
		p.do(Ending, Do{Op: Kill})
	case p.asked == Promote && p.phase == Following:
		p.phase = Claiming
	}
}

// claim makes this host the recorded primary, and only then lets clients hear it.
func (p *Pair) claim() {
	if p.leaving() {
		p.do(Ending, Do{Op: Kill})
		return
	}
	if !p.view.Quorate || p.rival() {
		return // the cluster's timeout ends the wait
	}
	live := p.address != ""
	if err := p.unfit(); err != nil {
		p.answer(err)
		if p.phase = Idle; live {
			p.phase = Following
		}
		return
	}
	if !p.record(Record{Primary: p.cfg.Node}) {
		return
	}
	if p.promoted = true; live {
		p.do(Starting, Do{Op: TakeOver})
	} else {
		p.do(Starting, Do{Op: Boot})
	}
}

// rival tells whether another host may be running the guest for clients. The scheduler
// promotes nobody then; this guards against an operator who does.
func (p *Pair) rival() bool {
	return slices.ContainsFunc(p.view.Hosts, func(h Host) bool {
		return h.Name != p.cfg.Node && (h.Word.Part == Primary || h.Presence == Lost && h.Name == p.view.Record.Primary)
	})
}

// unfit says why the guest would lose something if this host became the primary.
func (p *Pair) unfit() error {
	r, me := p.view.Record, p.cfg.Node
	switch {
	case r.Primary == "" && !p.cfg.Disk:
		return fmt.Errorf("%s has no disk image of the guest", me)
	case r.Primary == me && p.view.Heir():
		return fmt.Errorf("the guest is still running on %s, which must take over", r.Secondary)
	case r.Primary == "" || r.Primary == me:
		return nil
	case r.Secondary != me || !r.InStep:
		return fmt.Errorf("the guest's newest state is on %s, not on %s", r.Primary, me)
	}
	return nil
}

// invited tells whether the record takes up this host's present offer.
func (p *Pair) invited() bool {
	return p.view.Record.Secondary == p.cfg.Node && p.view.Record.Offer == p.offer
}

func (p *Pair) leaving() bool { return p.asked == Demote || p.asked == Stop }

// fail ends a QEMU that is of no use any more.
func (p *Pair) fail(why string) {
	if p.why = why; p.promoted {
		p.failure = why
	} else if p.phase == Preparing {
		p.trouble = why
	}
	p.do(Ending, Do{Op: Kill})
}

func (p *Pair) word() Word {
	switch {
	case p.phase == Ending:
		// The word stands until QEMU is gone.
		return p.view.Host(p.cfg.Node).Word
	case p.address != "":
		return Word{Part: Secondary, Offer: p.offer, Address: p.address}
	case p.phase == Idle || p.phase == Preparing || p.phase == Claiming:
		return Word{Part: Spare, Offer: p.offer}
	}
	return Word{Part: Primary}
}

func (p *Pair) score() string {
	switch {
	case p.phase == Protected && p.view.Heir() && p.view.Yield == p.pair.Offer:
		return scoreNever
	case p.phase == Ending:
		return p.view.Host(p.cfg.Node).Score
	case p.promoted && p.phase != Idle:
		return scorePrimary
	case p.unfit() != nil:
		return scoreNever
	case p.address != "":
		return scoreHeir
	case p.rival():
		return scoreNever
	}
	return scoreDisk
}

// record tells whether the cluster has acknowledged a record, and asks for that if not.
func (p *Pair) record(r Record) bool {
	if _, writing := p.posting.(Write); !writing && p.written == r && p.view.Record == r {
		return true
	}
	p.post(Write{Old: p.view.Record, New: r})
	return false
}

func (p *Pair) post(e Effect) {
	if p.posting != nil || !p.view.Quorate || p.now < p.postAt {
		return
	}
	if _, ok := e.(Write); ok {
		p.written = Record{} // a write that fails may have been made all the same
	}
	p.posting = e
	p.out = append(p.out, e)
}

func (p *Pair) do(next Phase, d Do) {
	p.phase = next
	p.out = append(p.out, d)
}

func (p *Pair) answer(err error) {
	p.asked = ""
	p.out = append(p.out, Answer{err})
}
