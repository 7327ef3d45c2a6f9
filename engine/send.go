package engine

import (
	"fmt"

	"mainstay/engine/internal/message"
	"mainstay/member"
	"mainstay/protocol"
	"mainstay/replica"
	"mainstay/ring"
)

// MaxChange bounds one change of the configuration, as XML.
const MaxChange = 64 << 20

// multicast sends a message to all members, including this one, in the agreed order.
func (e *Engine) multicast(m message.Message) { e.send(m, false) }

// send is multicast with a choice of safe delivery.
func (e *Engine) send(m message.Message, safe bool) {
	for _, x := range e.transport.Send(e.now.Mono, &m, e.cfg.Shared.encode(m), safe) {
		e.ringIn(x)
	}
}

// receiveFragment delivers a large message when its last fragment arrives.
func (e *Engine) receiveFragment(from member.NodeID, f message.Fragment) {
	payload, err := e.transport.Receive(from, from == e.cfg.Self, f)
	if err != nil { // to skip an agreed message would let this member's state diverge
		panic("engine: " + err.Error())
	}
	if payload != nil {
		e.deliver(from, payload)
	}
}

// checkSize refuses a change that cannot be sent to all members.
func checkSize(edits []replica.WireEdit, caps protocol.Capabilities) error {
	size := 0
	for _, w := range edits {
		size += len(w.XML)
	}
	limit, why := MaxChange, ""
	if !caps.Fragments {
		limit, why = ring.MaxPayload/2, " while a cluster node runs an older version"
	}
	if size <= limit {
		return nil
	}
	return fmt.Errorf("the update is %d bytes, but the limit is %d%s: split it into smaller updates", size, limit, why)
}
