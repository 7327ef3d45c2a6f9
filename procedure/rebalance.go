package procedure

import (
	"maps"
	"slices"
	"strings"

	"mainstay/ops"
)

const allPassed = "all steps passed"

// finish follows the last step. Removing the temporary stickiness may move services again, and the
// operator must not take the maintenance for complete before they run. The phase stays the same, so
// a DC that does not know Cursor.Rebalancing repeats the last verification instead.
func (m *machine) finish() {
	c := &m.Cursor
	if c.Rebalancing = slices.Sorted(maps.Keys(m.simulateWithoutHold().moved)); len(c.Rebalancing) == 0 {
		m.conclude(ops.ProgressPassed, allPassed)
		return
	}
	c.Failures, c.Disturbance = m.listFailures(), false
	m.enter(c.Phase)
}

// awaitRebalance treats a lost node as a step does: it ends a drill, and pauses rolling maintenance.
func (m *machine) awaitRebalance() {
	c := &m.Cursor
	summary := allPassed + "; " + strings.Join(c.Rebalancing, ", ") + " then moved because the temporary stickiness ended"
	switch lost, failure := m.findLost(""), m.findNewFailure(c.Failures, ""); {
	case lost != "" && m.Kind == ops.ProcedureDrill:
		m.failRebalance(lost + " failed or left the cluster")
	case lost != "" && !c.Disturbance:
		c.Disturbance = true
		m.store()
	case failure != "" && !c.Disturbance:
		m.failRebalance(failure)
	case !m.awaitHealth():
	case len(m.simulateWithoutHold().moved) > 0: // the DC is still idle while it saves the change
		m.wait("the move has not begun")
	case c.Disturbance:
		m.conclude(ops.ProgressPassed, summary+"; a node was lost meanwhile, and has returned")
	default:
		m.conclude(ops.ProgressPassed, summary)
	}
}

func (m *machine) failRebalance(why string) {
	m.conclude(ops.ProgressFailed, "the final move of "+strings.Join(m.Cursor.Rebalancing, ", ")+" failed: "+why)
}

func (r *Record) isRebalancing() bool { return len(r.Cursor.Rebalancing) > 0 }
