//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// witnessing is an alert agent that writes what it is told into a file per recipient,
// a line per event.
const witnessing = `#!/bin/sh
line="$CRM_alert_kind node=$CRM_alert_node"
case $CRM_alert_kind in
node) line="$line id=$CRM_alert_nodeid desc=$CRM_alert_desc" ;;
fencing) line="$line task=$CRM_alert_task rc=$CRM_alert_rc" ;;
resource) line="$line $CRM_alert_rsc $CRM_alert_task/$CRM_alert_interval rc=$CRM_alert_rc/$CRM_alert_target_rc desc=$CRM_alert_desc" ;;
attribute) line="$line $CRM_alert_attribute_name=$CRM_alert_attribute_value" ;;
esac
echo "$line by=$(id -un)" >> "$CRM_alert_recipient"
`

// delivered stands in for sendmail and snmptrap: it writes down what it is given.
const delivered = `#!/bin/sh
{ echo "$0 $*"; [ "${0##*/}" = sendmail ] && cat; } >> "/var/alerts/${0##*/}"
`

// TestAlerts runs agents for one event of each kind: Debian's samples, one that tells all
// it gets, one that never ends and one that is not there.
func TestAlerts(t *testing.T) {
	g := site{
		prepare: func(t *testing.T, g *rig, node string) {
			g.put(t, node, "/usr/local/bin/witness", witnessing)
			g.put(t, node, "/usr/local/bin/hangs", "#!/bin/sh\nsleep 1000\n")
			g.put(t, node, "/usr/local/bin/sendmail", delivered)
			g.put(t, node, "/usr/local/bin/trap", delivered)
			g.sh(t, node, "cd /usr/local/bin && for a in file smtp snmp; do cp /usr/share/pacemaker/alerts/alert_$a.sh.sample alert_$a; done; chmod 755 *; install -d -m 1777 /var/alerts")
			g.sh(t, node, "install -m 666 /dev/null /var/alerts/sample")
		},
		crm: `
primitive f1 ocf:playground:faulty op monitor interval=1 timeout=5 op start interval=0 timeout=10 op stop interval=0 timeout=10
location f1-first f1 100: node1
alert sample "/usr/local/bin/alert_file" to "/var/alerts/sample"
alert mail "/usr/local/bin/alert_smtp" attributes email_sender=cluster@example.com select nodes to "admin@example.com"
alert trap "/usr/local/bin/alert_snmp" attributes trap_binary="/usr/local/bin/trap" trap_snmp_persistent_dir="/var/alerts" select nodes to "192.0.2.7"
alert all "/usr/local/bin/witness" select nodes fencing resources attributes { colour } to "/var/alerts/all"
alert slow "/usr/local/bin/hangs" meta timeout=1s select nodes
alert gone "/usr/local/bin/gone" select nodes
`,
		ready: func(s *ops.Status) bool { return place(s, "f1") == "node1" },
		limit: time.Minute,
	}.open(t)
	g.sh(t, "node2", "attrd_updater -n colour -U blue && attrd_updater -n shape -U round")
	g.told(t, []string{"node2"}, "all", "attribute node=node2 colour=blue by=hacluster")
	g.sh(t, "node2", "crm_resource --fail -r f1 -N node1")
	g.told(t, []string{"node1"}, "all", "resource node=node1 f1 asyncmon/0 rc=1/0 desc=error by=hacluster")
	g.cluster(t, time.Minute, "f1 to run again", func(s *ops.Status) bool { return calm(s) && place(s, "f1") == "node1" })
	g.sh(t, "node1", "rm /run/faulty/f1.running")
	g.told(t, []string{"node1"}, "all", "resource node=node1 f1 monitor/1000 rc=7/0 desc=not running by=hacluster")
	g.told(t, []string{"node1"}, "all", "resource node=node1 f1 stop/0 rc=0/0 desc=ok by=hacluster")
	if err := g.PowerOff("node3"); err != nil {
		t.Fatal(err)
	}
	rest := []string{"node1", "node2"}
	g.told(t, rest, "all", "node node=node3 id=3 desc=lost by=hacluster")
	g.told(t, rest, "all", "fencing node=node3 task=st_notify_fence rc=0 by=hacluster")
	if err := g.PowerOn("node3"); err != nil {
		t.Fatal(err)
	}
	g.told(t, rest, "all", "node node=node3 id=3 desc=member by=hacluster")
	g.told(t, rest, "sample", "Node 'node3' is now 'lost'")
	g.told(t, rest, "sendmail", "playground: Node 'node3' is now 'lost'") // the agent asks a tool for the cluster's name
	g.told(t, rest, "trap", "192.0.2.7")
	for _, n := range rest {
		g.eventually(t, time.Minute, "the log of "+n+" to tell which agents failed", func() bool {
			log := g.sh(t, n, "grep 'alert agent failed' /var/log/mainstay/mainstay.log || true")
			return strings.Contains(log, "/usr/local/bin/gone") && strings.Contains(log, "killed after a timeout of 1s")
		})
		if all := g.sh(t, n, "cat /var/alerts/all"); strings.Contains(all, "shape") || strings.Count(all, "desc=lost") != 1 {
			t.Errorf("%s was told too much:\n%s", n, all)
		}
	}
}

// told waits until a line stands in an alert's file on each of some nodes.
func (g *rig) told(t *testing.T, nodes []string, file, line string) {
	t.Helper()
	for _, n := range nodes {
		g.eventually(t, time.Minute, n+" is told: "+line, func() bool {
			return strings.Contains(g.sh(t, n, "cat /var/alerts/%s || true", file), line)
		})
	}
}
