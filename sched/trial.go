package sched

import (
	"slices"

	"mainstay/sched/model"
)

// move-after-failures and retry-start-after must never make things worse, whatever the constraints
// are. Scores cannot promise that. So the plan is first made without them, and each adjustment
// that they suggest is kept only if a trial plan shows that it works and harms nothing.

// maxTrials bounds the trial plans for each of the two options.
const maxTrials = 32

// spot is a configured primitive on a node.
type spot struct{ resource, node string }

// adjustments distinguish a trial from the original plan.
type adjustments struct {
	avoided  []spot
	forgiven []spot // planned as if their failures were cleared
	cleared  []spot // their failures are cleared for the next transition
}

// suggestions are the adjustments that are worth a trial.
type suggestions struct {
	leave   []spot   // the plan would start a resource where it keeps failing
	shun    []spot   // other nodes on which resources keep failing
	retries [][]spot // for each stopped resource, in order of preference
}

func (s suggestions) isEmpty() bool { return len(s.leave)+len(s.retries) == 0 }

// suggest examines a finished plan, and adds to its result when to do so again.
func (p *planner) suggest(res *Result) (s suggestions) {
	failing := slices.DeleteFunc(slices.Clone(p.Nodes), func(n *model.Node) bool { return !n.HasFailures })
	if len(failing) == 0 || !p.Quorate && p.Options.NoQuorum == "freeze" {
		return s
	}
	p.eachPrimitive(func(r *model.Resource) {
		clone := r.CloneAround()
		if !r.Managed || r.FailureIgnored || r.RemoteNode != nil || r.Bundled() ||
			clone != nil && (clone.Promotable || clone.Unique) {
			return
		}
		p.suggestMove(&s, r, failing)
		p.suggestRetry(&s, r, failing)
	})
	res.RecheckAt = p.Recheck
	return s
}

func (p *planner) eachPrimitive(do func(*model.Resource)) {
	p.eachTop(func(top *model.Resource) {
		top.Each(func(r *model.Resource) {
			if r.Kind == model.Primitive {
				do(r)
			}
		})
	})
}

// revise returns the plan with those suggestions that pass their trials.
func (p *planner) revise(original *Result, s suggestions) *Result {
	if s.isEmpty() {
		return original
	}
	var kept adjustments
	before := p.endState()
	if moves := p.tryMoves(before, s); len(moves) > 0 {
		kept.avoided = slices.Concat(s.shun, moves)
		_, before = p.replan(kept)
	}
	kept.cleared = p.tryRetries(before, kept.avoided, s.retries)
	if len(kept.avoided)+len(kept.cleared) == 0 {
		return original
	}
	res, _ := p.replan(kept)
	res.RecheckAt = original.RecheckAt
	return res
}

func (p *planner) replan(a adjustments) (*Result, endState) {
	trial := newPlan(p.in, p.memory, new(model.Scratch))
	trial.adjusted = a
	trial.unpack()
	res := trial.finish()
	return res, trial.endState()
}

// eachSpot visits all instances of the primitives that the spots name.
func (p *planner) eachSpot(spots []spot, do func(*model.Resource, *model.Node)) {
	if len(spots) == 0 {
		return
	}
	nodes := map[string][]*model.Node{}
	for _, s := range spots {
		nodes[s.resource] = append(nodes[s.resource], p.NodeByName(s.node))
	}
	p.eachPrimitive(func(r *model.Resource) {
		for _, n := range nodes[r.Elem.ID()] {
			do(r, n)
		}
	})
}

// endState is the state after a plan.
type endState struct {
	active   map[spot]bool
	single   map[string]bool // active primitives outside of clones
	promoted map[spot]bool
	stops    map[string]int // and demotions, by primitive
}

func (p *planner) endState() endState {
	o := endState{active: map[spot]bool{}, single: map[string]bool{}, promoted: map[spot]bool{},
		stops: map[string]int{}}
	p.eachPrimitive(func(r *model.Resource) {
		blocked := false
		for _, a := range r.Acts.All {
			blocked = blocked || a.Task == "start" && !a.Runnable && (!a.Optional || len(r.RunningOn) == 0)
			if (a.Task == "stop" || a.Task == "demote") && !a.Optional {
				o.stops[r.Elem.ID()]++
			}
		}
		if r.AssignedTo == nil || blocked {
			return
		}
		at := spot{r.Elem.ID(), r.AssignedTo.Name}
		o.active[at], o.single[at.resource] = true, r.CloneAround() == nil
		if r.NextRole == model.RolePromoted {
			o.promoted[at] = true
		}
	})
	return o
}

// preserves reports whether everything that was active still is, with the same promoted instances.
// The scheduler cannot tell whether another replica is current.
func (o endState) preserves(before endState) bool {
	for at := range before.active { //order: all must pass
		if !o.active[at] && !o.single[at.resource] || o.promoted[at] != before.promoted[at] {
			return false
		}
	}
	return len(o.promoted) == len(before.promoted)
}

// sieve collects candidates that pass a trial together. It halves a batch that fails.
type sieve struct {
	passes func([]spot) bool
	kept   []spot
	trials int
}

func (s *sieve) add(batch []spot) {
	if len(batch) == 0 || s.trials == maxTrials {
		return
	}
	s.trials++
	if all := slices.Concat(s.kept, batch); s.passes(all) {
		s.kept = all
	} else if half := len(batch) / 2; half > 0 {
		s.add(batch[:half])
		s.add(batch[half:])
	}
}
