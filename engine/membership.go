package engine

import (
	"fmt"
	"slices"

	"mainstay/control"
	"mainstay/engine/internal/orders"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
)

// A membership begins in two stages. The provider installs it, after it has delivered all messages of
// the previous one. The replicas then exchange summaries of their state (heads) and agree on one CIB, which syncs it.

// install begins the first stage. The order of its four parts matters.
func (e *Engine) install(x ring.Install) {
	// First, end what belongs to the previous membership, so that none of it is taken for new.
	e.measures.settle(e.now, e.votes.Quorate)
	e.flushBatch()
	e.view, e.published.viewAt, e.published.outdated = x.View, e.now.Wall, true
	e.remotes.Install()
	e.orders.Install()
	e.selfFence.Install(x)
	e.apply(e.attributes.Install(x))
	e.loops.Install(e.facts(), x)
	for _, fragment := range e.transport.Install(x.View.Ring) {
		e.ringIn(fragment)
	}
	e.alarms.list = slices.DeleteFunc(e.alarms.list, func(a alarm) bool { return a.Kind == diskAlarm && a.Source != e.name }) // the members report them again
	e.alarms.clear(unrestAlarm)
	e.controlIn(control.Unsynced{}) // otherwise a change of quorum could start a transition
	e.apply(e.fencing.Install(e.facts(), x))

	// Second, count the votes, which all that follows reads.
	e.loneVotes()
	e.quorumIn(quorum.View{Ring: x.View.Ring, Members: x.View.Members, Goodbye: x.Goodbye, Provisional: true})
	e.stand()

	// Third, handle the nodes that left or joined.
	e.peers.Install(e.facts(), x)
	e.measures.lose(e.now, x, e.nameOf, e.peers.SilentSince)
	e.viewed(x)
	e.fenceIn(fence.View{Members: x.View.Members, Left: x.Left, Joined: x.Joined, Wall: e.wall()})
	e.apply(e.shutdown.Install(e.facts()))
	e.apply(orders.Void(e.facts(), x))

	// Last, send the head. Its history must not show the operations that were just voided.
	e.replicaIn(replica.Install{View: x.View, Quorate: e.votes.Quorate, Rival: e.cfg.Conf.Quorum.TwoNode, Parted: len(x.Left) > 0,
		Partial: !e.quorum.Exclusive(x.View.Members), LRM: e.lrm.History(), Starting: e.orders.Unreported.Nodes(),
		AsksHistory: e.journal.State().AsksPeers(), HistoryLost: e.journal.State().NeedsProbes()})
}

// inSync begins the second stage.
func (e *Engine) inSync(x replica.InSync) {
	// Work that waited for the CIB comes before the first plan, which must take it into account.
	e.published.outdated = true
	e.updateDegraded(nil)
	e.quorumIn(quorum.Agreed{})
	e.recallHistory(x)
	e.orders.Unreported.Synced(e.facts())
	e.apply(e.fencing.Synced(e.facts(), x))
	e.apply(e.loops.Synced(e.facts(), x))
	e.apply(e.remotes.Synced(e.facts()))
	e.apply(e.remotes.ForgetOverruled(e.facts(), x.Overruled))
	e.apply(orders.ExpectPendingMigrations(e.facts(), e.remotes.IsConnected))
	e.event("synced", fmt.Sprintf("%s is the DC", e.nameOf(x.Coordinator)), "coordinator", e.nameOf(x.Coordinator))
	e.apply(e.fencing.WithdrawOutdated(e.facts()))

	newcomers := slices.DeleteFunc(slices.Clone(x.View.Members), func(m member.NodeID) bool { return x.Heads[m].Settled })
	e.controlIn(control.Synced{View: x.View, Me: x.Coordinator == e.cfg.Self, CIB: e.replica.Root(),
		New: len(newcomers) == len(x.View.Members), Newcomers: newcomers, Patience: e.planningDelay(), Overruled: x.Overruled})

	// The rest only sends messages.
	e.publishVotes()
	e.apply(e.selfFence.UpdateProperty(e.facts()))
	e.apply(e.fencing.ShareHistory(e.facts(), x))
	e.apply(e.fencing.WithdrawForRebooted(e.facts(), x))
	e.apply(e.shutdown.FollowFullStop(e.facts()))
	e.apply(e.shutdown.Resume(e.facts(), e.isAdmitted()))
}
