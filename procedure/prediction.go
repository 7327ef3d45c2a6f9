package procedure

import (
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/status"
)

// prediction is a forecast in the terms of a procedure.
type prediction struct {
	moved    map[string]string // new node, by service
	down     []string          // resources that lose their service, including blocked and stuck
	blocked  []string          // databases whose commits block
	stuck    []string          // resources that cannot leave a drained node
	outage   time.Duration     // estimate
	conflict error             // the edits cannot be applied
}

// simulate replaces the procedure's bans with the edits, as Record.write does.
func (v survey) simulate(edits ...cib.Edit) prediction {
	return v.simulateWithoutHold(slices.Concat(holdEdits(v.root), edits)...)
}

func (v survey) simulateWithoutHold(edits ...cib.Edit) prediction {
	o, err := forecast.After(v.root, v.now, forecast.Edits(slices.Concat(RemoveEdits(v.root), edits)))
	if err != nil {
		return prediction{conflict: err}
	}
	f := prediction{moved: map[string]string{}, blocked: o.BlockedCommits(v.standbyFacts)}
	effects, down, after := map[string][]forecast.Effect{}, o.Down(), survey{Cluster: o.Status}
	for _, e := range o.Effects() {
		effects[e.Top] = append(effects[e.Top], e)
	}
	isStuck := func(e forecast.Effect) bool {
		return e.Kind == forecast.Blocked && after.node(e.From).Standby && !v.node(e.From).Standby
	}
	for _, r := range v.listTop() {
		if node := findNewNode(r, effects[r.ID]); node != "" {
			f.moved[r.ID] = node
		}
		if slices.ContainsFunc(effects[r.ID], isStuck) {
			f.stuck = append(f.stuck, r.ID)
		}
		if slices.Contains(down, r.ID) || slices.Contains(f.blocked, r.ID) || slices.Contains(f.stuck, r.ID) {
			f.down = append(f.down, r.ID)
		}
	}
	for _, x := range insight.PaceOf(v.root).WithReplicas(v.standbyFacts).Outages(v.Cluster, "", o.Plans...) {
		if !x.ForGood {
			f.outage = max(f.outage, time.Duration(x.Seconds*float64(time.Second)))
		}
	}
	return f
}

// findNewNode returns the node to which a resource, or the promoted role of a clone, moves, or "".
func findNewNode(r *status.Resource, effects []forecast.Effect) (node string) {
	for _, e := range effects {
		if e.Kind == forecast.Promoted || !isReplicated(r) && (e.Kind == forecast.Moves || e.Kind == forecast.Starts) {
			node = e.To
		}
	}
	return node
}

// listObstacles describes what would be down while a node is drained.
func (f prediction) listObstacles(node string) (out []ops.ProcedureObstacle) {
	add := func(ids []string, problem, remedy string) {
		problem = strings.Join(ids, ", ") + " " + problem + " while " + node + " is drained"
		out = append(out, ops.ProcedureObstacle{Problem: problem, Remedy: remedy})
	}
	stopped := slices.DeleteFunc(slices.Clone(f.down), func(id string) bool {
		return slices.Contains(f.blocked, id) || slices.Contains(f.stuck, id)
	})
	if len(stopped) > 0 {
		add(stopped, "would stop", `let another node run it; see "mainstay explain `+stopped[0]+`"`)
	}
	if len(f.stuck) > 0 {
		add(f.stuck, "could not be stopped", `look in "mainstay status" for a resource that is unmanaged or blocked`)
	}
	if len(f.blocked) > 0 {
		add(f.blocked, "would block all commits for lack of a synchronous standby",
			"add a standby, or suspend synchronous replication for the maintenance")
	}
	return out
}

// collectReplicas lists the replicas that the hosts have reported.
func collectReplicas(results map[string]Result) (out []ops.Replica) {
	for _, key := range slices.Sorted(maps.Keys(results)) {
		out = append(out, results[key].Replicas...)
	}
	return out
}
