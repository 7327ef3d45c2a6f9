package cpg

import (
	"cmp"
	"maps"
	"slices"

	"mainstay/member"
)

// Machine is one node's part in the process groups. It is not safe for concurrent use.
type Machine struct {
	self    member.NodeID
	groups  map[string]group
	clients map[Client]*client // from the request to join until the request to leave
	outbox  outbox

	history     history
	exchange    *exchange // nil while the latest membership is synchronized
	reported    Quorum
	lastQuorate member.View

	// The memory of these is reused.
	records []record
	events  []Event
}

// The slices of a group are replaced and never modified, because events refer to them.
type group struct {
	members []Process // sorted
	local   []Client
}

// New returns a machine that waits for its first membership.
func New(self member.NodeID) *Machine {
	return &Machine{self: self, groups: map[string]group{}, clients: map[Client]*client{},
		outbox: outbox{byClient: map[Client]int{}}, exchange: &exchange{sent: true}}
}

// Step handles an input. The returned slice is valid until the next Step.
func (m *Machine) Step(in Input) []Event {
	clear(m.events)
	m.events = m.events[:0]
	switch in := in.(type) {
	case Install:
		m.exchange = &exchange{view: in.View, summaries: map[member.NodeID]summary{}}
		m.outbox.rewind()
	case Frame:
		m.receive(in)
	case Unsupported:
		m.collect(in.Ring, in.Node, summary{unsupported: true})
	case Votes:
		if m.exchange == nil && !in.Pending {
			m.reportQuorum(in.Quorate)
		}
	}
	return m.events
}

func (m *Machine) reportQuorum(quorate bool) {
	if m.reported.View.Ring == m.history.view.Ring && m.reported.Quorate == quorate {
		return
	}
	m.reported = Quorum{m.history.view, quorate}
	m.events = append(m.events, m.reported)
	if quorate {
		m.lastQuorate = m.history.view
	}
}

// Outgoing returns the next frame to multicast, or nil. Any input or request can produce frames.
func (m *Machine) Outgoing() []byte {
	switch {
	case m.exchange == nil:
		return m.outbox.nextFrame(m.history.view.Ring)
	case !m.exchange.sent:
		m.exchange.sent = true
		return m.encodeSummary()
	}
	return nil
}

// Groups returns the sorted names of the groups that have members.
func (m *Machine) Groups() []string { return slices.Sorted(maps.Keys(m.groups)) }

// Members returns the sorted members of a group. The caller must not modify them.
func (m *Machine) Members(name string) []Process { return m.groups[name].members }

func (m *Machine) receive(f Frame) {
	id, records := parseFrame(f.Data, m.records[:0])
	m.records = records
	defer clear(records)
	switch {
	case len(records) == 0:
	case records[0].kind == kindSummary:
		m.collect(id, f.From, parseSummary(records))
	case m.exchange == nil && id == m.history.view.Ring:
		m.history.frames[f.From]++
		for _, r := range records {
			m.apply(f.From, r)
		}
	}
}

func (m *Machine) apply(from member.NodeID, r record) {
	var sender []Client
	if from == m.self {
		sender = []Client{m.outbox.acknowledge()}
	}
	p := Process{from, r.pid}
	switch r.kind {
	case kindMessage:
		if to := m.groups[r.group].local; len(to) > 0 {
			m.events = append(m.events, Message{to, r.group, p, r.Payload})
		}
	case kindLag:
		m.events = append(m.events, Lag{m.groups[r.group].local})
	case kindJoin:
		m.change(r.group, Joined, []Process{p}, sender)
	case kindLeave:
		m.change(r.group, Left, []Process{p}, sender)
	case kindDisconnect:
		m.change(r.group, ProcessDown, []Process{p}, sender)
	}
}

// change adds or removes processes, and the local clients that belong to them.
func (m *Machine) change(name string, reason Reason, changed []Process, clients []Client) {
	if len(changed) == 0 {
		return
	}
	g := m.groups[name]
	to := g.local
	if reason.Adds() {
		g = group{slices.Concat(g.members, changed), slices.Concat(g.local, clients)}
		slices.SortFunc(g.members, func(a, b Process) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.PID, b.PID)) })
		to = g.local
	} else {
		g = group{without(g.members, changed), without(g.local, clients)}
	}
	if m.groups[name] = g; len(g.members) == 0 {
		delete(m.groups, name)
	}
	for _, id := range without(to, clients) { // a client's own join precedes all its fragments
		if c := m.clients[id]; c != nil {
			c.interrupted = true
		}
	}
	if len(to) > 0 {
		m.events = append(m.events, Change{to, name, reason, changed, g.members})
	}
}

// without returns a copy of all that lacks the elements of removed.
func without[T comparable](all, removed []T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return slices.Contains(removed, x) })
}
