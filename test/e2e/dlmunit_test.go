//go:build e2e

package e2e

import (
	"fmt"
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
