package engine

import (
	"mainstay/cib"
	"mainstay/cib/option"
)

// reactToFencing applies fencing-reaction on a node that has outlived its own fencing, because the
// device cuts only its storage or has switched the wrong machine. The other nodes now recover
// its resources, so it must not go on as a member.
func (e *Engine) reactToFencing() {
	const reason = "this node has been fenced, but is still running"
	if option.FencingReaction.Get(cib.Options(e.replica.Root(), e.now.Wall)) == "panic" {
		e.emit(Panic{Reason: reason, Reboot: true})
		return
	}
	e.note(Error, reason+"; the daemon exits without stopping resources: reboot the node, and check its fence device")
	e.emit(WriteJournal(e.journal.Reset()))
	e.emit(Exit{Reason: reason, Holds: true})
}
