package engine

import (
	"fmt"
	"slices"
	"time"

	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
)

// DoubtAlarm is the kind of the alarm that a lost node cannot be confirmed off. Its
// services start nowhere else meanwhile.
const DoubtAlarm = "not confirmed off"

// doubts are those alarms as they stand now. They follow from what is known of the
// nodes, so each ends with its cause: a fencing that succeeds, an operator's word, the
// node's return.
func (e *Engine) doubts() []ops.Alarm {
	var out []ops.Alarm
	for _, n := range e.cfg.Conf.Nodes {
		if !e.facts().IsLost(n.ID) || !e.fencingFailedSinceLoss(n.ID) {
			continue
		}
		asked, why := e.fence.Unconfirmed(n.Name)
		if asked == 0 {
			continue
		}
		since, form := time.Unix(asked, 0).In(e.now.Wall.Location()), "15:04"
		if since.Format(time.DateOnly) != e.now.Wall.Format(time.DateOnly) {
			form = "2006-01-02 15:04"
		}
		out = append(out, ops.Alarm{Kind: DoubtAlarm, Source: n.Name, Text: fmt.Sprintf("fencing of %s has been unconfirmed since %s (%s)", n.Name, since.Format(form), why),
			Remedy: fmt.Sprintf("verify that the node is powered off, then run: mainstay fence confirm %s", n.Name), Since: since, Last: e.now.Wall, Count: 1})
	}
	return out
}

// maxRetryPause bounds the time between two attempts to fence a lost node.
const maxRetryPause = 2 * time.Minute

// fencingFailedSinceLoss tells a current failure from one that the history has kept from an earlier
// loss. A daemon that did not see the node leave accepts failures from shortly before its own start.
func (e *Engine) fencingFailedSinceLoss(id member.NodeID) bool {
	since := e.fenceLog.restored.Add(-maxRetryPause)
	if lost, ok := e.peers.LostSince(id); ok {
		since = lost
	}
	name := e.nameOf(id)
	return slices.ContainsFunc(e.fence.History(), func(x fence.Event) bool {
		return x.Target == name && x.Action != "on" && x.State == "failed" && x.Completed >= since.Unix()
	})
}
