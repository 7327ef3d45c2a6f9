package lockspace

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/member"
	"mainstay/ops"
)

// Kernel is a lockspace with the content of two of its files in sysfs.
type Kernel struct{ Name, RecoverStatus, RecoverNodeID string }

// recoveryDone is the bit of recover_status that the kernel sets in the last phase of a recovery.
const recoveryDone = 0x40

// FindBlocked interprets the output of "dlm_tool ls" and "dlm_tool status -v". The error names a
// lockspace whose state is unknown; the others are returned all the same.
func FindBlocked(kernel []Kernel, list, status string) (blocked []ops.BlockedLockspace, err error) {
	waits, daemon := parseList(list), parseStatus(status)
	for _, k := range kernel {
		b := ops.BlockedLockspace{Name: k.Name}
		wait, listed := waits[k.Name]
		phases, invalid := strconv.ParseUint(strings.TrimSpace(k.RecoverStatus), 16, 32)
		switch {
		case wait != "":
			b.Cause, b.Nodes = daemon.explain(wait)
		case !listed || invalid != nil:
			err = fmt.Errorf("the state of lockspace %s is not reported", k.Name)
			continue
		case phases&recoveryDone == 0:
			b.Cause, b.Nodes = ops.BlockedByRecovery, appendNode(nil, k.RecoverNodeID)
		default:
			continue
		}
		blocked = append(blocked, b)
	}
	return blocked, err
}

// parseList returns what each lockspace waits for, or "".
func parseList(text string) map[string]ops.BlockCause {
	waits, name := map[string]ops.BlockCause{}, ""
	for line := range strings.Lines(text) {
		switch f := strings.Fields(line); {
		case len(f) < 2:
		case f[0] == "name":
			name = strings.TrimSpace(strings.TrimPrefix(line, "name"))
			waits[name] = ""
		case f[0] == "flags" && strings.Contains(line, "kern_stop"), f[0] == "new" && f[1] == "change":
			waits[name] = ops.BlockedOtherwise
		case len(f) > 3 && f[0] == "new" && f[1] == "status":
			known := []ops.BlockCause{ops.BlockedByFencing, ops.BlockedByQuorum, ops.BlockedByRingID, ops.BlockedByMessages}
			if cause := ops.BlockCause(f[3]); slices.Contains(known, cause) {
				waits[name] = cause
			}
		}
	}
	return waits
}

type daemonStatus struct {
	merged   bool
	unfenced []member.NodeID
}

func parseStatus(text string) (s daemonStatus) {
	node := ""
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if id, ok := strings.CutPrefix(line, "nodeid "); ok {
			node = id
		}
		switch line {
		case "stateful_merge_wait=1":
			s.merged = true
		case "need_fencing=1":
			s.unfenced = appendNode(s.unfenced, node)
		}
	}
	slices.Sort(s.unfenced)
	return s
}

func (s daemonStatus) explain(wait ops.BlockCause) (ops.BlockCause, []member.NodeID) {
	switch {
	case s.merged:
		return ops.BlockedByMerge, s.unfenced
	case wait == ops.BlockedByFencing:
		return wait, s.unfenced
	}
	return wait, nil
}

func appendNode(list []member.NodeID, text string) []member.NodeID {
	if id, err := strconv.ParseUint(strings.TrimSpace(text), 10, 32); err == nil && id != 0 {
		return append(list, member.NodeID(id))
	}
	return list
}

// patience is how long a lockspace may be blocked unreported. Every mount and unmount stops it briefly.
const patience = 2 * time.Second

// Filter hides the blocks that have not lasted. The zero value is ready for use.
type Filter struct {
	since map[string]time.Time // by lockspace
}

// Apply removes the recent blocks from what was observed at a time.
func (f *Filter) Apply(facts *ops.DLMFacts, now time.Time) {
	before := f.since
	if facts.Unverified == "" || before == nil { // an unknown state ends no block
		f.since = map[string]time.Time{}
	}
	var lasting []ops.BlockedLockspace
	for _, b := range facts.Blocked {
		since, ok := before[b.Name]
		if !ok {
			since = now
		}
		if f.since[b.Name] = since; now.Sub(since) >= patience {
			lasting = append(lasting, b)
		}
	}
	facts.Blocked = lasting
}
