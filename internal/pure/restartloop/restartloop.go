// Package restartloop defines when a resource keeps failing on a node, and which settings then apply.
// The scheduler acts on that, and doctor and explain report it.
package restartloop

import (
	"fmt"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/status"
)

const (
	// Failures is the fail count from which a loop is reported, and move-after-failures in a new cluster.
	Failures = 3
	// Window is how long a loop lasts after its latest failure.
	Window = 10 * time.Minute
	// RetryReason marks the action that clears a failed start for another attempt.
	RetryReason = "its failed start is retried (retry-start-after)"
)

// MoveAfter returns move-after-failures, or 0 if it is off or migration-threshold overrides it.
func MoveAfter(meta map[string]string) int {
	if isSet(option.MigrationThreshold, meta) {
		return 0
	}
	return max(option.MoveAfterFailures.Get(meta), 0)
}

// RetryAfter returns retry-start-after, or 0 if it is off or failure-timeout overrides it.
func RetryAfter(meta map[string]string) time.Duration {
	if isSet(option.FailureTimeout, meta) {
		return 0
	}
	return max(option.RetryStartAfter.Get(meta), 0)
}

func isSet[K option.Key](key K, meta map[string]string) bool {
	_, set := option.Lookup(key, meta)
	return set
}

// IsLoop reports whether a fail count has reached a limit, and has risen recently. An infinite count
// stands for one failed start or stop.
func IsLoop(count, limit int, lastFailure int64, now time.Time) bool {
	return count >= limit && count < cib.Infinity && now.Sub(time.Unix(lastFailure, 0)) < Window
}

// Loop describes a primitive that keeps failing on a node.
type Loop struct{ Resource, Node, Text, Consequence, Remedy string }

// List returns the loops that migration-threshold has not ended.
func List(cluster *status.Cluster, config *resolve.Config, now time.Time) (loops []Loop) {
	for _, f := range cluster.FailCounts {
		id, _, _ := strings.Cut(f.Resource, ":")
		r, banned := config.Resource(id), f.Threshold > 0 && f.Count >= f.Threshold
		if r == nil || r.Disabled() || banned || !IsLoop(f.Count, Failures, f.LastFailure, now) {
			continue
		}
		loops = append(loops, describe(r, f))
	}
	return loops
}

func describe(r *resolve.Resource, f status.FailCount) Loop {
	l := Loop{Resource: r.ID, Node: f.Node,
		Text:        fmt.Sprintf("%s keeps failing on %s (fail count %d)", r.ID, f.Node, f.Count),
		Consequence: "Its failures never move it to another node.",
		Remedy:      fmt.Sprintf(`Fix the cause, then run "mainstay resource cleanup %s --node %s".`, r.ID, f.Node)}
	top := r
	for top.Parent != nil {
		top = top.Parent
	}
	switch kind, limit := top.Elem().Name(), MoveAfter(r.Meta()); {
	case f.Threshold > 0:
		l.Consequence = fmt.Sprintf("It is banned from the node after %d failures (migration-threshold).", f.Threshold)
	case kind != "primitive" && kind != "group":
		l.Consequence = "The instance is recovered there each time, because it has no migration-threshold."
	case limit > 0:
		l.Consequence = fmt.Sprintf("After %d failures it avoids the node (move-after-failures), "+
			"unless that would leave a resource stopped or move a promoted role.", limit)
	case isSet(option.MigrationThreshold, r.Meta()):
		l.Remedy += " To let it move, change its migration-threshold."
	default:
		l.Remedy += fmt.Sprintf(
			` To let it move, set migration-threshold or run "mainstay crm resource meta %s set %s %d".`,
			r.ID, option.MoveAfterFailures, Failures)
	}
	return l
}
