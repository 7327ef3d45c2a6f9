package attributes

import (
	"slices"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/replica"
)

// No message is delivered while a member is silent, and an operation's timeout can be shorter than
// the stall tolerance. An agent therefore waits only briefly for all members to have its write.
// After that it gets its response anyway. The write stays queued ahead of the operation's result,
// and the agents of this node read it from here.

// agentWait is the time that a stall costs the agents of a node, however many writes they make.
const agentWait = 500 * time.Millisecond

// agentWrite is a request whose delivery to all members is not confirmed yet.
type agentWrite struct {
	client    uint64 // 0: a client of the previous daemon
	changes   []replica.Attribute
	due       time.Duration // of the response
	responded bool
}

// awaitBriefly sends the effects of an agent's request, and schedules the response.
func (m *Machine) awaitBriefly(f cluster.Facts, client uint64, out effect.List) effect.List {
	if len(out) == 0 { // monitors repeat their score
		return effect.List{effect.Reply{ID: client}}
	}
	w := agentWrite{client: client, due: f.Now + agentWait}
	if len(m.writes) > 0 {
		// Even an overdue response waits for the next tick, because the write must be saved first.
		w.due = max(f.Now, m.writes[0].due)
	}
	for _, x := range out {
		if x, ok := x.(effect.WriteAttribute); ok {
			w.changes = append(w.changes, x.Attribute)
		}
	}
	m.writes = append(m.writes, w)
	return append(out, effect.StateChanged{}, effect.SyncAttributes{ID: client})
}

// respondOverdue releases the agents that have waited long enough.
func (m *Machine) respondOverdue(now time.Duration) (out effect.List) {
	for i := range m.writes {
		if w := &m.writes[i]; !w.responded && w.due <= now {
			w.responded = true
			out.Add(effect.Reply{ID: w.client})
		}
	}
	return out
}

// Confirmed handles the outcome of an effect.SyncAttributes, and reports whether it was an agent's.
// The agent never gets an error: a membership change keeps the attributes of its own node, and
// those of other nodes are for the partition with quorum to decide.
func (m *Machine) Confirmed(client uint64, x replica.Answered) (out effect.List, handled bool) {
	i := slices.IndexFunc(m.writes, func(w agentWrite) bool { return w.client == client })
	switch {
	case i < 0:
		return nil, false
	case x.Dropped: // this precedes the head, which carries the operation's result
		return m.writes[i].send(), true
	case !m.writes[i].responded:
		out.Add(effect.Reply{ID: client})
	}
	m.writes = slices.Delete(m.writes, i, i+1)
	return append(out, effect.StateChanged{}), true
}

func (w agentWrite) send() (out effect.List) {
	for _, a := range w.changes {
		out.Add(effect.WriteAttribute{Attribute: a})
	}
	return append(out, effect.SyncAttributes{ID: w.client})
}

// supersede keeps an unconfirmed write from hiding a later one, or from undoing it when repeated.
func (m *Machine) supersede(later replica.Attribute) {
	for _, w := range m.writes {
		for i, a := range w.changes {
			if a.Node == later.Node && a.Set == later.Set && a.Name == later.Name {
				w.changes[i] = later
			}
		}
	}
}

// Unconfirmed lists the agents' writes that the CIB may not show yet.
func (m *Machine) Unconfirmed() (list []replica.Attribute) {
	for _, w := range m.writes {
		for _, a := range w.changes {
			if !slices.Contains(list, a) {
				list = append(list, a)
			}
		}
	}
	return list
}

// Restore takes over the unconfirmed writes of the previous daemon. Install sends them.
func (m *Machine) Restore(changes []replica.Attribute) {
	if m.restored = len(changes) > 0; m.restored {
		m.writes = []agentWrite{{changes: slices.Clone(changes), responded: true}}
	}
}
