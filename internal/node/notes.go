package node

import (
	"mainstay/engine"
	"mainstay/journal"
)

// Journal stores the operation journal until the next boot.
type Journal interface {
	Previous() journal.Previous
	// Write has completed when it returns, and does not wait for a disk.
	Write(journal.Write)
}

// Notes keeps claimed addresses and attributes for the next daemon of this boot.
type Notes interface {
	All() []engine.Running
	Set(engine.Note)
	// Attributes returns what SaveAttributes stored last, nil if nothing.
	Attributes() *engine.SavedAttributes
	SaveAttributes(engine.SavedAttributes)
}

// ClearNotes removes all notes.
func ClearNotes(n Notes) {
	n.SaveAttributes(engine.SavedAttributes{})
	for _, r := range n.All() {
		n.Set(engine.Note{Rsc: r.Order.Rsc})
	}
}
