package cutover

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/graph"
	"mainstay/internal/pure/workload"
	"mainstay/status"
)

// Changes lists the actions of a plan that clients could notice. Fence devices are left out: they
// are not processes, so a new manager always finds them stopped.
func Changes(plan *graph.Graph) []string {
	var changes []string
	for _, a := range plan.Actions {
		switch {
		case a.Task == "stonith":
			changes = append(changes, "fence "+a.Node)
		case a.Kind == graph.Pseudo || a.Rsc == nil || a.Rsc.Class == "stonith":
		case slices.Contains([]string{"start", "stop", "promote", "demote", "migrate_to", "migrate_from", "reload", "reload-agent"}, a.Task):
			changes = append(changes, describeAction(a.Task, a.Rsc.ID, a.Node))
		}
	}
	return changes
}

// Unsettled says why a cluster is not ready for the next step, or returns "".
func Unsettled(c *status.Cluster, nodes []Node) string {
	for _, want := range nodes {
		i := slices.IndexFunc(c.Nodes, func(n status.Node) bool { return n.ID == want.ID })
		if i < 0 || !c.Nodes[i].Online || c.Nodes[i].Pending || c.Nodes[i].Unclean || c.Nodes[i].Shutdown {
			return want.Name + " is not online"
		}
	}
	if !c.Quorate {
		return "the cluster has no quorum"
	}
	why := ""
	c.Each(func(r *status.Resource) {
		if r.Pending != "" {
			why = fmt.Sprintf("%s is %s", r.ID, strings.ToLower(r.Pending))
		}
	})
	return why
}

// Differences compares where and in which role the resources ran before with what the new manager
// has found.
func Differences(before, after *status.Cluster) []string {
	return compareInstances(listInstances(before), listInstances(after))
}

// Objections combines the [Changes] that a new manager plans with the [Differences] from the state before,
// which is nil if it was not saved.
//
// A primary may get its role back in place if the role is only a label of its agent: the probe of
// SAPHanaController reports a running primary as unpromoted, and the promotion then does nothing.
func Objections(changes []string, before, after *status.Cluster) []string {
	var differences, harmless, objections []string
	if before != nil {
		was := listInstances(before)
		before.Each(func(r *status.Resource) {
			_, agent := workload.Find(r.Agent)
			for _, p := range r.Places {
				promotion := describeAction("promote", r.BaseID, p.Node)
				i := slices.Index(was, describeInstance(r.BaseID, string(status.Promoted), p.Node))
				if agent.Demotion == workload.DemotionNone && i >= 0 && slices.Contains(changes, promotion) {
					was[i] = describeInstance(r.BaseID, string(status.Unpromoted), p.Node)
					harmless = append(harmless, promotion)
				}
			}
		})
		differences = compareInstances(was, listInstances(after))
	}
	for _, change := range changes {
		if !slices.Contains(harmless, change) {
			objections = append(objections, "would "+change)
		}
	}
	return append(objections, differences...)
}

func describeAction(task, resource, node string) string {
	return fmt.Sprintf("%s %s on %s", task, resource, node)
}

func describeInstance(resource, role, node string) string {
	return fmt.Sprintf("%s (%s) on %s", resource, strings.ToLower(role), node)
}

func compareInstances(was, is []string) []string {
	var out []string
	for _, instance := range was {
		if !slices.Contains(is, instance) {
			out = append(out, "no longer found: "+instance)
		}
	}
	for _, instance := range is {
		if !slices.Contains(was, instance) {
			out = append(out, "newly found: "+instance)
		}
	}
	return out
}

func listInstances(c *status.Cluster) []string {
	var out []string
	c.Each(func(r *status.Resource) {
		if r.Kind != status.Primitive || r.Orphan || strings.HasPrefix(r.Agent, "stonith:") {
			return
		}
		for _, p := range r.Places {
			role := string(r.Role)
			if r.Failed && !r.FailIgnored {
				role = "failed"
			}
			out = append(out, describeInstance(r.BaseID, role, p.Node))
		}
	})
	slices.Sort(out)
	return out
}
