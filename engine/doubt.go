package engine

import (
	"fmt"
	"time"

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
		if !e.lost(n.ID) {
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
