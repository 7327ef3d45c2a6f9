package availability

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"mainstay/ops"
)

// outage is what really happened to db.
type outage struct {
	from, to time.Time
	planned  bool
	exact    bool // its start can be observed
}

// simulation applies random faults to db while the recorders restart in turn.
type simulation struct {
	*model
	t       *testing.T
	rand    *rand.Rand
	truth   []outage
	blind   time.Duration // for how long no recorder ran
	stopped map[string][]byte
}

func (s *simulation) between(from, to time.Duration) time.Duration {
	return (from + time.Duration(s.rand.Int64N(int64(to-from)))).Truncate(time.Millisecond)
}

func (s *simulation) stopRecorder(name string) {
	s.observe()
	text, err := json.Marshal(s.recorders[name].Save())
	if err != nil {
		s.t.Fatal(err)
	}
	s.stopped[name] = text
	delete(s.recorders, name)
}

func (s *simulation) startRecorders() {
	for name, text := range s.stopped {
		var saved Saved
		if err := json.Unmarshal(text, &saved); err != nil {
			s.t.Fatal(err)
		}
		s.recorders[name] = Restore(saved, Checkpoint{})
	}
	clear(s.stopped)
	s.exchange()
	s.observe()
}

func (s *simulation) exchange() {
	s.observe()
	names := slices.Sorted(maps.Keys(s.recorders))
	for _, to := range names {
		for _, from := range names {
			for _, part := range s.recorders[from].Extract(s.recorders[to].Gaps(s.now)).Split(7) {
				s.recorders[to].Fill(part)
			}
		}
	}
}

// waitAndRestart lets time pass, in which one recorder may be down.
func (s *simulation) waitAndRestart(d time.Duration) {
	s.wait(d / 4)
	if s.rand.IntN(2) == 0 {
		s.stopRecorder([]string{"n1", "n2", "n3"}[s.rand.IntN(3)])
	}
	s.wait(d / 4)
	s.startRecorders()
	s.wait(d / 2)
	s.exchange()
}

func (s *simulation) injectFault() {
	owner, next := s.db.Nodes[0], map[string]string{"n1": "n3", "n3": "n1"}[s.db.Nodes[0]]
	o := outage{from: s.now, exact: true}
	switch s.rand.IntN(5) {
	case 0:
		s.lose(owner, false)
		s.waitAndRestart(4 * s.between(sec, 100*sec))
		s.fence(owner)
	case 1:
		o.exact = false
		s.wait(s.between(0, 10*sec))
		s.fail(&s.db)
		s.wait(s.between(sec, 5*sec))
	case 2:
		o.planned, s.nodes[owner] = true, Node{Online: true, Leaving: Standby}
	case 3:
		o.planned, s.db.Disabled, s.db.Nodes = true, true, nil
		s.waitAndRestart(4 * s.between(sec, 100*sec))
		s.db.Disabled = false
	case 4:
		for _, name := range []string{"n1", "n2", "n3"} {
			s.stopRecorder(name)
		}
		off := s.between(sec, 5*time.Hour)
		o.exact, s.now, s.blind, s.db.Nodes, s.db.Busy = false, s.now.Add(off), s.blind+off, nil, true
		s.startRecorders()
	}
	s.start(&s.db, next, s.between(time.Millisecond, 5*sec))
	o.to, s.nodes[owner] = s.now, Node{Online: true}
	s.truth = append(s.truth, o)
}

func (s *simulation) check(report ops.Availability) {
	db, realUptime := report.Resources[0], s.now.Sub(epoch)
	if len(report.Incidents) != len(s.truth) {
		s.t.Fatalf("%d incidents, want %d: %+v", len(report.Incidents), len(s.truth), report.Incidents)
	}
	for i, o := range s.truth {
		x, length := report.Incidents[i], o.to.Sub(o.from)
		realUptime -= length
		if x.Earliest.After(o.from) || x.Start.Before(o.from) || !x.End.Equal(o.to) || x.Planned != o.planned || !x.Recovered ||
			o.exact && (math.Abs(x.Seconds-length.Seconds()) > 1e-6 || x.MaxSeconds != x.Seconds) {
			s.t.Errorf("reported %+v, want %+v", x, o)
		}
	}
	for _, r := range report.Resources {
		if sum := r.UptimeSeconds + r.PlannedSeconds + r.UnplannedSeconds + r.UnobservedSeconds; math.Abs(sum-s.now.Sub(epoch).Seconds()) > 1e-6 {
			s.t.Errorf("%s: the parts add up to %v s of %v", r.Resource, sum, s.now.Sub(epoch))
		}
	}
	if web := report.Resources[1]; db.UptimeSeconds > realUptime.Seconds()+1e-6 || math.Abs(web.UnobservedSeconds-s.blind.Seconds()) > 1e-6 {
		s.t.Errorf("db was up for %v s, really %v; web was unobserved for %v s, really %v", db.UptimeSeconds, realUptime, web.UnobservedSeconds, s.blind)
	}
}

// TestSimulation compares the reports of three recorders with each other and with the truth.
func TestSimulation(t *testing.T) {
	for seed := range uint64(40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := &simulation{model: newModel(), t: t, rand: rand.New(rand.NewPCG(seed, 0)), stopped: map[string][]byte{"n1": []byte("{}"), "n2": []byte("{}")}}
			s.startRecorders()
			for range 20 {
				s.waitAndRestart(4 * s.between(15*sec, 100*sec))
				s.injectFault()
			}
			s.waitAndRestart(time.Minute)
			first := s.recorders["n1"].Report(epoch, s.now, "")
			s.check(first)
			for name, r := range s.recorders {
				if got := r.Report(epoch, s.now, ""); !reflect.DeepEqual(got, first) {
					t.Errorf("%s reports\n%+v\nand n1\n%+v", name, got.Incidents, first.Incidents)
				}
			}
		})
	}
}
