//go:build e2e && openstack

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// Limits for the interruption of tenant traffic.
const (
	failoverTarget = 10 * time.Second
	undisturbed    = time.Second
	// A router without VRRP is rebuilt. Neutron alone would not even begin before agent_down_time.
	rebuildLimit = 75 * time.Second
)

func neutronAgentClones() []string {
	return []string{"neutron-l3-agent-clone", "neutron-dhcp-agent-clone", "neutron-metadata-agent-clone", "neutron-openvswitch-agent-clone"}
}

// openRoutedCloud returns a cloud with an HA router between three networks.
func openRoutedCloud(t *testing.T) *tenantCloud {
	t.Helper()
	c := openTenantCloud(t)
	c.awaitAgents(t, 12)
	if earlier, ok := lastCloud.fixture.(*tenantCloud); ok && earlier.Room == c.Room {
		earlier.rig, earlier.token = c.rig, c.token
		return earlier
	}
	c.createNetworks(t)
	c.awaitFirstSynchronization(t)
	c.createRouter(t, "")
	lastCloud.fixture = c
	return c
}

// awaitFirstSynchronization waits for a later heartbeat of each L3 agent. An agent asks for its routers some
// seconds after its start, and Neutron 26 can leave it without the HA port of a router that is being created.
func (c *tenantCloud) awaitFirstSynchronization(t *testing.T) {
	t.Helper()
	isNew := func(a neutronObject) bool {
		started, err := time.Parse(time.DateTime, a.StartedAt)
		latest, _ := time.Parse(time.DateTime, a.Heartbeat)
		return err != nil || latest.Sub(started) < 25*time.Second
	}
	c.poll(t, "the L3 agents to have run for 25 s", func() bool {
		agents := c.list("agents?binary=neutron-l3-agent", "agents")
		return len(agents) > 0 && !slices.ContainsFunc(agents, isNew)
	})
}

// TestTenantTraffic sends traffic through an HA router while its nodes and agents fail.
func TestTenantTraffic(t *testing.T) { openRoutedCloud(t).checkHARouter(t) }

func (c *tenantCloud) checkHARouter(t *testing.T) {
	_ = t.Run("first power cut", c.cutPrimary) && t.Run("second power cut", c.cutPrimary) && t.Run("pause", c.pausePrimary) && t.Run("agent restarts", c.restartAgents)
}

// TestTenantAgents moves the agents of a router that runs on one node at a time.
func TestTenantAgents(t *testing.T) { openRoutedCloud(t).moveFuelAgents(t) }

// TestPassiveAgents moves all agents as a group, as an active/passive cloud does. Such a cloud always
// has classic reply queues.
func TestPassiveAgents(t *testing.T) {
	c := openRoutedCloud(t)
	c.runLong(t, "node1", "sed -i /^reply_queues/d /root/cloud.conf; echo 'reply_queues: classic' >>/root/cloud.conf; mainstay openstack apply --all /root/cloud.conf")
	c.awaitWhole(t)
	c.awaitAgents(t, 12)
	_ = t.Run("single instances", c.moveFuelAgents) && t.Run("common host name", c.moveAgentGroup)
}

// TestNeutronLauncher provokes the race that makes a worker of Neutron 21 lose its notifications,
// without and with the generated launcher.
func TestNeutronLauncher(t *testing.T) {
	c := openTenantCloud(t)
	c.put(t, "node1", "/root/fork.py", neutronFork)
	c.sh(t, "node1", `. /etc/default/neutron-server; sed '/^SERVER/s|".*"|"/root/fork.py"|' "$DAEMON" >/root/launcher.py`)
	for script, want := range map[string]string{"fork.py": "unsent: 1", "launcher.py": "unsent: 0"} {
		if got, _ := c.try("node1", "python3 /root/%s 2>/dev/null", script); got != want {
			t.Errorf("%s printed %q, want %q", script, got, want)
		}
	}
}

// awaitPrimary waits until the router runs on all the nodes, and they and Neutron agree on one primary.
func (c *tenantCloud) awaitPrimary(t *testing.T, nodes ...string) (primary string) {
	t.Helper()
	c.poll(t, "one primary router", func() bool {
		holders := c.findGateways(nodes...)
		if len(holders) != 1 {
			return false
		}
		primary = holders[0]
		agents := c.list("routers/"+c.router+"/l3-agents", "agents")
		return !slices.ContainsFunc(nodes, func(node string) bool {
			_, runs := c.try(node, "pgrep -x keepalived")
			i := slices.IndexFunc(agents, func(a neutronObject) bool { return a.Host == node })
			return !runs || i < 0 || (agents[i].HAState == "active") != (node == primary)
		})
	})
	return primary
}

func (c *tenantCloud) awaitWhole(t *testing.T) {
	t.Helper()
	c.cluster(t, 10*time.Minute, "all services to run", c.CloudWhole)
}

func (c *tenantCloud) cutPrimary(t *testing.T) {
	victim := c.awaitPrimary(t, c.Nodes()...)
	survivors := c.others(victim)
	c.plugTenants(t, survivors...)
	if now := c.awaitPrimary(t, c.Nodes()...); now != victim {
		t.Fatalf("the router moved from %s to %s without a fault", victim, now)
	}
	// The worst case: the node also holds the address of the APIs.
	if c.at(t, "vip") != victim {
		c.command(t, "resource", "move", "vip", victim)
	}
	// This request takes Neutron a quarter of a second, so a higher rate would overload a small host.
	api := playground.StartAsker(time.Second, func(ctx context.Context) error {
		return c.Cloud().Get(ctx, neutronPort, "/v2.0/routers?fields=id", c.token)
	})
	defer api.Stop()
	awaitAPI := func() {
		c.eventually(t, wiringTimeout, "Neutron's API to respond", func() bool { return api.Steady(5 * time.Second) })
	}
	measure := func(name string, limit time.Duration, event func()) {
		awaitAPI()
		begin := time.Now()
		c.measureTraffic(t, name, limit, event)
		awaitAPI()
		served := api.Since(begin)
		fmt.Printf("%-48s API    %6.2f s   %d of %d requests failed\n", "", served.Wait.Seconds(), served.Failed, served.Failed+served.Answered)
		if served.Wait > failoverTarget {
			t.Errorf("%s: Neutron's API was silent for %v; last error: %v", name, served.Wait, served.Last)
		}
	}
	var successor string
	measure("the primary router's node loses power", failoverTarget, func() {
		cut := time.Now()
		c.cutPower(t, victim)
		successor = c.awaitPrimary(t, survivors...)
		t.Logf("Neutron reports %s as primary %v after the cut", successor, time.Since(cut).Round(time.Second))
		c.awaitServices(t)
	})
	begin := time.Now()
	c.plugTenants(t, survivors...)
	took := time.Since(begin).Round(time.Second)
	if t.Logf("new ports work after %v while %s is off", took, victim); took > rebuildLimit {
		t.Error("the surviving DHCP servers did not serve the new ports until Neutron had rescheduled their networks")
	}
	measure("that node returns", undisturbed, func() {
		c.restorePower(t, victim)
		c.awaitWhole(t)
		if now := c.awaitPrimary(t, c.Nodes()...); now != successor {
			t.Errorf("the router moved from %s to %s", successor, now)
		}
	})
}

func (c *tenantCloud) pausePrimary(t *testing.T) {
	primary := c.awaitPrimary(t, c.Nodes()...)
	c.plugTenants(t, c.others(primary)...)
	const pause = 2 * time.Second
	c.measureTraffic(t, "the primary router's node pauses for 2 s", pause+undisturbed, func() {
		// The cluster is not idle afterwards if the node held the address, which moves on suspicion.
		cuts := c.Cuts()
		if err := c.Freeze(primary); err != nil {
			t.Fatal(err)
		}
		c.during(t, pause, "no node is fenced", func() bool { return c.Cuts() == cuts })
		if err := c.Thaw(primary); err != nil {
			t.Fatal(err)
		}
		c.awaitWhole(t)
		if c.Cuts() != cuts {
			t.Error("the pause caused a fencing")
		}
	})
	if now := c.awaitPrimary(t, c.Nodes()...); now != primary {
		t.Errorf("the router moved from %s to %s", primary, now)
	}
}

func (c *tenantCloud) awaitAgentsStopped(t *testing.T, nodes ...string) {
	t.Helper()
	for _, node := range nodes {
		c.poll(t, "the agents to stop on "+node, func() bool {
			out, ok := c.try(node, "systemctl list-units --no-legend --state=active,activating,deactivating 'neutron-*-agent.service'")
			return ok && out == ""
		})
	}
	c.cluster(t, wiringTimeout, "the cluster to settle", calm)
}

func (c *tenantCloud) restartAgents(t *testing.T) {
	primary := c.awaitPrimary(t, c.Nodes()...)
	// A backup that has been primary keeps IPv6 forwarding on, and would send MLD reports if that changed.
	// The exception is its gateway port, where Neutron turns forwarding off at the change to backup.
	for _, node := range c.others(primary) {
		c.sh(t, node, `ip netns exec qrouter-%s sh -ec 'cd /proc/sys/net/ipv6/conf
echo 1 >all/forwarding; echo 0 | tee qg-*/forwarding'`, c.router)
	}
	c.awaitTraffic(t)
	c.measureTraffic(t, "the agents restart, one node at a time", undisturbed, func() {
		for _, node := range c.Nodes() {
			for _, id := range neutronAgentClones() {
				c.command(t, "resource", "ban", id, node)
			}
			c.awaitAgentsStopped(t, node)
			for _, id := range neutronAgentClones() {
				c.command(t, "resource", "clear", id)
			}
			c.awaitWhole(t)
		}
		c.awaitPrimary(t, c.Nodes()...)
	})
	c.measureTraffic(t, "the agents stop on all nodes and start again", undisturbed, func() {
		c.command(t, append([]string{"resource", "stop"}, neutronAgentClones()...)...)
		c.awaitAgentsStopped(t, c.Nodes()...)
		c.awaitLease(t, c.ports[0])
		for _, node := range c.others(primary) {
			if out, runs := c.try(node, "pgrep -ax keepalived"); runs {
				t.Errorf("%s could take the router over without an L3 agent: %s", node, out)
			}
		}
		// A router that takes over while its agent is stopping has no metadata proxy either.
		c.sh(t, primary, "pkill -f '^[^ ]*haproxy .*ns-metadata-proxy/%s'", c.router)
		c.command(t, append([]string{"resource", "start"}, neutronAgentClones()...)...)
		c.awaitWhole(t)
		// Neutron lists a primary whose agent it has found dead as standby, until the router's next update.
		c.awaitAgents(t, 12)
		c.change(t, "PUT", "routers/"+c.router, `{"router": {"description": "restarted"}}`)
		c.awaitPrimary(t, c.Nodes()...)
		c.awaitServices(t)
	})
}

// deleteResources stops resources and removes them from the configuration.
func (c *tenantCloud) deleteResources(t *testing.T, ids ...string) {
	t.Helper()
	c.command(t, append([]string{"resource", "stop"}, ids...)...)
	c.cluster(t, wiringTimeout, "the resources to stop", func(s *ops.Status) bool {
		return calm(s) && !slices.ContainsFunc(ids, func(id string) bool { return find(s.Cluster.Resources, id).NodesRunning > 0 })
	})
	for _, id := range ids {
		c.command(t, "crm", "configure", "delete", strings.TrimSuffix(id, "-clone"))
	}
}

// awaitMove waits until the router and the DHCP servers work on one node, and checks that the other keeps nothing.
func (c *tenantCloud) awaitMove(t *testing.T, to, from string) {
	t.Helper()
	c.poll(t, "the router to be on "+to, func() bool { return len(c.findGateways(to)) == 1 })
	if from != "" {
		c.poll(t, "the DHCP servers to be on "+to, func() bool { return strings.Count(c.listLeftovers(t, to), "qdhcp-") == len(c.networks) })
		if left := c.listLeftovers(t, from); left != "" {
			t.Errorf("%s still has:\n%s", from, left)
		}
	}
	c.awaitServices(t)
}

// fuelAgents has the agents as Fuel configures them. They keep off node3, which has the tenants.
const fuelAgents = `primitive l3 ocf:mirantis:quantum-agent-l3 params %[1]s %[2]s
primitive dhcp ocf:fuel:neutron-dhcp-agent params %[1]s %[2]s
location l3-home l3 50: node1
colocation dhcp-with-l3 inf: dhcp l3
location not-with-tenants { l3 dhcp } -inf: node3
`

const agentOperations = "op start timeout=360s op stop timeout=360s op monitor interval=10s timeout=30s"

func (c *tenantCloud) moveFuelAgents(t *testing.T) {
	c.logIn(t)
	c.plugTenants(t, "node3")
	c.changeInterfaces(t, "remove")
	c.change(t, "DELETE", "routers/"+c.router, "")
	for _, node := range c.Nodes() {
		c.says(t, wiringTimeout, node, "", "ip netns | grep qrouter; true")
	}
	c.deleteResources(t, neutronAgentClones()[:2]...)
	for _, node := range []string{"node2", "node3"} {
		c.sh(t, node, "OCF_ROOT=/usr/lib/ocf /usr/lib/ocf/resource.d/fuel/neutron-dhcp-agent stop")
	}
	password := strings.TrimPrefix(c.sh(t, "node1", "cat /root/passwords"), "admin: ")
	login := fmt.Sprintf("os_auth_url=http://%s:35357/v2.0 username=admin password=%s tenant=admin", playground.CloudAddress(), password)
	c.load(t, fmt.Sprintf(fuelAgents, login, agentOperations))
	c.createRouter(t, `"ha": false, `)
	c.awaitMove(t, "node1", "node2")
	c.awaitTraffic(t)

	c.measureTraffic(t, "Fuel's agents are moved", rebuildLimit, func() {
		c.command(t, "resource", "move", "l3", "node2")
		c.awaitMove(t, "node2", "node1")
	})
	c.measureTraffic(t, "the node of Fuel's agents loses power", rebuildLimit, func() {
		c.cutPower(t, "node2")
		c.awaitMove(t, "node1", "")
	})
	c.restorePower(t, "node2")
	c.awaitWhole(t)

	c.command(t, "resource", "stop", "neutron-server-clone")
	c.says(t, wiringTimeout, "node1", "inactive", "systemctl is-active neutron-api; true")
	c.command(t, "resource", "ban", "l3", "node1")
	c.cluster(t, wiringTimeout, "the agents to move without Neutron", func(s *ops.Status) bool { return place(s, "l3") == "node2" && place(s, "dhcp") == "node2" })
	if left := c.listLeftovers(t, "node1"); left != "" {
		t.Errorf("node1 still has:\n%s", left)
	}
	c.command(t, "resource", "start", "neutron-server-clone")
	c.awaitMove(t, "node2", "node1")
	c.awaitTraffic(t)
}

// agentGroup has Neutron's agents as an active/passive cloud runs them. Node3 plays a compute node.
const agentGroup = `primitive g-ovs ocf:openstack:neutron-openvswitch-agent %[1]s
primitive g-dhcp ocf:openstack:neutron-dhcp-agent %[1]s
primitive g-l3 ocf:openstack:neutron-l3-agent %[1]s
primitive g-metadata ocf:openstack:neutron-metadata-agent %[1]s
group agents g-ovs g-dhcp g-l3 g-metadata
location agents-home agents 50: node1
location agents-not-on-compute agents resource-discovery=never -inf: node3
`

// moveAgentGroup gives the agents a common host name while the router still belongs to node2.
func (c *tenantCloud) moveAgentGroup(t *testing.T) {
	c.logIn(t)
	c.deleteResources(t, append([]string{"dhcp", "l3"}, neutronAgentClones()[2:]...)...)
	c.sh(t, "node3", "systemctl start neutron-openvswitch-agent")
	for _, node := range c.others("node3") {
		c.sh(t, node, `sed -i 's/^\[DEFAULT\]$/&\nhost = openstack/' /etc/neutron/neutron.conf`)
	}
	c.load(t, fmt.Sprintf(agentGroup, agentOperations))
	c.awaitMove(t, "node1", "node2")
	c.awaitTraffic(t)
	c.measureTraffic(t, "the agents with a common name are moved", rebuildLimit, func() {
		c.command(t, "resource", "move", "agents", "node2")
		c.awaitMove(t, "node2", "node1")
	})
	c.measureTraffic(t, "their node loses power", rebuildLimit, func() {
		c.cutPower(t, "node2")
		c.awaitMove(t, "node1", "")
	})
}
