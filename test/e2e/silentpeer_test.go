//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// drbdsetupStub describes a primary on node2 that has lost its peer. The kernel module is not needed.
const drbdsetupStub = `#!/bin/sh
echo "exists resource name:r0 role:Primary suspended:fencing"
echo "exists connection name:r0 peer-node-id:0 conn-name:node1 connection:Connecting role:Unknown"
echo "exists device name:r0 volume:0 minor:0 disk:UpToDate client:no quorum:yes"
echo "exists peer-device name:r0 peer-node-id:0 conn-name:node1 volume:0 replication:Off peer-disk:DUnknown peer-client:no"
echo "exists -"
`

// fencePeer calls Debian's handler as DRBD 9 does. Exit codes 4, 5 and 7 make DRBD resume writes.
const fencePeer = `export PATH=/tmp/stub:$PATH DRBD_RESOURCE=r0 DRBD_PEER=node1 UP_TO_DATE_NODES=0x2 DRBD_MY_NODE_ID=1
export DRBD_NODE_ID_0=node1 DRBD_NODE_ID_1=node2 DRBD_VOLUME=0 DRBD_MINOR=0
echo running >/srv/san/handler
/usr/lib/drbd/crm-fence-peer.9.sh --master-id disk-clone
echo $? >/srv/san/handler
`

// TestSilentPeer runs DRBD's fence-peer handler on the node that loses a split. It may let the
// primary go on when only replication has failed, but not while the peer is merely still a member.
func TestSilentPeer(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-silent", playground.Options{Plain: true, Nodes: 2}), ctx: t.Context()}
	g.load(t, `primitive power stonith:fence_playground params pcmk_delay_base="node1:60s;node2:4s"
primitive disk ocf:heartbeat:Stateful op monitor interval=10 role=Promoted op monitor interval=11 role=Unpromoted
clone disk-clone disk meta promotable=true
location primary disk-clone rule $role=Promoted 1000: #uname eq node2
`)
	g.put(t, "node2", "/tmp/stub/drbdsetup", drbdsetupStub)
	g.put(t, "node2", "/tmp/stub/logger", "#!/bin/sh\nexec cat >>/srv/san/handler.log\n")
	g.put(t, "node2", "/tmp/fence-peer", fencePeer)
	g.sh(t, "node2", "chmod +x /tmp/stub/*; mainstay wait")
	g.says(t, time.Minute, "node2", "1", "crmadmin -S node1 | grep -c ': ok$'")
	g.says(t, time.Minute, "node2", "4", "bash /tmp/fence-peer; cat /srv/san/handler")
	g.sh(t, "node2", `cibadmin -D -X '<rsc_location id="drbd-fence-by-handler-r0-disk-clone"/>' && mainstay wait`)

	if err := g.dropUDP("-A")("node1"); err != nil {
		t.Fatal(err)
	}
	g.sh(t, "node2", "setsid bash /tmp/fence-peer </dev/null >/dev/null 2>&1 &")
	if out := g.sh(t, "node2", "crmadmin -t 300ms -S node1 2>&1; echo $?"); !strings.Contains(out, "(300ms)") || !strings.HasSuffix(out, "124") {
		t.Errorf("crmadmin -S for a silent node:\n%s", out)
	}
	g.eventually(t, time.Minute, "node2 to be fenced", func() bool { return g.Cuts() > 0 })
	if got := g.sh(t, "node1", "cat /srv/san/handler"); got != "running" {
		t.Errorf("the handler ended with %s before node2 was fenced:\n%s", got, g.sh(t, "node1", "cat /srv/san/handler.log"))
	}
}
