package insight

import (
	"fmt"
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/sched/report"
	"mainstay/status"
)

// describeRetries says which failed starts within a resource the cluster repeats by itself.
func (x *explainer) describeRetries(top *status.Resource) (notes []ops.Remark) {
	if !slices.ContainsFunc(x.r.Status.FailCounts, func(f status.FailCount) bool {
		return x.r.Status.Holds(top.ID, plainID(f.Resource))
	}) {
		return nil
	}
	for _, r := range forecast.ListRetries(x.in.CIB, x.in.Now) {
		if x.r.Status.Holds(top.ID, r.Resource) {
			notes = append(notes, ops.Remark{
				Text: fmt.Sprintf(
					"the cluster retries the start of %s on one node every %.0f s, next on %s (retry-start-after)",
					r.Resource, r.Interval.Seconds(), r.Node),
				Remedy: fmt.Sprintf(`fix the cause; "mainstay resource cleanup %s" retries at once`, r.Resource)})
		}
	}
	return notes
}

// isFatalStart reports whether the scheduler's migration-threshold only stands for one failed start.
func (x *explainer) isFatalStart(s sched.Reason) bool {
	cluster := x.r.Status
	return s.Kind == report.CauseThreshold && slices.ContainsFunc(cluster.FailCounts, func(c status.FailCount) bool {
		id := plainID(c.Resource)
		return c.Node == s.Node && c.Count >= cib.Infinity && cluster.Holds(plainID(s.Resource), id) &&
			slices.ContainsFunc(cluster.Failures, func(f status.Failure) bool {
				return f.Node == c.Node && f.Task == "start" && plainID(f.Resource) == id
			})
	})
}
