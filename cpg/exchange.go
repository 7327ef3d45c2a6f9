package cpg

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"

	"mainstay/member"
)

// history identifies what a node has delivered. The ring delivers in one order and leaves no gap in
// a sender's frames, so equal counts in the same membership mean equal events.
type history struct {
	view   member.View // the last synchronized membership
	frames map[member.NodeID]uint64
}

func (h history) encode() []byte {
	b := appendRing(nil, h.view.Ring)
	for _, id := range h.view.Members {
		b = binary.AppendUvarint(b, h.frames[id])
	}
	return b
}

// exchange collects the summaries of a new membership.
type exchange struct {
	view      member.View
	sent      bool
	summaries map[member.NodeID]summary
}

type summary struct {
	lastQuorate uint64 // sequence number of the ring
	history     []byte
	members     []record
	unsupported bool
}

func (m *Machine) encodeSummary() []byte {
	data := append(binary.AppendUvarint(nil, m.lastQuorate.Ring.Seq), m.history.encode()...)
	frame := appendRecord(newFrame(m.exchange.view.Ring, 0), record{kind: kindSummary, Payload: Payload{Data: data}})
	for _, name := range m.Groups() {
		for _, p := range m.Members(name) {
			if p.Node == m.self {
				frame = appendRecord(frame, record{kind: kindJoin, group: name, pid: p.PID})
			}
		}
	}
	return frame
}

func parseSummary(records []record) summary {
	lastQuorate, n := binary.Uvarint(records[0].Data)
	return summary{lastQuorate: lastQuorate, history: records[0].Data[max(n, 0):], members: slices.Clone(records[1:])}
}

func (m *Machine) collect(id member.RingID, from member.NodeID, s summary) {
	x := m.exchange
	if x == nil || x.view.Ring != id || !x.view.Has(from) {
		return
	}
	if x.summaries[from] = s; len(x.summaries) == len(x.view.Members) {
		m.synchronize(x)
	}
}

// synchronize reports a membership whose summaries are complete.
//
// It compares histories instead of using the ring's list of departed nodes. When a second failure
// interrupts a membership change, that list can name a node that has missed nothing, and DLM fences
// every node that is reported as down.
func (m *Machine) synchronize(x *exchange) {
	var stayed, ahead []member.NodeID
	kept, added := map[string][]Process{}, map[string][]Process{}
	own := m.history.encode()
	for _, id := range x.view.Members {
		s, into := x.summaries[id], added
		if m.history.view.Has(id) && (s.unsupported || bytes.Equal(s.history, own)) {
			stayed, into = append(stayed, id), kept
		} else if m.lastQuorate.Has(id) && s.lastQuorate > m.lastQuorate.Ring.Seq {
			ahead = append(ahead, id)
		}
		for _, r := range s.members {
			into[r.group] = append(into[r.group], Process{id, r.pid})
		}
	}
	// DLM learns of departures from these reports, and expels the other side of a merge unless it
	// has lost quorum itself.
	if len(ahead) > 0 || m.reported.View.Ring != m.history.view.Ring {
		m.reportQuorum(false)
	}
	for _, name := range m.Groups() {
		m.change(name, NodeDown, without(m.Members(name), kept[name]), nil)
	}
	for _, name := range slices.Sorted(maps.Keys(added)) {
		m.change(name, NodeUp, added[name], nil)
	}
	m.events = append(m.events, Membership{x.view, without(x.view.Members, stayed), without(m.history.view.Members, stayed), ahead})
	m.history, m.exchange = history{x.view, map[member.NodeID]uint64{}}, nil
}
