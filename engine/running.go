package engine

import (
	"maps"
	"slices"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/lrm"
)

// A daemon that starts again finds its services by probing what is configured. That misses one
// which was removed from the configuration before it could be stopped. So each daemon leaves the
// next one a note of every resource that may run here, with the parameters that its stop needs.

// Running is the note of a resource that may run on this node.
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

func (Note) effect() {}

// notes is what is stored.
type notes struct {
	stored    map[string]*lrm.Order
	inherited map[string]Running // from the daemon before, until this one knows better
}

// inheritNotes takes over those of the daemon before. If all daemons restarted, no member can
// tell the executor what ran here.
func (e *Engine) inheritNotes(found []Running) {
	e.notes = notes{stored: map[string]*lrm.Order{}, inherited: map[string]Running{}}
	for _, r := range found {
		e.notes.stored[r.Order.Rsc], e.notes.inherited[r.Order.Rsc] = &r.Order, r
		e.lrm.Step(e.now.Mono, lrm.Ran{Rscs: []string{r.Order.Rsc}}) // it has no effects
	}
}

// keepNotes follows what this node's executor does and finds.
func (e *Engine) keepNotes(x lrm.Effect) {
	switch x := x.(type) {
	case lrm.Run:
		if x.Call.Op == "start" || x.Call.Op == "migrate_from" {
			e.noteRunning(x.Call.Rsc)
		}
	case lrm.Record:
		switch rc := x.Elem.Get("rc-code"); {
		case e.lrm.Stopped(x.Rsc):
			e.dropNote(x.Rsc)
		case rc == "0" || rc == "8": // after a probe that failed, a stop would fail too, and have the node fenced
			e.noteRunning(x.Rsc)
		}
	case lrm.Erase:
		if len(x.Ops) == 0 { // a refresh is how an operator lets go of a removed resource
			e.dropNote(x.Rsc)
		}
	}
}

func (e *Engine) noteRunning(rsc string) {
	o := e.lrm.Running(rsc)
	if o == nil || o == e.notes.stored[rsc] || o.Agent.Class == "stonith" || o.Agent == agent.Connection() { // these end with the daemon
		return
	}
	e.notes.stored[rsc] = o
	delete(e.notes.inherited, rsc)
	version := cib.VersionOf(e.replica.Root())
	version.NumUpdates = 0
	e.emit(Note{rsc, &Running{*o, version}})
}

func (e *Engine) dropNote(rsc string) {
	if e.notes.stored[rsc] != nil {
		delete(e.notes.stored, rsc)
		delete(e.notes.inherited, rsc)
		e.emit(Note{Rsc: rsc})
	}
}

// adoptRemoved tells the cluster of what the daemon before ran and no probe will look for. A
// configuration that is older than the note, as after the loss of its file, has removed nothing.
func (e *Engine) adoptRemoved() {
	for _, rsc := range slices.Sorted(maps.Keys(e.notes.inherited)) {
		r := e.notes.inherited[rsc]
		if e.lrm.Running(rsc) == nil && cib.VersionOf(e.replica.Root()).Compare(r.Version) >= 0 && removed(e.replica.Root(), rsc) {
			e.note(Info, "a removed resource was still running when the daemon restarted", "resource", rsc)
			e.lrmIn(lrm.Adopt{Order: r.Order, Wall: e.wall()})
			e.flushBatch() // ahead of a wish to leave
		}
	}
}
