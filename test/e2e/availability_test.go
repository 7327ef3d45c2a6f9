//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// TestAvailability compares the reported outages of a virtual IP with what a client sees, and
// checks that the evidence outlives the daemons.
func TestAvailability(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-availability", playground.Options{Plain: true}), ctx: t.Context()}
	g.put(t, "node1", "/tmp/in.crm", `primitive power stonith:fence_playground
primitive vip ocf:heartbeat:IPaddr2 params ip=`+managementVIP.String()+` cidr_netmask=24 meta built-in=true resource-stickiness=1000 op monitor interval=2 timeout=1m
location home vip 100: `+g.coordinator(t)+"\n")
	g.mainstay(t, "cluster", "tolerance", "8s") // so that a busy machine causes no other fencing
	g.run(t, "node1", "mainstay", "configure", "load", "/tmp/in.crm", "--wait")
	client, err := g.StartProbe(playground.Networks()[0], managementVIP, 10*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Stop()

	dc := g.coordinator(t)
	if holder := g.awaitHolder(t); holder != dc {
		t.Fatalf("vip is on %s, want the DC %s", holder, dc)
	}
	g.comparePowerCut(t, client, 1, 0)
	g.comparePowerCut(t, client, 2, 15*time.Second)
	g.checkFailedMonitor(t)
	g.checkRestarts(t)
}

func (g *rig) awaitHolder(t *testing.T) (holder string) {
	t.Helper()
	g.cluster(t, 2*time.Minute, "all nodes to be online and vip to run", func(s *ops.Status) bool {
		holder = place(s, "vip")
		return holder != "" && allOnline(s) && calm(s)
	})
	return holder
}

// awaitIncidents returns a node's report once it has n incidents that are over.
func (g *rig) awaitIncidents(t *testing.T, node string, n int) (report ops.Availability) {
	t.Helper()
	defer func() {
		if t.Failed() {
			t.Logf("%s reports %+v", node, report)
		}
	}()
	g.eventually(t, time.Minute, node+" to report "+strconv.Itoa(n)+" incidents", func() bool {
		report = ops.Availability{}
		out, err := g.Exec(g.ctx, node, "mainstay", "availability", "vip", "-o", "json")
		return err == nil && json.Unmarshal(out, &report) == nil && len(report.Incidents) == n && report.Incidents[n-1].Recovered
	})
	return report
}

// comparePowerCut cuts the power of the address's node, which makes incident number n. With a
// delay, fencing fails for that long, and then an operator confirms that the node is off.
func (g *rig) comparePowerCut(t *testing.T, client *playground.Probe, n int, delay time.Duration) {
	t.Helper()
	victim := g.awaitHolder(t)
	survivors := g.others(victim)
	g.eventually(t, time.Minute, "the client to reach "+victim, func() bool { return client.Owner(time.Second) == victim })
	if delay > 0 {
		g.FailFencing(1000, 0)
	}
	before := time.Now()
	if err := g.PowerOff(victim); err != nil {
		t.Fatal(err)
	}
	if cut := time.Now(); delay > 0 {
		g.during(t, delay, "vip to wait for fencing", func() bool {
			return !slices.ContainsFunc(client.Answers(cut), func(a playground.Answer) bool { return a.Node != victim })
		})
		g.says(t, time.Minute, survivors[0], "1", "mainstay availability | grep -c 'vip has been down'")
		g.run(t, survivors[0], "stonith_admin", "--confirm", victim)
		g.FailFencing(0, 0)
	}
	ctx, cancel := context.WithTimeout(g.ctx, time.Minute)
	defer cancel()
	back, err := client.WaitFor(ctx, before, func(node string) bool { return node != victim })
	if err != nil {
		t.Fatalf("vip does not recover: %v\n%s", err, g.describe())
	}
	answers := client.Answers(time.Time{})
	seen := back.At.Sub(answers[slices.Index(answers, back)-1].At).Seconds()
	for _, node := range survivors {
		x := g.awaitIncidents(t, node, n).Incidents[n-1]
		t.Logf("power cut of %s: the client saw %.3f s, %s reports %.3f s to %.3f s %v", victim, seen, node, x.Seconds, x.MaxSeconds, x.Phases)
		if math.Abs(x.Seconds-seen) > 0.5 || x.Cause != "node-lost" || x.Node != victim || x.Planned {
			t.Errorf("the client saw an outage of %.3f s; %s reports %+v", seen, node, x)
		}
		sum := g.sh(t, node, `curl -s --unix-socket /run/mainstay/api.sock http://node/metrics | awk '/^mainstay_failover_seconds.node="%s"/ {s += $2} END {print s}'`, victim)
		if got, err := strconv.ParseFloat(sum, 64); err != nil || math.Abs(got-x.Seconds) > 0.01 {
			t.Errorf("mainstay_failover_seconds on %s adds up to %q, want %.3f", node, sum, x.Seconds)
		}
	}
	g.says(t, time.Minute, survivors[0], "yes", `mainstay history $(mainstay history | grep 'measured downtime: vip' | tail -1 | cut -d' ' -f1) | grep -q 'vip was down for .* node %s was lost' && echo yes`, victim)
	if err := g.PowerOn(victim); err != nil {
		t.Fatal(err)
	}
}

func (g *rig) checkFailedMonitor(t *testing.T) {
	t.Helper()
	holder, before := g.awaitHolder(t), time.Now()
	g.sh(t, holder, "ip address del %s/24 dev %s", managementVIP, playground.Networks()[0].Nic)
	after := time.Now()
	if x := g.awaitIncidents(t, holder, 3).Incidents[2]; x.Cause != "failure" || x.Earliest.Sub(after).Seconds() > 0.5 || x.Start.Before(before) || x.MaxSeconds <= x.Seconds {
		t.Errorf("vip was removed between %v and %v; reported %+v", before, after, x)
	}
	g.run(t, holder, "mainstay", "node", "standby", g.awaitHolder(t), "--wait")
	if x := g.awaitIncidents(t, holder, 4).Incidents[3]; x.Cause != "standby" || !x.Planned {
		t.Errorf("standby is reported as %+v", x)
	}
}

// checkRestarts restarts the daemons in turn, and then cuts the power of the whole cluster.
func (g *rig) checkRestarts(t *testing.T) {
	t.Helper()
	oldest := g.sh(t, "node1", "mainstay fence history | tail -1")
	if !strings.Contains(oldest, " done ") {
		t.Fatalf("the first fencing is %q", oldest)
	}
	before := map[string][]ops.Incident{}
	for _, node := range g.Nodes() {
		before[node] = g.awaitIncidents(t, node, 4).Incidents
		g.says(t, time.Minute, node, "1", `grep -c '"standby".*"open":{"vip":{"state":"up"' /var/lib/mainstay/availability.json`)
	}
	for _, node := range g.Nodes() {
		killed := time.Now()
		g.kill(t, node, "mainstay")
		g.eventually(t, time.Minute, node+" to rejoin", func() bool {
			s, err := g.StatusOf(g.ctx, node)
			return err == nil && s.Node.Started.After(killed) && len(s.Node.View.Members) == 3 && place(s, "vip") != ""
		})
		g.awaitHolder(t)
	}
	for _, node := range g.Nodes() {
		after := g.awaitIncidents(t, node, 4).Incidents
		if !slices.EqualFunc(before[node], after, func(a, b ops.Incident) bool { return a.Cause == b.Cause && math.Abs(a.Seconds-b.Seconds) < 0.5 }) {
			t.Errorf("%s reported %+v before the restarts, and %+v after", node, before[node], after)
		}
		g.says(t, time.Minute, node, oldest, "mainstay fence history | tail -1")
	}
	if history := g.sh(t, "node1", "mainstay history"); strings.Contains(history, "FAILED: vip_monitor_0") {
		t.Errorf("a probe that found vip running is listed as failed:\n%s", history)
	}
	if err := g.PowerOff(g.Nodes()...); err != nil {
		t.Fatal(err)
	}
	off := time.Now()
	if err := g.PowerOn(); err != nil {
		t.Fatal(err)
	}
	g.awaitHolder(t)
	g.says(t, time.Minute, "node2", oldest, "mainstay fence history | tail -1")
	for _, p := range g.awaitIncidents(t, "node2", 5).Resources[0].Timeline {
		if p.From.Before(off) && p.To.After(off) && p.State != "unobserved" {
			t.Errorf("the cluster was off at %v; reported %+v", off, p)
		}
	}
	t.Log(g.sh(t, "node2", "mainstay availability"))
	g.sh(t, "node1", "PATH=/run/mainstay/tools crm_report --from 2020-01-01 --as-directory /tmp/report") // no ssh to be found
	g.sh(t, "node1", "cd /tmp/report && test -s node2/mainstay.log && grep -q node-lost node3/availability.json && grep -q 'of node[123] ' node3/fencing.txt")
}
