//go:build e2e

package e2e

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// stall pauses a node or drops its cluster traffic for a while, and fails the test if the cluster acts on it.
func (g *rig) stall(t *testing.T, node string, network bool, length time.Duration) {
	t.Helper()
	before, began := g.look(t), time.Now()
	begin, end := g.Freeze, g.Thaw
	if network {
		begin, end = g.dropUDP("-A"), g.dropUDP("-D")
	}
	cuts := g.Cuts()
	if err := begin(node); err != nil {
		t.Fatal(err)
	}
	g.during(t, length, "nobody is fenced", func() bool { return g.Cuts() == cuts })
	if err := end(node); err != nil {
		t.Fatal(err)
	}
	g.cluster(t, time.Minute, "all members to respond", func(s *ops.Status) bool { return len(s.Node.Suspects) == 0 && calm(s) })
	if harm := playground.StallHarm(before, g.look(t), began); harm != "" {
		t.Errorf("invariant 11: after a stall of %s for %v (network: %v), %s", node, length, network, harm)
	}
}

// dropUDP adds or deletes firewall rules. A link without carrier would also fail the monitors of addresses.
func (g *rig) dropUDP(verb string) func(node string) error {
	return func(node string) error {
		return g.quietly(node, "sh", "-ec", "for chain in INPUT OUTPUT; do iptables-legacy "+verb+" $chain -p udp -j DROP; done")
	}
}

// freezableDir mounts a file system of its own, and returns a function that freezes or thaws it.
func freezableDir(t *testing.T, dir string) (freeze func(bool)) {
	t.Helper()
	image := filepath.Join(t.TempDir(), "image")
	script := `truncate -s 64M "$1" && mkfs.ext4 -q "$1" && mkdir -p "$2" && mount -o loop "$1" "$2"`
	if out, err := exec.Command("sh", "-c", script, "sh", image, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return func(on bool) {
		if out, err := exec.Command("fsfreeze", map[bool]string{true: "-f", false: "-u"}[on], dir).CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
	}
}

// TestStalls runs with a tolerance that no loaded machine reaches. A failover within the test's
// limits can therefore only come from the power device's evidence.
func TestStalls(t *testing.T) {
	t.Parallel()
	states := t.TempDir()
	var freeze func(bool)
	for _, n := range []string{"node1", "node3", "node2"} {
		freeze = freezableDir(t, filepath.Join(states, n))
	}
	g := &rig{Room: openIn(t, *dir+"-stalls", playground.Options{Plain: true, States: states}), ctx: t.Context()}
	g.put(t, "node1", "/tmp/in.crm", "primitive power stonith:fence_playground\nprimitive app ocf:pacemaker:Dummy op monitor interval=1\n"+
		"location first app 50: node2\nrsc_defaults resource-stickiness=100\n")
	g.mainstay(t, "cluster", "tolerance", "10m")
	g.run(t, "node1", "mainstay", "configure", "load", "/tmp/in.crm", "--wait")
	g.says(t, time.Minute, "node3", "stall tolerance: 10m0s", "mainstay cluster tolerance")
	ring := g.look(t).Node.View.Ring

	g.stall(t, "node2", false, 3*time.Second)
	g.stall(t, "node2", true, 3*time.Second)
	g.sh(t, "node2", "for s in HUP USR1 USR2 PIPE QUIT TRAP; do pkill -$s -o -x mainstay; done")
	g.sh(t, "node2", "ln -sf /var/lib/mainstay/log /var/log/mainstay/mainstay.log")
	func() {
		freeze(true)
		defer freeze(false)
		g.sh(t, "node1", "timeout 60 crm_attribute -n note -v frozen && timeout 60 mainstay resource restart app")
		g.cluster(t, time.Minute, "the disk alarm", alarm("disk", true))
	}()
	g.cluster(t, time.Minute, "the disk alarm to end", alarm("disk", false))
	if now := g.look(t).Node.View.Ring; now != ring {
		t.Errorf("signals or a frozen log and state directory changed the membership from %s to %s", ring, now)
	}

	// The nodes that boot below have no syslog.
	g.sh(t, "node1", `printf 'logging {\nto_syslog: yes\n}\n' >>/etc/mainstay/cluster.conf && mainstay cluster reload`)
	for range 2 {
		victim := place(g.look(t), "app")
		if err := g.PowerOff(victim); err != nil {
			t.Fatal(err)
		}
		g.cluster(t, time.Minute, "the recovery", func(s *ops.Status) bool { return !slices.Contains([]string{"", victim}, place(s, "app")) })
		g.restorePower(t, victim)
		g.cluster(t, time.Minute, "the return of "+victim, func(s *ops.Status) bool { return allOnline(s) && calm(s) })
	}
}
