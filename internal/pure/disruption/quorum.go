package disruption

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib/resolve"
	"mainstay/internal/pure/workload"
	"mainstay/ops"
	"mainstay/status"
)

// QuorumWithout reports whether the other members keep quorum if a node leaves.
func QuorumWithout(s *ops.State, name string) ops.Level {
	if s == nil || s.Quorum.Needed == 0 {
		return ops.LevelOK
	}
	q, left, deviceReached := s.Quorum, s.Quorum.Votes, false
	for _, v := range q.Voters {
		if slices.ContainsFunc(s.Peers, func(n ops.Node) bool { return n.Name == name && n.ID == v.Node }) {
			left -= v.Votes
		} else {
			deviceReached = deviceReached || v.DeviceAlive
		}
	}
	if d := q.Device; d != nil && d.Cast && !deviceReached {
		left -= d.Votes
	}
	switch {
	case left >= q.Needed:
		return ops.LevelOK
	case left*2 == q.Expected && slices.Contains(q.Flags, "AutoTieBreaker"):
		return ops.LevelUnknown
	}
	return ops.LevelDown
}

func (a *admission) checkQuorum() {
	const remedy = "start the missing nodes, or add a quorum device"
	ignored := a.Cluster.NoQuorumPolicy == "ignore"
	switch node := a.step.Node; {
	case !a.Cluster.Quorate && (!ignored || a.step.Kind == DLMDrain): // DLM needs quorum under any policy
		a.refuse(Quorum, "this partition has no quorum", remedy)
	case ignored || !a.step.Reboots || a.findNode(node).Kind != status.Member:
	case QuorumWithout(a.State, node) != ops.LevelOK:
		a.refuse(Quorum, "the cluster could lose quorum without "+node, remedy)
	}
}

// checkMajorities protects the workloads whose stopped members keep their votes. A pair has no
// majority to protect, and neither has a workload that has lost it already.
func (a *admission) checkMajorities() {
	for _, r := range a.Cluster.Resources {
		if r.Kind != status.Clone || !a.step.affects(r.ID) || a.step.Target != "" ||
			a.countNeeded(r, r.Promotable, r.Max) == 0 {
			continue
		}
		voting := slices.DeleteFunc(a.Cluster.Active(r.ID, ""), func(node string) bool {
			return slices.ContainsFunc(a.Replicas, func(x ops.Replica) bool {
				return x.Resource == r.ID && x.Node == node && x.State == ops.ReplicaBroken
			})
		})
		size := min(r.Max, len(a.listEligible(r.ID)))
		if size > 2 && len(voting) == a.countNeeded(r, r.Promotable, size) && slices.Contains(voting, a.step.Node) {
			a.add(Obstacle{Cause: Majority, Key: "majority:" + r.ID, Remedy: "start or repair its other instances",
				Problem: fmt.Sprintf("%s would lose its own quorum, with %d of %d members left",
					r.ID, len(voting)-1, size)})
		}
	}
}

// checkIndispensable protects the parts of a workload that vote separately, such as quorum queues. They
// may have fewer members than the resource has instances.
func (a *admission) checkIndispensable() {
	for _, r := range a.Replicas {
		key := "majority:" + r.Resource
		if r.Indispensable == "" || r.Node != a.step.Node || !a.step.affects(r.Resource) || a.step.Target != "" ||
			slices.ContainsFunc(a.obstacles, func(o Obstacle) bool { return o.Key == key }) {
			continue
		}
		a.add(Obstacle{Cause: Majority, Key: key, Remedy: "start or repair its other instances, or add replicas",
			Problem: fmt.Sprintf("%s is needed on %s: %s", r.Resource, r.Node, r.Indispensable)})
	}
}

// MayFormCluster reports whether the catalog's record of an agent describes its clones. The instances of
// a unit may be independent servers. They count as one cluster only in a generated cloud that has its
// health checks, whose nodes also run a release that queries them.
func MayFormCluster(config *resolve.Config, agent string) bool {
	checksCloud := func(r *resolve.Resource) bool { return r.Elem().Get("type") == "openstack-health" }
	return !strings.HasPrefix(agent, "systemd:") || slices.ContainsFunc(config.Resources(), checksCloud)
}

// countNeeded returns how many members a resource needs for its quorum, or 0 if it has none.
func (a *admission) countNeeded(r *status.Resource, promotable bool, members int) int {
	if r.Kind == status.Primitive && MayFormCluster(a.config, r.Agent) {
		return workload.Quorum(r.Agent, promotable, members)
	}
	needed := 0
	for _, child := range r.Children {
		needed = max(needed, a.countNeeded(child, promotable, members))
		if r.Kind == status.Clone { // its instances are alike
			break
		}
	}
	return needed
}
