package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/attr"
	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine/internal/message"
	"mainstay/engine/internal/orders"
	"mainstay/engine/internal/remotes"
	"mainstay/fence"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/takeover"
)

// Tags of runs and writes say whose they are.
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

// rewriteAfter is how long after a failed write it is tried again.
const rewriteAfter = time.Second

func (e *Engine) written(in Written) {
	switch in.Tag & ownerMask {
	case ofRing:
		e.seqWritten(in.Err)
		return
	case ofQuorum:
		e.apply(e.shutdown.QuorumWritten(e.facts(), in.Err))
		return
	case ofArming:
		e.apply(e.selfFence.Stored(in.Err))
		return
	case ofReplica:
	default:
		panic(fmt.Sprintf("engine: a write with unknown tag %x finished", in.Tag))
	}
	if in.Err != nil {
		e.sickDisk(e.name, in.Err.Error())
		e.rewrite = e.now.Mono + rewriteAfter
	} else {
		e.sickDisk(e.name, "")
		if len(e.view.Members) > 1 && e.votes.Quorate { // it was taken from the others
			e.alarms.fade(DamagedAlarm, e.now.Mono+healedFor)
		}
	}
	e.replicaIn(replica.Written{Err: in.Err})
}

const diskAlarm = "disk"

// DamagedAlarm is the kind of the alarm that the configuration on this node's disk was damaged.
const DamagedAlarm = "damaged configuration"

// healedFor is how long that alarm still stands when the others' configuration is on the
// disk in its place: so soon that nobody would see it otherwise.
const healedFor = time.Minute

// sickDisk raises the alarm that a member's disk takes nothing, or ends it.
func (e *Engine) sickDisk(node, trouble string) {
	if e.dirty = true; trouble == "" {
		e.alarms.end(diskAlarm, node)
		return
	}
	e.alarms.raise(ops.Alarm{Kind: diskAlarm, Source: node, Text: "cannot write to the disk on " + node + ": " + trouble, Remedy: "free up disk space or repair the disk"}, e.now)
}

// ringSeq is the ring's sequence on its way to the disk. Without it a daemon that
// starts again would give a ring the name of an earlier one.
type ringSeq struct {
	last    uint64
	unsaved bool // the last write failed
}

func (e *Engine) keepSeq() {
	e.emit(Write{Tag: ofRing, Name: RingFile, Data: fmt.Appendf(nil, "%d\n", e.ringSeq.last)})
}

func (e *Engine) seqWritten(err error) {
	e.ringSeq.unsaved = err != nil
	if err != nil {
		e.sickDisk(e.name, err.Error())
		e.rewrite = e.now.Mono + rewriteAfter
	}
}

// ringIn feeds the ring. Its effects wait in a queue of their own: what is
// delivered is handled wholly, in order, before the next delivery, even if
// handling it sends something that this node delivers to itself at once.
func (e *Engine) ringIn(in ring.Input) {
	if r, ok := e.ring.(builtInRing); ok {
		e.cfg.Shared.meet("ring", r.State().String(), in)
	}
	e.ringOut = append(e.ringOut, e.ring.Step(e.now.Mono, in)...)
}

// settle carries out what the ring wants until nothing is left to do.
func (e *Engine) settle() {
	for {
		for i := 0; i < len(e.ringOut); i++ { // it may grow meanwhile
			e.ringEffect(e.ringOut[i])
		}
		clear(e.ringOut)
		e.ringOut = e.ringOut[:0]
		if !e.syncTakeovers() && !e.flushBatch() && !e.listRemotes() && !e.errands() {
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
		e.install(x)
	case ring.KeepSeq:
		e.ringSeq.last = x.Seq
		e.keepSeq()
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

// install begins a view: everything that was agreed in the last one is delivered.
func (e *Engine) install(x ring.Install) {
	e.measures.settle(e.now, e.votes.Quorate)
	e.flushBatch()
	e.view, e.viewAt = x.View, e.now.Wall
	e.dirty = true
	e.remotes.Install()
	e.orders.Install()
	e.selfFence.Install(x)
	e.receiver.Install(x.View.Ring)
	for _, fragment := range e.sender.Install(x.View.Ring) {
		e.ringIn(fragment)
	}
	e.attributes.Install(x)
	e.alarms.list = slices.DeleteFunc(e.alarms.list, func(a alarm) bool { return a.Kind == diskAlarm && a.Source != e.name }) // told anew
	e.alarms.clear(unrestAlarm)
	e.controlIn(control.Unsynced{}) // before quorum is judged, which may let it plan
	e.apply(e.fencing.Install(e.facts(), x))
	e.loneVotes()
	e.quorumIn(quorum.View{Ring: x.View.Ring, Members: x.View.Members, Goodbye: x.Goodbye, Provisional: true})
	e.stand()
	e.peers.Install(e.facts(), x)
	e.measures.lose(e.now, x, e.nameOf, e.peers.SilentSince)
	e.viewed(x)
	e.fenceIn(fence.View{Members: x.View.Members, Left: x.Left, Joined: x.Joined, Wall: e.wall()})
	e.apply(e.shutdown.Install(e.facts()))
	e.apply(orders.Void(e.facts(), x))
	e.replicaIn(replica.Install{View: x.View, Quorate: e.votes.Quorate, Rival: e.cfg.Conf.Quorum.TwoNode, Parted: len(x.Left) > 0,
		Partial: !e.quorum.Exclusive(x.View.Members), LRM: e.lrm.History(),
		AsksHistory: e.journal.State().AsksPeers(), HistoryLost: e.journal.State().NeedsProbes()})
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
			if x.Node != e.cfg.Self { // its own disk's word is newer
				e.sickDisk(e.nameOf(x.Node), x.Trouble)
			}
		case replica.Durable:
			e.controlIn(control.Durable{})
		case replica.Note:
			e.note(levelOf(x.Level), x.Text)
		default:
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
	if joined != nil { // when it is known what of the attributes' changes that waited is made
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
	e.dirty = true
	registered := e.registered
	if x.Update == nil || len(x.Update.Edits) > 0 { // the search passes the state of every node
		registered = cib.Registered(x.New)
	}
	if x.Config || x.Update == nil || registered != e.registered {
		e.registered = registered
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
	e.apply(e.shutdown.Updated(e.facts(), x.Update))
	e.apply(e.attributes.Updated(e.facts(), x))
	// Updates that waited for a view's sync are applied at once: x.New may lack a later goodbye.
	e.controlIn(control.Changed{CIB: e.replica.Root(), Config: x.Config, Update: x.Update})
	for _, node := range x.Update.Gone {
		e.fencing.Recorded(node)
		e.controlIn(control.Fenced{Target: node, OK: true})
	}
	if x.Update.Quorate != nil {
		e.reviewPlanningDelay()
	}
	for _, r := range x.Update.Erasures {
		if slices.Contains(r.Ops, r.Rsc+"_last_failure_0") && (r.Node == e.name || e.facts().RemoteState(r.Node) != nil) {
			e.execute(r.Node, lrm.Cleared{Rsc: r.Rsc})
		}
	}
}

// inSync begins the work of a synced view.
func (e *Engine) inSync(x replica.InSync) {
	e.dirty = true
	e.updateDegraded(nil)
	e.quorumIn(quorum.Agreed{})
	e.recallHistory(x)
	unsettled := slices.DeleteFunc(slices.Clone(x.View.Members), func(m member.NodeID) bool { return x.Heads[m].Settled })
	e.apply(e.fencing.Synced(e.facts(), x))
	e.apply(e.remotes.Synced(e.facts()))
	e.apply(orders.ExpectPendingMigrations(e.facts(), e.remotes.IsConnected))
	e.event("synced", fmt.Sprintf("%s is the DC", e.nameOf(x.Coordinator)), "coordinator", e.nameOf(x.Coordinator))
	e.apply(e.fencing.WithdrawOutdated(e.facts()))
	e.controlIn(control.Synced{View: x.View, Me: x.Coordinator == e.cfg.Self, CIB: e.replica.Root(),
		New: len(unsettled) == len(x.View.Members), Newcomers: unsettled, Patience: e.planningDelay(), Overruled: x.Overruled})
	e.publishVotes()
	e.apply(e.selfFence.UpdateProperty(e.facts()))
	e.apply(e.fencing.ShareHistory(e.facts(), x))
	e.apply(e.fencing.WithdrawForRebooted(e.facts(), x))
	e.apply(e.shutdown.FollowFullStop(e.facts()))
	e.apply(e.shutdown.Resume(e.facts(), e.isAdmitted()))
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
			e.dirty = true
			e.note(Debug, "DC state changed", "from", x.From, "to", x.To)
		case control.Restless:
			e.multicast(message.Message{Loop: &message.TransitionLoop{Plan: x.Plan}})
		case control.Note:
			e.note(levelOf(x.Level), x.Text)
		default:
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
}

func (e *Engine) lrmIn(in lrm.Input) {
	if e.cfg.Shared != nil {
		about, what := e.lrm.Doing(in)
		e.cfg.Shared.meet("lrm, "+about, what, in)
	}
	effects := e.lrm.Step(e.now.Mono, in)
	e.syncJournal()
	for _, x := range effects {
		switch x := x.(type) {
		case lrm.Run:
			e.apply(e.remotes.OperationBegins(x.Call))
			e.runAgent(x)
		case lrm.Kill:
			e.killAgent(x)
		default:
			e.executed(e.name, x)
			switch x := x.(type) {
			case lrm.Record:
				e.apply(e.remotes.OperationRecorded(x))
			case lrm.Erase:
				if len(x.Ops) == 0 {
					e.apply(remotes.RemoveIfDeleted(e.facts(), x.Rsc))
				}
			}
		}
	}
}

// executed tells the cluster what an executor says, that of this node or of a remote one.
func (e *Engine) executed(node string, x lrm.Effect) {
	switch x := x.(type) {
	case lrm.Record:
		e.record(node, x)
	case lrm.Erase:
		e.batch.Erasures = append(e.batch.Erasures, replica.Erasure{Node: node, Rsc: x.Rsc, Ops: x.Ops})
	case lrm.Answer:
		if x.Status == agent.Cancelled { // the coordinator must first know why
			e.flushBatch()
		}
		e.reportNotifyFailure(node, x)
		e.batch.Completes = append(e.batch.Completes, x.Key)
	default:
		panic(fmt.Sprintf("engine: unknown effect %T", x))
	}
}

func (e *Engine) record(node string, x lrm.Record) {
	r := replica.Record{Node: node, Rsc: x.Rsc, Op: string(x.Elem.AppendXML(nil, false))}
	for _, a := range x.Resource.Attrs() {
		if a.Name != "id" {
			r.Attrs = append(r.Attrs, a)
		}
	}
	if strings.HasSuffix(x.Elem.ID(), "_last_failure_0") {
		r.Last = x.Elem.ID()
	}
	if slices.ContainsFunc(e.batch.Erasures, func(old replica.Erasure) bool { return len(old.Ops) == 0 || slices.Contains(old.Ops, x.Elem.ID()) }) {
		e.flushBatch() // an update erases after it has recorded
	}
	e.batch.Records = append(e.batch.Records, r)
	if !x.Pending && r.Last == "" {
		e.operated(node, x)
	}
}

// flushBatch multicasts what this node's executor and attributes gathered, and
// tells whether there was anything.
func (e *Engine) flushBatch() bool {
	b := &e.batch
	if len(b.Records)+len(b.Erasures)+len(b.Attributes)+len(b.Completes) == 0 {
		return false
	}
	u := *b
	e.batch = replica.Update{}
	e.submit(u)
	return true
}

// submit multicasts an update that no client waits for.
func (e *Engine) submit(u replica.Update) {
	u.Wall = e.wall()
	e.replicaIn(replica.Submit{Update: u})
}
