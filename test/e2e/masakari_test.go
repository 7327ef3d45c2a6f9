//go:build e2e && openstack

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/ra/nova/novatest"
	"mainstay/ops"
)

// hostMonitor configures Masakari's host monitor as its manual says for a cluster without
// an IPMI agent, with short times.
const hostMonitor = `[api]
auth_url = http://%s/v3
auth_type = password
username = %s
password = %s
project_name = %s
user_domain_name = Default
project_domain_name = Default
[host]
pacemaker_node_type = cluster
corosync_multicast_interfaces = br-mgmt
corosync_multicast_ports = 5405
disable_ipmi_check = true
monitoring_interval = 1
stonith_wait = 1
restrict_to_remotes = %v
`

// TestMasakari has Debian's package masakari-host-monitor watch a cluster, first its members,
// then its remote nodes: each end and each return of a host is told once.
func TestMasakari(t *testing.T) {
	g := &rig{Room: open(t, someRemote(4)), ctx: context.Background()}
	g.run(t, "node1", "mainstay", "install-tools", "--force", "/usr/sbin") // as the package has it
	g.makeRemote(t, "node4")
	g.load(t, `
primitive power stonith:fence_playground op monitor interval=60 timeout=60
primitive node4 ocf:pacemaker:remote params reconnect_interval=3 op start interval=0 timeout=10 op monitor interval=5 timeout=10
`)
	online := func(s *ops.Status) bool { return calm(s) && allOnline(s) && place(s, "node4") != "" }
	g.cluster(t, time.Minute, "the remote node to be connected", online)
	g.cloud(t, "node4")
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(g.sh(t, "node1", "tail -n 20 /root/masakari.log"))
		}
	})
	for _, host := range []string{"node3", "node4"} {
		g.put(t, "node1", "/root/masakari.conf", fmt.Sprintf(hostMonitor, cloudAt, novatest.User, novatest.Password, novatest.Project, host == "node4"))
		g.sh(t, "node1", "setsid masakari-hostmonitor --config-file /root/masakari.conf </dev/null >/root/masakari.log 2>&1 & echo $! >/root/masakari.pid")
		g.eventually(t, 2*time.Minute, "the monitor to know "+host, func() bool {
			return strings.Contains(g.sh(t, "node1", "cat /root/masakari.log"), "Recognized '"+host+"'")
		})
		told := func() []string {
			return slices.DeleteFunc(g.happened(t), func(line string) bool { return !strings.HasPrefix(line, "notification: COMPUTE_HOST "+host) })
		}
		if err := g.PowerOff(host); err != nil {
			t.Fatal(err)
		}
		g.eventually(t, 2*time.Minute, "the end of "+host+" to be told", func() bool { return len(told()) > 0 })
		if err := g.PowerOn(host); err != nil {
			t.Fatal(err)
		}
		g.eventually(t, 2*time.Minute, "the return of "+host+" to be told", func() bool { return len(told()) > 1 })
		g.cluster(t, time.Minute, host+" to be back", online)
		if got := told(); len(got) != 2 || !strings.Contains(got[0], `"OFFLINE","event":"STOPPED"`) || !strings.Contains(got[1], `"ONLINE","event":"STARTED"`) {
			t.Errorf("Masakari was told: %q", got)
		}
		g.sh(t, "node1", "kill $(cat /root/masakari.pid)")
	}
}
