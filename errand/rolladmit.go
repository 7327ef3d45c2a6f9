package errand

import (
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/disruption"
	"mainstay/ops"
	"mainstay/replicacheck"
	"mainstay/sched"
	"mainstay/status"
)

// checkLifetime is how long the results of a ReplicaCheck count as fresh.
const checkLifetime = 10 * time.Second

// ReplicaCheck is the check of the replicas before and after each node of a rolling restart.
type ReplicaCheck struct {
	Probes  []replicacheck.Probe
	Results []ops.Replica // one for each probe; the caller supplies them
	At      time.Time     // when the last result arrived

	key string // changes with the node and with the roles
}

// PlanReplicaCheck returns the check that a rolling restart waits for, or nil.
func PlanReplicaCheck(root *cib.Elem, now time.Time) *ReplicaCheck {
	e, ok := FindRoll(root)
	if !ok || e.Rolling.Ended() || e.Rolling.Phase == Stopping {
		return nil
	}
	return e.Rolling.planCheck(root, now, sched.Unpack(sched.Input{CIB: root, Now: now}))
}

func (r *Rolling) planCheck(root *cib.Elem, now time.Time, c *status.Cluster) *ReplicaCheck {
	check := &ReplicaCheck{key: fmt.Sprint(r.ID, r.Left)}
	for _, p := range replicacheck.ProbesOf(root, resolve.New(root, now), c) {
		if p.State != ops.ReplicaUnsupported && slices.Contains(r.listAffected(), p.Resource) {
			check.Probes = append(check.Probes, p)
			check.key += p.Layout + string(p.State)
		}
	}
	if len(check.Probes) == 0 {
		return nil
	}
	return check
}

func (r *Rolling) listAffected() []string {
	affected := slices.Clone(r.Resources)
	for _, s := range r.expected {
		affected = appendNew(affected, s.resource)
	}
	return affected
}

// chooseNext returns an index of Left. Nodes with a promoted instance come last, so that the role
// moves only once.
func (r *Rolling) chooseNext(c *status.Cluster) int {
	var promoted []string
	for _, rsc := range r.Resources {
		hosts := findHosts(c, rsc, func(x *status.Resource) bool { return x.Role == status.Promoted })
		promoted = append(promoted, hosts...)
	}
	return max(0, slices.IndexFunc(r.Left, func(n string) bool { return !slices.Contains(promoted, n) }))
}

// listFreshResults reports false if a check is due.
func (r *roller) listFreshResults() ([]ops.Replica, bool) {
	switch want, have := r.planCheck(r.in.CIB, r.in.Now, r.cluster), r.in.Replicas; {
	case want == nil || have == nil:
		return nil, true
	case have.key != want.key || r.in.Now.Sub(have.At).Abs() > checkLifetime:
		return nil, false
	}
	return r.in.Replicas.Results, true
}

// findObstacle returns what stands against the next node, or against finishing the last one.
// Without fresh results, known is false.
func (r *roller) findObstacle() (why string, known bool) {
	results, known := r.listFreshResults()
	if !known {
		return "", false
	}
	if len(r.Left)+len(r.barred)+len(results) == 0 {
		return "", true
	}
	facts := disruption.Facts{CIB: r.in.CIB, Now: r.in.Now, Cluster: r.cluster, Replicas: results,
		Baseline: disruption.Baseline{Accepted: r.accepted}}
	step := disruption.Step{Kind: disruption.Roll, ID: r.ID, Resources: r.listAffected()}
	if len(r.Left) > 0 {
		step.Node = r.Left[r.chooseNext(r.cluster)]
	}
	if obstacles := disruption.Admit(step, facts); len(obstacles) > 0 {
		return obstacles[0].Problem, true
	}
	return "", true
}

// admit leaves a stale successor of a later node to the DC, because its own restart may repair it.
func (p *RollPlan) admit(facts disruption.Facts) {
	r := p.Rolling
	first := r.chooseNext(facts.Cluster)
	for i, node := range r.Left {
		step := disruption.Step{Kind: disruption.Roll, Node: node, Resources: r.listAffected()}
		for _, o := range disruption.Admit(step, facts) {
			obstacle := Obstacle{Problem: o.Problem, Remedy: o.Remedy, Final: o.IsFinal()}
			if o.Cause == disruption.StaleReplica && o.IsFinal() && i != first ||
				slices.Contains(p.Obstacles, obstacle) {
				continue
			}
			p.Obstacles = append(p.Obstacles, obstacle)
			if !o.IsFinal() { // the restart begins only if it is forced
				r.accepted = appendNew(r.accepted, o.Key)
			}
		}
	}
}
