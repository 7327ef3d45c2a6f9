package node

import (
	"mainstay/cpg"
	"mainstay/engine"
	"mainstay/protocol"
)

// ProcessGroups is a [cpg.Machine] together with its clients. Its methods must not block.
type ProcessGroups interface {
	Step(cpg.Input)
	Outgoing() []byte
}

// GroupsReady wakes the loop when ProcessGroups may have frames to send. It is injected.
type GroupsReady struct{}

// maxFramesPerStep keeps busy clients from holding the loop. The window alone does not, because a
// node that has the token delivers its own frames at once.
const maxFramesPerStep = 8

// deliver passes on an effect that has a place in the agreed order.
func (l *Loop) deliver(x engine.Effect) {
	groups := l.setup.ProcessGroups
	switch x := x.(type) {
	case engine.Installed:
		groups.Step(cpg.Install(x))
	case engine.Announced:
		if !protocol.For(x.Version, protocol.Ring).ProcessGroups {
			groups.Step(cpg.Unsupported{Node: x.Node, Ring: x.Ring})
		}
	case engine.Message:
		if groups != nil && cpg.IsFrame(x.Payload) {
			groups.Step(cpg.Frame{From: x.From, Data: x.Payload})
		} else if l.Deliver != nil {
			l.Deliver(x.From, x.Payload)
		}
	}
}

// sendGroupFrames runs when all effects of a step have been carried out, so that deliveries keep their order.
func (l *Loop) sendGroupFrames() {
	if l.setup.ProcessGroups == nil {
		return
	}
	for range maxFramesPerStep {
		frame := l.setup.ProcessGroups.Outgoing()
		if frame == nil {
			return
		}
		l.engineIn(engine.Multicast{Payload: frame})
	}
	if !l.groupsWoken {
		l.groupsWoken = true
		l.host.Inject(GroupsReady{})
	}
}

// reportQuorum runs after the state is published, because notified clients go on to query it.
func (l *Loop) reportQuorum() {
	if groups := l.setup.ProcessGroups; groups != nil {
		votes := l.engine.Quorum()
		groups.Step(cpg.Votes{Quorate: votes.Quorate, Pending: votes.Pending})
	}
}
