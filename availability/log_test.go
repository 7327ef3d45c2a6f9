package availability

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"mainstay/ops"
)

func TestPaintMatchesAnArray(t *testing.T) {
	r, l := rand.New(rand.NewPCG(1, 2)), Log{}
	var want [40]State
	for range 2000 {
		from, to, state := r.Int64N(40), r.Int64N(41), []State{"", Up, Down}[r.IntN(3)]
		l.paint("db", from, to, Condition{State: state})
		for i := from; i < to; i++ {
			want[i] = state
		}
		var got [40]State
		for i, s := range l["db"] {
			if i > 0 && (l["db"][i-1].To > s.From || l["db"][i-1].To == s.From && l["db"][i-1].State == s.State) {
				t.Fatalf("spans overlap or are not joined: %v", l)
			}
			for at := s.From; at < s.To; at++ {
				got[at] = s.State
			}
		}
		if got != want {
			t.Fatalf("got %v, want %v", got, want)
		}
	}
}

func TestLogIsBounded(t *testing.T) {
	m := newModel()
	for range maxSpansPerResource {
		m.start(&m.db, "n1", sec)
		m.wait(sec)
	}
	if l := m.recorders["n3"].log; len(l["db"]) > maxSpansPerResource || l["web"][0].From != epoch.UnixMilli() {
		t.Errorf("a flapping resource has %d spans; the other has %v", len(l["db"]), l["web"])
	}
	r, deleted := Restore(Saved{}, Checkpoint{}), Log{}
	for i := range int64(maxEndedSpans + 100) {
		deleted.paint(fmt.Sprint("r", i), i, i+1, Condition{State: Up})
	}
	r.Fill(deleted)
	if gaps := r.Gaps(time.UnixMilli(maxEndedSpans + 100)); r.Len() != maxEndedSpans || len(gaps) != 0 {
		t.Errorf("%d spans are kept, and %v would be requested again", r.Len(), gaps)
	}
}

// A partitioned node may be fenced before it learns that it has lost quorum.
func TestSaveOmitsTimeInDoubt(t *testing.T) {
	m := newModel()
	m.wait(time.Minute)
	m.nodes["n1"] = Node{Online: true, Silent: m.now}
	m.wait(2 * sec)
	m.observe()
	saved := m.recorders["n3"].Save()
	if web := Restore(saved, Checkpoint{saved.At, m.now.UnixMilli()}).Report(epoch, m.now, "web").Resources[0]; web.UptimeSeconds != 60 {
		t.Errorf("%+v", web)
	}
}

func TestMergeFailovers(t *testing.T) {
	recorded := []ops.Failover{{Node: "n1", Lost: epoch, Detection: 3 * sec, Fencing: 30 * sec, Start: sec}, {Node: "n2", Lost: epoch, Start: sec}}
	timed := []ops.Failover{{Node: "n1", Lost: epoch, Count: 2, Decision: sec}, {Node: "n2", Lost: epoch.Add(time.Hour), Count: 1}}
	want := []ops.Failover{{Node: "n1", Lost: epoch, Count: 2, Detection: 3 * sec, Decision: sec, Fencing: 29 * sec, Start: sec}, timed[1]}
	if got := MergeFailovers(recorded, timed); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
