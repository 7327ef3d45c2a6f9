package control

import (
	"slices"
	"strings"
	"time"

	"mainstay/graph"
	"mainstay/status"
)

// maxShutdownDelay is how long a pending instance may keep a node from leaving. That leaves most of the
// 20 minutes after which a draining node gives up and is fenced.
const maxShutdownDelay = 5 * time.Minute

// pendingInstance is the start or promotion of a clone instance, for which stops and migrations may wait.
type pendingInstance struct {
	action   *graph.Action
	yieldsAt time.Duration // when it no longer delays stops; 0 unless a node is leaving
}

// limitDelay starts or cancels the time for which the instance may delay a shutdown.
func (i *pendingInstance) limitDelay(cluster *status.Cluster, now time.Duration) {
	switch {
	case !slices.ContainsFunc(cluster.Nodes, func(n status.Node) bool { return n.Online && n.Shutdown }):
		i.yieldsAt = 0
	case i.yieldsAt == 0:
		i.yieldsAt = now + maxShutdownDelay
	}
}

func (i *pendingInstance) hasYielded(now time.Duration) bool {
	return i.yieldsAt != 0 && now >= i.yieldsAt
}

// describeInstances names the pending instances, as in "the start of db on n2, db on n3".
func describeInstances(awaited []awaitedOperation) string {
	var parts []string
	for _, kind := range []struct{ task, noun string }{{"start", "start"}, {"promote", "promotion"}} {
		var names []string
		for _, op := range awaited {
			if op.instance != nil && op.action.Task == kind.task {
				names = append(names, op.action.Rsc.ID+" on "+op.action.Node)
			}
		}
		if slices.Sort(names); len(names) > 0 {
			parts = append(parts, "the "+kind.noun+" of "+strings.Join(slices.Compact(names), ", "))
		}
	}
	return strings.Join(parts, " and ")
}
