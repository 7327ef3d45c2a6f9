//go:build e2e && machines

package e2e

import (
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// TestMigrateDisklessSbd runs a migration on machines whose only means of fencing is their
// kernel's watchdog. A watchdog that is left armed during a step resets its machine.
func TestMigrateDisklessSbd(t *testing.T) {
	l := newDisklessLifecycle(t)
	l.install(t)
	l.withoutRestart(t, "the migration", func() { l.expect(t, "node1", 0, "mainstay migrate run --yes") })
	l.finishAndFailOver(t)
}

// TestRollbackDisklessSbd has the other steps. Together they exceed the time limit of a gate stage.
func TestRollbackDisklessSbd(t *testing.T) {
	l := newDisklessLifecycle(t)
	l.install(t)
	l.migrateWithRollback(t)
}

func newDisklessLifecycle(t *testing.T) *lifecycle {
	return &lifecycle{options: playground.Options{Machines: true, Token: 30 * time.Second}, version: "15", pace: 60, limit: emulated,
		rowPause:   500 * time.Millisecond,
		device:     "primitive watchdog stonith:fence_watchdog params pcmk_host_list=\"node1 node2 node3 far\"",
		properties: "stonith-watchdog-timeout=120 stonith-timeout=300",
		prepareSBD: func(g legacyCluster, node string) {
			g.put(t, node, "/etc/default/sbd", "SBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT=60\nSBD_SYNC_RESOURCE_STARTUP=yes\nSBD_MOVE_TO_ROOT_CGROUP=no\n"+sbdNodeName(node))
			g.put(t, node, "/etc/rc.local", "#!/bin/sh\nmodprobe softdog\n")
			g.sh(t, node, "chmod +x /etc/rc.local; /etc/rc.local")
		}}
}
