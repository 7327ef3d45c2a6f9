// Package remotes tracks this member's connections to remote and guest nodes, and writes what those
// nodes report into the CIB.
//
// A remote node is not a member. The member that runs its connection resource forwards operations to
// the node's executor and records the results. There is one record per connection:
//
//	absent ──► starting ──► up ──► absent (stopped, lost, or taken over by another member)
//
// A node that asks to leave is drained while its connection is up. Afterwards the DC polls its
// address until it is back.
//
// Invariants:
//
//   - A node's reports reach the CIB in the order in which they were made, and only in a synced membership.
//   - A new connection replaces the node's recorded history with the reported one, but never drops a
//     start that is on its way to the node, nor a record that the node has lost with its journal.
//   - A remote node that was connected is listed in the configuration, so it is fenced even after a
//     restart of the whole cluster. Guests are not listed.
//   - A lost connection is on record as failed or stopped, whatever is cleaned up or expires.
//   - Neither the loss nor the deletion of a connection erases what may be active on a remote node.
//   - A restart of this daemon does not make a guest count as lost, if it answers within reconnectTimeout.
package remotes

import (
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/fence"
	"mainstay/internal/pure/evidence"
	"mainstay/journal"
	"mainstay/lrm"
)

// Up says that a connection is up, and what has run on the node; see engine.RemoteUp.
type Up struct {
	Node    string
	LRM     *cib.Elem
	Again   bool
	Arming  fence.Arming
	Journal journal.State
	Leaving bool
	// Inherited is what the previous daemon knew. It applies unless the node has booted since.
	Inherited evidence.RemoteAttributes
}

// Machine holds the records of this member's connections.
type Machine struct {
	connections map[string]connection
	deferred    []report // received before the membership was synced

	guests   guests
	listing  listing
	polls    polls
	handover handover
	retryAt  time.Duration // when the suspended connections are polled; 0: there are none

	calls   map[uint64]call // this machine's own operations on connections, by tag
	lastTag uint64
}

// connection is the record of one connection. The zero value is an absent one.
type connection struct {
	up           bool
	starting     bool        // of a remote node
	startOfGuest *agent.Call // in progress
	checking     bool        // an effect.CheckManaged is outstanding
	start        *agent.Call // the operation that made it
	dismissed    bool        // the node may exit without being drained
	offered      bool        // overdue, and left to other members; see handover
	loss         lossPhase
}

// report is an Up, or the result of an operation.
type report struct {
	up    *Up
	isNew bool // with up: the connection was not up before
	node  string
	news  lrm.Effect
}

type call struct {
	node    string
	purpose purpose
}

type purpose int

const (
	reconnecting purpose = iota + 1
	polling
	dismissing
	disconnecting
	resuming
)

// New returns a Machine without connections.
func New() *Machine {
	return &Machine{connections: map[string]connection{}, calls: map[uint64]call{}}
}

func (m *Machine) update(node string, change func(*connection)) {
	c := m.connections[node]
	if change(&c); c == (connection{}) {
		delete(m.connections, node)
		return
	}
	m.connections[node] = c
}

// IsConnected reports whether this member can pass operations to a node.
func (m *Machine) IsConnected(node string) bool { return m.connections[node].up }

// Connected handles a node's report of its history.
func (m *Machine) Connected(f cluster.Facts, in Up) effect.List {
	isNew := !m.IsConnected(in.Node)
	m.update(in.Node, func(c *connection) { c.up, c.offered = true, false })
	return m.accept(f, report{up: &in, isNew: isNew})
}

// Reported handles an lrm.Record, lrm.Erase or lrm.Answer of a node's executor.
func (m *Machine) Reported(f cluster.Facts, node string, news lrm.Effect) effect.List {
	return m.accept(f, report{node: node, news: news})
}

func (m *Machine) accept(f cluster.Facts, r report) effect.List {
	switch {
	case !f.Synced:
		m.deferred = append(m.deferred, r)
		return nil
	case r.up != nil:
		return m.recordHistory(f, *r.up, r.isNew)
	}
	return effect.List{effect.Executed{Node: r.node, What: r.news}}
}

// Install begins a membership, in which the update that lists nodes may never be answered.
func (m *Machine) Install() { m.listing.update = 0 }

// Synced handles the reports that were deferred.
func (m *Machine) Synced(f cluster.Facts) (out effect.List) {
	deferred := m.deferred
	m.deferred = nil
	for _, r := range deferred {
		out.Add(m.accept(f, r)...)
	}
	return out
}

// TakenOver forgets a connection that another member has made meanwhile.
func (m *Machine) TakenOver(f cluster.Facts, node string) effect.List {
	m.update(node, func(c *connection) { c.up, c.offered, c.loss = false, false, notLost })
	return effect.List{effect.Executor{In: lrm.Forget{Rsc: node, Wall: f.Unix()}}}
}

// ForgetOverruled forgets the connections that were taken over while this member was isolated.
func (m *Machine) ForgetOverruled(f cluster.Facts, overruled []string) (out effect.List) {
	for _, record := range control.ListOverruledConnections(f.CIB, overruled) {
		if record.Node != f.Name {
			continue
		}
		// The link may still be redialing, which a probe would report as a second connection.
		out.Add(m.disconnect(record.Rsc))
		out.Add(m.TakenOver(f, record.Rsc)...)
	}
	return out
}

// disconnect closes a link without a record, and without detaching its node.
func (m *Machine) disconnect(node string) effect.Effect {
	params := []cib.Attr{{Name: agent.StayAttached, Value: "true"}}
	return m.run(agent.Call{Name: agent.Connection(), Rsc: node, Op: "stop", Params: params}, disconnecting)
}

// OperationBegins must precede every operation of this member's executor.
func (m *Machine) OperationBegins(op agent.Call) effect.List {
	if op.Name != agent.Connection() {
		return nil
	}
	switch op.Op {
	case "start", "migrate_from":
		start := op
		m.update(op.Rsc, func(c *connection) {
			c.start, c.dismissed, c.loss = &start, false, notLost
			if c.starting = containerOf(start) == ""; !c.starting {
				c.startOfGuest = &start
			}
		})
	case "stop":
		m.update(op.Rsc, func(c *connection) {
			if c.up, c.dismissed, c.offered = false, false, false; c.loss == stopping {
				c.loss = suspended
			} else {
				c.start, c.loss = nil, notLost
			}
		})
		return m.guests.replace(op.Rsc)
	}
	return nil
}

// OperationRecorded must follow every record of that executor.
func (m *Machine) OperationRecorded(x lrm.Record) (out effect.List) {
	if _, known := m.connections[x.Rsc]; !known || x.Pending {
		return nil
	}
	m.update(x.Rsc, func(c *connection) {
		start := c.startOfGuest
		if c.starting = false; start == nil || x.Elem.Get("operation") != start.Op {
			return
		}
		if c.startOfGuest = nil; !x.Failed {
			out = m.guests.replace(x.Rsc, Guest{*start, string(x.Resource.Append(x.Elem).AppendXML(nil, false))})
		}
	})
	return out
}

func (m *Machine) run(op agent.Call, why purpose) effect.Effect {
	m.lastTag++
	m.calls[m.lastTag] = call{op.Rsc, why}
	return effect.RunConnection{Tag: m.lastTag, Call: op}
}

// Done takes the result of an effect.RunConnection.
func (m *Machine) Done(f cluster.Facts, tag uint64, result agent.Result) effect.List {
	c := m.calls[tag]
	delete(m.calls, tag)
	switch ok := result.RC == agent.OK; {
	case c.purpose == reconnecting && !ok:
		return m.Lost(f, c.node, "", result.Reason)
	case c.purpose == resuming && ok && m.connections[c.node].loss == suspended:
		return m.checkManaged(c.node)
	case c.purpose == polling && ok:
		return Readmit(f, c.node)
	}
	return nil
}

// Wake is when the engine must take its next step, or 0.
func (m *Machine) Wake() time.Duration {
	return earliest(m.polls.due, m.listing.deadline, m.retryAt)
}
