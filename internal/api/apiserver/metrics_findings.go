package apiserver

import (
	"strconv"

	"mainstay/ops"
)

// findingMetrics has no samples for a nil report.
func findingMetrics(report *ops.Findings) string {
	var b samples
	b.family("findings", "gauge", "Findings of mainstay doctor that are not acknowledged, by level of severity.")
	if report != nil {
		count := map[ops.Severity]float64{}
		for _, f := range report.Open() {
			count[f.Severity]++
		}
		for _, s := range ops.Severities() {
			b.sample("findings", count[s], "level", string(s))
		}
	}
	b.family("finding", "gauge", "One series for each finding of mainstay doctor; the value is always 1.")
	if report != nil {
		for _, f := range report.Findings {
			b.sample("finding", 1, "id", f.ID, "check", f.Check, "level", string(f.Severity), "acknowledged", strconv.FormatBool(f.Acknowledged))
		}
	}
	return b.String()
}
