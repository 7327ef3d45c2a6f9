package node

import (
	"slices"
	"strings"

	"mainstay/agent"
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

func (l *Loop) startCheck(c DeviceCheck) {
	if l.checkMustYield(c) {
		c.Answer(agent.Result{Status: agent.Cancelled})
		return
	}
	cmd, err := l.runner.Command(c.Call)
	if err != nil {
		c.Answer(runner.Failed(err))
		return
	}
	t := l.tag()
	l.checks = append(l.checks, runningCheck{DeviceCheck: c, tag: t})
	l.host.Start(t, cmd)
}

type runningCheck struct {
	DeviceCheck
	tag       host.Tag
	cancelled bool
}

func (l *Loop) checkMustYield(c DeviceCheck) bool {
	for _, r := range l.runs {
		if id, _, _ := strings.Cut(r.call.Rsc, ":"); id == c.Call.Rsc {
			return true
		}
	}
	return l.engine.FencingLikely()
}

// yieldChecks follows every step.
func (l *Loop) yieldChecks() {
	for i := range l.checks {
		if c := &l.checks[i]; !c.cancelled && l.checkMustYield(c.DeviceCheck) {
			c.cancelled = true
			l.host.Kill(c.tag)
			c.Answer(agent.Result{Status: agent.Cancelled})
		}
	}
}

// checkExited handles the end of a command, and reports whether it belonged to a check.
func (l *Loop) checkExited(x host.Exited) bool {
	i := slices.IndexFunc(l.checks, func(c runningCheck) bool { return c.tag == x.Tag })
	if i < 0 {
		return false
	}
	if c := l.checks[i]; !c.cancelled {
		c.Answer(l.runner.Result(c.Call, x))
	}
	l.checks = slices.Delete(l.checks, i, i+1)
	return true
}
