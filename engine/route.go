package engine

import (
	"fmt"
	"slices"

	"mainstay/attr"
	"mainstay/control"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/lrm"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/takeover"
)

// The high bits of the tag of a Run or a Write name its owner.
const (
	ownerBits        = 56
	ofLRM     uint64 = 1 << ownerBits
	ofFence   uint64 = 2 << ownerBits
	ofReplica uint64 = 3 << ownerBits
	ofRing    uint64 = 4 << ownerBits
	ofQuorum  uint64 = 5 << ownerBits
	ofRemotes uint64 = 6 << ownerBits
	ofAddress uint64 = 8 << ownerBits
	ofArming  uint64 = 9 << ownerBits
	ownerMask uint64 = 0xff << ownerBits
)

func (e *Engine) done(in Done) {
	tag := in.Tag &^ ownerMask
	switch in.Tag & ownerMask {
	case ofLRM:
		e.excuseMonitors()
		e.lrmIn(lrm.Done{Tag: tag, Result: in.Result, Wall: e.wall()})
	case ofFence:
		e.fenceIn(fence.Done{Tag: tag, Result: in.Result, Wall: e.wall()})
	case ofAddress:
		e.takeoverIn(takeover.Done{Tag: tag, Result: in.Result})
	case ofRemotes:
		e.apply(e.remotes.Done(e.facts(), tag, in.Result))
	default:
		panic(fmt.Sprintf("engine: an operation with unknown tag %x finished", in.Tag))
	}
}

// ringIn feeds the provider. Its effects are queued, so that each delivery is handled completely
// before the next, even if handling it sends a message that this node delivers to itself at once.
func (e *Engine) ringIn(in ring.Input) {
	if r, ok := e.ring.(builtInRing); ok {
		e.cfg.Shared.meet("ring", r.State().String(), in)
	}
	e.ringOut = append(e.ringOut, e.ring.Step(e.now.Mono, in)...)
}

// settle carries out the queued effects, and the work deferred to the end of a step, until none is left.
func (e *Engine) settle() {
	for {
		for i := 0; i < len(e.ringOut); i++ { // it may grow meanwhile
			e.ringEffect(e.ringOut[i])
		}
		clear(e.ringOut)
		e.ringOut = e.ringOut[:0]
		if !e.syncTakeovers() && !e.flushBatch() && !e.listRemotes() && !e.advanceErrands() {
			return
		}
	}
}

func (e *Engine) ringEffect(x ring.Effect) {
	switch x := x.(type) {
	case ring.Send:
		e.emit(Send{x.To, x.Data})
	case ring.Deliver:
		e.deliver(x.From, x.Payload)
	case ring.Install:
		if e.cfg.ReportMembers {
			e.emit(Installed{x.View})
		}
		e.install(x)
	case ring.KeepSeq:
		e.disk.ringSeq = x.Seq
		e.emit(e.disk.writeRingSeq())
	case ring.Transition:
		e.replicaIn(replica.Interrupted{})
	case ring.Gone:
		e.exit("left the cluster")
	case ring.Note:
		e.note(Level(x.Level), x.Text, x.Attrs...)
	default:
		panic(fmt.Sprintf("engine: unknown effect %T", x))
	}
}

func (e *Engine) replicaIn(in replica.Input) { e.replicaOut(e.replica.Step(e.now.Mono, in)) }

func (e *Engine) replicaOut(effects []replica.Effect) {
	var joined *replica.InSync
	for _, x := range effects {
		switch x := x.(type) {
		case replica.Multicast:
			m := message.OfReplica(x.Body)
			if m.Head != nil {
				m.Arming = e.selfFence.HeadReport(e.facts())
			}
			e.send(m, x.Safe)
		case replica.WriteFile:
			e.emit(Write{Tag: ofReplica, Name: CIBFile, Data: x.Data})
		case replica.KeepLost:
			e.keepLost(x)
		case replica.KeepBase:
			e.keepBase(x.Root)
		case replica.Changed:
			e.changed(x)
		case replica.InSync:
			e.inSync(x)
			joined = &x
		case replica.Answered:
			e.answered(x)
		case replica.Own:
			for _, a := range x.Update.Attributes {
				e.attrIn(attr.Reached{Node: a.Node, Change: attr.Change{Name: a.Name, SetID: a.Set, Value: a.Value, Delete: a.Delete}})
			}
		case replica.Sick:
			if x.Node != e.cfg.Self { // this node has a more recent result of its own
				e.setDiskAlarm(e.nameOf(x.Node), x.Trouble)
			}
		case replica.Durable:
			e.controlIn(control.Durable{})
		case replica.Note:
			e.note(levelOf(x.Level), x.Text)
		default:
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
	if joined != nil { // only now have the deferred changes of attributes been applied
		e.apply(e.attributes.Synced(e.facts(), *joined))
	}
}

func levelOf(s string) Level {
	switch s {
	case "error":
		return Error
	case "warning":
		return Warning
	}
	return Info
}

func (e *Engine) changed(x replica.Changed) {
	e.published.outdated = true
	if devicesChanged := e.fencing.UpdateRegistrations(x); devicesChanged || x.Config || x.Update == nil {
		e.configureFencing(x.New)
		e.apply(e.selfFence.UpdateProperty(e.facts()))
		e.apply(e.orders.Configure(e.facts(), x.New))
		e.alarms.followDivergences(x.New, e.now)
	}
	e.remotes.Updated(e.facts(), x.Update)
	e.updateDegraded(x.Update)
	if x.Update == nil {
		return
	}
	e.measures.recorded(e.now, x.Update.Records)
	e.updated(x)
	e.orders.Unreported.Updated(x.Update)
	e.apply(e.loops.Updated(e.facts(), x))
	e.apply(e.shutdown.Updated(e.facts(), x.Update))
	e.apply(e.attributes.Updated(e.facts(), x))
	// Updates that waited for a view's sync are applied at once: x.New may lack a later goodbye.
	e.controlIn(control.Changed{CIB: e.replica.Root(), Config: x.Config, Update: x.Update})
	for _, node := range x.Update.Gone {
		e.apply(e.fencing.Recorded(e.facts(), node))
		e.controlIn(control.Fenced{Target: node, OK: true})
	}
	if x.Update.Quorate != nil {
		e.reviewPlanningDelay()
	}
	for _, r := range x.Update.Erasures {
		if slices.Contains(r.Ops, r.Rsc+"_last_failure_0") && (r.Node == e.name || e.facts().RemoteState(r.Node) != nil) {
			e.execute(r.Node, lrm.Cleared{Rsc: r.Rsc})
			e.apply(e.remotes.FailureCleared(e.facts(), r.Node, r.Rsc))
		}
	}
}

func (e *Engine) controlIn(in control.Input) {
	e.cfg.Shared.meet("control", string(e.control.State()), in)
	for _, x := range e.control.Step(control.Time(e.now), in) {
		switch x := x.(type) {
		case control.Order:
			e.apply(e.orders.Send(e.facts(), x))
		case control.Fence:
			e.fenceForDC(x)
		case control.Compute:
			e.computePlan(x)
		case control.Cancel:
			e.emit(CancelPlan{})
		case control.Submit:
			e.submit(x.Update)
		case control.Planned:
			e.measures.plan(e.now, x)
			e.planned(x)
		case control.Ended:
			e.measures.finish(e.now, x)
			e.ended(x)
		case control.Became:
			e.published.outdated = true
			e.note(Debug, "DC state changed", "from", x.From, "to", x.To)
		case control.Restless:
			e.multicast(message.Message{Loop: &message.TransitionLoop{Plan: x.Plan}})
		case control.Note:
			e.note(levelOf(x.Level), x.Text)
		default:
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
	e.loops.NoteProgress()
}
