//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/internal/lab/playground"
)

// recordingDLM replaces only the commands of Debian's unit, because a node that shares the host's
// kernel cannot run DLM. Each needs the daemon, as dlm_controld does.
const recordingDLM = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStartPre=
ExecStart=
ExecStart=/bin/sh -c 'corosync-cmapctl -g totem.cluster_name && echo start >>/run/dlm-calls'
ExecStop=/bin/sh -c 'sleep 1; corosync-cmapctl -g totem.cluster_name && echo stop >>/run/dlm-calls'
`

// TestDLMUnit moves a host with DLM's packages from a kept Corosync to the built-in ring, as the
// manual describes, and purges the old packages.
func TestDLMUnit(t *testing.T) {
	t.Parallel()
	o := playground.Options{Nodes: 1, Plain: true, Systemd: true, Engine: "corosync", Payload: []string{"/bin/sleep", "infinity"}}
	g := legacyCluster{&rig{Room: openIn(t, *dir+"-dlmunit", o), ctx: t.Context()}, migrationLimit}
	const node = "node1"
	run := func(command string) { t.Helper(); g.expect(t, node, 0, "set -e; "+command) }
	g.awaitBoot(t, node, "true")
	self := fmt.Sprintf("node {\nname: node1\nnodeid: 1\nring0_addr: %s\n}\n", playground.Networks()[0].Address(1))
	g.put(t, node, "/etc/corosync/corosync.conf", fmt.Sprintf(legacyCorosync, 5000, self)+"system {\nengine: corosync\n}\n")
	run("rm -f /usr/sbin/policy-rc.d /var/lib/man-db/auto-update; echo SBD_WATCHDOG_DEV=off >/etc/default/sbd; systemctl cat dlm >/root/unit")

	const sameUnit = "systemctl cat dlm | diff /root/unit -; "
	const ourHelper = `test "$(readlink -f /usr/sbin/dlm_stonith)" = /usr/sbin/mainstay; `
	const theirHelper = "test ! -L /usr/sbin/dlm_stonith; test -x /usr/sbin/dlm_stonith; test ! -e /run/mainstay/tools/dlm_stonith; "
	const start = "mainstay migrate switch mainstay; systemctl start mainstay; mainstay wait; "
	run(runDpkg + "-i " + g.buildPackage(t, "deb", "v99.0") + " >/dev/null; " + sameUnit + theirHelper)
	run(start + sameUnit + ourHelper + "systemctl stop mainstay; mainstay migrate switch pacemaker; " + theirHelper)

	run(start + "mainstay crm configure property stonith-enabled=false; mainstay migrate finish --local --yes; mainstay cluster stop --all")
	run("sed -i '/engine: corosync/d' /etc/corosync/corosync.conf; systemctl stop corosync; mainstay config check; " + start + "mainstay migrate finish --local --yes")
	const agent = "/usr/lib/ocf/resource.d/pacemaker/controld"
	run("sha256sum " + agent + " >/root/sums; " + purgeOld + " >/root/apt.log || { tail /root/apt.log; false; }")
	run("sha256sum -c /root/sums; test ! -e /usr/sbin/corosync; test ! -e /usr/sbin/pacemakerd -o -L /usr/sbin/pacemakerd; apt-get check; " + ourHelper)
	checkDLMUnit(t, g.rig)
}

// checkDLMUnit requires that dlm.service runs only while the daemon does, inside and outside the cluster.
func checkDLMUnit(t *testing.T, hosts *rig) {
	g := legacyCluster{hosts, migrationLimit}
	const node = "node1"
	step := func(command, calls string) {
		t.Helper()
		g.expect(t, node, 0, "set -e; : >/run/dlm-calls; "+command+`; cat /run/dlm-calls; test "$(xargs </run/dlm-calls)" = '`+calls+"'")
	}
	g.put(t, node, "/etc/systemd/system/dlm.service.d/test.conf", recordingDLM)
	step("systemctl daemon-reload; systemctl start dlm lvmlockd; systemctl stop lvmlockd", "start")
	step("systemctl restart mainstay; systemctl start dlm", "stop start")
	step("systemctl stop mainstay", "stop")
	step("if systemctl start dlm || systemctl is-active mainstay; then false; fi", "")
	step("systemctl -q enable mainstay dlm; systemctl start multi-user.target; systemctl start dlm; systemctl -q disable --now dlm", "start stop")

	g.put(t, node, "/root/dlm.crm", "primitive dlm systemd:dlm\nlocation only dlm rule -inf: #uname ne node1\n")
	step("mainstay wait; mainstay configure load --wait /root/dlm.crm", "start")
	step(`test -z "$(systemctl show -P PartOf dlm)"; systemctl restart mainstay; until systemctl -q is-active dlm; do sleep 0.5; done`, "stop start")
	step("mainstay resource stop dlm --wait; mainstay crm configure delete only dlm", "stop")
}

// groupMember joins dlm_controld's process group through libcpg, and notes a lost connection.
const groupMember = `import ctypes, struct
cpg, handle, name = ctypes.CDLL("libcpg.so.4"), ctypes.c_uint64(), b"dlm:controld\0"
assert cpg.cpg_initialize(ctypes.byref(handle), None) == 1
while cpg.cpg_join(handle, struct.pack("I128s", len(name), name)) == 6: pass
cpg.cpg_dispatch(handle, 3)
open("/srv/san/cut-off", "w")
`

// TestDLMDrain replaces real daemons under a stand-in for dlm_controld, whose stop waits for /run/hold.
func TestDLMDrain(t *testing.T) {
	t.Parallel()
	o := playground.Options{Plain: true, Systemd: true, Engine: "ring"}
	g := legacyCluster{&rig{Room: openIn(t, *dir+"-dlmdrain", o), ctx: t.Context()}, migrationLimit}
	for _, n := range g.Nodes() {
		g.put(t, n, "/root/member.py", groupMember)
		g.put(t, n, "/etc/systemd/system/dlm.service", `[Service]
ExecStart=/usr/bin/python3 /root/member.py
ExecStartPost=/bin/sh -c 'until /usr/sbin/corosync-cpgtool | grep -Eq "\\s$MAINPID\\s+`+n[len("node"):]+` "; do sleep 0.2; done'
ExecStop=/bin/sh -c 'while test -e /run/hold; do sleep 0.2; done'
`)
		g.sh(t, n, "systemctl daemon-reload")
	}
	g.load(t, "primitive power stonith:fence_playground\nprimitive dlm systemd:dlm op start timeout=120 op stop timeout=120\nclone locking dlm\nproperty no-quorum-policy=freeze")
	expect := func(node string, code int, command, want string) {
		t.Helper()
		if out := g.expect(t, node, code, "set -e; "+command); !strings.Contains(out, want) {
			t.Fatalf("the output lacks %q", want)
		}
	}
	for _, n := range g.Nodes() {
		expect(n, 0, "mainstay wait; mainstay replace-daemon; systemctl is-active dlm", "ending the standby")
	}

	expect("node1", 1, "crm_attribute -n maintenance-mode -v true; mainstay replace-daemon", "cluster is in maintenance mode")
	expect("node1", 0, "! mainstay cluster stop node2", "node2 would be fenced")
	expect("node1", 0, `crm_attribute -n maintenance-mode -D; mainstay wait; touch /run/hold; mainstay replace-daemon &
while systemctl -q is-active dlm; do sleep 0.2; done; kill -KILL $!; rm /run/hold; mainstay wait; mainstay status`, "drained to replace its daemon")
	expect("node2", 1, "mainstay replace-daemon", "on node1 has not finished")
	expect("node1", 0, "mainstay node standby node1; mainstay replace-daemon; ! systemctl is-active dlm", "remains in the standby")
	expect("node1", 0, "mainstay node online node1 --wait; test ! -e /srv/san/cut-off; systemctl is-active dlm", "active")
	if cuts := g.Cuts(); cuts != 0 {
		t.Errorf("%d nodes were fenced", cuts)
	}
}
