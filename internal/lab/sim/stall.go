package sim

import (
	"fmt"
	"time"

	"mainstay/internal/node"
)

// drawStall picks the faults of one stall: a node stops, with its clocks or without, or the
// network drops packets for one node, one pair, one direction, or everybody.
func (c *Cluster) drawStall() []Fault {
	running := c.Running()
	at := c.rng.IntN(len(running))
	node, next := running[at].Name, running[(at+1)%len(running)].Name
	switch c.rng.IntN(6) {
	case 0:
		return []Fault{{Kind: Freeze, Node: node}}
	case 1:
		return []Fault{{Kind: Pause, Node: node}}
	case 2:
		return []Fault{{Kind: Freeze, Node: node}, {Kind: Freeze, Node: next}}
	case 3:
		return []Fault{{Kind: LinkCut, Node: node, Link: AllLinks, OneWay: c.rng.IntN(2) == 0}}
	case 4:
		return []Fault{{Kind: LinkCut, Node: node, Peer: next, Link: AllLinks, OneWay: c.rng.IntN(2) == 0}}
	}
	var all []Fault
	for _, m := range running {
		all = append(all, Fault{Kind: LinkCut, Node: m.Name, Link: AllLinks})
	}
	return all
}

// harmlessStall is the stall tolerance, unless a watchdog ends sooner. A node warns about that.
func (c *Cluster) harmlessStall() time.Duration {
	longest := c.conf.StallTolerance()
	for _, m := range c.Machines {
		if m.dog.timeout > 0 {
			longest = min(longest, node.SurvivedPause(m.dog.timeout, c.conf))
		}
	}
	return longest
}

// stall plays one stall within the tolerance, often of its full length, and describes it.
func (c *Cluster) stall() string {
	tolerance := c.harmlessStall()
	faults, length := c.drawStall(), min(tolerance, time.Duration(c.rng.Int64N(int64(tolerance*3/2))))
	for _, f := range faults {
		c.Inject(f)
	}
	c.Run(c.Now + length)
	for _, f := range faults {
		c.Repair(f)
	}
	return fmt.Sprintf("%v for %v", faults, length)
}

// checkStall checks invariant 11 on a quiet cluster: a stall within the tolerance changes no
// membership, and causes no fencing, reset, stop or demotion. It returns the violation, or "".
func (c *Cluster) checkStall() string {
	if c.conf.StallTolerance() == 0 || c.hasNodeBefore(sinceTolerance) {
		return ""
	}
	began, running := c.Now, c.Running()
	view := c.state[running[0].Name].View.Ring
	// A rule on dates or an expiring failure may move resources meanwhile.
	recheck := c.Plan().RecheckAt
	left := c.struck[Leave]
	what := "a stall is harmless: after " + c.stall()
	c.Run(c.Now + 3*time.Second)
	if fencings := c.Fencings(began); len(fencings) > 0 {
		return fmt.Sprintf("%s, %s was fenced", what, fencings[0].Target)
	}
	if c.struck[Leave] != left { // an operator's rolling restart has gone on to the next node
		return ""
	}
	for _, m := range running {
		if s := c.state[m.Name]; !m.awake() || s == nil || s.View.Ring != view {
			return fmt.Sprintf("%s, %s has left membership %s", what, m.Name, view)
		}
	}
	if changes := c.Changes(began); len(changes) > 0 && (recheck.IsZero() || recheck.After(c.planner().Wall())) {
		return fmt.Sprintf("%s, %s was %s on %s", what, changes[0].Service, changes[0].Role, changes[0].Machine)
	}
	return ""
}
