package sched

import (
	"slices"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/sched/show"
	"mainstay/sched/state"
	"mainstay/status"
)

// Islands. Top-level resources that no constraint ties together, directly or
// through others, do not ask about each other: each such set is an island. What
// islands share is little: the nodes (whether they are up, their attributes, how
// many resources they have got so far) and their fencing. So, once a plan was made,
// an island sleeps in the next if
//
//   - nothing in its histories had failed, was under way or depends on the time
//     (island_keep.go);
//   - the configuration, the nodes and its records are the same, or say the same
//     (island_wake.go);
//   - the nodes have as many resources as then when its turn to be placed comes.
//
// The phases then run for the others alone. A sleeping resource takes its turn by what
// is remembered of it: how many resources it gives to which node, its lines of the
// summary, its part of the status, its actions (island_graph.go). If what was presumed
// turns out otherwise, as when another node must be fenced, the plan is void, and all
// of it is made anew.
//
// Only plain worlds are remembered: no rules, no remote or guest nodes, no
// unfencing, no capacities (traceable).

// islands is the tour of a plan that is to be remembered or, if partial is set,
// follows one that was.
type islands struct {
	p       *planner
	t       *trace
	partial bool // some islands sleep
	spoilt  bool // nothing of this plan is to be remembered; if it is partial, it is void

	drift    []int                      // by node.idx: resources more than in the plan before, so far
	waking   map[string][]*state.Record // by node id: the records that do not sleep
	fencings []*graph.Action            // the end of this plan's graph
}

// trace is what is remembered of a plan for the next.
type trace struct {
	conf, tickets    *cib.Elem
	quorum, panicked string // attributes of the document
	dc               string
	haveFencing      bool

	states []stateTrace // in the order of the document
	facts  []nodeFacts  // by node.idx
	turns  []turn       // in the order of planner.top
	at     map[*cib.Elem]int
	owner  map[string]int // the turn of the resource to which records of a name belong
	cons   []consTrace    // in the order of the document
	awake  []bool         // by island

	fencingIDs []int // in the order of the agenda
	nodeLines  []report.SummaryLine
}

// turn is what is remembered of a top-level resource.
type turn struct {
	r       *model.Resource // nil while it sleeps
	island  int
	stirred bool // it must not sleep in the next plan
	actions []*graph.Action
	lastID  int         // none of them has a higher number
	load    []nodeCount // what it adds to the nodes' numbers of resources
	runs    []nodeCount // what is active
	lines   []report.SummaryLine
	shown   *status.Resource

	prio0                        int
	instances, disabled, blocked int
}

type nodeCount struct{ node, n int }

// consTrace is what is remembered of a constraint.
type consTrace struct {
	about []int        // the turns of what it names
	all   bool         // it is about whatever fits a pattern
	bans  []status.Ban // what it forbids
}

// stateTrace is a node_state as it was.
type stateTrace struct {
	elem    *cib.Elem
	records []*state.Record
	waking  []*state.Record // its memory serves each plan
}

// nodeFacts are what matters of a node once its status was read.
type nodeFacts struct {
	online, unclean, pending, standby, standbyOnFail, maintenance, shutdown, read, fencingPending, historyLost bool
}

func factsOf(n *model.Node) nodeFacts {
	return nodeFacts{n.Online, n.Unclean, n.Pending, n.Standby, n.StandbyOnFail, n.Maintenance, n.Shutdown, n.Unpacked, n.FencingPending, n.HistoryLost}
}

func (t *trace) consAsleep(i int) bool {
	c := &t.cons[i]
	return !c.all && (len(c.about) == 0 || t.turns[c.about[0]].r == nil)
}

// isAwake tells whether the resource of an element is to be planned.
func (t *trace) isAwake(e *cib.Elem) bool {
	i, ok := t.at[e]
	return !ok || t.awake[t.turns[i].island]
}

// stir keeps a resource's island from sleeping in the next plan.
func (i *islands) stir(r *model.Resource) {
	if r == nil || r.Uber(true).Turn == 0 {
		i.spoilt = true
		return
	}
	i.t.turns[r.Uber(true).Turn-1].stirred = true
}

// place implements tour.
func (i *islands) place(put func(*model.Resource)) {
	nodes := i.p.Nodes
	before := make([]int, len(nodes))
	for j := range i.t.turns {
		k := &i.t.turns[j]
		if k.r == nil {
			for _, d := range i.drift {
				i.spoilt = i.spoilt || d != 0 // it might go elsewhere now
			}
			for _, c := range k.load {
				nodes[c.node].Load += c.n
			}
			continue
		}
		for x, n := range nodes {
			before[x] = n.Load
		}
		put(k.r)
		old := k.load
		k.load = nil
		for x, n := range nodes {
			if d := n.Load - before[x]; d != 0 {
				k.load = append(k.load, nodeCount{x, d})
				i.drift[x] += d
			}
		}
		for _, c := range old {
			i.drift[c.node] -= c.n
		}
	}
}

// constraints implements tour.
func (i *islands) constraints(read func(*cib.Elem)) {
	t, p := i.t, i.p
	for k, e := range p.Conf.Child("constraints").Kids() {
		c := &t.cons[k]
		if i.partial && t.consAsleep(k) {
			continue
		}
		bans := len(p.binder.Bans)
		read(e)
		*c = consTrace{all: p.binder.About.Pattern, bans: slices.Clone(p.binder.Bans[bans:])}
		i.spoilt = i.spoilt || p.binder.About.Unsure
		for _, r := range p.binder.About.Named {
			if at := r.Uber(true).Turn - 1; at < 0 {
				i.spoilt = true
			} else if len(c.about) == 0 || c.about[len(c.about)-1] != at {
				c.about = append(c.about, at)
			}
		}
	}
}

// bans implements tour.
func (i *islands) bans() []status.Ban {
	var out []status.Ban
	for k := range i.t.cons {
		out = append(out, i.t.cons[k].bans...)
	}
	return out
}

// status implements tour.
func (i *islands) status(c *status.Cluster) {
	t := i.t
	order := make([]*turn, len(t.turns))
	for j := range t.turns {
		k := &t.turns[j]
		order[j] = k
		if k.r != nil {
			k.note(i.p)
		} else {
			for _, x := range k.runs {
				c.Nodes[x.node].Running += x.n
			}
		}
		c.Instances, c.Disabled, c.Blocked = c.Instances+k.instances, c.Disabled+k.disabled, c.Blocked+k.blocked
	}
	slices.SortStableFunc(order, func(a, b *turn) int { return b.prio0 - a.prio0 })
	for _, k := range order {
		c.Resources = append(c.Resources, k.shown)
	}
}

// note writes down a resource's part of the status.
func (k *turn) note(p *planner) {
	k.shown, k.prio0, k.runs = p.display.RscStatus(k.r), k.r.Prio0, nil
	k.instances, k.disabled, k.blocked = 0, 0, 0
	running := map[int]int{}
	for _, x := range k.r.Prims(nil) {
		for _, n := range x.RunningOn {
			running[n.Idx]++
		}
		show.CountInstance(x, &k.instances, &k.disabled, &k.blocked)
	}
	for i := range p.Nodes {
		if running[i] > 0 {
			k.runs = append(k.runs, nodeCount{i, running[i]})
		}
	}
}

// summary implements tour.
func (i *islands) summary(out []report.SummaryLine) []report.SummaryLine {
	n := 0
	for j := range i.t.turns {
		k := &i.t.turns[j]
		if k.r != nil {
			k.lines = i.p.display.Summarize(k.r, nil)
		}
		n += len(k.lines)
	}
	out = slices.Grow(out, n)
	for j := range i.t.turns {
		out = append(out, i.t.turns[j].lines...)
	}
	return out
}

// holds tells whether a trace is of the same configuration and cluster.
func (t *trace) holds(in Input) bool {
	root := in.CIB
	if t.conf != root.Child("configuration") || in.Unproven || !plain(in.Options) || t.quorum != root.Get("have-quorum") ||
		t.panicked != root.Get("no-quorum-panic") || t.dc != root.Get("dc-uuid") || t.tickets != root.Path("status", "tickets") {
		return false
	}
	return true
}

// plain tells whether nothing but the plan is asked for.
func plain(o report.Options) bool {
	o.TransitionID = 0
	return o == report.Options{}
}
