package chaos

import (
	"fmt"
	"slices"
	"time"
)

const (
	// replicationLag bounds how far a connected asynchronous replica is behind.
	replicationLag = 3 * time.Second
	// maxFencings allows for the loss of a node and the three fencings that end a loop.
	maxFencings = 4
)

// Judge returns the violations in a round. Each begins with the name of its rule.
func (r *Record) Judge() []string {
	return slices.Concat(r.judgeOwners(), r.judgeWrites(), r.judgeFencings(), r.judgeClaims())
}

func (r *Record) judgeOwners() (violations []string) {
	reported := map[string]bool{}
	for _, s := range r.Samples {
		for _, id := range r.FindDoubles(s) {
			if !reported[id] && !r.wasStartedByHand(id, s.At) {
				reported[id] = true
				violations = append(violations,
					fmt.Sprintf("two owners: %s is active on %v at %s", id, s.Locate(id), s.At.Format(clock)))
			}
		}
	}
	return violations
}

// wasStartedByHand excuses a second instance until the command that started it reports success.
func (r *Record) wasStartedByHand(resource string, at time.Time) bool {
	return slices.ContainsFunc(r.Actions, func(a Action) bool {
		return a.Tags.Get("starts") == resource && at.After(a.Begin) && (a.Code != 0 || at.Before(a.End))
	})
}

// IsLost reports whether the database lacks a write that it has acknowledged.
func (r *Record) IsLost(w Write) bool { return r.Stored != nil && w.Acknowledged && !r.Stored[w.ID] }

func (r *Record) judgeWrites() []string {
	lost := slices.DeleteFunc(slices.Clone(r.Writes), func(w Write) bool { return !r.IsLost(w) || r.mayLose(w) })
	if len(lost) == 0 {
		return nil
	}
	first, last := lost[0], lost[len(lost)-1]
	return []string{fmt.Sprintf("lost writes: %d, from %d at %s to %d at %s",
		len(lost), first.ID, first.At.Format(clock), last.ID, last.At.Format(clock))}
}

// mayLose applies the workload's promise. All replicas are current when a round begins.
func (r *Record) mayLose(w Write) bool {
	replicated := w.At.Add(replicationLag)
	if replicated.Before(r.Begin) || r.Workload.Mount != "" {
		return false
	}
	hit, overridden := map[string]bool{}, false
	for _, a := range r.Actions {
		overridden = overridden || a.Tags.Has("overrides") && a.Code == 0
		if a.endangersData() {
			hit[a.Node] = true
		}
	}
	switch {
	case overridden && (len(hit) > 0 || r.Round.Tags.Has("slip")): // the operator's decision may be wrong
		return true
	case r.Workload.Promise == KeepsTwoCopies:
		return len(hit) > 1 && r.Cluster.Members > 2
	case r.Workload.Promise == Asynchronous:
		if len(hit) > 0 && len(r.locateAt(r.Workload.Server, replicated)) < r.Cluster.Members {
			return r.precedesFailover(w) || !r.wasPromotedByRemedy()
		}
		return r.precedesFailover(w)
	}
	return false
}

// precedesFailover reports whether a fault or a move of the address began before a write could replicate.
func (r *Record) precedesFailover(w Write) bool {
	replicated, primary := w.At.Add(replicationLag), r.locateAt(r.Workload.Address, w.At.Add(-time.Second))
	endangered := slices.ContainsFunc(r.listFaults(Disturbs, replicated), Action.endangersData)
	return endangered || slices.ContainsFunc(r.during(w.At, replicated), func(s Sample) bool {
		return !slices.Equal(s.Locate(r.Workload.Address), primary)
	})
}

// wasPromotedByRemedy reports whether Mainstay's advice, and not the operator, chose a primary.
func (r *Record) wasPromotedByRemedy() bool {
	return slices.ContainsFunc(r.Actions, func(a Action) bool {
		address := r.Workload.Address
		return a.Tags.Has("remedy") && !a.Settled.IsZero() &&
			len(r.locateAt(address, a.Begin)) == 0 && len(r.locateAt(address, a.Settled)) > 0
	})
}

func (r *Record) locateAt(resource string, at time.Time) []string {
	return append(r.during(at, at), r.Samples[0])[0].Locate(resource)
}

func (r *Record) judgeFencings() (violations []string) {
	counts := map[string]int{}
	for _, f := range r.Fencings {
		counts[f.Node]++
		if counts[f.Node] == 1 && !r.mayFence(f) {
			violations = append(violations, fmt.Sprintf("needless fencing: %s at %s", f.Node, f.At.Format(clock)))
		}
		if counts[f.Node] == maxFencings+max(1, len(r.listFaults(LosesNode, f.At))) {
			violations = append(violations, fmt.Sprintf("fencing loop: %s, %d times", f.Node, counts[f.Node]))
		}
	}
	return violations
}

func (r *Record) mayFence(f Fencing) bool {
	for _, a := range r.Actions {
		fences := a.Tags.Has("fences") && slices.Contains([]string{"", f.Node}, a.Tags.Get("fences"))
		lost := a.effect() >= LosesNode && a.Node == f.Node
		race := a.effect() == Partitions && r.Cluster.Members == 2
		if a.Begin.Before(f.At) && (fences || lost || race) {
			return true
		}
	}
	// A node that left in order is fenced if it left resources behind in maintenance mode, or if the
	// nodes that saw it leave have gone too.
	irregular := r.Round.Tags.Has("slip") || len(r.listFaults(Disturbs, f.At)) > 0
	return irregular && slices.ContainsFunc(r.during(r.Begin, f.At), func(s Sample) bool {
		absent := r.Cluster.Members + r.Cluster.Remotes - len(s.Locate(Daemon))
		return s.Nodes[f.Node][Daemon] == "" && (absent > 1 || r.Round.Tags.Has("unmanages"))
	})
}
