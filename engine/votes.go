package engine

import (
	"cmp"
	"fmt"

	"mainstay/engine/internal/message"
	"mainstay/ops"
	"mainstay/quorum"
	"mainstay/replica"
)

// changeVotes changes what is counted, if all of it can be done.
func (e *Engine) changeVotes(v ops.ChangeVotes) error {
	if !e.replica.Capabilities().OwnQuorum {
		return ops.Problemf(ops.Invalid, "Corosync manages quorum in this cluster; use its /usr/sbin/corosync-quorumtool")
	}
	node := cmp.Or(v.Node, e.cfg.Self)
	if v.Votes != nil && !e.view.Has(node) {
		return ops.Problemf(ops.Invalid, "node %s is not a member of this partition", node)
	}
	if v.Expected != nil {
		if err := e.quorum.CheckExpected(*v.Expected); err != nil {
			return &ops.Problem{Kind: ops.Invalid, Msg: err.Error()}
		}
		e.quorumIn(quorum.SetExpected{Votes: *v.Expected})
	}
	if v.Votes != nil {
		e.multicast(message.Message{Ballot: &message.Ballot{Node: node, Votes: *v.Votes}})
	}
	if v.ForgetDevice {
		e.multicast(message.Message{Ballot: &message.Ballot{ForgetDevice: true}})
	}
	if v.Unblock {
		e.quorumIn(quorum.CancelWaitForAll{})
	}
	return nil
}

// killDaemon ends the daemon of a member.
func (e *Engine) killDaemon(name string) error {
	for _, id := range e.view.Members {
		if e.nameOf(id) == name {
			e.multicast(message.Message{Ballot: &message.Ballot{Node: id, Kill: true}})
			return nil
		}
	}
	return ops.Problemf(ops.NotFound, "%q is not a cluster member", name)
}

// ballot changes the votes as all members do.
func (e *Engine) ballot(b message.Ballot) {
	switch {
	case b.ForgetDevice:
		e.quorumIn(quorum.ForgetDevice{})
	case !b.Kill:
		e.quorumIn(quorum.SetVotes{Node: b.Node, Votes: b.Votes})
	case b.Node == e.cfg.Self:
		e.emit(Exit{Reason: "an operator terminated the daemon"})
	}
}

func (e *Engine) quorumIn(in quorum.Input) {
	if !e.replica.Capabilities().OwnQuorum {
		return // Corosync counts
	}
	for _, x := range e.quorum.Step(e.now.Mono, in) {
		switch x := x.(type) {
		case quorum.State:
			e.voted(x)
		case quorum.Tell:
			p := x.Peer
			e.multicast(message.Message{Votes: &p})
		case quorum.Keep:
			e.shutdown.WritingQuorum()
			e.emit(Write{Tag: ofQuorum, Name: QuorumFile, Data: encodeSaved(x.Saved, e.cfg.Boot)})
		default:
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
}

// voted takes a new conclusion about quorum.
func (e *Engine) voted(s quorum.State) {
	was := e.votes
	e.votes = s
	e.published.outdated = true
	e.stand()
	e.counted(was, s)
	if !e.replica.Synced() {
		return
	}
	e.publishVotes()
	if was.Pending && !s.Pending && !s.Quorate {
		e.apply(e.fencing.WithdrawOwn(e.facts()))
	}
	e.reviewPlanningDelay()
}

// stand tells the quorum device's client where this node stands.
func (e *Engine) stand() {
	if e.cfg.Conf.Quorum.Device != nil && e.replica.Capabilities().OwnQuorum {
		e.emit(QuorumChanged{View: e.view, Votes: e.votes})
	}
}

// publishVotes has have-quorum in the CIB follow what was concluded; while the
// quorum device is still asked nothing is concluded.
func (e *Engine) publishVotes() {
	if q := e.votes.Quorate; e.replica.Coordinator() == e.cfg.Self && !e.votes.Pending && q != e.facts().CIBHasQuorum() {
		e.submit(replica.Update{Quorate: &q, QuorumOf: e.view.Ring.Seq})
	}
}

// NodeListAlarm is the kind of the alarm that members have different lists of nodes, as when one
// was off while the list changed. In a split they would not agree on what a majority is.
const NodeListAlarm = "different node lists"

// unlike are those alarms as they stand now.
func (e *Engine) unlike() []ops.Alarm {
	var out []ops.Alarm
	own, others := e.quorum.Unlike()
	for _, p := range others {
		out = append(out, ops.Alarm{Kind: NodeListAlarm, Source: e.nameOf(p.Node), Since: e.published.viewAt, Last: e.now.Wall, Count: 1,
			Text:   fmt.Sprintf("the configuration file on %s has %d votes in total, but the one on %s has %d", e.nameOf(p.Node), p.Configured, e.name, own),
			Remedy: "run \"mainstay cluster reload\" on a node that has the correct file"})
	}
	return out
}
