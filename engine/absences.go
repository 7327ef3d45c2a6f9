package engine

import "mainstay/internal/pure/evidence"

// SaveAbsences replaces what is stored about absent nodes for the next daemon of this boot, before
// later effects are carried out.
type SaveAbsences evidence.Absences

func (SaveAbsences) effect() {}
