//go:build e2e

package e2e

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// libraryAgent is built on the library of fence-agents; only its device is simulated. Files on the
// shared storage make it report a running node as off, or refuse to switch one on. Called
// fence_fabric, it controls access to the disk that its parameter "ip" names.
const libraryAgent = `#!/usr/bin/python3
import os, subprocess, sys, time
sys.path.append("/usr/share/fence")
from fencing import *
from fencing import fail_usage, run_delay
fabric = "fabric" in sys.argv[0]
def note(*words):
    with open("/srv/san/minutes", "a") as f:
        print(*words, file=f)
def switch(action, options):
    return subprocess.run(["fence_playground", "-o", action, "-n", options["--plug"]], capture_output=True).returncode
def key(options):
    return "/srv/san/key-%s-%s" % (options["--ip"], options["--plug"])
def get(_, options):
    if fabric:
        return "on" if os.path.exists(key(options)) else "off"
    if os.path.exists("/srv/san/suspended-" + options["--plug"]):
        return "off"
    return {0: "on", 2: "off"}.get(switch("status", options))
def put(_, options):
    action = options["--action"]
    note(action, options["--plug"], int(time.time() - told))
    if fabric:
        open(key(options), "w").close() if action == "on" else os.remove(key(options))
    elif action == "on" and os.path.exists("/srv/san/refuse"):
        fail_usage("Failed: the outlet is locked")
    else:
        switch(action, options)
opts = ["ipaddr", "web", "no_login", "no_password", "port"] + (["fabric_fencing", "on_target"] if fabric else [])
given = process_input(opts)
told = time.time()
options = check_input(opts, given)
show_docs(options, {"shortdesc": "test", "longdesc": "test", "vendorurl": ""})
run_delay(options)
sys.exit(fence_action(None, options, put, get, lambda *_: {"node%d" % n: ("", None) for n in (1, 2, 3)}))
`

func openLibraryRig(t *testing.T, name string, o playground.Options, configuration string) *rig {
	g := &rig{Room: openIn(t, *dir+"-"+name, o), ctx: t.Context()}
	for _, n := range g.Nodes() {
		g.put(t, n, "/usr/sbin/fence_library", libraryAgent)
		g.sh(t, n, "chmod 755 /usr/sbin/fence_library && ln -s fence_library /usr/sbin/fence_fabric")
	}
	g.load(t, configuration+"primitive app ocf:pacemaker:Dummy\nlocation first app 50: node2\nrsc_defaults resource-stickiness=100\n")
	g.cluster(t, time.Minute, "app to start", func(s *ops.Status) bool { return calm(s) && place(s, "app") != "" })
	return g
}

func recoveredFrom(node string) func(*ops.Status) bool {
	return func(s *ops.Status) bool { return !slices.Contains([]string{"", node}, place(s, "app")) }
}

// TestFenceEvidence runs with a tolerance that only the device's evidence can cut short.
func TestFenceEvidence(t *testing.T) {
	t.Parallel()
	g := openLibraryRig(t, "evidence", playground.Options{Plain: true}, "primitive power stonith:fence_library params ip=pdu\n")
	g.mainstay(t, "cluster", "tolerance", "10m")
	g.says(t, time.Minute, "node3", "stall tolerance: 10m0s", "mainstay cluster tolerance")
	doctorSays := func(text string) {
		t.Helper()
		g.says(t, time.Minute, "node3", "1", "mainstay doctor | grep -c '%s'", text)
	}
	doctorSays("node1, node2, node3: waits for the stall tolerance: fence_library may report")
	g.sh(t, "node1", "touch /srv/san/suspended-node2")
	g.stall(t, "node2", false, 2*time.Second)

	// Even with the opt-in, a device that calls the running node off is not believed.
	g.sh(t, "node1", "crm_resource -r power --meta -p trust-power-state -v true")
	doctorSays("node2: waits for the stall tolerance: power reports the running node as off")
	g.stall(t, "node2", false, 2*time.Second)
	g.sh(t, "node1", "rm /srv/san/suspended-node2 && touch /srv/san/refuse && crm_resource -r power -p ip -v pdu2")

	for _, refused := range []bool{true, false} {
		doctorSays("node1, node2, node3: immediate, reported by power")
		victim := place(g.look(t), "app")
		g.cutPower(t, victim)
		g.cluster(t, time.Minute, "the recovery", recoveredFrom(victim))
		if refused {
			survivor := place(g.look(t), "app")
			g.says(t, time.Minute, survivor, "1", "mainstay fence history | grep -c 'outlet is locked'")
			g.says(t, time.Minute, survivor, "2", "grep -c '^on %s' /srv/san/minutes", victim)
			g.sh(t, survivor, "rm /srv/san/refuse")
		}
		g.restorePower(t, victim)
		g.cluster(t, time.Minute, "the return of "+victim, func(s *ops.Status) bool { return allOnline(s) && calm(s) })
	}
}

// TestFenceDelay has an agent apply its own delay, which is shorter than the wait for the silent node.
func TestFenceDelay(t *testing.T) {
	t.Parallel()
	g := openLibraryRig(t, "delay", playground.Options{Plain: true}, "primitive power stonith:fence_library params ip=pdu delay=3\n")
	g.mainstay(t, "cluster", "tolerance", "6s")
	if err := g.Freeze("node2"); err != nil {
		t.Fatal(err)
	}
	g.says(t, time.Minute, "node1", "1", "grep -c '^off node2' /srv/san/minutes")
	if waited, err := strconv.Atoi(g.sh(t, "node1", "sed -n 's/^off node2 //p' /srv/san/minutes")); err != nil || waited < 2 {
		t.Errorf("the agent waited for %d s after its command: %v", waited, err)
	}
}

// TestFenceTwoFabrics has two devices for different disks, and no topology. Only the agent's
// metadata says that the third must unfence.
func TestFenceTwoFabrics(t *testing.T) {
	t.Parallel()
	g := openLibraryRig(t, "fabrics", playground.Options{Plain: true}, `primitive a stonith:fence_fabric params ip=a meta provides=unfencing
primitive b stonith:fence_fabric params ip=b meta provides=unfencing
primitive c stonith:fence_fabric params ip=c
`)
	const keys = "cd /srv/san; echo key-*-node2"
	g.says(t, time.Minute, "node1", "key-a-node2 key-b-node2 key-c-node2", keys)
	g.cutPower(t, "node2")
	g.cluster(t, time.Minute, "the recovery", recoveredFrom("node2"))
	if left := g.sh(t, "node1", keys); left != "key-c-node2" {
		t.Errorf("the recovery began with %s in place", left)
	}
	g.restorePower(t, "node2")
	g.says(t, time.Minute, "node1", "key-a-node2 key-b-node2 key-c-node2", keys)
}
