package sim

import (
	"crypto/fips140"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"mainstay/heap"
)

// Growth is by how many percent the heap of a process that simulates should grow until
// garbage is collected: most of what a simulated cluster makes is packets.
const Growth = 1600

// World is everything that is simulated.
type World struct {
	Seed     uint64
	Now      time.Duration
	Machines []*Machine // in node order
	Net      Network
	Agents   Agents

	outposts     []*outpost // remote nodes, then guests in the order in which they first ran
	outpostNamed map[string]*outpost

	tasks taskList
	site  *site // nil without Options.Services

	log       bool // the story has all that daemons log
	rng       *rand.Rand
	events    events
	rank      uint64
	story     []string // what happened, for people
	broken    []Breach
	goOn      bool // a broken law does not end the run
	laws      laws
	handled   int
	struck    Struck
	setBack   bool          // a disk destroyed the only copy of the newest configuration
	destroyed []string      // changes of the operator that only a damaged disk had
	later     []func()      // what is to be looked at when the event at hand is over
	skipped   time.Duration // that wall clocks are ahead of Now, because quiet time was left out
	nets      map[socket]*Machine
	changes   []Change
	unseen    map[string]unseenStop // service → its last stop, if nobody could know of it
	// members are whom a machine's daemon has in its view.
	members  func(*Machine) []*Machine
	commands []*command
	fencing  []Fencing
	dark     []time.Duration // when the last daemon ended
	stood    time.Duration   // for how long nothing happened to anybody (SkipReboot)
	reboot   time.Duration   // from the power cut of a reboot until the machine is switched on
}

// Breach is a law that was broken.
type Breach struct {
	At   time.Duration
	Law  string // its name, such as "one owner"
	Text string
}

// String tells when and what.
func (b Breach) String() string {
	return fmt.Sprintf("at %.4f s: %s: %s", b.At.Seconds(), b.Law, b.Text)
}

// event is something that will happen at a time; equal times are ordered by rank.
type event struct {
	at   time.Duration
	rank uint64
	do   func()
}

// events are those to come, the next first.
type events = *heap.Heap[event]

func newEvents() events { return heap.New(event.before, nil) }

// before tells whether an event comes before another.
func (e event) before(o event) bool {
	if e.at != o.at {
		return e.at < o.at
	}
	return e.rank < o.rank
}

// New makes a world without machines.
func New(seed uint64) *World {
	w := &World{Seed: seed, events: newEvents(), Now: time.Second, rng: rand.New(rand.NewPCG(seed, 0x6d61696e73746179)), outpostNamed: map[string]*outpost{}, nets: map[socket]*Machine{}, unseen: map[string]unseenStop{}, struck: Struck{}, reboot: rebootTime}
	w.Net = Network{Latency: usualLatency, Jitter: 100 * time.Microsecond}
	w.Agents = newAgents()
	return w
}

// after plans something; the seed orders what falls on the same instant.
func (w *World) after(d time.Duration, do func()) {
	w.rank++
	w.events.Push(event{w.Now + d, w.rng.Uint64()&^0xffffffff | w.rank&0xffffffff, do})
}

// At plans a step of a scenario.
func (w *World) At(t time.Duration, what string, do func()) {
	w.rank++
	w.events.Push(event{t, w.rank, func() {
		w.tell("scenario: %s", what)
		do()
	}})
}

// Run lets time pass until the given instant; it stops when a law is broken,
// unless Options.GoOn says otherwise.
func (w *World) Run(until time.Duration) {
	for w.events.Len() > 0 && w.events.First().at <= until && !w.stopped() {
		e := w.events.Pop()
		w.Now = e.at
		w.handled++
		fips140.WithoutEnforcement(e.do) // the encryption of simulated links protects nothing
		w.tasks.run()
		w.check()
	}
	if !w.stopped() {
		w.Now = until
	}
}

// stopped tells whether a broken law ended the run.
func (w *World) stopped() bool { return len(w.broken) > 0 && !w.goOn }

// RunWhile lets time pass while a condition holds, until a limit; it tells
// whether the condition ended.
func (w *World) RunWhile(cond func() bool, limit time.Duration) bool {
	for cond() {
		if w.Now >= limit || w.stopped() {
			return false
		}
		w.Run(min(w.Now+50*time.Millisecond, limit))
	}
	return true
}

// tell adds a line to the story.
func (w *World) tell(format string, args ...any) {
	w.story = append(w.story, fmt.Sprintf(stampFormat, (w.Now+w.skipped).Seconds())+fmt.Sprintf(format, args...))
}

// maxBreaches bounds what a run that goes on remembers.
const maxBreaches = 1000

// breakLaw records that a law does not hold.
func (w *World) breakLaw(law, format string, args ...any) {
	b := Breach{w.Now + w.skipped, law, fmt.Sprintf(format, args...)}
	if len(w.broken) < maxBreaches {
		w.broken = append(w.broken, b)
	}
	w.tell("LAW BROKEN: %s: %s", law, b.Text)
}

// Broken lists the laws that were broken, in the order in which that was seen.
func (w *World) Broken() []Breach { return w.broken }

// Story is what happened, a line each.
func (w *World) Story() string { return strings.Join(w.story, "\n") + "\n" }

// Machine returns a machine by its node's name.
func (w *World) Machine(name string) *Machine {
	m := w.named(name)
	if m == nil {
		panic("sim: no machine " + name)
	}
	return m
}
