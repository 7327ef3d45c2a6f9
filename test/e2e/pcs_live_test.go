//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"mainstay/internal/lab/playground"
)

// orderedAgent installs an agent whose stop fails while the resource named by "fake" runs.
const orderedAgent = `mkdir -p /usr/lib/ocf/resource.d/test
cat >/usr/lib/ocf/resource.d/test/Ordered <<'END'
#!/bin/sh
if [ "$1" = stop ]; then
    [ -n "$OCF_RESKEY_fake" ] || sleep 1
    [ -e "/run/$OCF_RESKEY_fake.state" ] && touch /run/stopped-too-early
fi
exec /usr/lib/ocf/resource.d/pacemaker/Dummy "$@"
END
chmod 755 /usr/lib/ocf/resource.d/test/Ordered`

// TestPcsLive runs the pcs commands whose result depends on a running cluster.
func TestPcsLive(t *testing.T) {
	r := open(t, playground.Options{Plain: true, Text: []byte("property stonith-enabled=false\n")})
	g := &rig{Room: r, ctx: t.Context()}
	pcs := func(line, want string) {
		t.Helper()
		if got := g.run(t, "node1", "sh", "-c", "mainstay pcs "+line+" 2>&1; echo exit $?"); !strings.Contains(got, want) {
			t.Fatalf("pcs %s: want %q:\n%s", line, want, got)
		}
	}
	for _, node := range g.Nodes() {
		g.run(t, node, "sh", "-c", orderedAgent)
	}
	pcs("resource defaults update resource-stickiness=0", "exit 0")
	pcs("resource create disk ocf:test:Ordered state=/run/disk.state fake=db group g --future", "exit 0")
	pcs("resource create db ocf:test:Ordered state=/run/db.state group g --future", "exit 0")
	pcs("constraint location g prefers node1=10", "exit 0")
	pcs("status wait 2min", "exit 0")
	pcs("status query resource g is-state started on-node node1", "True\nexit 0")

	pcs("resource move g node2", "will stay on the same node")
	pcs("resource defaults update resource-stickiness=100", "exit 0")
	pcs("resource ban g node3", "exit 0")
	pcs("resource ban g node2", "exit 0")
	pcs("resource move g", "Unable to move resource")
	pcs("resource move g node2 --strict", "exit 0")
	pcs("resource move g", "exit 0")
	pcs("resource move g", "exit 0") // back to node2, so the ban that moved it away is gone
	pcs("constraint --full", "cli-ban-g-on-node3")
	pcs("status wait 2min", "exit 0")
	pcs("status query resource db get-nodes", "node2\nexit 0")

	g.run(t, "node1", "sh", "-c", "mainstay crm configure erase 2>&1 | grep 'nothing was erased'")
	pcs("resource delete g", "exit 0")
	pcs("status query resource db exists", "False\nexit 2")
	g.run(t, "node2", "sh", "-c", "! ls /run/stopped-too-early /run/db.state /run/disk.state 2>/dev/null | grep .")

	pcs("resource create hana ocf:pacemaker:Stateful promotable --wait=120", "exit 0")
	pcs("resource move hana-clone", "exit 0")
	pcs("resource delete hana", "exit 0")

	pcs("resource create homeless ocf:pacemaker:Dummy --disabled --wait=120", "exit 0")
	pcs("constraint location homeless rule score=-INFINITY 'defined #uname'", "exit 0")
	pcs("resource enable homeless --wait=120", "did not start")

	pcs("status pcsd node1 node2", "node2: Online\n")
	if *provide == "ring" { // an installed Corosync owns its file
		pcs("cluster config update totem window_size=50", "exit 0")
		pcs("quorum update last_man_standing=1 wait_for_all=1", "not in effect yet")
		pcs("cluster config --output-format=json", `"window_size":"50"`)
	}
}
