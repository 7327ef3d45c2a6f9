package failures

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"mainstay/agent"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/host"
	"mainstay/internal/text/redact"
	"mainstay/ops"
)

const (
	// A node sends a burst of records, and then one per interval, so that they cannot delay the
	// cluster's own messages. Failed stops have a reserve, because they cause fencing.
	burst, stopReserve = 20, 5
	recordInterval     = time.Second

	maxLine    = 400 // bytes
	maxSection = 4 << 10
	maxOutput  = 20 // lines
)

// Recorder turns the failed operations of one node into records.
type Recorder struct {
	Now     func() time.Time
	Publish func(ops.FailureRecord) // called from any goroutine; must not block

	failing map[string]map[time.Duration]outcome // recurring operations, by resource and interval
	paidAt  time.Time                            // when a whole burst is allowed again
}

type outcome struct {
	status agent.Status
	code   agent.Code
}

// Observe is called by the event loop at the end of each operation.
func (r *Recorder) Observe(c agent.Call, result agent.Result, x host.Exited) {
	if x.Canceled || !runner.WantsEvidence(c) || !r.isNewFailure(c, result) || !r.admit(c) {
		return
	}
	resource, _, _ := strings.Cut(c.Rsc, ":")
	f := ops.FailureRecord{At: r.Now(), Resource: resource, Operation: c.Op, IntervalMS: c.Interval.Milliseconds(),
		Result: describeResult(c, result)}
	var e host.Evidence
	if x.Evidence != nil {
		e = *x.Evidence
	}
	if result.Output != "" && e.Unit == "" {
		lines := strings.Split(result.Output, "\n")
		f.Output = lines[max(0, len(lines)-maxOutput):]
	}
	secrets := runner.NewRedactor(c, x)
	r.Publish(prepare(f, e, secrets))
	if e.Complete != nil {
		go func() { r.Publish(prepare(f, e.Complete(), secrets)) }()
	}
}

// isNewFailure ignores a monitor that keeps failing in the same way, as that of an unmanaged resource does.
func (r *Recorder) isNewFailure(c agent.Call, result agent.Result) bool {
	failed, now := isFailure(c, result), outcome{result.Status, result.RC}
	switch {
	case c.Interval == 0:
		delete(r.failing, c.Rsc)
	case !failed:
		delete(r.failing[c.Rsc], c.Interval)
	case r.failing[c.Rsc][c.Interval] == now:
		return false
	default:
		if r.failing == nil {
			r.failing = map[string]map[time.Duration]outcome{}
		}
		if r.failing[c.Rsc] == nil {
			r.failing[c.Rsc] = map[time.Duration]outcome{}
		}
		r.failing[c.Rsc][c.Interval] = now
	}
	return failed
}

// isFailure reports whether something went wrong on the node. An unexpected role leaves no evidence.
func isFailure(c agent.Call, r agent.Result) bool {
	healthy := []agent.Code{agent.OK, agent.RunningPromoted, agent.Degraded, agent.DegradedPromoted}
	switch {
	case r.NoProcess:
		return false
	case c.Op != "monitor":
		return r.RC != agent.OK
	case c.Interval == 0 && r.RC.Unfit():
		return false
	case r.RC == agent.NotRunning:
		return c.Interval > 0 && !strings.EqualFold(c.Param("CRM_meta_role"), "Stopped")
	}
	return !slices.Contains(healthy, r.RC)
}

func (r *Recorder) admit(c agent.Call) bool {
	now, allowed := r.Now(), burst*recordInterval
	if c.Op == "stop" {
		allowed += stopReserve * recordInterval
	}
	debt := max(0, r.paidAt.Sub(now)) + recordInterval
	if debt > allowed {
		return false
	}
	r.paidAt = now.Add(debt)
	return true
}

func describeResult(c agent.Call, r agent.Result) string {
	switch {
	case r.Status == agent.TimedOut:
		return fmt.Sprintf("timed out after %v", c.Timeout)
	case r.Reason != "":
		return r.Reason
	}
	return r.RC.String()
}

// prepare redacts a record before it shortens it, because a part of a password would not be recognised.
func prepare(f ops.FailureRecord, e host.Evidence, secrets *redact.Redactor) ops.FailureRecord {
	f.Unit, f.UnitResult, f.Journal, f.Pending = e.Unit, e.UnitResult, e.Journal, e.Complete != nil
	f.Processes, f.Pressure, f.Missing = e.Processes, e.Pressure, e.Missing
	return limit(f.MapText(func(line string) string { return secrets.Log(removeColors(secrets.Text(line))) }))
}

var colorCode = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("\x1b\\[[0-9;]*m") })

func removeColors(line string) string { return colorCode().ReplaceAllString(line, "") }

// limit bounds the size of a record, and makes it safe for a terminal.
func limit(f ops.FailureRecord) ops.FailureRecord {
	f = f.MapText(limitLine)
	f.Resource, f.Operation, f.Unit = limitLine(f.Resource), limitLine(f.Operation), limitLine(f.Unit)
	slices.Reverse(f.Processes) // a tree keeps its beginning, and a log its end
	for _, section := range []*[]string{&f.UnitResult, &f.Journal, &f.Output, &f.Processes, &f.Pressure, &f.Missing} {
		size := 0
		for i, line := range slices.Backward(*section) {
			if size += len(line) + 1; size > maxSection {
				*section = append([]string{"..."}, (*section)[i+1:]...)
				break
			}
		}
	}
	slices.Reverse(f.Processes)
	return f
}

// limitLine cuts between words, because the Store later redacts the passwords of other resources.
func limitLine(line string) string {
	line = strings.Map(func(c rune) rune {
		if !unicode.IsPrint(c) {
			return ' '
		}
		return c
	}, line)
	if len(line) > maxLine {
		line = line[:strings.LastIndexAny(line[:maxLine-3], ` ,"`)+1] + "..."
	}
	return line
}
