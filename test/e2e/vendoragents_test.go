//go:build e2e

package e2e

import (
	"testing"
	"time"

	"mainstay/ops"
)

// TestVendorAgents checks what the agents of SAP, SQL Server and Lustre expect. The stand-in has the name of
// SQL Server's agent, whose demoted instance must keep running in order to vote.
func TestVendorAgents(t *testing.T) {
	t.Parallel()
	g := site{
		prepare: func(t *testing.T, g *rig, node string) {
			g.put(t, node, "/root/Ballot", source(t, "test/e2e/testdata/Ballot"))
			g.sh(t, node, "install -D /root/Ballot /usr/lib/ocf/resource.d/mssql/ag && touch /srv/san/unmet")
		},
		crm: `primitive db ocf:mssql:ag op monitor interval=10s role=Promoted op monitor interval=11s
clone dbs db meta promotable=true notify=true
location home dbs role=Promoted 5: node1
primitive target ocf:pacemaker:Dummy
location healthy target rule -inf: not_defined lustred or not_defined runs_ers_NW1
op_defaults timeout=60s
`,
		ready: func(s *ops.Status) bool { return place(s, "target") != "" },
		limit: 2 * time.Minute,
	}.open(t)
	const listMonitored = "cd /srv/san; echo monitored.*"
	g.says(t, time.Minute, "node1", "monitored.node1", listMonitored)
	g.sh(t, "node1", "mainstay resource move dbs node2 --promoted --yes")
	g.says(t, time.Minute, "node1", "monitored.node1 monitored.node2", listMonitored)
	if unmet := g.sh(t, "node1", "cat /srv/san/unmet"); unmet != "" {
		t.Error(unmet)
	}
}
