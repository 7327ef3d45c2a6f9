//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// lockedSwitch is the playground's power switch behind a password that can change unannounced.
const lockedSwitch = `#!/bin/sh
[ $# = 0 ] || exec fence_playground "$@"
input=$(cat)
echo "$input" | grep -qx "passwd=$(cat /srv/san/password)" || { echo "login failed: $(echo "$input" | grep passwd)" >&2; exit 1; }
echo "$input" | fence_playground
`

// diagnosed waits until doctor on node1 reports exactly these findings.
func (g *rig) diagnosed(t *testing.T, want string) {
	t.Helper()
	var last string
	defer func() {
		if t.Failed() {
			t.Logf("doctor last reported: %s", last)
		}
	}()
	g.eventually(t, 2*time.Minute, "the findings "+want, func() bool {
		out, _ := g.Exec(g.ctx, "node1", "sh", "-c", "sleep 0.3; mainstay doctor -o json; true")
		var report ops.Findings
		var ids []string
		err := json.Unmarshal(out, &report)
		for _, f := range report.Open() {
			if !slices.Contains([]string{"long-stall", "tight-timeout"}, f.Check) { // true findings on an overloaded machine
				ids = append(ids, f.ID)
			}
		}
		last = string(out)
		return err == nil && strings.Join(ids, " ") == want
	})
}

// prints runs a command that may fail, and looks for texts in its output and "exit CODE".
func (g *rig) prints(t *testing.T, command string, texts ...string) {
	t.Helper()
	out := g.sh(t, "node1", "%s 2>&1; echo exit $?", command)
	for _, text := range texts {
		if !strings.Contains(out, text) || strings.Contains(out, "sesame") {
			t.Errorf("%s: want %q and no password in:\n%s", command, text, out)
		}
	}
}

// TestDoctor plants latent faults in a healthy cluster, one after the other.
func TestDoctor(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-doctor", playground.Options{Plain: true, Engine: "ring"}), ctx: t.Context()}
	g.sh(t, "node1", "echo sesame >/srv/san/password")
	for _, n := range g.Nodes() {
		g.put(t, n, "/usr/sbin/fence_locked", lockedSwitch)
		g.put(t, n, "/usr/lib/ocf/resource.d/test/guarded", guarded)
		g.sh(t, n, "chmod 755 /usr/sbin/fence_locked /usr/lib/ocf/resource.d/test/guarded")
	}
	g.load(t, "primitive power stonith:fence_locked params passwd=sesame\nprimitive web ocf:test:guarded op monitor interval=10\nlocation home web 100: node3\n")
	g.cluster(t, time.Minute, "web to start", func(s *ops.Status) bool { return calm(s) && place(s, "web") == "node3" })
	g.diagnosed(t, "")
	g.says(t, time.Minute, "node1", "1", "mainstay survival | grep -c 'If node3 fails: .*recovers'")

	// Running a resource on a node proves nothing, because no client was served.
	g.load(t, "location next web 50: node2\n")
	g.says(t, time.Minute, "node1", "1", "mainstay survival | grep -c 'web .* on node2: \\(checked\\|unknown\\)'")
	g.sh(t, "node1", "mainstay node standby node3 --wait")
	g.sh(t, "node1", "mainstay node online node3 --wait")
	g.says(t, time.Minute, "node1", "1",
		"mainstay doctor --refresh | grep -c 'web on node2: \\(checked\\|unknown\\)'")

	// The password changes on the device, which nothing in the cluster's state shows.
	g.sh(t, "node1", "echo other >/srv/san/password; mainstay doctor --refresh; true")
	g.diagnosed(t, "unfenceable:node1 unfenceable:node2 unfenceable:node3 fence-device-failing:power:node1 fence-device-failing:power:node2 fence-device-failing:power:node3")
	g.prints(t, "mainstay doctor", "CRITICAL: ", "login failed", "Consequence: ", "Fix: ", "exit 2")
	g.prints(t, "mainstay survival", "If node3 fails: web stays down", "exit 1")
	g.says(t, time.Minute, "node2", "1", "mainstay status | grep -c 'critical: node3 cannot be fenced'")
	g.says(t, time.Minute, "node3", `mainstay_findings{level="critical"} 3`, `curl -s --unix-socket /run/mainstay/api.sock http://node/metrics | grep '^mainstay_findings.*critical'`)
	g.sh(t, "node1", "echo sesame >/srv/san/password; mainstay doctor --refresh; true")
	g.diagnosed(t, "")

	g.sh(t, "node1", `crm_resource -r power -p pcmk_host_list -v "node1 node2"`)
	g.diagnosed(t, "unfenceable:node3")
	g.sh(t, "node2", "mainstay doctor ack unfenceable:node3 --for 1h --reason 'new BMC on order'")
	g.diagnosed(t, "")
	g.prints(t, "mainstay survival", "If node3 fails: web stays down", "exit 1")
	g.sh(t, "node2", "mainstay doctor unack unfenceable:node3 && crm_resource -r power -d pcmk_host_list")

	for _, n := range []string{"node1", "node2"} {
		g.sh(t, n, "chmod 644 /usr/lib/ocf/resource.d/test/guarded")
	}
	g.sh(t, "node1", "mainstay doctor --refresh; true")
	g.diagnosed(t, "no-failover:web agent-missing:node1:ocf:test:guarded agent-missing:node2:ocf:test:guarded")
	for _, n := range []string{"node1", "node2"} {
		g.sh(t, n, "chmod 755 /usr/lib/ocf/resource.d/test/guarded")
	}

	g.missesReload(t)
	g.losesWitness(t)
}

// missesReload has a node catch up, unless its file was edited.
func (g *rig) missesReload(t *testing.T) {
	reloadWithout := func(node string, tolerance int, localEdit string) {
		if err := g.StopDaemon(node); err != nil {
			t.Fatal(err)
		}
		g.says(t, time.Minute, "node1", "1", "mainstay doctor | grep -c '^node-offline:%s '", node)
		g.sh(t, "node1", "mainstay cluster tolerance %ds", tolerance)
		g.sh(t, node, "printf '%s' >>%s", localEdit, fileOf)
		if err := g.StartDaemon(node); err != nil {
			t.Fatal(err)
		}
	}
	reloadWithout("node2", 20, "")
	g.says(t, time.Minute, "node2", "1", "grep -c 'stall_tolerance: 20000' %s", fileOf)
	g.diagnosed(t, "")
	reloadWithout("node2", 21, `# local note\n`)
	g.diagnosed(t, "config-differs")
	g.says(t, time.Minute, "node2", "2", "grep -c 'stall_tolerance: 20000\\|local note' %s", fileOf)
	g.sh(t, "node1", "mainstay cluster reload")
	g.diagnosed(t, "")
}

// losesWitness adds a witness, changes the key under it, and switches it off.
func (g *rig) losesWitness(t *testing.T) {
	state, binary := t.TempDir(), filepath.Join(g.Dir(), "bin", "mainstay")
	addr := playground.Outside(playground.Networks()[0]).String()
	server := exec.Command(binary, "witness", "--dir", state, "--listen", fmt.Sprintf("%s:5403", addr))
	g.beyond(t, server)
	join := func() {
		token, err := exec.Command(binary, "witness", "invite", "--dir", state, "--addr", addr, "playground").Output()
		if err != nil {
			t.Fatal(err)
		}
		g.says(t, time.Minute, "node1", "joined", "mainstay witness join %s >/dev/null 2>&1 && echo joined", strings.TrimSpace(string(token)))
		g.diagnosed(t, "quorum-device-odd-nodes")
	}
	join()
	g.prints(t, "mainstay cluster rekey", "does not know the new key", "exit 0")
	g.diagnosed(t, "quorum-device-old-key quorum-device-odd-nodes")
	join()
	if err := server.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	g.diagnosed(t, "quorum-device-unreachable quorum-at-risk:node1 quorum-at-risk:node2 quorum-at-risk:node3 quorum-device-odd-nodes")
	g.says(t, time.Minute, "node1", "1", "mainstay status --output json | grep -c 'the quorum device is unreachable'")
}
