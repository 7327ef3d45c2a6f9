package sim

import (
	"slices"

	"mainstay/engine"
	"mainstay/internal/pure/evidence"
	"mainstay/replica"
)

// notes is what a machine's daemons note for each other.
type notes struct {
	running    []engine.Running
	attributes *engine.SavedAttributes
	absences   evidence.Absences
	unstored   replica.Unstored
}

// All implements node.Notes.
func (n *notes) All() []engine.Running { return slices.Clone(n.running) }

// Set implements node.Notes.
func (n *notes) Set(x engine.Note) {
	n.running = slices.DeleteFunc(n.running, func(r engine.Running) bool { return r.Order.Rsc == x.Rsc })
	if x.Running != nil {
		n.running = append(n.running, *x.Running)
	}
}

// Attributes implements node.Notes.
func (n *notes) Attributes() *engine.SavedAttributes { return n.attributes }

// SaveAttributes implements node.Notes.
func (n *notes) SaveAttributes(x engine.SavedAttributes) { n.attributes = &x }

// Absences implements node.Notes.
func (n *notes) Absences() evidence.Absences { return n.absences }

// SaveAbsences implements node.Notes.
func (n *notes) SaveAbsences(a evidence.Absences) { n.absences = a }

// Unstored implements node.Notes.
func (n *notes) Unstored() replica.Unstored { return n.unstored }

// SaveUnstored implements node.Notes.
func (n *notes) SaveUnstored(u replica.Unstored) { n.unstored = u }

// boot drops what only the emptying of the run directory removes. A daemon clears the rest itself.
func (n *notes) boot() { n.unstored = replica.Unstored{} }
