package loops

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/internal/pure/fenceloop"
	"mainstay/member"
	"mainstay/replica"
	"mainstay/sched/report"
)

// causeLifetime keeps a request that failed from being blamed for a later fencing.
const causeLifetime = 10 * time.Minute

// cause is why the DC is fencing a node.
type cause struct {
	fenceloop.Key
	reason string
	ring   uint64
	at     time.Duration
}

// ChooseAction returns the action with which to fence a node. The scheduler's decision to leave
// a node off stands only if the other members have quorum without it.
func ChooseAction(f cluster.Facts, x control.Fence, isQuorate func([]member.NodeID) bool) string {
	n, votes := f.Conf.ByName(x.Target)
	isTarget := func(id member.NodeID) bool { return id == n.ID }
	if x.Action == "off" && votes && option.FencingAction.Get(cib.Options(f.CIB, f.Wall)) == "reboot" &&
		!isQuorate(slices.DeleteFunc(slices.Clone(f.View.Members), isTarget)) {
		return "reboot"
	}
	return x.Action
}

// AnnounceCause tells the members why the DC is about to fence a node, if that could become a loop.
func AnnounceCause(f cluster.Facts, x control.Fence) effect.List {
	c := message.FencingCause{Node: x.Target}
	resource, failed := strings.CutSuffix(x.Reason, report.DangerFailed.Peer(""))
	switch {
	case !f.Caps.LoopLimits || x.Action == "on":
		return nil
	case failed:
		c.Resource = resource
	case !fenceloop.IsGivenUp(f.CIB, x.Target):
		return nil
	}
	return effect.List{effect.Multicast{Message: message.Message{Cause: &c, Remember: &fence.Remember{}}}}
}

// NoteCause handles the delivery of that message.
func (m *Machine) NoteCause(f cluster.Facts, x message.FencingCause) {
	c := cause{Key: fenceloop.Key(x), ring: f.View.Ring.Seq, at: f.Now}
	if cib.NodeState(f.CIB, c.Node).Get("expected") == "down" { // it has been counted
		return
	}
	if findHistory(f.CIB, c.Key) == nil { // that of an anonymous clone has no instance number
		c.Resource = c.Primitive()
	}
	c.reason = readReason(findHistory(f.CIB, c.Key).ChildID("lrm_rsc_op", c.Resource+"_last_failure_0"))
	m.causes[c.Node] = c
}

func findHistory(root *cib.Elem, key fenceloop.Key) *cib.Elem {
	return cib.NodeState(root, key.Node).Path("lrm", "lrm_resources").ChildID("lrm_resource", key.Resource)
}

func readReason(op *cib.Elem) string { return strings.Join(strings.Fields(op.Get("exit-reason")), " ") }

func (m *Machine) noteGone(f cluster.Facts, root *cib.Elem, node string) {
	if cib.NodeState(root, node).Get("expected") != "down" { // the fencing was that of an earlier daemon
		return
	}
	m.countFencing(f, node)
	if n, ok := f.Conf.ByName(node); ok {
		delete(m.daemons, n.ID)
	}
}

// countFencing records that a node has been fenced.
func (m *Machine) countFencing(f cluster.Facts, node string) {
	if c, ok := m.causes[node]; ok && f.Now-c.at < causeLifetime {
		if _, failed := m.failedProbes[c.Key]; failed {
			m.recordFailedProbes(f, c)
		} else {
			r := m.store.get(c.Key).AddFencing(f.Wall)
			if r.Code, r.Reason = agent.OK, c.reason; r.NeedsProbe() {
				r.State = fenceloop.Banned
			}
			m.store.put(f.Now, r)
		}
	}
	delete(m.causes, node)
	maps.DeleteFunc(m.failedProbes, func(k fenceloop.Key, _ outcome) bool { return k.Node == node })
}

// recordFailedProbes counts a fencing for all resources whose probe has failed on the node. Otherwise
// each of them would begin a loop of its own.
func (m *Machine) recordFailedProbes(f cluster.Facts, c cause) {
	_, reportsBoots := f.Conf.ByName(c.Node) // a remote node does not
	byResource := func(a, b fenceloop.Key) int { return cmp.Compare(a.Resource, b.Resource) }
	for _, key := range slices.SortedFunc(maps.Keys(m.failedProbes), byResource) {
		if key.Node != c.Node {
			continue
		}
		r, probe := m.store.get(key).AddFencing(f.Wall), m.failedProbes[key]
		switch {
		case r.State == fenceloop.Assumed && r.Explains(probe.status, probe.code, probe.reason):
			// An operator may have confirmed it while this fencing was in progress.
		case reportsBoots && fenceloop.ProvesStopped(probe.agentType, probe.code, probe.reason):
			r.State, r.Ring = fenceloop.AwaitsReboot, c.ring
		case r.NeedsProbe():
			r.State = fenceloop.Banned
		}
		r.Code, r.Reason = probe.code, probe.reason
		m.store.put(f.Now, r)
	}
}

// assumeStopped advances the records of nodes that have booted since they were fenced.
func (m *Machine) assumeStopped(f cluster.Facts) {
	for _, key := range m.store.listKeys() {
		if r := m.store.get(key); r.State == fenceloop.AwaitsReboot && m.bootRings[key.Node] > r.Ring {
			r.State = fenceloop.Assumed
			m.store.put(f.Now, r)
		}
	}
}

// noteResult tracks the resources whose state is unknown since a failed probe. The CIB does not show
// that, because the record of the failed stop replaces the probe's.
func (m *Machine) noteResult(f cluster.Facts, result replica.Record) {
	key := fenceloop.Key{Node: result.Node, Resource: result.Rsc}
	r := m.store.get(key)
	_, failed := m.failedProbes[key]
	if !failed && result.Last == "" && !r.NeedsProbe() && !r.IsConfirmable() { // most results need no parsing
		return
	}
	op, err := cib.ParseDraft(result.Op)
	if err != nil {
		return // the replica has rejected it
	}
	o := outcome{agent.Status(readNumber(op, "op-status")), agent.Code(readNumber(op, "rc-code")), readReason(op),
		cib.New("lrm_resource", result.Attrs...).Get("type")}
	found := interpret(op, o)
	switch {
	case found == nothing:
		return
	case r.IsConfirmable() && (found == active || found == stopped): // the state is no longer unknown
		r.Code = agent.OK
		m.store.put(f.Now, r)
	case !r.NeedsProbe():
	case found == stopped:
		r.Code = agent.OK
		m.store.put(f.Now, r.ApplyLimit())
	case found == active || !r.Explains(o.status, o.code, o.reason):
		r.State, r.Code = fenceloop.Banned, agent.OK // a later error must not make it count as stopped again
		m.store.put(f.Now, r)
	case found == watchFailed:
		return
	}
	if delete(m.failedProbes, key); found == probeFailed && o.status == agent.Done {
		m.failedProbes[key] = o
	}
}

// outcome is how an operation has ended.
type outcome struct {
	status    agent.Status
	code      agent.Code
	reason    string
	agentType string
}

// finding is what a result says about the state of a resource.
type finding int

const (
	nothing finding = iota
	probeFailed
	watchFailed
	active
	stopped
)

func readNumber(op *cib.Elem, name string) int {
	n, _ := strconv.Atoi(op.Get(name)) // every executor writes numbers
	return n
}

func interpret(op *cib.Elem, o outcome) finding {
	status, code, task, interval := o.status, o.code, op.Get("operation"), readNumber(op, "interval")
	isProbe := task == "monitor" && interval == 0
	running := []agent.Code{agent.OK, agent.RunningPromoted, agent.Degraded, agent.DegradedPromoted}
	switch done := status == agent.Done; {
	case status == agent.Pending || status == agent.Cancelled:
	case task == "start" || done && task == "monitor" && slices.Contains(running, code):
		return active
	// A recurring monitor does not count here, because it may see a repair that is half done.
	case done && (isProbe && code == agent.NotRunning || task == "stop" && code == agent.OK):
		return stopped
	case isProbe && !code.Unfit():
		return probeFailed
	case interval == fenceloop.WatchInterval && code != agent.NotRunning:
		return watchFailed
	}
	return nothing
}

// Cleanup resets the counts that an operator's cleanup or refresh covers.
func (m *Machine) Cleanup(f cluster.Facts, c message.Cleanup) effect.List {
	if !f.Synced || len(m.store.records) == 0 {
		return nil
	}
	for _, stored := range m.store.records {
		r := m.store.get(stored.Key)
		if c.Node != "" && c.Node != r.Node || c.Rsc != "" && c.Rsc != r.Resource && c.Rsc != r.Primitive() {
			continue
		}
		if r.Count = 0; !r.NeedsProbe() {
			r = r.ApplyLimit()
		}
		m.store.put(f.Now, r)
	}
	return m.review(f)
}

func (m *Machine) expireRecords(f cluster.Facts) {
	for _, r := range m.store.records {
		if m.store.get(r.Key) == r && m.isExpired(f, r) {
			m.store.put(f.Now, fenceloop.Record{Key: r.Key})
		}
	}
}

func (m *Machine) isExpired(f cluster.Facts, r fenceloop.Record) bool {
	old := r.Age(f.Wall) >= fenceloop.Window
	if !r.IsHeld() { // the alarm about a crashing daemon lasts until its node is back
		return old && (r.Resource != "" || f.IsMember(r.Node))
	}
	if m.config == nil || !f.HasConfigurationOf(m.configOf) {
		m.config, m.configOf = resolve.AsWritten(f.CIB), f.CIB
	}
	resource := m.config.Resource(r.Primitive())
	if resource == nil { // deleted, unless a bundle implies it
		implies := func(b *resolve.Resource) bool { return slices.Contains(b.Implied(), r.Resource) }
		return findHistory(f.CIB, r.Key) == nil && !slices.ContainsFunc(m.config.Resources(), implies)
	}
	timeout := option.FailureTimeout.Get(resource.Meta())
	return r.State == fenceloop.Banned && old && timeout > 0 && r.Age(f.Wall) >= timeout
}
