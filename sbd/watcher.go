package sbd

import (
	"fmt"
	"slices"
	"time"
)

// Config is what a Watcher must know.
type Config struct {
	Devices   []string
	Pace      Pace
	Msgwait   time.Duration
	Cluster   bool   // the cluster's word counts where the disks are lost
	OnTimeout Ending // of a node that may not live on
}

// Watcher decides whether this node lives: it is fed what was read from the disks and
// what the cluster says. Times are monotonic.
type Watcher struct {
	cfg   Config
	seen  []time.Duration // when the last good reading of each disk began
	lost  []bool          // as last told
	mail  []Mail          // as last told
	whole time.Duration   // when the cluster was last asked and was whole
	fed   time.Duration
	state state
	ended bool
}

// state is by what the node lives.
type state int

const (
	byDisks state = iota
	byCluster
	starving
)

// Input is what Step takes: one of the types below.
type Input interface{ input() }

// The inputs.
type (
	// Tick says that the time returned by Next has come.
	Tick struct{}

	// Read is a look at this node's slot on a disk.
	Read struct {
		Disk  int
		Began time.Duration
		Mail  Mail
		Err   error
	}

	// Word is what the cluster says: whole, if this node is in the part that has quorum
	// and nobody is about to fence it.
	Word struct {
		Began time.Duration
		Whole bool
	}
)

// Effect is what Step asks for: one of the types below.
type Effect interface{ effect() }

// The effects.
type (
	// Feed puts the reset by the watchdog off.
	Feed struct{}

	// Erase takes a message that was obeyed off a disk.
	Erase struct{ Disk int }

	// End stops this machine at once.
	End struct {
		How    Ending
		Reason string
	}

	// Leave ends the watch in good order.
	Leave struct{ Reason string }

	// Note tells an operator something.
	Note struct {
		Bad  bool
		Text string
	}
)

func (Tick) input() {}
func (Read) input() {}
func (Word) input() {}

func (Feed) effect()  {}
func (Erase) effect() {}
func (End) effect()   {}
func (Leave) effect() {}
func (Note) effect()  {}

// NewWatcher makes one that begins now, when enough disks have been read.
func NewWatcher(cfg Config, now time.Duration) *Watcher {
	n := len(cfg.Devices)
	w := &Watcher{cfg: cfg, fed: now, whole: now - cfg.Pace.Fresh - 1, seen: make([]time.Duration, n), lost: make([]bool, n), mail: make([]Mail, n)}
	for i := range w.seen {
		w.seen[i] = now
	}
	return w
}

// Next is when Step wants a Tick.
func (w *Watcher) Next(now time.Duration) time.Duration { return now + w.cfg.Pace.Loop/2 }

// Step takes an input at a time. After End or Leave it asks for nothing more.
func (w *Watcher) Step(now time.Duration, in Input) []Effect {
	if w.ended {
		return nil
	}
	if idle := now - w.fed; idle > w.cfg.Pace.Watchdog {
		// The watchdog would have reset the machine by now. Others may own its disks.
		return w.end(Ending{w.cfg.OnTimeout.Flush && idle < w.cfg.Msgwait, w.cfg.OnTimeout.Message}, w.why(now, idle))
	}
	var out []Effect
	switch x := in.(type) {
	case Read:
		if out = w.read(x); w.ended {
			return out
		}
	case Word:
		if x.Whole {
			w.whole = max(w.whole, x.Began)
		}
	}
	return append(out, w.live(now)...)
}

// why says for what reason nobody fed the watchdog.
func (w *Watcher) why(now, idle time.Duration) string {
	if w.state == starving {
		return fmt.Sprintf("only %d of %d SBD disks have been readable for %v, and the cluster state does not allow this node to run without a majority of the disks", w.readable(now), len(w.seen), idle.Round(time.Second))
	}
	return fmt.Sprintf("this node stalled for %v, longer than its watchdog timeout of %v", idle.Round(time.Second/10), w.cfg.Pace.Watchdog)
}

func (w *Watcher) end(how Ending, reason string) []Effect {
	w.ended = true
	return []Effect{End{how, reason}}
}

func (w *Watcher) read(r Read) []Effect {
	name := w.cfg.Devices[r.Disk]
	if r.Err != nil {
		if w.lost[r.Disk] {
			return nil
		}
		w.lost[r.Disk] = true
		return []Effect{Note{true, fmt.Sprintf("cannot read %s: %v", name, r.Err)}}
	}
	var out []Effect
	if w.lost[r.Disk] {
		w.lost[r.Disk] = false
		out = append(out, Note{false, name + " is readable again"})
	}
	w.seen[r.Disk] = max(w.seen[r.Disk], r.Began)
	news := w.mail[r.Disk] != r.Mail
	w.mail[r.Disk] = r.Mail
	if r.Mail.Message == Clear {
		return out
	}
	said := fmt.Sprintf("%s from %s on %s", r.Mail.Message, r.Mail.From, name)
	switch {
	case r.Mail.Message.Fences():
		return w.end(Ending{false, r.Mail.Message}, "received "+said)
	case r.Mail.Message == Exit:
		w.ended = true
		return []Effect{Leave{"received " + said}}
	case r.Mail.Message == Test:
		return append(out, Note{false, "received " + said}, Erase{r.Disk})
	case news:
		return append(out, Note{true, fmt.Sprintf("ignoring unknown message %d from %s on %s", r.Mail.Message, r.Mail.From, name)})
	}
	return out
}

func (w *Watcher) readable(now time.Duration) int {
	n := 0
	for _, at := range w.seen {
		if now-at <= w.cfg.Pace.Fresh {
			n++
		}
	}
	return n
}

// live feeds the watchdog if the node may live on, and tells when the reason changes.
func (w *Watcher) live(now time.Duration) []Effect {
	n := w.readable(now)
	is := starving
	switch {
	case enough(n, len(w.seen)):
		is = byDisks
	case w.cfg.Cluster && now-w.whole <= w.cfg.Pace.Fresh:
		is = byCluster
	}
	var out []Effect
	if is != w.state {
		w.state = is
		out = append(out, Note{is != byDisks, []string{
			"enough disks are readable again",
			fmt.Sprintf("%d of %d disks are readable; this node keeps running because the cluster is healthy, but it cannot be fenced through SBD", n, len(w.seen)),
			fmt.Sprintf("%d of %d disks are readable, and the cluster state does not allow this node to run without a majority of the disks: the node will be reset in %v unless the disks recover", n, len(w.seen), w.cfg.Pace.Watchdog),
		}[is]})
	}
	if is != starving {
		w.fed = now
		out = append(out, Feed{})
	}
	return out
}

// Lost lists the disks that could not be read when they were last looked at.
func (w *Watcher) Lost() []string {
	var out []string
	for i, d := range w.cfg.Devices {
		if w.lost[i] && !slices.Contains(out, d) {
			out = append(out, d)
		}
	}
	return out
}
