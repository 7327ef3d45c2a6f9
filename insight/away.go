package insight

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"mainstay/graph"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// span is when an action begins and ends, from the beginning of its graph.
type span struct{ from, to time.Duration }

// deed is a task of a resource on a node.
type deed struct{ rsc, node, task string }

// course is how a graph runs if nothing fails: each action begins when all that it waits
// for has ended. An action that never begins has no span.
func (p *Pace) course(g *graph.Graph) map[deed]span {
	last := 0
	for _, a := range g.Actions {
		last = max(last, a.ID)
	}
	waits, behind := make([]int, last+1), make([][]*graph.Action, last+1)
	var ready []*graph.Action
	for _, a := range g.Actions {
		waits[a.ID] = len(a.Inputs)
		for _, in := range a.Inputs {
			if in <= last { // what never begins may have a higher number
				behind[in] = append(behind[in], a)
			}
		}
		if len(a.Inputs) == 0 {
			ready = append(ready, a)
		}
	}
	out, begins := map[deed]span{}, make([]time.Duration, last+1)
	for len(ready) > 0 {
		a := ready[0]
		ready = ready[1:]
		s := span{begins[a.ID], begins[a.ID] + p.action(a)}
		if a.Rsc != nil {
			out[deed{plainID(a.Rsc.ID), a.Node, a.Task}] = s
		}
		for _, next := range behind[a.ID] {
			begins[next.ID] = max(begins[next.ID], s.to)
			if waits[next.ID]--; waits[next.ID] == 0 {
				ready = append(ready, next)
			}
		}
	}
	return out
}

// length is how long a graph takes; what is watched from then on does not count.
func length(course map[deed]span) time.Duration {
	last := time.Duration(0)
	for d, s := range course { //order: the latest is sought
		if d.task != "monitor" {
			last = max(last, s.to)
		}
	}
	return last
}

// action is how long an action takes.
func (p *Pace) action(a *graph.Action) time.Duration {
	switch {
	case a.Kind == graph.Resource && a.Rsc != nil:
		took, _ := p.of(a.Rsc.ID, a.Rsc.Type, a.Task)
		return took
	case a.Kind == graph.Cluster && a.Task == "stonith":
		took, _ := p.fencing()
		return took
	}
	return 0
}

// service is what users notice when it is away: a primitive, or a clone as a whole.
type service struct {
	id       string
	promoted bool // what counts is its promoted role
	disabled bool // somebody wants it stopped
	removed  bool // it is no longer configured
	device   bool // it is a fence device, and serves nobody
	parts    []string
	sites    map[string]*site
	why      string // it does not come back
}

// site is what becomes of a service on one node.
type site struct {
	was, stops, will bool
	off, on          time.Duration // when it ends there, and when it is there
	start            time.Duration // how long its last start there takes
}

func (s *service) at(node string) *site {
	if s.sites[node] == nil {
		s.sites[node] = &site{}
	}
	return s.sites[node]
}

// counts tells whether a role serves anybody.
func (s *service) counts(role status.Role) bool {
	return role != status.Stopped && role != "" && (!s.promoted || role == status.Promoted)
}

// services are those of a status, by the ids of their primitives.
func services(list []*status.Resource) (order []*service, of map[string]*service) {
	of = make(map[string]*service, len(list))
	var walk func(list []*status.Resource, clone *service)
	walk = func(list []*status.Resource, clone *service) {
		for _, r := range list {
			s := clone
			if s == nil && r.Kind != status.Group {
				s = &service{id: r.BaseID, promoted: r.Promotable && promoted(r), sites: map[string]*site{}}
				order = append(order, s)
			}
			if r.Kind == status.Primitive {
				s.device = strings.HasPrefix(r.Agent, "stonith:")
				if of[r.BaseID] = s; !slices.Contains(s.parts, r.BaseID) {
					s.parts = append(s.parts, r.BaseID)
				}
				for _, p := range r.Places {
					if s.counts(p.Role) {
						s.at(p.Node).was = true
					}
				}
			}
			walk(r.Children, s)
		}
	}
	walk(list, nil)
	return order, of
}

// Outages tells how long each service is away while plans are carried out, one after the
// other, longest first; before is where services ran. If the first plan answers a node's
// death, dead names the node: what ran there is away from the beginning, and the plan begins
// when the death is noticed.
func (p *Pace) Outages(before *status.Cluster, dead string, plans ...*sched.Result) []ops.Outage {
	late := time.Duration(0)
	if dead != "" {
		late = p.Detection
	}
	order, of := services(before.Resources)
	fenced, timelines := false, p.beginTimelines(before, order)
	for _, r := range plans {
		course := p.course(r.Graph)
		for _, s := range order {
			s.ends(course, dead, late)
		}
		for _, l := range r.Summary {
			fenced = fenced || l.Verb == "Fence"
			if s := of[plainID(l.Resource)]; s != nil {
				s.begins(l, course, late)
			}
		}
		for _, t := range timelines {
			t.follow(course, r.Status.Nodes, late)
		}
		late += length(course)
		byID := indexResources(r.Status.Resources)
		for _, s := range order { // the last one tells what is wanted in the end
			now := byID[s.id]
			s.removed = now == nil || now.Orphan
			s.disabled = !s.removed && now.Disabled
		}
	}
	_, cutBefore := p.fencing()
	out := []ops.Outage{}
	for _, s := range order {
		o, away := s.outage()
		if !away || s.device {
			continue
		}
		if !o.ForGood && !p.ran(s) {
			o.Assumed = append(o.Assumed, "start of "+s.id)
		}
		if !o.ForGood && fenced && !cutBefore {
			o.Assumed = append(o.Assumed, "fencing")
		}
		o.Measured = !o.ForGood && len(o.Assumed) == 0
		if !o.ForGood {
			p.splitPhases(&o, s.downSince(), dead != "", fenced)
		}
		out = append(out, o)
	}
	for _, t := range timelines {
		out = t.addTo(out)
	}
	slices.SortStableFunc(out, func(a, b ops.Outage) int {
		switch {
		case a.ForGood && !b.ForGood:
			return -1
		case b.ForGood && !a.ForGood:
			return 1
		}
		return cmp.Compare(b.Seconds, a.Seconds)
	})
	return out
}

// Past tells for how long services were away when the cluster dealt with a state: what ran on
// a node that was lost then, and what had to be moved or started anew.
func (p *Pace) Past(in sched.Input) []ops.Outage {
	r, dead := sched.Schedule(in), ""
	for _, n := range r.Status.Nodes {
		if n.Unclean && !n.Online {
			dead = n.Name
		}
	}
	return p.Outages(r.Status, dead, r)
}

// splitPhases divides the part of an outage before the resource's own start. After a node failure,
// detection and fencing count only as far as the resource, which went down at from, was down
// during them. The rest is the wait for other stops and starts.
func (p *Pace) splitPhases(o *ops.Outage, from time.Duration, died, fenced bool) {
	rest, before := o.Seconds-o.Phases[0].Seconds, []ops.Phase{}
	add := func(name string, seconds float64) {
		if seconds = min(seconds, rest); seconds >= 0.01 {
			before = append(before, ops.Phase{Name: name, Seconds: math.Round(seconds*100) / 100})
			rest -= seconds
		}
	}
	if died {
		add("detection", (p.Detection - from).Seconds())
	}
	if died && fenced {
		took, _ := p.fencing()
		add("fencing", min(took, p.Detection+took-from).Seconds())
	}
	add("stop", rest)
	o.Phases = append(before, o.Phases...)
}

// ran tells whether it was recorded how long all of a service takes to start.
func (p *Pace) ran(s *service) bool {
	return !slices.ContainsFunc(s.parts, func(id string) bool { return p.recorded[id]["start"] == 0 })
}

// ends finds out where the service ends, and when.
func (s *service) ends(course map[deed]span, dead string, late time.Duration) {
	tasks := []string{"stop"}
	if s.promoted {
		tasks = []string{"demote", "stop"}
	}
	for node, at := range s.sites { //order: each by itself
		if at.was && node == dead {
			at.stops = true
			continue
		}
		for _, part := range s.parts {
			if _, moves := course[deed{part, node, "migrate_to"}]; moves {
				continue // it runs all the time
			}
			for _, task := range tasks {
				x, ok := course[deed{part, node, task}]
				if ok { // this undoes a start by an earlier transition
					at.will = false
				}
				if ok && at.was && (!at.stops || x.from+late < at.off) {
					at.stops, at.off = true, x.from+late
				}
			}
		}
	}
}

// begins takes over where a line of the plan has the service, and when.
func (s *service) begins(l sched.SummaryLine, course map[deed]span, late time.Duration) {
	if l.Leave && l.To != "" { // most lines of a large plan
		return
	}
	a := planned(l)
	if a.To == "" {
		s.why = a.Reason
		return
	}
	task := "start"
	if s.promoted {
		task = "promote"
	}
	x, starts := course[deed{plainID(l.Resource), a.To, task}]
	if !starts && l.FromRole == status.Promoted && l.From == l.To { // a restarted instance is promoted by the next transition
		x, starts = course[deed{plainID(l.Resource), a.To, "start"}]
	}
	if !s.counts(l.ToRole) || l.Blocked || !starts {
		return
	}
	at := s.at(a.To)
	if at.will = true; x.to+late > at.on {
		at.on, at.start = x.to+late, x.to-x.from
	}
}

// downSince is when the service ended on the last of its nodes.
func (s *service) downSince() (off time.Duration) {
	for _, at := range s.sites { //order: the latest is sought
		if at.was {
			off = max(off, at.off)
		}
	}
	return off
}

// outage is from when the service ended on the last node until it is there on the first.
func (s *service) outage() (ops.Outage, bool) {
	out, was, back := ops.Outage{Service: s.id, Assumed: []string{}, Phases: []ops.Phase{}}, false, false
	off, on, start := s.downSince(), time.Duration(0), time.Duration(0)
	for _, at := range s.sites { //order: the last and the first are sought
		if at.was && !at.stops {
			return out, false // it goes on there
		}
		if at.was {
			was = true
		}
		if at.will && (!back || at.on < on) {
			back, on, start = true, at.on, at.start
		}
	}
	if back {
		out.Seconds = inSeconds(on - off)
		out.Phases = append(out.Phases, ops.Phase{Name: "start", Seconds: inSeconds(start)})
		return out, was && on > off
	}
	out.ForGood, out.Why = true, s.why
	switch {
	case s.removed:
		out.Why = "it is removed from the configuration"
	case s.disabled:
		out.Why = "it is disabled (target-role=Stopped)"
	case s.promoted:
		out.Why = "no other instance can be promoted"
	case s.why == "":
		out.Why = "no node is eligible to run it"
	}
	return out, was
}

// inSeconds rounds a time to what can be foretold of it.
func inSeconds(d time.Duration) float64 {
	unit := 10 * time.Millisecond
	if d >= time.Second {
		unit = 100 * time.Millisecond
	}
	return d.Round(unit).Seconds()
}
