package engine

import (
	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/journal"
	"mainstay/lrm"
	"mainstay/ops"
	"mainstay/replica"
	"mainstay/takeover"
)

// Running is the note of a resource that may run on this node. Releases without a journal wrote one
// for each resource; now only claimed addresses have one.
type Running struct {
	Order   lrm.Order   // that started or found it
	Version cib.Version // of the configuration then
}

// Note has the note of a resource stored until the machine's next boot, before later effects
// are carried out.
type Note struct {
	Rsc     string
	Running *Running // nil: the note is removed
}

// WriteJournal changes the operation journal, before later effects are carried out.
type WriteJournal journal.Write

func (Note) effect()         {}
func (WriteJournal) effect() {}

// journalAlarm is the kind of the alarm that the previous daemon's journal could not be restored.
const journalAlarm = "journal lost"

// openJournal restores the executor's history. The first Tick carries out what that requires.
func (e *Engine) openJournal(notes []Running) {
	var previous *journal.Previous
	if e.cfg.SameBoot {
		previous = &e.cfg.Previous
		for _, n := range notes {
			previous.Started = append(previous.Started, n.Order)
		}
	}
	e.journal = journal.Open(e.cfg.Boot, previous, e.lrm, e.now.Mono, e.wall())
	e.cfg.Previous = journal.Previous{}
	if err := e.journal.Problem(); err != nil {
		e.note(Error, "cannot restore the operation journal; using the other nodes' records and probes", "error", err)
		e.alarms.raiseFor(ops.Alarm{Kind: journalAlarm, Source: e.name, Text: "journal lost: the operation journal of " + e.name + " cannot be restored: " + err.Error(),
			Remedy: "check that the run directory has free space, and that nothing deletes its files"}, repairedAlarmLifetime, e.now)
	}
	e.syncJournal()
	for _, n := range notes { // the journal has them now
		e.emit(Note{Rsc: n.Order.Rsc})
	}
	// No probe will tell the takeover machine which addresses this node owns.
	for r := range e.lrm.History().Child("lrm_resources").Named("lrm_resource") {
		o := e.lrm.Running(r.ID())
		if o != nil && replica.Holds(r) && !e.lrm.Busy(r.ID()) && resolve.IsAddressAgent(o.Agent.Class, o.Agent.Provider, o.Agent.Type) {
			e.takeoverIn(takeover.Execute{Call: agent.Call{Name: o.Agent, Rsc: o.Rsc, Op: "monitor", Timeout: o.Timeout, Params: o.Params}})
		}
	}
}

func (e *Engine) syncJournal() {
	if w, changed := e.journal.Sync(); changed {
		e.emit(WriteJournal(w))
	}
}

// recallHistory takes over what the members recorded of this node under the previous daemon.
func (e *Engine) recallHistory(x replica.InSync) {
	final := e.votes.Quorate && (len(x.View.Members) > 1 || len(e.cfg.Conf.Nodes) == 1)
	final = final && cib.NodeState(e.replica.Root(), e.name).Get(cib.HistoryUnknown) != "1"
	in := e.journal.Recall(x.Before, journal.Config{CIB: e.replica.Root(), Node: e.name, Now: e.now.Wall}, final)
	e.lrmIn(in)
	if len(in.Resources) == 0 {
		return
	}
	// Members of earlier releases have replaced their record with this node's empty history. An
	// edit restores it without counting its failures again, and aborts the DC's transition.
	e.flushBatch()
	id := e.cfg.Self.String()
	e.submit(replica.Update{Edits: replica.WireEdits([]cib.Edit{
		{Op: cib.OpDelete, XPath: "/cib/status/node_state[@id='" + id + "']/lrm"},
		{Op: cib.OpModify, Scope: "status", Elem: cib.New("status").Append(cib.New("node_state", cib.Attr{Name: "id", Value: id}).Append(e.lrm.History()))},
	})})
}
