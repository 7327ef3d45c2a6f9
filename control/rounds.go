package control

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/graph"
)

// A cluster comes to rest when a plan that was carried out leaves nothing to do
// (law 8). It does not where what a plan does brings back what made it necessary:
// one plan follows another for ever, the same each time or several in turn, as when
// a rule sends a resource away from where its agent has set an attribute. So the
// control remembers what it planned since it was at rest for a while or something
// else changed than results and attributes, and does not carry out the same for
// ever: it says so, and waits for a change or until some time has passed. Failures
// that are counted are no such case: the same plan is right until
// migration-threshold is reached. Nor is a plan that is cut short by something else each
// time, as when the instances of a clone set their scores one after the other. Where the plans
// differ each time, it shows in a resource that is stopped on one node again and again.

const (
	maxRepeats = 3                // how often a plan is tried before the control waits
	maxReturns = 2 * maxRepeats   // the same if there was nothing to do for moments in between
	remembered = 4 * maxReturns   // plans; so four that follow each other in turn are noticed
	calmTime   = 10 * time.Second // without anything to do: what comes then is something new
	firstPause = time.Minute      // how long a repeated plan waits if nothing changes; doubled each time
	longPause  = 16 * time.Minute // and never longer
	named      = 6                // actions of a plan that are told to the operator
)

// round is a plan that was tried.
type round struct {
	plan [sha256.Size]byte // digest
	cut  string            // why it was aborted, "" if it was not
}

// rounds are the last plans, oldest first.
type rounds struct {
	plans []round
	stops map[string]int // "KEY on NODE" → how often that stop was carried out since the plans began
	idle  time.Duration  // since when there is nothing to do, 0: there is
	rests bool           // there was nothing to do since the first of the plans
	halt  bool           // a loop was noticed: the plans are those of the standstill since
	told  bool           // that there is no rest; until there is
	pause time.Duration  // the last wait before another try
	until time.Duration  // its end
}

// begin forgets the plans: what comes now has another cause.
func (r *rounds) begin() { r.plans, r.rests, r.stops, r.halt = r.plans[:0], false, nil, false }

// stopped counts a stop that was carried out.
func (r *rounds) stopped(key, node string) {
	if r.stops == nil {
		r.stops = map[string]int{}
	}
	r.stops[key+" on "+node]++
}

// unfinished forgets the last plan, which was given up before its end.
func (r *rounds) unfinished() { r.plans = r.plans[:max(0, len(r.plans)-1)] }

// aborted notes why the last plan was not carried to its end.
func (r *rounds) aborted(why string) {
	if len(r.plans) > 0 {
		r.plans[len(r.plans)-1].cut = why
	}
}

// tries is how often a plan was tried and ended in the same way.
func (r *rounds) tries(plan [sha256.Size]byte) int {
	most, ends := 0, map[string]int{}
	for _, p := range r.plans {
		if p.plan == plan {
			ends[p.cut]++
			most = max(most, ends[p.cut])
		}
	}
	return most
}

// todo names the actions of a graph that do something.
func todo(g *graph.Graph) []string {
	var out []string
	for _, a := range g.Work() {
		out = append(out, a.Key+" on "+a.Node)
	}
	return out
}

// calm notes that there is nothing to do; if that is not because of what was done
// just now, there is rest.
func (c *Control) calm() {
	r := &c.rounds
	if r.idle == 0 {
		r.idle = c.now.Mono
	}
	r.rests = len(r.plans) > 0
	if !r.told {
		return
	}
	if len(r.plans) > 0 || r.halt {
		c.recheckIn(calmTime)
		return
	}
	c.rest()
}

// rest ends what was said about there being none.
func (c *Control) rest() {
	if c.rounds.told {
		c.emit(Restless{})
	}
	c.rounds = rounds{}
}

// recheckIn has the control plan again so much later, if it does not do so earlier.
func (c *Control) recheckIn(d time.Duration) {
	if at := c.now.Mono + d; c.recheck == 0 || at < c.recheck {
		c.recheck = at
	}
}

// try remembers a plan that is to be tried. Of one that was carried out too often, it returns
// the actions that show this, and how often.
func (r *rounds) try(doing []string) (repeated []string, n int) {
	if worn := slices.DeleteFunc(slices.Clone(doing), func(a string) bool { return r.stops[a] < maxReturns }); len(worn) > 0 {
		return worn, maxReturns
	}
	sum := sha256.Sum256([]byte(strings.Join(doing, "\n")))
	if n = r.tries(sum); n >= maxReturns || n >= maxRepeats && !r.rests {
		return doing, n
	}
	r.plans = append(r.plans, round{plan: sum})
	if len(r.plans) > remembered {
		r.plans = slices.Delete(r.plans, 0, 1)
	}
	return nil, 0
}

// restless tells whether a plan has to wait, because it or one before it was carried out
// again and again.
func (c *Control) restless(doing []string) bool {
	r := &c.rounds
	if r.idle != 0 && c.now.Mono-r.idle >= calmTime {
		r.begin()
	}
	r.idle = 0
	if !r.halt {
		repeated, n := r.try(doing)
		if n == 0 {
			return false
		}
		c.halt(repeated, n)
	}
	c.recheckIn(r.until - c.now.Mono)
	return true
}

// halt begins a standstill, and tells the operator what was carried out n times.
func (c *Control) halt(doing []string, n int) {
	r := &c.rounds
	r.begin()
	r.halt = true
	more := ""
	if n := len(doing) - named; n > 0 {
		doing, more = doing[:named], fmt.Sprintf(" and %d more", n)
	}
	plan := strings.Join(doing, ", ") + more
	if c.now.Mono >= r.until {
		r.pause = min(max(2*r.pause, firstPause), longPause)
		r.until = c.now.Mono + r.pause
		c.emit(Note{"error", fmt.Sprintf("transition loop detected: the same actions ran %d times and were scheduled again; pausing them until the cluster state changes, or for at most %v: %s", n, r.pause, plan)})
	}
	if !r.told {
		r.told = true
		c.emit(Restless{plan})
	}
}
