//go:build e2e

package e2e

import (
	"testing"
	"time"

	"mainstay/ops"
)

// postgres is a primary, a synchronous and an asynchronous standby, run by
// ocf:heartbeat:pgsql. The three start from the same files, so that they are
// replicas of each other without a base backup.
var postgres = site{
	prepare: func(t *testing.T, g *rig, node string) {
		g.put(t, node, "/etc/postgresql/15/main/conf.d/replication.conf", "listen_addresses='*'\nwal_level=replica\nhot_standby=on\nwal_log_hints=on\nwal_keep_size=64\n")
		g.sh(t, node, `echo 'host all all 10.107.2.0/24 trust' >>/etc/postgresql/15/main/pg_hba.conf; echo 'host replication all 10.107.2.0/24 trust' >>/etc/postgresql/15/main/pg_hba.conf`)
	},
	crm: `
primitive pg ocf:heartbeat:pgsql \
  params pgctl=/usr/lib/postgresql/15/bin/pg_ctl psql=/usr/lib/postgresql/15/bin/psql \
    pgdata=/var/lib/postgresql/15/main config=/etc/postgresql/15/main/postgresql.conf \
    socketdir=/run/postgresql tmpdir=/var/lib/postgresql/tmp logfile=/var/log/postgresql/cluster.log \
    rep_mode=sync node_list="node1 node2 node3" master_ip=10.107.2.240 xlog_check_count=2 \
  op start timeout=60 interval=0 op stop timeout=60 interval=0 op promote timeout=60 interval=0 op demote timeout=60 interval=0 \
  op monitor interval=3 timeout=30 op monitor interval=2 role=Promoted timeout=30 op notify timeout=60 interval=0
clone pg-clone pg meta promotable=true notify=true interleave=true
primitive pg-ip ocf:heartbeat:IPaddr2 params ip=10.107.2.240 cidr_netmask=24 nic=br-mgmt op monitor interval=5 timeout=20
colocation pg-ip-with-primary inf: pg-ip pg-clone:Promoted
order pg-ip-after-primary 0: pg-clone:promote pg-ip:start symmetrical=false
order pg-ip-stays-until-demoted 0: pg-clone:demote pg-ip:stop symmetrical=false
`,
	ready: func(s *ops.Status) bool { return roles("pg", 1, 2)(s) && place(s, "pg-ip") != "" },
	limit: 2 * time.Minute,
}
