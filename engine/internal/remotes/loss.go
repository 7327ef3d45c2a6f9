package remotes

import (
	"maps"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/replica"
)

// The loss of a connection is a failure, for which the node is fenced. In maintenance it is expected,
// so the connection is recorded as stopped instead: the node is offline, its resources stay on record,
// and when maintenance ends it is fenced only if it cannot be connected.
//
//	up ──► failed ── the failure is cleared ──► stopping ──► suspended ── the node answers ──► starting
//	 └──────── in maintenance or a handover ───────┘
//
// The scheduler neither stops nor starts an unmanaged connection, so this member orders both itself.
// Any start or stop by the DC ends the sequence.
type lossPhase int

const (
	notLost lossPhase = iota
	failed
	stopping
	suspended
)

// unplannedKey is the transition key of the operations that this machine orders.
const unplannedKey = "0:0:0:00000000-0000-0000-0000-000000000000"

// Lost records the loss of a connection. addr is the node's address, if it is known.
func (m *Machine) Lost(f cluster.Facts, node, addr, reason string) (out effect.List) {
	c := m.connections[node]
	_, leaving := f.Attribute(node, cib.LeftAt)
	switch expected := isInMaintenance(f, node) || c.dismissed && leaving; {
	case c.loss == stopping || c.loss == suspended: // the DC gives up its orders when it sees the stop
		return nil
	case c.up && c.start != nil && expected:
		text := reason + "; the node is in maintenance mode, and stays offline until it responds"
		out.Add(effect.NewLog(effect.Warning, text, "node", node))
		if addr != "" && containerOf(*c.start) == "" { // the DC polls the node, so no start has to fail
			left := replica.Attribute{Node: node, Name: cib.LeftAt, Value: addr}
			out.Add(effect.Submit{Update: replica.Update{Attributes: []replica.Attribute{left}}})
		}
		return append(out, m.suspend(f, node)...)
	case c.up && c.start != nil && c.offered:
		out.Add(effect.NewLog(effect.Warning, reason+"; another cluster node will try to connect", "node", node))
		return append(out, m.suspend(f, node)...)
	case c.up && c.start != nil:
		m.update(node, func(c *connection) { c.loss = failed })
		out = markLost(f, node)
	}
	m.update(node, func(c *connection) { c.up = false })
	return append(out, effect.Executor{In: lrm.Fail{Rsc: node, Reason: reason, Wall: f.Unix()}})
}

// Drop ends this member's connection to a node that is to be fenced by its watchdog. The node stays
// attached, and so resets itself. The plan would not stop a healthy connection before the fencing.
func (m *Machine) Drop(f cluster.Facts, node string) effect.List {
	if c := m.connections[node]; !c.up || c.start == nil || containerOf(*c.start) != "" {
		return nil
	}
	m.setOffered(node, false)
	out := effect.List{m.disconnect(node)}
	return append(out, m.Lost(f, node, "", "disconnected, so that its watchdog fences the node")...)
}

// isInMaintenance reports the DC's last verdict on a node. An older DC does not keep it current.
func isInMaintenance(f cluster.Facts, node string) bool {
	return f.Caps.RemoteLosses && f.RemoteState(node).Get(cib.InMaintenance) == "1"
}

func containerOf(start agent.Call) string { return start.Param("CRM_meta_container") }

// FailureCleared follows the cleanup or expiry of a resource's last failure on a node. Of a lost
// connection that nobody has stopped, only the start would remain, and its node would count as online.
func (m *Machine) FailureCleared(f cluster.Facts, node, rsc string) effect.List {
	if node != f.Name || m.connections[rsc].loss != failed {
		return nil
	}
	return m.suspend(f, rsc)
}

// suspend has a lost connection recorded as stopped.
func (m *Machine) suspend(f cluster.Facts, node string) effect.List {
	m.update(node, func(c *connection) { c.up, c.loss = false, stopping })
	if m.retryAt == 0 {
		m.retryAt = f.Now + pollInterval
	}
	return append(markLost(f, node), m.order(f, node, "stop", cib.Attr{Name: agent.StayAttached, Value: "true"}))
}

// markLost sets cib.ConnectionLost, unless an older member could connect and leave it set.
func markLost(f cluster.Facts, node string) effect.List {
	if !f.Caps.RemoteLosses || f.RemoteState(node) == nil || isHeldElsewhere(f, node) {
		return nil
	}
	state := cib.RemoteState(node).With(cib.ConnectionLost, f.Self.String())
	return effect.List{submitEdits([]cib.Edit{modifyState(state)})}
}

// order has this member's executor run an operation with the parameters of the connection's start.
func (m *Machine) order(f cluster.Facts, node, op string, more ...cib.Attr) effect.Effect {
	start := *m.connections[node].start
	return effect.Executor{In: lrm.Order{
		Key: unplannedKey, Rsc: node, Agent: start.Name, Container: containerOf(start), Op: op,
		Params: slices.Concat(start.Params, more), Timeout: start.Timeout, Wall: f.Unix(), Unlimited: true,
	}}
}

// pollSuspended looks for the nodes of suspended connections, if that is due.
func (m *Machine) pollSuspended(f cluster.Facts) (out effect.List) {
	if m.retryAt == 0 || f.Now < m.retryAt {
		return nil
	}
	m.retryAt = 0
	for _, node := range slices.Sorted(maps.Keys(m.connections)) {
		switch c := m.connections[node]; {
		case c.loss == stopping: // a new membership drops the orders that have not begun
			out.Add(m.suspend(f, node)...)
		case c.loss != suspended:
		case f.Caps.RemoteLosses && !isInMaintenance(f, node), isHeldElsewhere(f, node):
			delete(m.connections, node)
		default:
			m.retryAt = f.Now + pollInterval
			probe := agent.Call{Name: c.start.Name, Rsc: node, Op: agent.Knock, Params: c.start.Params}
			out.Add(m.run(probe, resuming))
		}
	}
	return out
}

func isHeldElsewhere(f cluster.Facts, node string) bool {
	return slices.ContainsFunc(f.View.Members, func(id member.NodeID) bool {
		history := cib.NodeState(f.CIB, f.NameOf(id)).Path("lrm", "lrm_resources").ChildID("lrm_resource", node)
		return id != f.Self && replica.Holds(history)
	})
}

// resume starts a suspended connection whose node has answered, unless that is up to the DC.
func (m *Machine) resume(f cluster.Facts, node string, unmanaged bool) effect.List {
	switch {
	case !unmanaged || isHeldElsewhere(f, node):
		delete(m.connections, node)
	case f.Synced && f.Votes.Quorate:
		return effect.List{m.order(f, node, "start")}
	}
	return nil
}

// earliest returns the first of some deadlines, of which 0 stands for none.
func earliest(deadlines ...time.Duration) (first time.Duration) {
	for _, d := range deadlines {
		if d != 0 && (first == 0 || d < first) {
			first = d
		}
	}
	return first
}
