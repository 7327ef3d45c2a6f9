package forecast

import (
	"slices"
	"strings"

	"mainstay/graph"
	"mainstay/sched"
	"mainstay/status"
)

// Kind says what happens to an instance.
type Kind string

// The kinds of Effect.
const (
	Moves    Kind = "moves"
	Restarts Kind = "restarts" // it stops, and runs on the same node in the end
	Stops    Kind = "stops"
	Starts   Kind = "starts"
	Promoted Kind = "promoted"
	Demoted  Kind = "demoted"
	Blocked  Kind = "blocked" // an action that it needs cannot run
)

// Effect is a net result of all transitions for one instance of a primitive.
type Effect struct {
	Kind     Kind
	Resource string // the configured ID, because instance numbers change between transitions
	Top      string // the top-level resource that contains it
	From, To string // nodes; From is empty for Starts and Promoted, and To for Stops and Demoted
}

// BaseID removes the instance number from an ID such as "api:1".
func BaseID(id string) string {
	base, _, _ := strings.Cut(id, ":")
	return base
}

// Work lists the actions of all transitions.
func (o *Outcome) Work() (work []*graph.Action) {
	for _, plan := range o.Plans {
		work = append(work, plan.Graph.Work()...)
	}
	return work
}

// Summary lists the summary lines of all transitions that do something, and then those that
// remain blocked.
func (o *Outcome) Summary() (lines []sched.SummaryLine) {
	blocked := o.listBlocked()
	for _, plan := range o.Plans {
		for _, l := range plan.Summary {
			marked := l
			marked.Blocked = true
			if !l.Leave && !l.Blocked && !slices.Contains(blocked, marked) {
				lines = append(lines, l)
			}
		}
	}
	return append(lines, blocked...)
}

// listBlocked returns what the scheduler still wants in the end. It does not mark all that cannot
// run, such as a stop that waits for an unmanaged resource.
func (o *Outcome) listBlocked() (lines []sched.SummaryLine) {
	isIdle := len(o.idle.Graph.Work()) == 0
	for _, l := range o.idle.Summary {
		if l.Blocked || isIdle && !l.Leave {
			l.Blocked = true
			lines = append(lines, l)
		}
	}
	return lines
}

// placement is where the instances of a primitive are. Index 0 is before the changes, 1 afterwards.
type placement struct {
	id, top          string
	active, promoted [2][]string
	stopped          []string
}

// Effects lists what changes, in the order of the configuration. Blocked actions come last.
func (o *Outcome) Effects() (effects []Effect) {
	var order []*placement
	byID := map[string]*placement{}
	for when, c := range []*status.Cluster{o.before, o.Status} {
		visitPrimitives(c, func(top, r *status.Resource) {
			p := byID[r.BaseID]
			if p == nil {
				p = &placement{id: r.BaseID, top: top.ID}
				byID[p.id], order = p, append(order, p)
			}
			for _, at := range r.Places {
				p.active[when] = append(p.active[when], at.Node)
				if at.Role == status.Promoted {
					p.promoted[when] = append(p.promoted[when], at.Node)
				}
			}
		})
	}
	for _, a := range o.Work() {
		if a.Task != "stop" || a.Rsc == nil {
			continue
		}
		if p := byID[BaseID(a.Rsc.ID)]; p != nil {
			p.stopped = append(p.stopped, a.Node)
		}
	}
	for _, p := range order {
		effects = append(effects, p.listEffects()...)
	}
	for _, l := range o.listBlocked() {
		if p := byID[BaseID(l.Resource)]; p != nil {
			effects = append(effects, Effect{Blocked, p.id, p.top, l.From, l.To})
		}
	}
	return effects
}

func (p *placement) listEffects() (effects []Effect) {
	add := func(kind Kind, from, to string) { effects = append(effects, Effect{kind, p.id, p.top, from, to}) }
	for _, node := range subtract(p.promoted[0], p.promoted[1]) {
		add(Demoted, node, "")
	}
	left, entered := subtract(p.active[0], p.active[1]), subtract(p.active[1], p.active[0])
	for _, node := range left {
		if len(entered) == 0 {
			add(Stops, node, "")
			continue
		}
		add(Moves, node, entered[0])
		entered = entered[1:]
	}
	for _, node := range entered {
		add(Starts, "", node)
	}
	restarted := subtract(p.stopped, left)
	for _, node := range subtract(p.active[0], left) {
		if slices.Contains(restarted, node) {
			add(Restarts, node, node)
		}
	}
	for _, node := range subtract(p.promoted[1], p.promoted[0]) {
		add(Promoted, "", node)
	}
	return effects
}

// subtract removes one occurrence for each element of b, because a node can run several instances.
func subtract(a, b []string) []string {
	rest := slices.Clone(a)
	for _, node := range b {
		if i := slices.Index(rest, node); i >= 0 {
			rest = slices.Delete(rest, i, i+1)
		}
	}
	return rest
}

func visitPrimitives(c *status.Cluster, visit func(top, r *status.Resource)) {
	var walk func(top, r *status.Resource)
	walk = func(top, r *status.Resource) {
		if r.Kind == status.Primitive {
			visit(top, r)
		}
		for _, child := range r.Children {
			walk(top, child)
		}
	}
	for _, top := range c.Resources {
		walk(top, top)
	}
}

// Down lists the top-level resources of which a part is in service before the changes, and not in
// the end. Of an anonymous clone or a bundle, one instance and one promoted instance are enough.
func (o *Outcome) Down() (ids []string) {
	remaining := map[duty]bool{}
	for _, d := range listDuties(o.Status) {
		remaining[d] = true
	}
	for _, d := range listDuties(o.before) {
		if !remaining[d] {
			ids = append(ids, d.top)
		}
	}
	return slices.Compact(ids)
}

// duty is something that at least one instance must do for a top-level resource to be in service.
type duty struct {
	top, part string
	promoted  bool
}

// listDuties lists the duties that are fulfilled.
func listDuties(c *status.Cluster) (duties []duty) {
	visitServing(c, func(top, r *status.Resource, at status.Place) {
		part := r.BaseID
		if at.Role == status.Promoted {
			duties = append(duties, duty{top.ID, part, true})
		}
		if top.Kind == status.Bundle {
			part = string(r.Part)
		} else if top.Unique {
			part = r.ID
		}
		duties = append(duties, duty{top.ID, part, false})
	})
	return duties
}

// visitServing visits the active instances, except those that have failed or whose node is lost.
func visitServing(c *status.Cluster, visit func(top, r *status.Resource, at status.Place)) {
	lost := map[string]bool{}
	for _, n := range c.Nodes {
		lost[n.Name] = n.Unclean && !n.Online
	}
	visitPrimitives(c, func(top, r *status.Resource) {
		for _, at := range r.Places {
			if !lost[at.Node] && (!r.Failed || r.FailIgnored) {
				visit(top, r, at)
			}
		}
	})
}
