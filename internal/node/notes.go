package node

import "mainstay/engine"

// Notes keeps what may run on this node for the next daemon of this boot.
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
