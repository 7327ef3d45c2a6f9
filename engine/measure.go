package engine

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/control"
	"mainstay/fence"
	"mainstay/graph"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/transit"
)

// measures are taken when something happens, so they cost a node nothing that idles.
type measures struct {
	ops.Measured                          // published states share its slices, so they are replaced and not changed
	asked        map[string]time.Duration // node → when its fencing was asked for
	losses       []loss                   // that are being dealt with
}

// loss is a failover under way; times that are not reached yet are 0.
type loss struct {
	node                            string
	wall                            time.Time
	heard, seen, plan, off, started time.Duration
	rested                          time.Duration // when a plan for it ended with something left to do
	defied                          bool          // a fencing failed
}

// awaitsFencing reports whether fencing has failed and not succeeded since.
func (l loss) awaitsFencing() bool { return l.defied && l.off == 0 }

// settledAfter is how long a view with quorum needs at most to begin with a failover.
const settledAfter = 10 * time.Second

// settle forgets, at the end of a view, the losses that its coordinator has dealt with: the
// next one may be this node, and would take them for its own.
func (m *measures) settle(now Time, quorate bool) {
	m.losses = slices.DeleteFunc(m.losses, func(l loss) bool {
		_, fencing := m.asked[l.node]
		return quorate && !fencing && (l.off != 0 || !l.defied) && now.Mono-l.seen > settledAfter
	})
}

// lose begins the failover of nodes that a new view lacks and that did not say goodbye;
// one that has returned needs none any more.
func (m *measures) lose(now Time, x ring.Install, nameOf func(member.NodeID) string, silentSince func(member.NodeID) (time.Duration, bool)) {
	for _, id := range x.View.Members {
		m.losses = slices.DeleteFunc(m.losses, func(l loss) bool { return l.node == nameOf(id) })
	}
	for _, id := range x.Left {
		if x.View.Has(id) || slices.Contains(x.Goodbye, id) {
			continue
		}
		heard, known := silentSince(id)
		if !known {
			heard = now.Mono
		}
		m.losses = append(m.losses, loss{node: nameOf(id), wall: now.Wall.Add(heard - now.Mono), heard: heard, seen: now.Mono})
	}
}

// plan ends the decision about the nodes that a plan is the answer to. If nothing had to be
// done about a loss, the next plan is about something else.
func (m *measures) plan(now Time, x control.Planned) {
	m.Plans.Add(x.Took)
	m.losses = slices.DeleteFunc(m.losses, func(l loss) bool {
		return l.plan == 0 && x.Trigger != control.MembershipChanged && !fences(x.Result.Graph, l.node)
	})
	m.losses = slices.DeleteFunc(m.losses, func(l loss) bool {
		over := !l.awaitsFencing() && l.rested != 0 && now.Mono-l.rested > settledAfter && !fences(x.Result.Graph, l.node)
		if over { // what was left to do then could not be done
			m.keep(l)
		}
		return over
	})
	for i := range m.losses {
		if l := &m.losses[i]; l.plan == 0 {
			l.plan = now.Mono + x.Took
		}
	}
}

func fences(g *graph.Graph, node string) bool {
	return slices.ContainsFunc(g.Actions, func(a *graph.Action) bool { return a.Task == "stonith" && a.Node == node })
}

// ask notes that a fencing begins.
func (m *measures) ask(now Time, node string) {
	if m.asked == nil {
		m.asked = map[string]time.Duration{}
	}
	if _, pending := m.asked[node]; !pending {
		m.asked[node] = now.Mono
	}
}

// withdraw forgets fencings that nobody waits for any more.
func (m *measures) withdraw(history []fence.Event) {
	maps.DeleteFunc(m.asked, func(node string, _ time.Duration) bool {
		return !slices.ContainsFunc(history, func(x fence.Event) bool { return x.Target == node && x.State == "pending" })
	})
}

// fenced notes how a fencing ended.
func (m *measures) fenced(now Time, x fence.Outcome) {
	asked, known := m.asked[x.Target]
	delete(m.asked, x.Target)
	if x.Action == "on" {
		return
	}
	for i := range m.losses { // an operator's confirmation needs no request
		if l := &m.losses[i]; l.node == x.Target && x.OK {
			l.off, l.rested = now.Mono, 0
		} else if l.node == x.Target && known {
			l.defied = true
		}
	}
	if !known {
		return
	}
	at, found := slices.BinarySearchFunc(m.Fencings, x.Target, func(f ops.FencingTimes, node string) int { return strings.Compare(f.Node, node) })
	m.Fencings = slices.Clone(m.Fencings)
	if !found {
		m.Fencings = slices.Insert(m.Fencings, at, ops.FencingTimes{Node: x.Target})
	}
	if !x.OK {
		m.Fencings[at].Failed.Add(now.Mono - asked)
	} else {
		m.Fencings[at].Worked.Add(now.Mono - asked)
	}
}

// recorded notes when services started while a node is replaced.
func (m *measures) recorded(now Time, list []replica.Record) {
	if len(m.losses) == 0 {
		return
	}
	for _, r := range list {
		if strings.Contains(r.Op, `operation="start"`) || strings.Contains(r.Op, `operation="promote"`) {
			for i := range m.losses {
				m.losses[i].started = now.Mono
			}
		}
	}
}

// finish ends the failovers whose plan was carried out as a whole.
func (m *measures) finish(now Time, x control.Ended) {
	if x.Outcome != transit.Complete {
		for i := range m.losses {
			m.losses[i].rested = now.Mono
		}
		return
	}
	rest := m.losses[:0]
	for _, l := range m.losses {
		if l.plan == 0 || l.awaitsFencing() {
			rest = append(rest, l)
			continue
		}
		m.keep(l)
	}
	m.losses = rest
}

func (m *measures) keep(l loss) {
	f := ops.Failover{Node: l.node, Lost: l.wall, Count: 1, Detection: l.seen - l.heard, Decision: max(0, l.plan-l.seen)}
	ready := l.plan
	if l.off != 0 {
		f.Fencing = max(0, l.off-l.plan)
		ready = max(l.off, l.plan)
	}
	f.Start = max(0, l.started-ready)
	at, found := slices.BinarySearchFunc(m.Failovers, l.node, func(f ops.Failover, node string) int { return cmp.Compare(f.Node, node) })
	m.Failovers = slices.Clone(m.Failovers)
	if !found {
		m.Failovers = slices.Insert(m.Failovers, at, f)
		return
	}
	f.Count += m.Failovers[at].Count
	m.Failovers[at] = f
}

// measured is what was measured so far.
func (e *Engine) measured() ops.Measured {
	out := e.measures.Measured
	if r, ok := e.ring.(builtInRing); ok {
		out.TokenLosses = r.Stats().TokenLosses
	}
	return out
}
