package disruption

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/status"
)

const repairReplica = "repair the replica, or wait until it has caught up"

// checkReplicas demands current replicas. One that cannot be promoted, or whose finding is acknowledged,
// is a deliberate choice, and stands only against a step that would make the service depend on it.
func (a *admission) checkReplicas() {
	for _, r := range a.Replicas {
		if !a.step.affects(r.Resource) || !a.isStale(r) || a.isBarred(r.Resource, r.Node) {
			continue
		}
		o := Obstacle{Cause: StaleReplica, Remedy: repairReplica,
			Problem: fmt.Sprintf("the replica of %s on %s is not current: %s", r.Resource, r.Node, r.Detail)}
		tolerated := a.step.Kind == Manual || a.step.Kind == DLMDrain || a.isAcknowledged(r)
		succeeds := a.couldTakeOver(r)
		switch {
		case tolerated && !succeeds:
			continue
		case tolerated:
			o.Problem += "; it could take over from " + a.step.Node
			if a.step.Target == "" && len(a.Cluster.Active(r.Resource, status.Unpromoted)) > 1 &&
				!a.holdsElections(r.Resource) {
				o.Remedy += fmt.Sprintf(`, or run "mainstay resource ban %s %s --promoted"`, r.Resource, r.Node)
			}
		case r.State == ops.ReplicaUnknown:
			o.Remedy = fmt.Sprintf(`repair the check, or run "mainstay doctor ack %s"`, nameFinding(r))
		}
		// A restart may be the repair, so only the promotion of a known fault cannot be forced.
		promotes := succeeds && len(a.Cluster.Active(r.Resource, status.Promoted)) == 1
		if a.step.Kind == Roll && (!promotes || r.State == ops.ReplicaUnknown) {
			o.Key = nameFinding(r)
		}
		a.add(o)
	}
}

// isStale leaves a replica to its agent's promotion score if it has no check, or if the operator has
// accepted that its check does not work.
func (a *admission) isStale(r ops.Replica) bool {
	if r.State == ops.ReplicaUnknown {
		return !a.isAcknowledged(r)
	}
	return r.State != ops.ReplicaCurrent && r.State != ops.ReplicaUnsupported
}

// nameFinding returns the ID under which doctor reports a replica.
func nameFinding(r ops.Replica) string {
	check := "replica-" + string(r.State)
	if r.State == ops.ReplicaUnknown {
		check = "replica-unverified"
	}
	return check + ":" + r.Resource + ":" + r.Node
}

func (a *admission) isAcknowledged(r ops.Replica) bool {
	return slices.ContainsFunc(ListAcknowledgements(a.CIB, a.Now), func(x ops.Acknowledgement) bool {
		return x.ID == nameFinding(r)
	})
}

// couldTakeOver does not trust promotion scores, because agents set them again after a demotion.
func (a *admission) couldTakeOver(r ops.Replica) bool {
	s := a.step
	serving := a.Cluster.Active(r.Resource, status.Promoted)
	hasPrimary := len(serving) == 1
	if len(serving) == 0 {
		serving = a.Cluster.Active(r.Resource, "")
	}
	switch {
	case r.Node == s.Node || !slices.Contains(serving, s.Node):
		return false
	case s.Target != "":
		return r.Node == s.Target
	case hasPrimary && !s.BarsStale:
		return true
	}
	return !slices.ContainsFunc(a.Replicas, func(x ops.Replica) bool {
		return x.Resource == r.Resource && x.Node != s.Node && x.Node != r.Node &&
			!a.isStale(x) && !a.isBarred(x.Resource, x.Node)
	})
}

// BarStale returns constraints that keep the stale replicas from being promoted until a time. Their IDs
// begin with prefix. The caller removes them when the step has ended.
func BarStale(f Facts, prefix string, until time.Time) []cib.Edit {
	a := newAdmission(Step{}, f)
	var edits []cib.Edit
	for i, r := range f.Replicas {
		primaries := a.Cluster.Active(r.Resource, status.Promoted)
		if len(primaries) == 1 && primaries[0] != r.Node && a.isStale(r) && !a.isBarred(r.Resource, r.Node) {
			edits = append(edits, BarPromotion(f.CIB, fmt.Sprintf("%sstale.%d", prefix, i), r.Resource, r.Node, until))
		}
	}
	return edits
}

// BarPromotion creates a constraint that keeps a resource from being promoted on a node until a time.
func BarPromotion(root *cib.Elem, id, resource, node string, until time.Time) cib.Edit {
	rule := cib.New("rule").With("id", id+".rule").With("score", "-INFINITY").With("boolean-op", "and").Append(
		cib.New("expression").With("id", id+".node").With("attribute", "#uname").With("operation", "eq").
			With("value", node).With("type", "string"),
		cib.New("date_expression").With("id", id+".end").With("operation", "lt").
			With("end", until.UTC().Format(intent.TimeForm)))
	// Pacemaker ignores the role of a constraint that has a rule.
	rule = intent.Put(root, cib.Edit{Elem: rule.With("role", "Promoted")}).Elem
	ban := cib.New("rsc_location").With("id", id).With("rsc", resource).Append(rule)
	return cib.Edit{Op: cib.OpCreate, Scope: "constraints", Elem: ban}
}

// isBarred reports whether a lasting constraint forbids a promotion on a node. Those of operations
// are lifted without regard to the replica.
func (a *admission) isBarred(resource, node string) bool {
	attrs := a.readAttributes(node)
	return slices.ContainsFunc(a.config.Resource(resource).Locations(), func(l resolve.Location) bool {
		score, applies := l.Score(attrs)
		temporary := strings.HasPrefix(l.Rule.ID(), intent.ErrandID) || l.Rule.Child("date_expression") != nil
		return l.PromotedOnly && applies && score <= -cib.Infinity && !temporary
	})
}

// listEligible returns the nodes on which constraints allow a resource, whether or not they are online.
func (a *admission) listEligible(resource string) []status.Node {
	r := a.config.Resource(resource)
	return slices.DeleteFunc(slices.Clone(a.Cluster.Nodes), func(n status.Node) bool {
		return r == nil || !r.AllowedOn(a.readAttributes(n.Name))
	})
}

func (a *admission) readAttributes(node string) map[string]string {
	for n := range a.CIB.Path("configuration", "nodes").Named("node") {
		if n.Get("uname") == node {
			return a.config.NodeAttributes(n)
		}
	}
	return a.config.NodeAttributes(cib.New("node").With("id", node).With("uname", node).With("type", "remote"))
}

// holdsElections reports whether an agent compares the replicas' data itself, regardless of bans.
func (a *admission) holdsElections(resource string) bool {
	return slices.ContainsFunc(a.Cluster.Resources, func(r *status.Resource) bool {
		return r.ID == resource && forecast.FindElector(r) != ""
	})
}
