package engine

import (
	"slices"

	"mainstay/engine/internal/message"
	"mainstay/engine/internal/orders"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/quorum"
	"mainstay/replica"
)

// deliver handles one agreed message; all members of the view do so in the same order.
func (e *Engine) deliver(from member.NodeID, payload []byte) {
	if len(payload) > 0 && payload[0] == message.External {
		e.emit(Message{from, payload[1:]})
		return
	}
	m, err := e.cfg.Shared.decode(payload)
	if err != nil {
		e.note(Error, "cannot decode a cluster message", "from", e.nameOf(from), "error", err)
		return
	}
	if from != e.cfg.Self {
		e.transport.Observe(e.now.Mono, &m)
	}
	e.selfFence.Receive(e.facts(), from, &m)
	e.loops.NoteMessage(from)
	e.dispatch(from, &m)
}

// dispatch passes a message to the state machine that handles its kind.
func (e *Engine) dispatch(from member.NodeID, m *message.Message) {
	switch {
	case m.Votes != nil:
		e.quorumIn(quorum.Heard{Peer: *m.Votes})
		e.published.outdated = true // its node list may be another
	case m.Head != nil:
		if e.cfg.ReportMembers {
			e.emit(Announced{from, m.Head.Ring, m.Head.Features})
		}
		e.replicaIn(replica.HeadFrom{From: from, Head: *m.Head})
	case m.Part != nil:
		e.replicaIn(replica.PartFrom{From: from, Part: *m.Part})
	case m.Persisted != nil:
		e.replicaIn(replica.PersistedFrom{From: from, Persisted: *m.Persisted})
	case m.Update != nil:
		e.replicaIn(replica.UpdateFrom{From: from, Update: *m.Update})
	case m.Attrs != nil:
		e.apply(e.attributes.Shared(e.facts(), *m.Attrs, e.replica.Ending()))
	case m.Order != nil:
		e.deliverOrder(from, *m.Order)
	case m.Fence != nil:
		e.apply(e.fencing.Delivered(e.facts(), *m.Fence))
	case m.Attempted != nil:
		e.fenceIn(*m.Attempted)
	case m.Expired != nil:
		e.fenceIn(*m.Expired)
	case m.Confirm != nil:
		e.fenceIn(*m.Confirm)
		e.apply(e.fencing.Confirmed(e.facts(), m.Confirm.Target))
	case m.Withdraw != nil:
		e.fenceIn(*m.Withdraw)
		e.apply(e.fencing.Withdrawn(e.facts(), *m.Withdraw))
		e.measures.withdraw(e.fence.History())
	case m.Forget != nil:
		e.fenceIn(*m.Forget)
	case m.Holds != nil:
		e.fenceIn(*m.Holds)
	case m.Power != nil:
		e.fenceIn(*m.Power)
	case m.Cause != nil:
		e.loops.NoteCause(e.facts(), *m.Cause)
	case m.Remember != nil:
		e.fenceIn(*m.Remember)
	case m.Cleanup != nil:
		e.apply(e.loops.Cleanup(e.facts(), *m.Cleanup))
		e.apply(e.cleanups.Delivered(e.facts(), from, *m.Cleanup, e.lrm.History()))
	case m.Goodbye != nil:
		e.apply(e.shutdown.Goodbye(e.facts(), from, *m.Goodbye))
	case m.Farewell != nil:
		e.apply(e.shutdown.Farewell(e.facts(), from, *m.Farewell))
	case m.Config != nil:
		e.newConfig(from, *m.Config)
	case m.Key != nil:
		e.emit(NewKey{m.Key.Key})
		e.replyOwn(from, m.Key.Seq, nil)
	case m.Ballot != nil:
		e.ballot(*m.Ballot)
	case m.Loop != nil:
		e.restless(from, m.Loop.Plan)
	case m.Off != nil:
		e.apply(e.peers.ReportedOff(e.facts(), from, *m.Off))
	case m.Fragment != nil:
		e.receiveFragment(from, *m.Fragment)
	case m.Superseded != nil:
		e.lostNews(*m.Superseded)
	default:
		e.note(Warning, "ignoring a message of a type unknown to this version", "from", e.nameOf(from))
	}
}

// replyOwn answers the request that a message of this node was sent for.
func (e *Engine) replyOwn(from member.NodeID, request uint64, err error) {
	if from == e.cfg.Self && request != 0 {
		e.emit(Reply{ID: request, Err: err})
	}
}

// newConfig takes over a configuration file, unless a member was lost while it waited to be
// sent: the operator meant it for all, and the sender may be alone by now.
func (e *Engine) newConfig(from member.NodeID, c message.Config) {
	if lost := slices.DeleteFunc(slices.Clone(c.For), e.view.Has); len(lost) > 0 {
		e.replyOwn(from, c.Seq, &ops.Problem{Kind: ops.Unavailable, Msg: "the configuration file was not changed: the cluster lost contact with " + e.facts().Names(lost) + " during the update",
			Remedy: "check the cluster status and try again"})
		return
	}
	e.emit(NewConfig{c.Text})
	e.replyOwn(from, c.Seq, nil)
}

func (e *Engine) deliverOrder(from member.NodeID, o message.Order) {
	local := orders.Local{Ending: e.replica.Ending(), IsConnected: e.remotes.IsConnected}
	if rsc := o.Action.Rsc; rsc != nil && o.Node == e.name {
		local.InTakeover = e.takeovers.machine.InProgress(rsc.ID, e.now.Mono)
	}
	e.apply(e.orders.Delivered(e.facts(), from, o, local))
}
