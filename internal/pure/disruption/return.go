package disruption

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/status"
)

// jointStop is how far apart the instances of a clone may stop when one command stops them all.
const jointStop = 5 * time.Second

// Risk is a replica that may have missed writes, and has no primary to catch up with.
type Risk struct {
	Problem, Remedy string
	// NeedsForce says that the newer data is on a node that is down, and that nothing else could be promoted.
	NeedsForce bool
}

// AdmitReturn lists the risks of taking nodes out of standby. Many agents promote any instance that
// runs alone, and the former primary then discards its newer data.
func AdmitReturn(nodes []string, f Facts) []Risk {
	a := newAdmission(Step{}, f)
	var risks []Risk
	for _, r := range a.Cluster.Resources {
		config := a.config.Resource(r.ID)
		if !r.Promotable || r.Disabled || config == nil || option.PromotedMax.Get(config.Meta()) > 1 ||
			a.holdsElections(r.ID) || slices.ContainsFunc(a.Cluster.Active(r.ID, status.Promoted), a.isUp) {
			continue
		}
		risks = append(risks, a.checkReturn(r.ID, nodes)...)
	}
	return risks
}

func (a *admission) isUp(node string) bool {
	n := a.findNode(node)
	return n.Online && !n.Unclean
}

func (a *admission) checkReturn(resource string, nodes []string) []Risk {
	var returning, absent []string
	var stopped time.Time // of the returning instance that ran longest
	for _, n := range a.listEligible(resource) {
		switch {
		case a.isBarred(resource, n.Name):
		case n.Standby && a.isUp(n.Name) && slices.Contains(nodes, n.Name):
			returning = append(returning, n.Name)
			stopped = chooseLater(stopped, a.findLastStop(resource, n.Name))
		case n.Standby || !a.isUp(n.Name):
			absent = append(absent, n.Name)
		}
	}
	isNamed := func(node string) bool { return slices.Contains(nodes, node) && a.findNode(node).Standby }
	if i := slices.IndexFunc(absent, isNamed); len(returning) == 0 && i >= 0 { // it returns when it boots
		returning = []string{absent[i]}
		absent = slices.Delete(absent, i, i+1)
	}
	newer := slices.DeleteFunc(absent, func(node string) bool { return !a.mayHaveRunSince(resource, node, stopped) })
	if len(newer) == 0 { // the agent may choose any of the nodes that return together
		returning, newer = a.splitByLastStop(resource, returning, stopped)
	}
	if len(returning) == 0 || len(newer) == 0 {
		return nil
	}
	isDown := func(node string) bool { return !a.isUp(node) }
	remedy := "bring " + strings.Join(newer, ", ") + " back first"
	return []Risk{{
		Problem:    describeMissedWrites(resource, returning),
		Remedy:     remedy,
		NeedsForce: slices.ContainsFunc(newer, isDown) && !slices.ContainsFunc(a.Cluster.Active(resource, ""), a.isUp),
	}}
}

// splitByLastStop separates the nodes whose instances are known to have stopped before the latest one.
func (a *admission) splitByLastStop(resource string, nodes []string, latest time.Time) (older, newer []string) {
	for _, node := range nodes {
		if ended := a.findLastStop(resource, node); !ended.IsZero() && latest.Sub(ended) > jointStop {
			older = append(older, node)
		} else {
			newer = append(newer, node)
		}
	}
	return older, newer
}

// mayHaveRunSince assumes the worst of a node that is down, unless its stop or fencing is on record.
func (a *admission) mayHaveRunSince(resource, node string, since time.Time) bool {
	ended := a.findLastStop(resource, node)
	if a.isUp(node) {
		// A reboot or refresh erases a stop. If neither node has one, the resource may never have run.
		return ended.After(since.Add(jointStop)) || ended.IsZero() && !since.IsZero()
	}
	if a.State != nil {
		for _, f := range a.State.Fencing {
			if f.Node == node && f.Done && f.OK {
				ended = chooseLater(ended, f.Ended)
			}
		}
	}
	return a.findNode(node).Unclean || ended.IsZero() || !ended.Before(since)
}

// findLastStop returns the zero time if the node's history does not say when the resource stopped.
func (a *admission) findLastStop(resource, node string) (last time.Time) {
	history := cib.NodeState(a.CIB, node).Path("lrm", "lrm_resources")
	a.Cluster.Within(resource, func(r *status.Resource) {
		for op := range history.ChildID("lrm_resource", r.BaseID).Named("lrm_rsc_op") {
			at, err := strconv.ParseInt(op.Get("last-rc-change"), 10, 64)
			if err == nil && op.Get("operation") == "stop" && op.Get("rc-code") == "0" {
				last = chooseLater(last, time.Unix(at, 0))
			}
		}
	})
	return last
}

func chooseLater(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
