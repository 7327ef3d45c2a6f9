//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"
)

// stepwiseAgent holds a claim on shared storage from the first step of its start to the last step
// of its stop, but reports only whether it is up. An operation waits while its hold file exists.
const stepwiseAgent = `#!/bin/sh
base=/srv/san/$OCF_RESOURCE_INSTANCE up=/run/$OCF_RESOURCE_INSTANCE.up
hold() { echo "$1 $(hostname)" >>"$base.log"; while [ -e "$base.hold-$1" ]; do sleep 0.05; done; }
case $1 in
meta-data) echo '<resource-agent name="stepwise"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
start) mkdir "$base.claim" || echo "two owners" >>"$base.log"; hold start; touch "$up" ;;
stop) rm -f "$up"; hold stop; [ ! -e "$base.busy" ] || { echo "ocf-exit-reason:the volume is busy" >&2; exit 1; }; rm -rf "$base.claim" ;;
monitor) [ -e "$up" ] || exit 7 ;;
esac
`

// TestDaemonRestart kills the daemons of a member and of a remote node in each phase of an unprobed
// resource's life. Every operation runs exactly once, and nobody is fenced.
func TestDaemonRestart(t *testing.T) {
	t.Parallel()
	const power = `primitive power stonith:fence_playground params pcmk_host_list="node1 node2 node3 node4"`
	o := someRemote(4)
	o.Token = 0
	g := &rig{Room: openIn(t, *dir+"-restart", o), ctx: t.Context()}
	for _, node := range g.Nodes() {
		g.put(t, node, "/usr/lib/ocf/resource.d/test/stepwise", stepwiseAgent)
		g.run(t, node, "chmod", "+x", "/usr/lib/ocf/resource.d/test/stepwise")
	}
	g.makeRemote(t, "node4")
	g.load(t, power+"\nprimitive node4 ocf:pacemaker:remote params server="+g.sh(t, "node4", "hostname -I | cut -d ' ' -f 1")+" op monitor interval=30\nlocation via node4 inf: node1")
	cuts := g.Cuts()
	for _, node := range []string{"node2", "node4"} {
		g.restartThroughLifeCycle(t, node, "db-"+node)
	}
	if g.Cuts() != cuts {
		t.Error("a node was fenced")
	}
}

func (g *rig) restartThroughLifeCycle(t *testing.T, node, id string) {
	base := "/srv/san/" + id
	restart := func() {
		t.Helper()
		before := g.eldest(node, "mainstay")
		g.kill(t, node, "mainstay")
		g.eventually(t, time.Minute, "the daemon to be back", func() bool { p := g.eldest(node, "mainstay"); return p > 0 && p != before })
		g.says(t, time.Minute, node, "online", "%scrm_mon -1 | grep -q 'Online:.* %s' && echo online", tools, node)
	}
	logged := func(lines string) {
		t.Helper()
		g.says(t, time.Minute, "node1", lines, "paste -s -d , %s.log", base)
	}
	settle := func() { t.Helper(); g.sh(t, "node1", "%scrm_resource --wait --timeout 60s", tools) }

	g.sh(t, "node1", "touch %[1]s.hold-start %[1]s.hold-stop %[1]s.busy", base)
	g.load(t, fmt.Sprintf("primitive %[1]s ocf:test:stepwise op monitor interval=1 op start timeout=300 op stop timeout=300 on-fail=block\n"+
		"location %[1]s-home %[1]s resource-discovery=never inf: %[2]s", id, node))
	logged("start " + node)
	restart()
	g.sh(t, "node1", "rm %s.hold-start", base)
	settle()

	restart()
	settle()
	g.sh(t, node, "rm /run/mainstay/journal /run/mainstay/remote.json -f")
	restart()
	settle()
	logged("start " + node)

	g.load(t, fmt.Sprintf("location %[1]s-ban %[1]s -inf: %[2]s", id, node))
	logged("start " + node + ",stop " + node)
	restart()
	g.sh(t, "node1", "rm %s.hold-stop", base)
	g.says(t, time.Minute, "node1", "blocked", "%scrm_mon -1 | grep '%s.*FAILED' | grep -o blocked", tools, id)
	restart()
	settle()
	g.prints(t, tools+"crm_mon -1", "the volume is busy", "blocked")
	logged("start " + node + ",stop " + node)

	g.sh(t, "node1", "rm -r %[1]s.busy %[1]s.claim && mainstay resource cleanup %[2]s", base, id)
	g.says(t, time.Minute, "node1", "2 0", "echo $(grep -c start %[1]s.log) $(grep -c two %[1]s.log)", base)
}
