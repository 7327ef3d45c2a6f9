package engine

import "mainstay/replica"

// SaveUnstored replaces what the next daemon of this boot needs besides the state directory, before
// the effects that follow it.
type SaveUnstored replica.Unstored

func (SaveUnstored) effect() {}
