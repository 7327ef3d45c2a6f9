package sim

import (
	"slices"

	"mainstay/engine"
)

// notes is what a machine's daemons note for each other.
type notes []engine.Running

// All implements node.Notes.
func (n *notes) All() []engine.Running { return slices.Clone(*n) }

// Set implements node.Notes.
func (n *notes) Set(x engine.Note) {
	*n = slices.DeleteFunc(*n, func(r engine.Running) bool { return r.Order.Rsc == x.Rsc })
	if x.Running != nil {
		*n = append(*n, *x.Running)
	}
}
