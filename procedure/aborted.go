package procedure

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/ops"
)

// ReportAborted returns the report of a running procedure whose record is no longer in the CIB.
func (r *Record) ReportAborted(root *cib.Elem) ops.Procedure {
	summary := "aborted in " + r.describePosition() + ", because its record disappeared from the configuration"
	if node := r.step().Node; r.Cursor.Drained && hasPermanentStandby(root, node) {
		summary += "; " + node + " remains in standby"
	}
	return r.reportUnfinished(summary)
}

// ReportUnobserved returns the report of a running procedure for a node that does not see its end.
func (r *Record) ReportUnobserved() ops.Procedure {
	return r.reportUnfinished(unobserved + "; it was last seen in " +
		r.describePosition() + "; a node that stayed online has the result")
}

const unobserved = "aborted, or ended while this node was offline"

// IsUnobserved recognizes the result of ReportUnobserved.
func IsUnobserved(p ops.Procedure) bool { return strings.HasPrefix(p.Summary, unobserved) }

func (r *Record) describePosition() string {
	return fmt.Sprintf("step %d of %d", r.Cursor.Step+1, len(r.Steps))
}

// reportUnfinished uses the state "failed", because existing scripts take an unknown state for success.
// The current step has proven nothing either way.
func (r *Record) reportUnfinished(summary string) ops.Procedure {
	p := r.Procedure
	p.State, p.Summary, p.Steps = ops.ProgressFailed, summary, slices.Clone(p.Steps)
	p.FinalMove = nil
	if s := &p.Steps[r.Cursor.Step]; s.State == ops.ProgressRunning {
		s.State = ops.ProgressCanceled
	}
	return p
}
