//go:build e2e && colo

package e2e

import (
	"path/filepath"
	"testing"
	"time"

	"mainstay/colo"
)

// rejectWrites makes one of the guest's images immutable, which also affects open descriptors.
func (g *rig) rejectWrites(t *testing.T, node, image string) (allow func()) {
	path := filepath.Join(g.Dir(), node, "upper/root/var/lib/guests", image)
	runHere(t, ".", "chattr", "+i", path)
	allow = func() { runHere(t, ".", "chattr", "-i", path) }
	t.Cleanup(allow)
	return allow
}

// TestColoFailedMerge fails over to a host that cannot merge its overlays into the disk. Whatever
// clients have heard must be on the disk at the next boot.
func TestColoFailedMerge(t *testing.T) {
	g := protectedGuest.open(t)
	c := g.call(t)
	pair := g.protected(t, "vm", colo.Record{})
	c.goesOn(t, g)
	g.freezeAt(t, pair.Primary, "checkpoint-request")
	allow := g.rejectWrites(t, pair.Secondary, "vm.qcow2")
	before := c.heard(t)
	g.cutPower(t, pair.Primary)
	g.eventually(t, time.Minute, "the guest to continue or end", func() bool {
		return c.heard(t) >= before+5 || len(g.Processes(pair.Secondary, "qemu-system-x86")) == 0
	})
	c.hangUp()
	g.mainstay(t, "resource", "stop", "vm-pair")
	g.sh(t, pair.Secondary, "crm_resource --wait")
	allow()
	g.mainstay(t, "resource", "cleanup", "vm-pair")
	g.mainstay(t, "resource", "start", "vm-pair")
	if first := g.call(t).first; first.onDisk < c.last.drawn {
		t.Fatalf("the guest acknowledged %d, but its disk has %d", c.last.drawn, first.onDisk)
	}
	g.sh(t, pair.Secondary, "test ! -e /var/lib/guests/vm.qcow2.merging")
	g.protected(t, "vm", pair)
}

// TestColoSecondaryDiskError expects a secondary that cannot store its own writes to be replaced.
func TestColoSecondaryDiskError(t *testing.T) {
	g := protectedGuest.open(t)
	c := g.call(t)
	pair := g.protected(t, "vm", colo.Record{})
	allow := g.rejectWrites(t, pair.Secondary, "vm.qcow2.active")
	g.eventually(t, time.Minute, "the secondary to be dropped", func() bool { return g.pair("vm").Record != pair })
	allow()
	if next := g.protected(t, "vm", pair); next.Primary != pair.Primary {
		t.Errorf("the guest moved to %s", next.Primary)
	}
	c.goesOn(t, g)
}
