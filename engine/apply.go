package engine

import (
	"fmt"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/remotes"
	"mainstay/replica"
)

// facts describes this instant to the state machines in engine/internal.
func (e *Engine) facts() cluster.Facts {
	return cluster.Facts{Now: e.now.Mono, Wall: e.now.Wall, Self: e.cfg.Self, Name: e.name, Conf: e.cfg.Conf,
		View: e.view, Operational: e.ring.Operational(), Votes: e.votes, Caps: e.replica.Capabilities(), Tolerance: e.StallTolerance(),
		CIB: e.replica.Root(), Synced: e.replica.Synced(), DC: e.replica.Coordinator()}
}

// apply carries out their effects, each one completely before the next.
func (e *Engine) apply(effects effect.List) {
	for _, x := range effects {
		if !e.routeToMachine(x) && !e.routeToMembers(x) && !e.routeToOperator(x) && !e.routeToHost(x) {
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
}

// routeToMachine carries out an effect if it is an input of another state machine.
func (e *Engine) routeToMachine(x effect.Effect) bool {
	switch x := x.(type) {
	case effect.Ring:
		e.ringIn(x.In)
	case effect.Quorum:
		e.quorumIn(x.In)
	case effect.Replica:
		e.replicaIn(x.In)
	case effect.Control:
		e.controlIn(x.In)
	case effect.Executor:
		e.lrmIn(x.In)
	case effect.Fence:
		e.fenceIn(x.In)
	case effect.Takeover:
		e.takeoverIn(x.In)
	case effect.ReviewPlanningDelay:
		e.reviewPlanningDelay()
	case effect.Drained:
		e.leave(x.Key)
	case effect.RemoteArming:
		e.apply(e.selfFence.ReportRemote(x.Node, x.Arming, x.NewConnection))
	case effect.RemoteFenced:
		e.apply(remotes.RecordFencing(e.facts(), x.Node))
	case effect.ConnectionLost:
		e.apply(e.remotes.Lost(e.facts(), x.Node, "", x.Reason))
	case effect.ReadmitRemote:
		e.apply(e.remotes.PollConfigured(e.facts(), x.Node))
	case effect.CheckManaged:
		e.checkManaged(x.Node)
	default:
		return false
	}
	return true
}

// routeToMembers carries out an effect if it is a message to all members.
func (e *Engine) routeToMembers(x effect.Effect) bool {
	switch x := x.(type) {
	case effect.Multicast:
		e.send(x.Message, x.Safe)
	case effect.Submit:
		e.submit(x.Update)
	case effect.SubmitAndReply:
		e.ask(waitingClient{id: x.ID, body: x.Body}, x.Update, true)
	case effect.Executed:
		e.executed(x.Node, x.What)
	case effect.WriteAttribute:
		e.batch.Attributes = append(e.batch.Attributes, x.Attribute)
	case effect.FlushResults:
		e.flushBatch()
	case effect.SyncAttributes:
		u := replica.Update{Attributes: e.batch.Attributes}
		e.batch.Attributes = nil
		e.ask(waitingClient{id: x.ID}, u, true)
	default:
		return false
	}
	return true
}

// routeToOperator carries out an effect if it is a report to the operator.
func (e *Engine) routeToOperator(x effect.Effect) bool {
	switch x := x.(type) {
	case effect.Log:
		e.note(Level(x.Level), x.Text, x.Args...)
	case effect.Event:
		e.eventAt(Level(x.Level), x.Kind, x.Text, x.Args...)
	case effect.Alert:
		e.alert(x.Event)
	case effect.Reply:
		e.emit(Reply(x))
	case effect.StateChanged:
		e.published.outdated = true
	case effect.PublishReports:
		e.published.reports, e.published.outdated = convertReports[ArmingRecord](x.Reports), true
	case effect.FencingBegan:
		e.measures.ask(e.now, x.Target)
	default:
		return false
	}
	return true
}

// routeToHost carries out an effect if it is a request to the host.
func (e *Engine) routeToHost(x effect.Effect) bool {
	switch x := x.(type) {
	case effect.GiveUp:
		e.emit(GiveUp(x))
	case effect.PeerFenced:
		e.emit(Fenced(x))
	case effect.RemoteExecutor:
		e.emit(Remote(x))
	case effect.RunConnection:
		e.emit(Run{ofRemotes | x.Tag, x.Call})
	case effect.Write:
		e.emit(Write{Name: x.Name, Data: x.Data, Derived: x.Derived})
	case effect.StoreReports:
		e.emit(storeReports(x))
	case effect.SaveAttributes:
		e.emit(SavedAttributes(x))
	case effect.Exit:
		e.exit(x.Reason)
	case effect.ExitUnjoined: // an earlier daemon may have left unmanaged resources, and the SBD watcher with them
		e.emit(Exit{Reason: "stopped before joining", Clean: true, Holds: e.cfg.SameBoot, Afresh: !e.cfg.SameBoot})
	case effect.ExitFenced:
		e.emit(WriteJournal(e.journal.Reset()))
		e.emit(Exit{Reason: x.Reason, Holds: true})
	case effect.Reboot:
		e.emit(Panic{Reason: x.Reason, Reboot: true})
	default:
		return false
	}
	return true
}
