package orders

import (
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/lrm"
)

// Only its source knows of an unfinished live migration: the source has recorded that the resource
// went elsewhere, while the target last found that it is not there. If the source's history is lost,
// because it leaves, is fenced or reboots, the resource would seem stopped and be started a second time.

// expectMigration tells the target of a migration, and the DC, what is on its way.
func expectMigration(f cluster.Facts, m control.Migrating, isConnected func(string) bool) (out effect.List) {
	if m.To == f.Name || isConnected(m.To) {
		out.Add(execute(f, m.To, lrm.Coming{Rsc: m.Rsc, From: m.From}))
	}
	return append(out, effect.Control{In: m})
}

// ExpectPendingMigrations does that for the migrations in progress when a membership begins. A daemon
// that has just started did not see their orders, and its probe may come before they end.
func ExpectPendingMigrations(f cluster.Facts, isConnected func(remoteNode string) bool) (out effect.List) {
	for _, m := range listPendingMigrations(f.CIB) {
		out.Add(expectMigration(f, m, isConnected)...)
	}
	return out
}

// MayBeMigrationTarget reports whether a live migration to a node is in progress, or another
// partition could have begun one.
func MayBeMigrationTarget(f cluster.Facts, node string) bool {
	return f.OtherPartitionMayAct() || slices.ContainsFunc(listPendingMigrations(f.CIB), func(m control.Migrating) bool { return m.To == node })
}

// HasPartialMigration reports whether a resource was sent to a node, and not stopped on its source
// since. Maintenance mode can leave a migration in that state indefinitely.
func HasPartialMigration(root *cib.Elem, target string) bool {
	for node := range root.Child("status").Named("node_state") {
		for r := range node.Path("lrm", "lrm_resources").Named("lrm_resource") {
			sent := r.ChildID("lrm_rsc_op", r.ID()+"_migrate_to_0")
			if sent.Get("migrate_target") == target && callID(sent) > callID(r.ChildID("lrm_rsc_op", r.ID()+"_last_0")) {
				return true
			}
		}
	}
	return false
}

func callID(op *cib.Elem) int {
	id, _ := strconv.Atoi(op.Get("call-id")) // a missing record counts as the oldest
	return id
}

func listPendingMigrations(root *cib.Elem) (list []control.Migrating) {
	for node := range root.Child("status").Named("node_state") {
		for r := range node.Path("lrm", "lrm_resources").Named("lrm_resource") {
			for op := range r.Named("lrm_rsc_op") {
				if op.Get("operation") == "migrate_to" && op.Get("op-status") == "-1" && r.Get("type") != agent.Connection().Type {
					list = append(list, control.Migrating{Rsc: r.ID(), From: node.Get("uname"), To: op.Get("migrate_target")})
				}
			}
		}
	}
	return list
}

// ProbeMigrationTargets has the targets of the unfinished migrations in a leaving node's history
// probed again. Connections are exempt, because their target makes them and so knows of them.
func ProbeMigrationTargets(f cluster.Facts, history *cib.Elem) (out effect.List) {
	for r := range history.Child("lrm_resources").Named("lrm_resource") {
		for op := range r.Named("lrm_rsc_op") {
			to := op.Get("migrate_target")
			if op.Get("operation") != "migrate_to" || to == "" || to == f.Name {
				continue
			}
			if f.RemoteState(r.ID()) == nil && !hasArrived(f.CIB, r.ID(), op) {
				out.Add(effect.Multicast{Message: message.Message{Cleanup: &message.Cleanup{Node: to, Rsc: r.ID()}}})
			}
		}
	}
	return out
}

// hasArrived reports whether the target's own history shows that a migration has succeeded. The
// transitions of different DCs cannot be ordered, so such a record may be of an earlier migration.
func hasArrived(root *cib.Elem, rsc string, migrateTo *cib.Elem) bool {
	migrateFrom := cib.NodeState(root, migrateTo.Get("migrate_target")).Path("lrm", "lrm_resources").
		ChildID("lrm_resource", rsc).ChildID("lrm_rsc_op", rsc+"_migrate_from_0")
	if migrateFrom.Get("op-status") != "0" || migrateFrom.Get("rc-code") != "0" {
		return false
	}
	sent, errSent := control.ParseKey(migrateTo.Get("transition-key"))
	received, errReceived := control.ParseKey(migrateFrom.Get("transition-key"))
	return errSent == nil && errReceived == nil && sent.UUID == received.UUID && received.Transition >= sent.Transition
}
