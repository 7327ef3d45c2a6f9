//go:build e2e

package e2e

import (
	"testing"
	"time"

	"mainstay/ops"
)

// TestSecondPrimaryIsDemoted starts a former PostgreSQL primary before its probe, as an enabled unit would.
func TestSecondPrimaryIsDemoted(t *testing.T) {
	t.Parallel()
	g := paf.open(t)
	pafHealthy(t, g, "node1")
	g.sh(t, "node1", "%s", psql("create table orders (n int primary key)"))
	client := startPGClient(t, g)
	client.verify(t, g, "node1", "the start")

	g.cutPower(t, "node1")
	g.sh(t, "node2", "mainstay crm configure location no-probe pg-clone resource-discovery=never -inf: node1")
	primary := ""
	g.cluster(t, paf.limit, "a failover", func(s *ops.Status) bool {
		primary = place(s, "pg-ip")
		return primary != "" && primary != "node1"
	})
	client.verify(t, g, primary, "the failover")
	startTime := psql("select pg_postmaster_start_time()")
	started := g.sh(t, primary, "%s", startTime)

	g.restorePower(t, "node1")
	g.cluster(t, paf.limit, "node1 to rejoin", allOnline)
	g.sh(t, "node1", `cd /; runuser -u postgres -- %s/pg_ctl -D /etc/postgresql/15/main -l /tmp/manual.log -w start`,
		pafBin)
	g.says(t, paf.limit, "node1", "f", "%s", psql("select pg_is_in_recovery()"))
	g.sh(t, primary, "mainstay crm configure delete no-probe")
	g.during(t, 15*time.Second, "the successor to keep the address", func() bool {
		return place(g.look(t), "pg-ip") == primary
	})
	g.says(t, paf.limit, "node1", "t", "%s", psql("select pg_is_in_recovery()"))
	pafPrimary(t, g, primary)
	client.verify(t, g, primary, "the probe")
	if now := g.sh(t, primary, "%s", startTime); now != started {
		t.Errorf("the successor was restarted at %s", now)
	}
}
