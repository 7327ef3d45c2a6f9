//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// TestMoveOnSuspicion expects the address to answer well within the tolerance, and has no power
// device. Only a takeover can therefore make the address answer on another node.
func TestMoveOnSuspicion(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-takeover", playground.Options{Plain: true}), ctx: t.Context()}
	g.put(t, "node1", "/tmp/in.crm", `property stonith-enabled=false
primitive vip ocf:heartbeat:IPaddr2 params ip=`+managementVIP.String()+` cidr_netmask=24 meta move-on-suspicion=true built-in=true op monitor interval=1 timeout=5m
primitive vip6 ocf:heartbeat:IPaddr2 params ip=2001:db8::7 cidr_netmask=64 nic=br-mgmt meta move-on-suspicion=true built-in=true
group addresses vip vip6
primitive proxy ocf:pacemaker:Dummy
clone proxies proxy
colocation with-proxy inf: addresses proxies
`)
	g.run(t, "node1", "mainstay", "configure", "load", "/tmp/in.crm", "--wait")
	if out := g.run(t, "node1", "sh", "-c", "! crm_resource -r proxies --meta -p move-on-suspicion -v true 2>&1"); !strings.Contains(out, "is not an ocf:heartbeat:IPaddr2") {
		t.Errorf("the refusal does not give its reason: %s", out)
	}
	client, err := g.StartProbe(playground.Networks()[0], managementVIP, 10*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Stop()
	for _, fault := range []struct {
		name       string
		tolerance  time.Duration
		begin, end func(node string) error
	}{
		{"hang", 10 * time.Minute, g.Freeze, g.Thaw},
		{"isolation", 10 * time.Minute, g.dropUDP("-A"), g.dropUDP("-D")},
		// A rebooted node could be a copy, so it is admitted only when the tolerance has expired.
		{"power cut", 20 * time.Second, func(node string) error { return g.PowerOff(node) }, func(node string) error { return g.PowerOn(node) }},
	} {
		victim := g.soleHolder(t)
		g.mainstay(t, "cluster", "tolerance", fault.tolerance.String())
		g.says(t, time.Minute, "node3", "stall tolerance: "+fault.tolerance.String(), "mainstay cluster tolerance")
		began := time.Now()
		if err := fault.begin(victim); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), min(time.Minute, fault.tolerance/2)) // so the loss of the node cannot be the cause
		answer, err := client.WaitFor(ctx, began, func(node string) bool { return node != victim })
		if cancel(); err != nil {
			t.Fatalf("%s of %s: the address does not move: %v", fault.name, victim, err)
		}
		t.Logf("%s of %s: %s answers after %v", fault.name, victim, answer.Node, answer.At.Sub(began))
		if err := fault.end(victim); err != nil {
			t.Fatal(err)
		}
	}
	g.soleHolder(t)
}

// soleHolder waits until the addresses are on the node that the status shows and on no other,
// without a recorded failure.
func (g *rig) soleHolder(t *testing.T) (holder string) {
	t.Helper()
	g.cluster(t, time.Minute, "one holder", func(s *ops.Status) bool {
		holder = place(s, "vip")
		wrong := func(node string) bool {
			out := g.run(t, node, "ip", "-o", "address")
			return strings.Contains(out, managementVIP.String()+"/") != (node == holder) || strings.Contains(out, "2001:db8::7/") != (node == holder)
		}
		return holder != "" && allOnline(s) && calm(s) && len(s.Node.Suspects)+len(s.Cluster.FailCounts) == 0 && !slices.ContainsFunc(g.Nodes(), wrong)
	})
	return holder
}
