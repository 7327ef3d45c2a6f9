package sbd

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// bench is a node with its watcher, whose disks, cluster and clock a test controls.
type bench struct {
	w      *Watcher
	now    time.Duration
	mail   []Mail
	broken []bool
	whole  bool
	slow   time.Duration // how long a reading takes
	fed    time.Duration
	notes  []string
	end    *End
	left   bool
}

func newBench(disks int, cluster bool) *bench {
	var names []string
	for i := range disks {
		names = append(names, fmt.Sprintf("disk%d", i+1))
	}
	t := DefaultTimeouts()
	b := &bench{now: time.Hour, mail: make([]Mail, disks), broken: make([]bool, disks), whole: true}
	b.w = NewWatcher(Config{Devices: names, Pace: t.Pace(0), Msgwait: t.Msgwait, Cluster: cluster, OnTimeout: DefaultSettings().OnTimeout}, b.now)
	b.fed = b.now
	return b
}

func (b *bench) take(in Input) {
	for _, e := range b.w.Step(b.now, in) {
		switch e := e.(type) {
		case Feed:
			b.fed = b.now
		case Erase:
			b.mail[e.Disk] = Mail{}
		case End:
			b.end = &e
		case Leave:
			b.left = true
		case Note:
			b.notes = append(b.notes, e.Text)
		}
	}
}

// pass lets time go by in steps of a quarter of a second; it stops when the node ends.
func (b *bench) pass(d time.Duration) {
	for end := b.now + d; b.now < end && b.end == nil && !b.left; {
		b.now += time.Second / 4
		b.take(Tick{})
		if b.now%time.Second != 0 {
			continue
		}
		b.take(Word{Began: b.now, Whole: b.whole})
		for i := range b.mail {
			r := Read{Disk: i, Began: b.now - b.slow, Mail: b.mail[i]}
			if b.broken[i] {
				r = Read{Disk: i, Began: b.now, Err: errors.New("input/output error")}
			}
			b.take(r)
		}
	}
}

func (b *bench) lives(t *testing.T) {
	t.Helper()
	if b.end != nil || b.left || b.now-b.fed > time.Second/4 {
		t.Fatalf("at %v: ended %+v, left %v, fed %v ago; %q", b.now, b.end, b.left, b.now-b.fed, b.notes)
	}
}

func (b *bench) ends(t *testing.T, how Message, reason string) {
	t.Helper()
	if b.end == nil || b.end.How.Message != how || !strings.Contains(b.end.Reason, reason) {
		t.Fatalf("ended %+v, want %v because of %q; %q", b.end, how, reason, b.notes)
	}
}

func (b *bench) said(t *testing.T, part string) {
	t.Helper()
	if !strings.Contains(strings.Join(b.notes, "\n"), part) {
		t.Errorf("nobody is told %q: %q", part, b.notes)
	}
}

func TestOneOfThreeDisksIsLost(t *testing.T) {
	b := newBench(3, false)
	b.broken[1] = true
	b.pass(time.Minute)
	b.lives(t)
	b.said(t, "cannot read disk2: input/output error")
	b.mail[2] = Mail{Reset, "node2"}
	b.pass(2 * time.Second)
	b.ends(t, Reset, "received reset from node2 on disk3")
}

func TestOneOfTwoDisksIsLost(t *testing.T) {
	b := newBench(2, false)
	b.broken[0] = true
	b.pass(time.Minute)
	b.lives(t)
	b.broken[1] = true
	b.pass(time.Minute)
	b.ends(t, Reset, "0 of 2 SBD disks")
}

func TestAllDisksAreLostWhileTheClusterIsWhole(t *testing.T) {
	b := newBench(3, true)
	b.broken = []bool{true, true, true}
	b.pass(time.Hour)
	b.lives(t)
	b.said(t, "keeps running because the cluster is healthy")
	b.broken = make([]bool, 3)
	b.pass(time.Minute)
	b.lives(t)
	b.said(t, "enough disks are readable again")
}

// TestAllDisksAreLostAndThenTheCluster: a message that this node cannot read is obeyed
// before its sender counts on that.
func TestAllDisksAreLostAndThenTheCluster(t *testing.T) {
	b := newBench(3, true)
	b.broken = []bool{true, true, true}
	b.pass(time.Minute)
	b.lives(t)
	b.whole = false
	parted := b.now
	b.pass(time.Minute)
	b.ends(t, Reset, "the cluster state does not allow")
	if took := b.now - parted; took > DefaultTimeouts().Msgwait {
		t.Errorf("it ended %v after it was on its own, the others wait for %v", took, DefaultTimeouts().Msgwait)
	}
}

func TestDisksReturnInTime(t *testing.T) {
	b := newBench(1, false)
	for range 10 {
		b.broken[0] = true
		b.pass(6 * time.Second)
		b.broken[0] = false
		b.pass(3 * time.Second)
	}
	b.lives(t)
}

// TestSlowDisk: a disk that needs two seconds for an answer is good enough; one that
// needs four says nothing of the present.
func TestSlowDisk(t *testing.T) {
	b := newBench(1, false)
	b.slow = 2 * time.Second
	b.pass(time.Minute)
	b.lives(t)
	b.slow = 4 * time.Second
	b.pass(time.Minute)
	b.ends(t, Reset, "0 of 1")
}

// TestPausedNode: a node that stood still for long does not even look at its slot, where
// there may be no message any more; after a short pause it does.
func TestPausedNode(t *testing.T) {
	b := newBench(1, true)
	b.pass(time.Minute)
	b.mail[0] = Mail{Off, "node2"}
	b.now += 4 * time.Second
	b.pass(time.Second)
	b.ends(t, Off, "received off from node2")

	for pause, flush := range map[time.Duration]bool{6 * time.Second: true, 11 * time.Second: false} {
		b = newBench(1, true)
		b.pass(time.Minute)
		b.now += pause
		fed := b.fed
		b.take(Tick{})
		b.ends(t, Reset, "stalled")
		if b.end.How.Flush != flush || b.fed != fed {
			t.Errorf("after %v: %+v, fed at %v", pause, b.end, b.fed)
		}
	}
}

func TestMessages(t *testing.T) {
	b := newBench(1, false)
	b.mail[0] = Mail{Test, "node3"}
	b.pass(3 * time.Second)
	b.lives(t)
	b.said(t, "received test from node3 on disk1")
	if b.mail[0] != (Mail{}) {
		t.Error("the test stays on the disk")
	}
	b.mail[0] = Mail{Message(9), "node3"}
	b.pass(10 * time.Second)
	b.lives(t)
	if len(b.notes) != 2 {
		t.Errorf("an unknown message is told of more than once: %q", b.notes)
	}
	b.mail[0] = Mail{Exit, "node3"}
	b.pass(2 * time.Second)
	if !b.left || b.end != nil {
		t.Errorf("left %v, ended %+v", b.left, b.end)
	}
	b = newBench(1, false)
	b.mail[0] = Mail{Crashdump, "node3"}
	b.pass(2 * time.Second)
	b.ends(t, Crashdump, "crashdump from node3")
}

// TestNobodyOutlivesAMessage: whatever fails after a message was written, the node is
// gone, or its watchdog not fed for its timeout, when the sender counts on it.
func TestNobodyOutlivesAMessage(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		n := r.IntN(MaxDevices) + 1
		times := Timeouts{Watchdog: time.Duration(r.IntN(30)+1) * time.Second, Loop: time.Duration(r.IntN(4)+1) * time.Second, Msgwait: time.Duration(r.IntN(58)+2) * time.Second}
		b := newBench(n, true)
		b.w = NewWatcher(Config{Devices: b.w.cfg.Devices, Pace: times.Pace(0), Msgwait: times.Msgwait, Cluster: true, OnTimeout: Ending{true, Reset}}, b.now)
		b.pass(10 * time.Second)
		if b.end != nil {
			continue // too slow for its own timeouts; nothing to be outlived
		}
		// The sender reaches as many disks as it needs, and the cluster is told before.
		b.whole = false
		sent := b.now
		for _, i := range r.Perm(n)[:Needed(n)] {
			b.mail[i] = Mail{Reset, "other"}
		}
		for i := range b.broken {
			b.broken[i] = r.IntN(2) == 0
		}
		for b.end == nil && b.now-sent < times.Msgwait {
			b.pass(time.Second / 4)
			if r.IntN(8) == 0 {
				b.now += time.Duration(r.IntN(5000)) * time.Millisecond
			}
		}
		if watchdog := b.w.cfg.Pace.Watchdog; b.end == nil && b.fed+watchdog > sent+times.Msgwait {
			t.Errorf("seed %d: %v, %d disks: alive at %v, fed until %v", seed, times, n, b.now-sent, b.fed-sent)
		}
	}
}

// TestBeat: a disk may be read more seldom than the watchdog wants food, and a device may
// grant less than the disk asks for.
func TestBeat(t *testing.T) {
	p := Timeouts{Watchdog: 2 * time.Second, Loop: 10 * time.Second, Msgwait: time.Minute}.Pace(0)
	for _, granted := range []time.Duration{p.Watchdog, time.Second} {
		if p.Watchdog = granted; p.Beat() <= 0 || 2*p.Beat() >= granted {
			t.Errorf("a watchdog of %v is fed every %v", granted, p.Beat())
		}
	}
}

func TestStallWarning(t *testing.T) {
	const tolerance = 8030 * time.Millisecond
	if got := DefaultTimeouts().StallWarning(tolerance); !strings.Contains(got, "-1 10 create") {
		t.Errorf("default timeouts: %q", got)
	}
	raised := Timeouts{Watchdog: 10 * time.Second, Loop: time.Second, Msgwait: 20 * time.Second}
	if got := raised.StallWarning(tolerance) + DefaultTimeouts().StallWarning(0) + (Timeouts{}).StallWarning(tolerance); got != "" {
		t.Errorf("needless warning: %q", got)
	}
}
