//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// SBD fences a node that watches the disk under another path, but not one that watches another disk.
func TestSbdOtherDisk(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-sbdother", playground.Options{Plain: true, Token: 3 * time.Second}), ctx: t.Context()}
	g.sh(t, "node1", "cd /srv/san; truncate -s 1M a b; ln a alias; mainstay sbd -d $PWD/a -d $PWD/b create; mainstay sbd -d $PWD/a allocate node2")
	g.restartWithSbd(t, "node2", "/srv/san/b")
	g.restartWithSbd(t, "node3", "/srv/san/alias")
	g.cluster(t, time.Minute, "all nodes", allOnline)
	g.load(t, fmt.Sprintf(diskFence, "external/sbd params sbd_device=/srv/san/a pcmk_reboot_timeout=30"))
	g.mentions(t, "mainstay status", "node2 does not monitor any of the SBD disks")
	g.sh(t, "node1", "! mainstay fence node2 --yes >/run/fence.out 2>&1 && grep 'does not monitor any' /run/fence.out")
	g.sh(t, "node1", "mainstay fence node3 --yes")
}
