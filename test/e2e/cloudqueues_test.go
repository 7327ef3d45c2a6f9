//go:build e2e && openstack

package e2e

import (
	"strings"
	"testing"
)

// TestReplyQueues changes the type of a running cloud's reply and fanout queues, there and back.
func TestReplyQueues(t *testing.T) { checkReplyQueues(t, openTenantCloud(t)) }

func checkReplyQueues(t *testing.T, c *tenantCloud) {
	expectQueues := func(want string) {
		t.Helper()
		c.awaitAgents(t, 12)
		for _, pattern := range []string{"^reply_", "_fanout_"} {
			if got := c.runLong(t, "node1", "rabbitmqctl -s list_queues name type | awk '/"+pattern+"/ { print $2 }' | sort -u"); got != want {
				t.Errorf("the queues that match %s have the types %q, want %s", pattern, got, want)
			}
		}
	}
	expectQueues("quorum")
	for _, kind := range []string{"classic", "quorum"} {
		c.runLong(t, "node1", "sed -i /^reply_queues/d /root/cloud.conf; echo 'reply_queues: "+kind+"' >>/root/cloud.conf")
		if got := c.runLong(t, "node1", "! mainstay openstack apply /root/cloud.conf"); !strings.Contains(got, "on all controllers at once") {
			t.Errorf("apply on one node:\n%s", got)
		}
		c.runLong(t, "node1", "mainstay openstack apply --all /root/cloud.conf")
		c.awaitWhole(t)
		expectQueues(kind)
	}
	// Wiring a router and its ports takes both calls and fanout messages.
	c.createNetworks(t)
	c.createRouter(t, "")
	c.plugTenants(t, c.Nodes()...)
	for _, node := range c.Nodes() {
		if got := c.sh(t, node, "grep -l PRECONDITION_FAILED /var/log/neutron/*.log; true"); got != "" {
			t.Errorf("%s: the broker has refused a declaration; see %s", node, got)
		}
	}
}
