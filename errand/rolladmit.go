package errand

import (
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/pure/disruption"
	"mainstay/ops"
	"mainstay/replicacheck"
	"mainstay/sched"
	"mainstay/status"
)

// checkLifetime is how long the results of a ReplicaCheck count as fresh.
const checkLifetime = 10 * time.Second

// ReplicaCheck is the check of the replicas that precedes each node of a rolling restart.
type ReplicaCheck struct {
	Probes  []replicacheck.Probe
	Results []ops.Replica // one for each probe; the caller supplies them
	At      time.Time     // when the last result arrived

	key string // changes with the node and with the roles
}

// PlanReplicaCheck returns the check that a rolling restart waits for, or nil.
func PlanReplicaCheck(root *cib.Elem, now time.Time) *ReplicaCheck {
	e, ok := FindRoll(root)
	if !ok || e.Rolling.Ended() || e.Rolling.Phase == Stopping || len(e.Rolling.Left) == 0 {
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

// findObstacle returns what stands against the next node. Without fresh results, known is false.
func (r *roller) findObstacle() (why string, known bool) {
	if len(r.Left) == 0 {
		return "", true
	}
	facts := disruption.Facts{CIB: r.in.CIB, Now: r.in.Now, Cluster: r.cluster,
		Baseline: disruption.Baseline{Accepted: r.accepted}}
	if want, have := r.planCheck(r.in.CIB, r.in.Now, r.cluster), r.in.Replicas; want != nil && have != nil {
		if have.key != want.key || r.in.Now.Sub(have.At).Abs() > checkLifetime {
			return "", false
		}
		facts.Replicas = have.Results
	}
	node := r.Left[r.chooseNext(r.cluster)]
	step := disruption.Step{Kind: disruption.Roll, ID: r.ID, Node: node, Resources: r.listAffected()}
	if obstacles := disruption.Admit(step, facts); len(obstacles) > 0 {
		return obstacles[0].Problem, true
	}
	return "", true
}

// admit judges the replicas only for the first node, because their restart may repair them.
func (p *RollPlan) admit(facts disruption.Facts) {
	r := p.Rolling
	first := r.chooseNext(facts.Cluster)
	for i, node := range r.Left {
		step := disruption.Step{Kind: disruption.Roll, Node: node, Resources: r.listAffected()}
		for _, o := range disruption.Admit(step, facts) {
			obstacle := Obstacle{Problem: o.Problem, Remedy: o.Remedy, Final: o.IsFinal()}
			if o.Cause == disruption.StaleReplica && i != first || slices.Contains(p.Obstacles, obstacle) {
				continue
			}
			p.Obstacles = append(p.Obstacles, obstacle)
			if !o.IsFinal() { // the restart begins only if it is forced
				r.accepted = appendNew(r.accepted, o.Key)
			}
		}
	}
}

// listOrphanedReplicas returns the clones that a lost node has left with only the replica that is
// being restarted. The last node is exempt, because it had the primary.
func (r *roller) listOrphanedReplicas() (clones []string) {
	isLost := func(name string) bool {
		return slices.ContainsFunc(r.cluster.Nodes, func(n status.Node) bool {
			return n.Name == name && (n.Unclean || !n.Online && !n.Pending)
		})
	}
	if r.Node == "" || !slices.ContainsFunc(r.Left, isLost) {
		return nil
	}
	for _, s := range r.expected {
		others := slices.DeleteFunc(r.cluster.Active(s.resource, ""), func(n string) bool {
			return n == r.Node || isLost(n)
		})
		if s.promoted == 1 && s.running > 1 && len(others) == 0 && intent.Resource(r.in.CIB, s.resource) != nil &&
			!slices.Contains(r.cluster.Active(s.resource, status.Promoted), r.Node) {
			clones = append(clones, s.resource)
		}
	}
	return clones
}
