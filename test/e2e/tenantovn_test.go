//go:build e2e && openstack

package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// gatewayTarget is how long tenant traffic may stop when the node of an OVN gateway dies.
const gatewayTarget = 2 * time.Second

// TestOVNTraffic sends traffic through an OVN router while its gateway's node fails, twice.
func TestOVNTraffic(t *testing.T) {
	g := openCloud(t, playground.Options{Services: "keystone,neutron", OVN: true})
	for _, node := range g.Nodes() {
		// However slowly a node boots, it must not attract traffic before it can forward it.
		g.put(t, node, "/etc/systemd/system/openstack-chassis.service.d/slow.conf", "[Service]\nExecStartPre=/bin/sleep 5\n")
	}
	checkOVNTraffic(t, g)
}

func checkOVNTraffic(t *testing.T, g *rig) {
	c := &tenantCloud{rig: g, client: "node1", ovn: true}
	for _, node := range c.Nodes() {
		c.put(t, node, "/root/dhcp_client.py", dhcpClient)
	}
	c.logIn(t)
	c.awaitAgents(t, len(c.Nodes()))
	c.createNetworks(t)
	c.createRouter(t, "")
	for range 2 {
		victim := c.awaitGateway(t, c.Nodes()...)
		survivors := c.others(victim)
		c.plugTenants(t, survivors...)
		c.measureTraffic(t, "the gateway's node loses power", gatewayTarget, func() {
			c.cutPower(t, victim)
			c.awaitGateway(t, survivors...)
		})
		c.plugTenants(t, survivors...) // the databases still take changes
		c.measureTraffic(t, "that node returns", gatewayTarget, func() {
			c.restorePower(t, victim)
			c.awaitWhole(t)
		})
	}
}

// awaitGateway waits until one of the nodes has the router's gateway port.
func (c *tenantCloud) awaitGateway(t *testing.T, nodes ...string) (gateway string) {
	t.Helper()
	const query = `q='ovn-sbctl --timeout=10 --no-leader-only --bare'; $q get Chassis "$($q --columns=chassis find Port_Binding type=chassisredirect)" hostname`
	c.poll(t, "a gateway", func() bool {
		out, _ := c.try(nodes[0], query)
		gateway = strings.Trim(out, `"`)
		return slices.Contains(nodes, gateway)
	})
	return gateway
}
