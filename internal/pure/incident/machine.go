// Package incident decides what the cluster reports to its operators, and which node sends it.
//
// Survey reduces the state of the cluster to problems. In each partition one member, the sender,
// turns those that last into incidents. All members store the incidents, and how much of each a
// receiver has accepted. These records only advance, so they merge in any order and need no quorum.
//
// Invariants:
//   - A notice stays queued on every member until a receiver has accepted it. A fault can
//     therefore duplicate a notice, but loses none while a member has its record.
//   - Without a fault, a receiver gets each notice once.
//   - An incident does not end while the state of its subject is unknown.
//   - A problem that comes and goes causes a bounded number of notices per hour.
package incident

import (
	"maps"
	"slices"
	"time"

	"mainstay/member"
)

const (
	// mergeTimeout is how long a new membership waits for its members' records. Older releases send none.
	mergeTimeout       = 5 * time.Second
	incidentsPerUpdate = 50
)

// Update is what members send each other.
type Update struct {
	Incidents []Incident `json:"incidents,omitempty"`
	Presence  *Presence  `json:"presence,omitempty"`
}

// Presence says that a member takes part in a membership, and has sent all its records.
type Presence struct {
	Ring   member.RingID     `json:"ring"`
	Alarms []Problem         `json:"alarms,omitempty"` // only the member itself knows them
	Errors map[string]string `json:"errors,omitempty"` // of its deliveries, by receiver
}

// Machine is the state of one member.
type Machine struct {
	self      member.NodeID
	ledger    ledger
	tracker   tracker
	outboxes  []*outbox
	view      member.View
	dc        member.NodeID
	joined    time.Time
	peers     map[member.NodeID]Presence
	announced *Presence // in this membership
}

// New returns a Machine with the incidents that an earlier daemon has saved.
func New(self member.NodeID, saved []Incident) *Machine {
	m := &Machine{self: self, peers: map[member.NodeID]Presence{}}
	for _, x := range saved {
		m.ledger.merge(x)
	}
	m.ledger.unsaved = false
	return m
}

// Join takes the current membership.
func (m *Machine) Join(now time.Time, view member.View, dc member.NodeID) {
	if view.Ring != m.view.Ring || m.view.Members == nil {
		m.joined, m.announced = now, nil
	}
	m.view, m.dc = view, dc
	if !m.IsSender(now) && m.Sender(now) != 0 {
		m.tracker = tracker{} // what it has seen would be stale by its next turn
	}
}

// Receive takes an update of any member.
func (m *Machine) Receive(from member.NodeID, u Update) {
	if u.Presence != nil {
		m.peers[from] = *u.Presence
	}
	for _, x := range u.Incidents {
		m.ledger.merge(x)
	}
}

// TakeUpdates returns what this member has to multicast, given its current alarms.
func (m *Machine) TakeUpdates(alarms []Problem) (updates []Update) {
	for part := range slices.Chunk(m.ledger.takeUnshared(m.announced == nil), incidentsPerUpdate) {
		updates = append(updates, Update{Incidents: part})
	}
	p, old := &Presence{Ring: m.view.Ring, Alarms: alarms, Errors: m.ListErrors()}, m.announced
	isSame := func(a, b Problem) bool { return a.Key == b.Key }
	if old == nil || !slices.EqualFunc(old.Alarms, p.Alarms, isSame) || !maps.Equal(old.Errors, p.Errors) {
		m.announced = p
		updates = append(updates, Update{Presence: p})
	}
	return updates
}

// TakeUnsaved returns all incidents if any has changed since the last call.
func (m *Machine) TakeUnsaved() (all []Incident, changed bool) {
	if !m.ledger.unsaved {
		return nil, false
	}
	m.ledger.unsaved = false
	for _, x := range m.ledger.list {
		all = append(all, x.clone())
	}
	return all, true
}

// listSenders returns the members that take part, in the order in which they try to deliver. It
// returns none until their records have been merged.
func (m *Machine) listSenders(now time.Time) (ids []member.NodeID) {
	for _, id := range m.view.Members {
		p, known := m.peers[id]
		switch present := id == m.self || known && p.Ring == m.view.Ring; {
		case present && id == m.dc:
			ids = slices.Insert(ids, 0, id)
		case present:
			ids = append(ids, id)
		case now.Sub(m.joined) < mergeTimeout:
			return nil
		}
	}
	return ids
}

// Sender returns the member that watches for incidents, or 0.
func (m *Machine) Sender(now time.Time) member.NodeID {
	if ids := m.listSenders(now); len(ids) > 0 {
		return ids[0]
	}
	return 0
}

// IsSender reports whether this member has to call Observe.
func (m *Machine) IsSender(now time.Time) bool { return len(m.outboxes) > 0 && m.Sender(now) == m.self }

// ListAlarms returns the alarms of all members.
func (m *Machine) ListAlarms(now time.Time) (alarms []Problem) {
	for _, id := range m.listSenders(now) {
		alarms = append(alarms, m.peers[id].Alarms...)
	}
	return alarms
}
