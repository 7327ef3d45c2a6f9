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
		if !e.routeToMachine(x) {
			e.routeOutward(x)
		}
	}
}

// routeToMachine carries out an effect if it is an input of another state machine.
func (e *Engine) routeToMachine(x effect.Effect) bool {
	switch x := x.(type) {
	case effect.Control:
		e.controlIn(x.In)
	case effect.Fence:
		e.fenceIn(x.In)
	case effect.ReviewPlanningDelay:
		e.reviewPlanningDelay()
	case effect.Takeover:
		e.takeoverIn(x.In)
	case effect.RemoteFenced:
		e.apply(remotes.RecordFencing(e.facts(), x.Node))
	case effect.Ring:
		e.ringIn(x.In)
	case effect.Quorum:
		e.quorumIn(x.In)
	case effect.Replica:
		e.replicaIn(x.In)
	case effect.Executor:
		e.lrmIn(x.In)
	case effect.RemoteArming:
		e.apply(e.selfFence.ReportRemote(x.Node, x.Arming, x.NewConnection))
	case effect.CheckManaged:
		e.checkManaged(x.Node)
	case effect.Drained:
		e.leave(x.Key)
	case effect.ConnectionLost:
		e.apply(e.remotes.Lost(e.facts(), x.Node, x.Reason))
	case effect.ReadmitRemote:
		e.apply(remotes.Readmit(e.facts(), x.Node))
	default:
		return false
	}
	return true
}

// routeOutward carries out an effect on the other members, the operator or the host.
func (e *Engine) routeOutward(x effect.Effect) {
	switch x := x.(type) {
	case effect.Multicast:
		e.send(x.Message, x.Safe)
	case effect.Submit:
		e.submit(x.Update)
	case effect.Log:
		e.note(Level(x.Level), x.Text, x.Args...)
	case effect.Event:
		e.eventAt(Level(x.Level), x.Kind, x.Text, x.Args...)
	case effect.StateChanged:
		e.dirty = true
	case effect.GiveUp:
		e.emit(GiveUp(x))
	case effect.PublishReports:
		e.reports, e.dirty = convertReports[ArmingRecord](x.Reports), true
	case effect.StoreReports:
		e.emit(storeReports(x))
	case effect.Alert:
		e.alert(x.Event)
	case effect.FencingBegan:
		e.measures.ask(e.now, x.Target)
	case effect.Reply:
		e.emit(Reply(x))
	case effect.PeerFenced:
		e.emit(Fenced(x))
	case effect.Write:
		e.emit(Write{Name: x.Name, Data: x.Data, Derived: x.Derived})
	case effect.Reboot:
		e.emit(Panic{Reason: x.Reason, Reboot: true})
	case effect.ExitFenced:
		e.emit(WriteJournal(e.journal.Reset()))
		e.emit(Exit{Reason: x.Reason, Holds: true})
	case effect.SubmitAndReply:
		e.ask(waitingClient{id: x.ID, body: x.Body}, x.Update, true)
	case effect.Exit:
		e.exit(x.Reason)
	case effect.Executed:
		e.executed(x.Node, x.What)
	case effect.FlushResults:
		e.flushBatch()
	case effect.RemoteExecutor:
		e.emit(Remote(x))
	case effect.RunConnection:
		e.emit(Run{ofRemotes | x.Tag, x.Call})
	case effect.WriteAttribute:
		e.batch.Attributes = append(e.batch.Attributes, x.Attribute)
	case effect.SyncAttributes:
		u := replica.Update{Attributes: e.batch.Attributes}
		e.batch.Attributes = nil
		e.ask(waitingClient{id: x.ID}, u, true)
	case effect.SaveAttributes:
		e.emit(SavedAttributes(x))
	default:
		panic(fmt.Sprintf("engine: unknown effect %T", x))
	}
}
