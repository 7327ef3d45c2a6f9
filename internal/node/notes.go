package node

import (
	"mainstay/engine"
	"mainstay/internal/pure/evidence"
	"mainstay/journal"
	"mainstay/replica"
)

// Journal stores the operation journal until the next boot.
type Journal interface {
	Previous() journal.Previous
	// Write has completed when it returns, and does not wait for a disk.
	Write(journal.Write)
}

// Notes keeps claimed addresses, attributes and the state of absent nodes for the next daemon of this boot.
type Notes interface {
	All() []engine.Running
	Set(engine.Note)
	// Attributes returns what SaveAttributes stored last, nil if nothing.
	Attributes() *engine.SavedAttributes
	SaveAttributes(engine.SavedAttributes)
	// Absences returns what SaveAbsences stored last.
	Absences() evidence.Absences
	SaveAbsences(evidence.Absences)
	// Unstored returns what SaveUnstored stored last. It also outlasts a clean stop.
	Unstored() replica.Unstored
	SaveUnstored(replica.Unstored)
}

// ClearNotes removes the notes about this node.
func ClearNotes(n Notes) {
	n.SaveAttributes(engine.SavedAttributes{})
	for _, r := range n.All() {
		n.Set(engine.Note{Rsc: r.Order.Rsc})
	}
}

// saveForRestart carries out the effects that write to the run directory.
func (l *Loop) saveForRestart(x engine.Effect) {
	switch x := x.(type) {
	case engine.Note:
		l.setup.Notes.Set(x)
	case engine.WriteJournal:
		l.setup.Journal.Write(journal.Write(x))
	case engine.SavedAttributes:
		l.setup.Notes.SaveAttributes(x)
	case engine.SaveAbsences:
		l.saveAbsences(evidence.Absences(x))
	case engine.SaveUnstored:
		l.setup.Notes.SaveUnstored(replica.Unstored(x))
	}
}

// saveAbsences also records that the daemon has ended, if it has.
func (l *Loop) saveAbsences(a evidence.Absences) {
	if l.exit != "" {
		a.ExitedAt = l.host.Now()
	}
	l.setup.Notes.SaveAbsences(a)
}
