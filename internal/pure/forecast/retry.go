package forecast

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/control"
	"mainstay/internal/pure/restartloop"
	"mainstay/sched"
)

// Retry is the next attempt that retry-start-after makes to start a primitive.
type Retry struct {
	Resource, Node string
	Interval       time.Duration
}

// ListRetries returns the failed starts that the cluster will retry if nothing changes.
func ListRetries(root *cib.Elem, now time.Time) (retries []Retry) {
	config := resolve.New(root, now)
	var longest time.Duration
	for _, r := range config.Resources() {
		longest = max(longest, restartloop.RetryAfter(r.Meta()))
	}
	if longest == 0 {
		return nil
	}
	for _, plan := range Transitions(sched.Input{CIB: root, Now: now.Add(longest + time.Second)}) {
		for _, a := range plan.Graph.Work() {
			if a.Reason == restartloop.RetryReason && a.Rsc != nil &&
				!slices.ContainsFunc(retries, func(r Retry) bool { return r.Resource == a.Rsc.ID }) {
				retries = append(retries,
					Retry{a.Rsc.ID, a.Node, restartloop.RetryAfter(config.Resource(a.Rsc.ID).Meta())})
			}
		}
	}
	return retries
}

// AssumeSuccess predicts the outcome if retries succeed, which no other forecast assumes.
func AssumeSuccess(root *cib.Elem, now time.Time, retries []Retry) *Outcome {
	for _, r := range retries {
		root = updateStatus(root, control.ClearFailures(root, r.Node, r.Resource))
	}
	return Settle(sched.Input{CIB: root, Now: now})
}
