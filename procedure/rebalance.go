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
// a DC that does not know Cursor.Rebalancing repeats the last verification and ends the procedure.
func (m *machine) finish() {
	c := &m.Cursor
	if c.Rebalancing = slices.Sorted(maps.Keys(m.simulateWithoutHold().moved)); len(c.Rebalancing) == 0 {
		m.conclude(ops.ProgressPassed, allPassed)
		return
	}
	c.Failures = m.listFailures()
	m.enter(c.Phase)
}

func (m *machine) awaitRebalance() {
	moved := strings.Join(m.Cursor.Rebalancing, ", ")
	if lost := m.findLost(""); lost != "" {
		m.conclude(ops.ProgressPassed, allPassed+"; "+lost+" then went offline during the final move of "+moved)
	} else if why := m.findNewFailure(m.Cursor.Failures, ""); why != "" {
		m.failRebalance(why)
	} else if m.awaitHealth() {
		m.conclude(ops.ProgressPassed, allPassed+"; "+moved+" then moved because the temporary stickiness ended")
	}
}

func (m *machine) failRebalance(why string) {
	m.conclude(ops.ProgressFailed, "the final move of "+strings.Join(m.Cursor.Rebalancing, ", ")+" failed: "+why)
}

func (r *Record) isRebalancing() bool { return len(r.Cursor.Rebalancing) > 0 }
