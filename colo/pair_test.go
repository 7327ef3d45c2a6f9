package colo

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
)

// bench is the host "a" in a cluster that takes its posts at once, beside "b". The simulator
// plays whole clusters; here are the rules that it would need luck to meet.
type bench struct {
	*testing.T
	pair    *Pair
	view    View
	now     time.Duration
	done    []Op
	answers []error
	refuses bool // a write is made, and reported as failed
}

func newBench(t *testing.T, r Record, b Host) *bench {
	b.Name = "b"
	x := &bench{T: t, pair: New(Config{Node: "a", Offer: 1, Disk: true, Stall: 5 * time.Second}),
		view: View{Quorate: true, Record: r, Hosts: []Host{{Name: "a", Presence: Up}, b}}}
	x.pass(0)
	return x
}

func (x *bench) look() View {
	v := x.view
	v.Hosts = slices.Clone(v.Hosts)
	return v
}

func (x *bench) step(e Event) {
	for _, effect := range x.pair.Step(x.now, e) {
		switch e := effect.(type) {
		case Do:
			x.done = append(x.done, e.Op)
		case Answer:
			x.answers = append(x.answers, e.Err)
		case Write:
			x.view.Record = e.New
			defer func() { x.step(Posted{!x.refuses, x.look()}) }()
		case Say:
			x.view.Hosts[0].Word, x.view.Hosts[0].Score = e.Word, e.Score
			defer func() { x.step(Posted{true, x.look()}) }()
		}
	}
}

func (x *bench) pass(d time.Duration) {
	x.now += d
	x.step(Seen{x.look()})
}

// did checks what was done with QEMU since the last call.
func (x *bench) did(when string, want ...Op) {
	x.Helper()
	if !slices.Equal(x.done, want) {
		x.Fatalf("%s: did %q, want %q", when, x.done, want)
	}
	x.done = nil
}

// copying is a primary that has begun to protect its guest.
func copying(t *testing.T) *bench {
	x := newBench(t, Record{}, Host{Presence: Up, Word: Word{Part: Spare, Offer: 7}})
	x.step(Promote)
	x.step(Done{Size: 512})
	x.pass(breather)
	x.view.Hosts[1].Word = Word{Secondary, 7, "there"}
	x.pass(0)
	x.did("at first", Boot, Protect)
	return x
}

func protected(t *testing.T) *bench {
	x := copying(t)
	if x.step(Done{}); x.view.Record != (Record{"a", "b", 7, 512, true}) {
		t.Fatalf("the record is %v", x.view.Record)
	}
	return x
}

func TestAnswersWaitForFencing(t *testing.T) {
	x := protected(t)
	x.view.Hosts[1] = Host{Name: "b", Presence: Lost}
	x.pass(time.Hour)
	x.did("while the secondary is lost")
	x.view.Hosts[1].Presence, x.refuses = Off, true
	x.pass(0)
	x.did("while the record may not be on every disk")
	x.refuses = false
	x.pass(again)
	x.did("in the end", Detach)
}

func TestFailedCopyIsToldAndTriedLater(t *testing.T) {
	x := copying(t)
	x.step(Done{Err: errors.New("no room")})
	x.step(Done{})
	x.did("after the failure", Detach)
	if code, why := x.pair.Health().Code(); code != agent.DegradedPromoted || !strings.Contains(why, "no room") {
		t.Errorf("monitor: %v, %s", code, why)
	}
	x.view.Hosts[1].Word = Word{Part: Spare, Offer: 8}
	for _, want := range []string{"", "b"} {
		if x.pass(breather); x.view.Record.Secondary != want {
			t.Errorf("at %v the record is %v", x.now, x.view.Record)
		}
	}
}

func TestDemotion(t *testing.T) {
	x := protected(t)
	x.step(Demote)
	x.did("with a secondary that can go on", Kill)

	x = protected(t)
	x.view.Stopped = true
	x.pass(0)
	x.step(Demote)
	x.step(Done{})
	x.did("when the guest is to stop", Detach, Shutdown)
}

func TestPromotion(t *testing.T) {
	up, heir := Host{Presence: Up}, Host{Presence: Up, Word: Word{Secondary, 7, "there"}}
	for name, c := range map[string]struct {
		record  Record
		b       Host
		did     []Op
		refusal string
	}{
		"of the last primary":       {record: Record{Primary: "a"}, b: up, did: []Op{Boot}},
		"of a secondary's disk":     {record: Record{"b", "a", 9, 512, true}, b: Host{Presence: Off}, did: []Op{Boot}},
		"of half a copy":            {record: Record{"b", "a", 9, 512, false}, b: up, refusal: "newest state is on b"},
		"of a stale disk":           {record: Record{Primary: "b"}, b: up, refusal: "newest state is on b"},
		"beside a living secondary": {record: Record{"a", "b", 7, 512, true}, b: heir, refusal: "still running on b"},
		"beside a lost primary":     {record: Record{"b", "a", 9, 512, true}},
		"beside a running primary":  {record: Record{Primary: "a"}, b: Host{Presence: Up, Word: Word{Part: Primary}}},
	} {
		x := newBench(t, c.record, c.b)
		if never := x.view.Hosts[0].Score == scoreNever; never != (c.did == nil) {
			t.Errorf("%s: the score is %s", name, x.view.Hosts[0].Score)
		}
		x.step(Promote)
		x.did(name, c.did...)
		if err := errors.Join(x.answers...); (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s: the answer is %v", name, err)
		}
	}
}
