//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// lockingAgent deadlocks in the operation that a file names, with its password on the command line.
const lockingAgent = `#!/bin/sh
if [ -e /run/hang-$1 ]; then
  echo "taking the lock with $OCF_RESKEY_passwd"
  flock /run/db.lock flock /run/db.lock true "$OCF_RESKEY_passwd"
fi
case $1 in
  start) touch /run/db.up ;;
  stop) rm -f /run/db.up /run/hang-monitor ;;
  monitor) [ -e /run/db.up ] || exit 7 ;;
  meta-data) echo '<resource-agent name="locking">
    <parameters><parameter name="passwd"/></parameters></resource-agent>' ;;
esac
`

const evidenceResources = `
primitive power stonith:fence_playground
primitive node3 ocf:pacemaker:remote params server=10.107.2.13 op monitor interval=10 timeout=30
primitive db ocf:test:locking params passwd=Sesame-1 op monitor interval=1 timeout=4 op stop timeout=4
primitive licensed systemd:licensed
primitive front ocf:heartbeat:Dummy
primitive unready systemd:unready op start timeout=6 meta target-role=Stopped
primitive crashing systemd:crashing op monitor interval=1
group site licensed front
location power-1 power 1: node1
location node3-1 node3 1: node1
location db-2 db 2: node2
location db-3 db 1: node3
location site-3 site 1: node3
location unready-2 unready 1: node2
location crashing-2 crashing 1: node2
property symmetric-cluster=false stonith-action=off
`

// awaitEvidence waits until a command on node1, where nothing fails, prints some texts and no password.
func (g *rig) awaitEvidence(t *testing.T, command string, texts ...string) {
	t.Helper()
	var out []byte
	defer func() { t.Logf("# %s\n%s", command, out) }()
	g.eventually(t, time.Minute, command+" shows "+strings.Join(texts, ", "), func() bool {
		out, _ = g.Exec(g.ctx, "node1", "sh", "-c", command+" 2>&1")
		return !slices.ContainsFunc(texts, func(s string) bool { return !strings.Contains(string(out), s) })
	})
	if strings.Contains(string(out), "Sesame") {
		t.Errorf("%s shows a password", command)
	}
}

func TestFailureEvidence(t *testing.T) {
	g := &rig{ctx: t.Context(), patience: time.Minute}
	g.Room = open(t, playground.Options{Nodes: 3, Remotes: 1, Plain: true, Systemd: true})
	for _, n := range g.Nodes() {
		for name, text := range map[string]string{
			"licensed": "ExecStartPre=/bin/sh -c 'echo licence Sesame-1 has expired >&2; exit 42'\nExecStart=/bin/true",
			"unready":  "Type=notify\nExecStart=/bin/sleep 4711",
			"crashing": "ExecStart=/bin/sh -c 'echo serving; exec sleep infinity'",
		} {
			g.put(t, n, "/etc/systemd/system/"+name+".service", "[Service]\n"+text+"\n")
		}
		g.put(t, n, "/usr/lib/ocf/resource.d/test/locking", lockingAgent)
		g.sh(t, n, "chmod +x /usr/lib/ocf/resource.d/test/locking")
	}
	g.load(t, evidenceResources)
	const expired, lock = "licence ****** has expired", "on /run/db.lock] flock /run/db.lock true ******"
	g.awaitEvidence(t, "mainstay explain front", expired, "result: exit-code",
		"ExecStartPre=/bin/sh exited with status 42")
	g.awaitEvidence(t, "mainstay history $(mainstay history | awk '/FAILED.*licensed/ {print $1; exit}')", expired)
	g.awaitEvidence(t, "mainstay history failures site", expired)
	// On a busy host, systemd's reload for a new resource could use up the timeout before the unit starts.
	g.sh(t, "node2", "mainstay wait; systemctl start --no-block unready; "+
		"crm_resource --resource unready --meta --delete-parameter target-role")
	g.awaitEvidence(t, "mainstay explain unready", "timed out after 6s", "] /bin/sleep 4711", "MiB available")
	g.sh(t, "node2", "mainstay wait; systemctl kill -s KILL crashing; touch /run/hang-monitor")
	g.awaitEvidence(t, "mainstay explain crashing", "SIGKILL", "serving")
	g.awaitEvidence(t, "mainstay explain db", "monitor of db", "taking the lock with ******", lock)
	g.says(t, time.Minute, "node1", "0", "cibadmin -Q | grep -c 'licence\\|db.lock'; true")

	for _, n := range []string{"node2", "node3"} { // a failed stop gets the node fenced
		g.says(t, time.Minute, n, "", "test -e /run/db.up && test ! -e /run/hang-monitor && touch /run/hang-stop")
		g.sh(t, "node1", "crm_resource --ban --resource db --node %s", n)
		g.eventually(t, time.Minute, n+" is fenced", func() bool {
			h, err := g.HealthOf(n)
			return err == nil && h.PID == 0
		})
		g.awaitEvidence(t, "mainstay history failures db --node "+n, "stop of db failed on "+n, lock)
	}
	g.awaitEvidence(t, "mainstay explain db", "mainstay history failures db")
	g.awaitEvidence(t, "crm_report --single-node --to-standard-output --from 2020-01-01 | "+
		"tar -xO --wildcards '*/failures.json'", expired, lock)

	g.sh(t, "node1", "useradd -G haclient reader && mainstay crm configure role readers read xpath:/cib && "+
		"mainstay crm configure acl_target reader readers && crm_attribute -n enable-acl -v true")
	g.awaitEvidence(t, "runuser -u reader mainstay history failures", "requires unrestricted access")
}
