package disruption

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"mainstay/agent"
	"mainstay/status"
)

// Baseline is the state at the start of an operation. Its zero value demands nothing.
type Baseline struct {
	Online   []string            // nodes
	Strength map[string]Strength // by top-level resource
	// Failures are the known ones, from ListFailures. With ChecksFailures, any other is an obstacle.
	Failures       []string
	ChecksFailures bool
	Accepted       []string // keys of the obstacles that the operator has overridden
}

// Strength counts the primitives of a top-level resource. It does not locate them, because a clone
// with a spare node restarts its instance there.
type Strength struct {
	Running  int `json:"running"`
	Promoted int `json:"promoted,omitempty"`
}

// Measure counts the primitives of a resource that are in service.
func Measure(r *status.Resource) Strength {
	var s Strength
	for _, child := range r.Children {
		part := Measure(child)
		s.Running += part.Running
		s.Promoted += part.Promoted
	}
	changing := r.Pending == "Starting" || r.Pending == "Stopping"
	if r.Kind == status.Primitive && len(r.Places) > 0 && (!r.Failed || r.FailIgnored) && !changing {
		s.Running++
		if r.Role == status.Promoted {
			s.Promoted++
		}
	}
	return s
}

// FindWeakened describes a resource that has fewer instances than before, or returns "". Resources
// that have been disabled or deleted do not count.
func FindWeakened(c *status.Cluster, before map[string]Strength) string {
	now := map[string]Strength{}
	for _, r := range c.Resources {
		if _, known := before[r.ID]; known && !r.Orphan && !r.Disabled {
			now[r.ID] = Measure(r)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(now)) {
		switch have, want := now[id], before[id]; {
		case have.Running < want.Running:
			return fmt.Sprintf("%s runs %d of %d instances", id, have.Running, want.Running)
		case have.Promoted < want.Promoted:
			return fmt.Sprintf("%s has %d of %d promoted instances", id, have.Promoted, want.Promoted)
		}
	}
	return ""
}

// ListFailures identifies failed operations without comparing the clocks of two nodes.
func ListFailures(failures []status.Failure) []string {
	var out []string
	for _, f := range failures {
		out = append(out, identifyFailure(f))
	}
	return out
}

func identifyFailure(f status.Failure) string {
	return fmt.Sprintf("%s/%s/%d/%d", f.Node, f.Key, f.CallID, f.LastChange)
}

// FindNewFailure describes a failure that is not known, or returns "". Degraded results do not count,
// because the operation may be their repair.
func FindNewFailure(failures []status.Failure, known []string) string {
	for _, f := range failures {
		code := agent.Code(f.RC)
		if code == agent.Degraded || code == agent.DegradedPromoted || slices.Contains(known, identifyFailure(f)) {
			continue
		}
		why := f.RCText
		if f.Status != 0 {
			why = f.StatusText
		}
		why = cmp.Or(f.ExitReason, why)
		return fmt.Sprintf("the %s operation of %s failed on %s: %s", f.Task, f.Resource, f.Node, why)
	}
	return ""
}

func (a *admission) checkBaseline() {
	const remedy = `find the cause with "mainstay status"`
	if why := FindNewFailure(a.Cluster.Failures, a.Baseline.Failures); why != "" && a.Baseline.ChecksFailures {
		a.refuse(NewFailure, why, remedy)
	}
	if why := FindWeakened(a.Cluster, a.Baseline.Strength); why != "" {
		a.refuse(Weakened, why, remedy)
	}
}
