//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// TestCrmShell builds and operates a cluster with the commands of crmsh that need live nodes.
func TestCrmShell(t *testing.T) {
	g := &rig{Room: open(t, playground.Options{Plain: true, Systemd: true, Text: []byte(ward)}), ctx: t.Context()}
	crm := func(node, line string, texts ...string) {
		t.Helper()
		g.expectOutput(t, node, "mainstay crm "+line, true, texts...)
	}
	g.members(t, "node1", "node2", "node3")
	addresses := func(link string) []string {
		return strings.Fields(g.run(t, "node1", "mainstay", "crm", "corosync", "get", "nodelist.node.ring"+link+"_addr"))
	}
	device, second := strings.Fields(g.run(t, "node1", "ip", "-o", "addr", "show", "to", addresses("0")[0]))[1], addresses("1")
	g.startSSH(t)
	g.dissolve(t)

	crm("node1", "cluster init -y -n shop -N node1 -N node2 -i "+device, "node2 has joined")
	crm("node3", "cluster join -y -c node1 -i "+device)
	g.members(t, "node1", "node2", "node3")
	crm("node3", "cluster status", "Name: shop", "active", "LINK ID 0")
	crm("node1", "cluster run hostname", "[node2]\nnode2\n", "[node3]\nnode3\n")

	crm("node1", "corosync set totem.token 30000")
	crm("node1", "corosync diff node2", "token: 30000")
	crm("node1", "corosync push")
	crm("node1", "corosync reload")
	crm("node3", "corosync get totem.token", "30000")
	crm("node1", "corosync link add node1="+second[0]+" node2="+second[1]+" node3="+second[2])
	g.cluster(t, time.Minute, "the second link", func(s *ops.Status) bool {
		up := 0
		for _, l := range s.Node.Links {
			if l.Up && l.Link == 1 {
				up++
			}
		}
		return up >= 2
	})
	crm("node2", "corosync link remove 1")
	crm("node1", "corosync status quorum", "Quorate")

	crm("node1", "configure property stonith-enabled=false")
	crm("node1", "-w configure primitive d ocf:heartbeat:Dummy op monitor interval=1s")
	crm("node1", "-w resource move d node2")
	crm("node1", "-w resource trace d monitor /var/tmp/traces")
	g.says(t, time.Minute, "node2", "Dummy", "ls /var/tmp/traces || true")
	crm("node1", "-w resource untrace d")
	crm("node1", "-w maintenance on")
	crm("node2", "maintenance action d monitor")
	g.expectOutput(t, "node1", "mainstay crm maintenance action d monitor ssh", false, "node3: ", "returned 7")
	crm("node1", "-w maintenance off")
	crm("node1", "-w node clearstate node2")
	crm("node1", "-w resource stop d")
	crm("node1", "-w resource restart d")
	crm("node1", "resource status d", "running on: node2")
	crm("node1", "configure delete --force d")
	g.expectOutput(t, "node2", "ls /run/resource-agents/Dummy-d.state", false)

	crm("node1", "cluster remove -y node3", "removed node3")
	g.members(t, "node1", "node2")
	g.sh(t, "node3", "systemd-run -q mainstay witness")
	g.says(t, time.Minute, "node3", "up", "ss -ltn | grep -q :5403 && echo up || true")
	crm("node1", "cluster init qdevice --qnetd-hostname node3 -y")
	g.cluster(t, time.Minute, "the device to vote", func(s *ops.Status) bool { return s.Node.Quorum.Device != nil && s.Node.Quorum.Device.Cast })
	crm("node2", "corosync status qdevice", "QNetd host")
	crm("node1", "cluster remove --qdevice -y")

	// The remedy of "cluster rename".
	for _, line := range []string{"cluster stop --all", "corosync set totem.cluster_name store", "corosync push", "cluster start --all"} {
		crm("node1", line)
	}
	g.members(t, "node1", "node2")
	crm("node2", "cluster status", "Name: store")
	if g.Cuts() != 0 {
		t.Error("a node was fenced")
	}
}
