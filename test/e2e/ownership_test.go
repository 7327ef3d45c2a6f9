//go:build e2e

package e2e

import (
	"testing"
	"time"

	"mainstay/ops"
	"mainstay/status"
)

// saveConfigurations also saves the files that release 0.1.0 would have saved.
const saveConfigurations = `set -e; mkdir -p /root/saved; cd /root/saved
mainstay configure show >default.crm
mainstay configure show --exact >exact.crm
mainstay configure show --exact -o xml >exact.xml
sed -n '1s/.* epoch="\([0-9]*\)".*/\1/p' exact.xml >../version`

const bringBackConfigurations = `set -e
for file in /root/saved/*; do
  mainstay configure load --wait $file
  mainstay configure load --wait --replace $file
done
mainstay configure rollback --yes --wait $(cat /root/version)`

// TestSavedConfigurations loads files from the time when a replica was current, while that replica
// has missed rows and is the only one that runs.
func TestSavedConfigurations(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		site                   site
		record, current, stale string
	}{
		"PAF":   {paf, "master-pg", "1000", "-1000"},
		"pgsql": {postgres, "pg-data-status", "STREAMING|SYNC", "DISCONNECT"},
	} {
		t.Run(name, func(t *testing.T) {
			g := c.site.open(t)
			primary, limit := g.leader(t, "pg"), c.site.limit
			const sql = `psql -h 10.107.2.240 -U postgres -qXAtc %q`
			g.says(t, limit, primary, "2", sql, "select count(*) from pg_stat_replication where state='streaming'")
			var replica string
			g.eventually(t, limit, "a replica to be the successor", func() bool {
				replica = g.others(primary, replica)[0]
				return g.sh(t, replica, "crm_attribute -l forever -n %s -Gq -d none", c.record) == c.current
			})
			g.sh(t, replica, "%s", saveConfigurations)

			g.mainstay(t, "node", "standby", replica, "--wait")
			g.says(t, limit, replica, c.stale, "crm_attribute -l forever -n %s -Gq", c.record)
			g.sh(t, primary, sql, "create table missed as select generate_series(1, 1000)")
			others := g.others(replica)
			g.mainstay(t, "node", "standby", others[0], others[1], "--wait")
			g.mainstay(t, "node", "online", replica, "--wait")

			t.Log(g.sh(t, replica, "%s", bringBackConfigurations))
			g.during(t, 15*time.Second, "the stale replica to run alone, unpromoted", func() bool {
				return roles("pg", 0, 1)(g.look(t))
			})

			g.sh(t, primary, "rm -f /var/lib/postgresql/tmp/PGSQL.lock")
			g.mainstay(t, "node", "online", others[0], others[1])
			g.cluster(t, limit, "a primary", func(s *ops.Status) bool { return len(in(s, "pg", status.Promoted)) == 1 })
			g.says(t, limit, replica, "1000", sql, "select count(*) from missed")
		})
	}
}
