package remotes

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/replica"
	"mainstay/sched"
	"mainstay/status"
)

// A remote node that asks to leave gets the attribute "shutdown", for which the scheduler moves its
// resources and stops its connection. The attribute stays while the node is down, so no start of the
// connection fails and no resource waits for one. The DC polls the node's address meanwhile, and
// deletes the attribute when the node answers.

// pollInterval is the time between two polls of a node that has left.
const pollInterval = 2 * time.Second

type polls struct{ due time.Duration } // 0 if no node is known to have left

// Leaves handles a node's request to leave, which it repeats until it may. It will return at addr.
func (m *Machine) Leaves(f cluster.Facts, node, addr string) effect.List {
	switch _, draining := f.Attribute(node, cib.LeftAt); {
	case !f.Synced || !m.IsConnected(node):
	case !draining:
		return effect.List{effect.Submit{Update: replica.Update{Attributes: []replica.Attribute{
			{Node: node, Name: "shutdown", Value: strconv.FormatInt(f.Unix(), 10)}, {Node: node, Name: cib.LeftAt, Value: addr}}}}}
	default: // the scheduler does not stop an unmanaged connection
		return m.checkManaged(node)
	}
	return nil
}

func (m *Machine) checkManaged(node string) effect.List {
	if m.connections[node].checking {
		return nil
	}
	m.update(node, func(c *connection) { c.checking = true })
	return effect.List{effect.CheckManaged{Node: node}}
}

// IsUnmanaged answers an effect.CheckManaged. It runs a part of the scheduler, so it may take long.
func IsUnmanaged(in sched.Input, node string) bool {
	var matches func(*status.Resource) bool
	matches = func(r *status.Resource) bool {
		return r.ID == node && !r.Managed || slices.ContainsFunc(r.Children, matches)
	}
	c := sched.Unpack(in)
	return slices.ContainsFunc(c.Resources, matches) || slices.ContainsFunc(c.Connections, matches)
}

// ManagedChecked takes that answer, which holds for the CIB asOf, and lets an unmanaged node go or return.
// disarm is the recorded request of that node to disarm its watchdog, or 0.
func (m *Machine) ManagedChecked(f cluster.Facts, node string, asOf *cib.Elem, unmanaged bool, disarm uint64) effect.List {
	m.update(node, func(c *connection) { c.checking = false })
	switch {
	case !f.HasConfigurationOf(asOf):
		return nil
	case m.connections[node].loss == suspended:
		return m.resume(f, node, unmanaged)
	case !unmanaged || !m.IsConnected(node):
		return nil
	}
	m.update(node, func(c *connection) { c.dismissed = true })
	params := []cib.Attr{{Name: "disarm", Value: strconv.FormatUint(disarm, 10)}}
	return effect.List{m.run(agent.Call{Name: agent.Connection(), Rsc: node, Op: agent.Dismiss, Params: params}, dismissing)}
}

// Disconnect stops the connections that are still up when this member exits, because they are
// unmanaged. Otherwise even an empty node would be reset by its watchdog.
func (m *Machine) Disconnect(isMigrationTarget func(node string) bool) (out effect.List) {
	params := []cib.Attr{{Name: agent.Unscheduled, Value: "true"}}
	for _, node := range slices.Sorted(maps.Keys(m.connections)) {
		if m.IsConnected(node) && !isMigrationTarget(node) {
			out.Add(m.run(agent.Call{Name: agent.Connection(), Rsc: node, Op: "stop", Params: params}, disconnecting))
		}
	}
	return out
}

// Updated has the DC begin to poll after a change by which a node may have left. u is nil if the whole
// CIB has changed.
func (m *Machine) Updated(f cluster.Facts, u *replica.Update) {
	if m.polls.due == 0 && f.IsDC() && (u == nil || slices.ContainsFunc(u.Attributes, func(a replica.Attribute) bool { return a.Name == cib.LeftAt })) {
		m.polls.due = f.Now + pollInterval
	}
}

// Poll looks for the nodes that have left or were lost in maintenance, if that is due.
func (m *Machine) Poll(f cluster.Facts) effect.List {
	return append(m.pollDeparted(f), m.pollSuspended(f)...)
}

func (m *Machine) pollDeparted(f cluster.Facts) (out effect.List) {
	if m.polls.due == 0 || f.Now < m.polls.due {
		return nil
	}
	if m.polls.due = 0; !f.IsDC() {
		return nil
	}
	for state := range f.CIB.Child("status").Named("node_state") {
		if addr, left := cib.Transient(state, "", cib.LeftAt); left {
			m.polls.due = f.Now + pollInterval
			out.Add(m.run(agent.Call{Name: agent.Connection(), Rsc: state.Get("uname"), Op: agent.Knock, Params: []cib.Attr{{Name: "at", Value: addr}}}, polling))
		}
	}
	return out
}

// PollConfigured looks once for a node that has left at its configured address, which may have changed.
// A start of the connection would get the node fenced if it is still down.
func (m *Machine) PollConfigured(f cluster.Facts, node string) effect.List {
	if _, left := f.Attribute(node, cib.LeftAt); !left {
		return nil
	}
	probe := agent.Call{Name: agent.Connection(), Rsc: node, Op: agent.Knock}
	params := resolve.New(f.CIB, f.Wall).Resource(node).Params(map[string]string{"#uname": f.Name})
	for _, name := range slices.Sorted(maps.Keys(params)) {
		probe.Params = append(probe.Params, cib.Attr{Name: name, Value: params[name]})
	}
	return effect.List{m.run(probe, polling)}
}

// Readmit has the connection to a node started again, if that node has left.
func Readmit(f cluster.Facts, node string) effect.List {
	if _, left := f.Attribute(node, cib.LeftAt); !left {
		return nil
	}
	return effect.List{effect.Submit{Update: replica.Update{Attributes: []replica.Attribute{
		{Node: node, Name: "shutdown", Delete: true}, {Node: node, Name: cib.LeftAt, Delete: true}}}}}
}
