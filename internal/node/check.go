package node

import (
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/engine"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/host"
)

// DeviceCheck runs a fence agent for a readiness check. It is injected into the loop, one at a
// time. Many devices accept only one session, so the check yields: it is cancelled as soon as
// fencing is likely, or the cluster itself uses the device from this node. Answer is called from
// the loop's goroutine and must not block.
type DeviceCheck struct {
	Call   agent.Call
	Answer func(agent.Result)
}

type runningCheck struct {
	DeviceCheck
	query     bool     // the fencer's own, to which readiness checks yield
	tag       host.Tag // 0 until it is started
	cancelled bool
}

// startCheck has a check started at the end of the step.
func (l *Loop) startCheck(c DeviceCheck) { l.checks = append(l.checks, runningCheck{DeviceCheck: c}) }

func (l *Loop) startQuery(q engine.Query) {
	answer := func(r agent.Result) { l.engineIn(engine.Done{Tag: q.Tag, Result: r}) }
	l.checks = append(l.checks, runningCheck{DeviceCheck: DeviceCheck{q.Call, answer}, query: true})
}

func (l *Loop) checkMustYield(c runningCheck) bool {
	for _, r := range l.runs {
		if id, _, _ := strings.Cut(r.call.Rsc, ":"); id == c.Call.Rsc {
			return true
		}
	}
	occupies := func(o runningCheck) bool { return o.tag != 0 && o.Call.Rsc == c.Call.Rsc }
	return c.tag == 0 && slices.ContainsFunc(l.checks, occupies) || l.engine.FencingLikely() || !c.query && l.engine.IsVerifying(c.Call.Rsc)
}

// yieldChecks follows every step. It also starts the new checks. An answer may add further ones.
func (l *Loop) yieldChecks() {
	for i := 0; i < len(l.checks); i++ {
		switch c := l.checks[i]; {
		case c.cancelled:
		case l.checkMustYield(c):
			if l.checks[i].cancelled = true; c.tag != 0 {
				l.host.Kill(c.tag)
			}
			c.Answer(agent.Result{Status: agent.Cancelled})
		case c.tag == 0:
			l.launchCheck(i)
		}
	}
	l.checks = slices.DeleteFunc(l.checks, func(c runningCheck) bool { return c.tag == 0 })
}

func (l *Loop) launchCheck(i int) {
	c := &l.checks[i]
	cmd, err := l.runner.Command(c.Call)
	if err != nil {
		c.Answer(runner.Failed(err))
		return
	}
	c.tag = l.tag()
	l.host.Start(c.tag, cmd)
}

// checkExited handles the end of a command, and reports whether it belonged to a check.
func (l *Loop) checkExited(x host.Exited) bool {
	i := slices.IndexFunc(l.checks, func(c runningCheck) bool { return c.tag == x.Tag })
	if i < 0 {
		return false
	}
	c := l.checks[i]
	l.checks = slices.Delete(l.checks, i, i+1)
	if !c.cancelled {
		c.Answer(l.runner.Result(c.Call, x))
	}
	return true
}
