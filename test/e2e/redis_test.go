//go:build e2e

package e2e

import (
	"testing"
	"time"

	"mainstay/ops"
)

// redis is one writable server and two replicas, run by ocf:heartbeat:redis.
var redis = site{
	prepare: func(t *testing.T, g *rig, node string) {
		g.sh(t, node, `sed -i -e 's/^bind .*/bind 0.0.0.0/' -e 's/^protected-mode .*/protected-mode no/' -e 's/^appendonly .*/appendonly yes/' -e 's/^# *appendfsync always/appendfsync always/' -e 's/^appendfsync everysec/# &/' -e 's/^daemonize .*/daemonize yes/' /etc/redis/redis.conf`)
	},
	crm: `
primitive kv ocf:heartbeat:redis params bin=/usr/bin/redis-server wait_last_known_master=true \
  op start timeout=60 interval=0 op stop timeout=60 interval=0 op promote timeout=60 interval=0 op demote timeout=60 interval=0 \
  op monitor interval=5 timeout=20 op monitor interval=3 role=Promoted timeout=20
clone kv-clone kv meta promotable=true notify=true interleave=true
primitive kv-ip ocf:heartbeat:IPaddr2 params ip=10.107.2.241 cidr_netmask=24 nic=br-mgmt op monitor interval=5 timeout=20
colocation kv-ip-with-writer inf: kv-ip kv-clone:Promoted
order kv-ip-after-writer Mandatory: kv-clone:promote kv-ip:start
`,
	ready: func(s *ops.Status) bool { return roles("kv", 1, 2)(s) && place(s, "kv-ip") != "" },
	limit: 2 * time.Minute,
}
