package engine

import (
	"slices"

	"mainstay/engine/internal/orders"
	"mainstay/journal"
	"mainstay/replica"
)

// isAdmitted is false while the DC would order nothing for this node, not even its shutdown.
func (e *Engine) isAdmitted() bool { return !e.control.AwaitsAdmission() }

// beginShutdown follows a signal. The built-in ring always forms a membership, if only of this node,
// whereas an installed Corosync may be down or unusable.
func (e *Engine) beginShutdown() {
	e.apply(e.shutdown.Begin(e.facts(), e.isAdmitted()))
	runsNothing := e.journal.State() == journal.Complete && len(e.cfg.Running) == 0 && !e.cfg.Abandoned &&
		len(e.lrm.History().Child("lrm_resources").Kids()) == 0
	if OnCorosync(e.cfg.Conf) && runsNothing {
		e.shutdown.AbandonJoin(e.facts())
	}
}

// leave follows the DC's do_shutdown. Its results must precede the goodbye.
func (e *Engine) leave(key string) {
	e.batch.Completes = append(e.batch.Completes, key)
	e.flushBatch()
	e.apply(orders.ProbeMigrationTargets(e.facts(), e.lrm.History()))
	e.apply(e.shutdown.Drained(e.facts()))
}

// exit ends the daemon of a node that has left.
func (e *Engine) exit(why string) {
	if e.takeovers.machine.Busy() { // a claimed address would stay behind
		e.takeovers.exit = why
		return
	}
	holds := slices.ContainsFunc(e.lrm.History().Child("lrm_resources").Kids(), replica.Holds)
	if e.shutdown.Clean() {
		if e.shutdown.Acknowledged() {
			f := e.facts()
			e.apply(e.remotes.Disconnect(func(node string) bool {
				return orders.MayBeMigrationTarget(f, node) || orders.HasPartialMigration(f.CIB, node)
			}))
		}
		e.emit(WriteJournal(e.journal.Leave(journal.Config{CIB: e.replica.Root(), Node: e.name, Now: e.now.Wall})))
	}
	e.emit(Exit{Reason: why, Clean: e.shutdown.Clean(), Holds: holds, Afresh: e.shutdown.QuorumFileOutdated()})
}
