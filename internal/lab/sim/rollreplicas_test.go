package sim

import (
	"strings"
	"testing"
	"time"

	"mainstay/errand"
	"mainstay/intent"
	"mainstay/ops"
)

// A replica that does not reconnect after its own restart keeps the primary from being stopped.
func TestRollChecksReplicasBeforeEachNode(t *testing.T) {
	for _, repaired := range []bool{false, true} {
		m := newMaintainer(t, 1)
		began, primary := m.Now, m.Agents.Promoted("db")[0]
		m.requestRoll("dbs")
		m.stale = m.awaitRoll(func(r *errand.Rolling) bool { return len(r.Left) == 2 }).Node
		m.awaitRoll(func(r *errand.Rolling) bool { return strings.Contains(r.Reason, m.stale+" is not current") })
		if repaired {
			m.stale = ""
		}
		r := m.awaitRoll((*errand.Rolling).Ended)
		stops := listStops(m.Cluster, "db", began)
		if (r.Phase == errand.Finished) != repaired || strings.Contains(stops, primary) != repaired {
			t.Errorf("repaired=%v: %s; the primary was %s, and db stopped on %s", repaired, r.Progress(), primary, stops)
		}
	}
}

func TestRollHaltsWithoutReplicaResults(t *testing.T) {
	m := newMaintainer(t, 1)
	began := m.Now
	m.requestRoll("dbs")
	r := awaitRoll(t, m.Cluster, (*errand.Rolling).Ended)
	if stops := listStops(m.Cluster, "db", began); stops != "" || !strings.Contains(r.Reason, "could not be checked") {
		t.Errorf("%s; db stopped on %q", r.Progress(), stops)
	}
}

func TestRollIsRefusedDuringPatch(t *testing.T) {
	m := newMaintainer(t, 1)
	m.requestProcedure(ops.StartProcedure{Kind: ops.ProcedurePatch, Command: "update"})
	m.tick()
	m.requestRoll("apis")
	m.tick()
	if e, found := errand.FindRoll(m.state["n1"].CIB); found {
		t.Errorf("the %s has begun", e)
	}
}

func TestRollBarsReplicaThatMissedWrites(t *testing.T) {
	t.Run("node", func(t *testing.T) { failPrimaryDuringRoll(t, Fault{Kind: Dead}) })
	t.Run("server", func(t *testing.T) { failPrimaryDuringRoll(t, Fault{Kind: Crash, Resource: "db"}) })
}

func failPrimaryDuringRoll(t *testing.T, fault Fault) {
	m := newMaintainer(t, 1)
	ban := intent.Put(m.state["n1"].CIB, intent.Ban("dbs", "n1", intent.Placing{}))
	m.Edit("n1", func(error) {}, ban)
	m.Run(m.Now + 20*time.Second)
	primary := m.Agents.Promoted("db")[0]
	m.Agents.Break("db", "start", "", OpFault{Times: 1, Slow: 10 * time.Second})
	m.requestRoll("dbs")
	replica := m.awaitRoll(func(r *errand.Rolling) bool { return r.Phase == errand.Starting }).Node
	fault.Node = primary
	m.Agents.Break("db", "start", primary, OpFault{Times: -1, Code: 1})
	m.Inject(fault)
	m.Run(m.Now + time.Minute)
	r := m.awaitRoll((*errand.Rolling).Ended)
	if m.Agents.Role("db", replica) != Started || !strings.Contains(r.Reason, "missed writes") {
		t.Errorf("%s; db is %v on %s", r.Progress(), m.Agents.Role("db", replica), replica)
	}
}

func TestRollChecksTheLastNode(t *testing.T) {
	m := newMaintainer(t, 1)
	m.Agents.Break("db", "demote", "", OpFault{Times: 1, Slow: 2 * time.Second})
	m.requestRoll("dbs")
	m.stale = m.awaitRoll(func(r *errand.Rolling) bool { return len(r.Left) == 0 }).Node
	if r := m.awaitRoll((*errand.Rolling).Ended); r.Phase == errand.Finished {
		t.Errorf("%s, although %s does not replicate", r.Progress(), m.stale)
	}
}
