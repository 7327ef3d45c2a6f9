package procedure

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/intent"
	"mainstay/ops"
)

func mentionsObstacle(list []ops.ProcedureObstacle, text string) bool {
	return slices.ContainsFunc(list, func(o ops.ProcedureObstacle) bool { return strings.Contains(o.Problem, text) })
}

func TestPatchObjectsToBlockedCommits(t *testing.T) {
	m := newModel(t, "")
	for needed, blocks := range map[int]bool{1: false, 2: true} {
		hosts := map[string]Result{}
		for _, n := range nodes {
			hosts[n] = Result{Replicas: []ops.Replica{
				{Resource: "db-clone", Node: n, State: ops.ReplicaCurrent, Synchronous: &ops.Synchronous{Needed: needed}}}}
		}
		q := upgrade
		q.Timeout = ops.InMillis(time.Minute)
		r, err := Plan(Proposal{StartProcedure: q, State: m.state(), Now: m.now, Hosts: hosts})
		if err != nil {
			t.Fatal(err)
		}
		if mentionsObstacle(r.Obstacles, "db-clone would block all commits") != blocks {
			t.Errorf("%d needed standbys: the obstacles are %+v", needed, r.Obstacles)
		}
		for _, s := range r.Steps {
			if slices.Contains(s.Blocks, "db-clone") != blocks || len(s.Stops) > 0 {
				t.Errorf("%d needed standbys: the drain of %s blocks %v, stops %v", needed, s.Node, s.Blocks, s.Stops)
			}
		}
	}
}

func TestPatchObjectsToADrainThatCannotFinish(t *testing.T) {
	m := newModel(t, `<rsc_order id="late-stop" first="db-ip" then="nginx" then-action="stop" symmetrical="false"/>`)
	m.apply(intent.SetResource(intent.Resource(m.root, "db-ip"), intent.Meta, "target-role", "Stopped").Edits)
	m.settle()
	if r := m.plan(upgrade); !mentionsObstacle(r.Obstacles, "web could not be stopped while n2 is drained") {
		t.Errorf("the obstacles are %+v", r.Obstacles)
	}
}
