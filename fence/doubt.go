package fence

import (
	"fmt"
	"regexp"
)

// retrySpan is the longest that may pass between a fencing that failed and the next
// one for the same loss; who coordinates tries at least once a minute.
const retrySpan = 2 * 60

// blame is the reason of a request whose step failed. Device and words are read out of
// it again by blamed: the history is told to members that come later.
func blame(s step, in Attempted, by string) string {
	return fmt.Sprintf("%s of device %s on node %s: %s", s.action, in.Device, by, orNothing(in.Output))
}

func blamed() *regexp.Regexp { return regexp.MustCompile(`^\S+ of device (\S+) on node \S+: (.*)$`) }

// Unconfirmed tells since when, in Unix seconds, a node could not be fenced, and why:
// "power: connection refused". It is 0 if the last fencing that ended succeeded, or
// there was none.
func (m *Machine) Unconfirmed(target string) (since int64, why string) {
	for i := len(m.history) - 1; i >= 0; i-- {
		e := &m.history[i]
		if e.Target != target || e.Action == "on" || e.State == pending {
			continue
		}
		if e.State == success || since != 0 && since-e.Completed > retrySpan {
			break
		}
		if since = e.Asked; why == "" {
			why = blamed().ReplaceAllString(e.Reason, "$1: $2")
		}
	}
	return since, why
}
