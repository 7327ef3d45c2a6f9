//go:build e2e && openstack

package e2e

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

var (
	//go:embed testdata/dhcp_client.py
	dhcpClient string
	//go:embed testdata/metadata_server.py
	metadataServer string
	//go:embed testdata/neutron_fork.py
	neutronFork string
)

const neutronPort = 9696

// wiringTimeout is how long Neutron may take to carry out a change on a busy machine.
const wiringTimeout = 5 * time.Minute

// tenantCloud is a cloud without Nova. Network namespaces take the place of instances.
type tenantCloud struct {
	*rig
	token    string
	client   string // a running node, from which the API is called
	router   string
	networks [3]string // two behind the router, and its external one
	ports    []tenant
	serial   int
	ovn      bool
}

// tenant is a network namespace with a bound Neutron port.
type tenant struct {
	name, node, port, address string
}

// neutronObject has the fields of API objects that the tests read.
type neutronObject struct {
	ID, Host, Status string
	Alive            bool
	MAC              string `json:"mac_address"`
	HAState          string `json:"ha_state"`
	StartedAt        string `json:"started_at"`
	Heartbeat        string `json:"heartbeat_timestamp"`
	FixedIPs         []struct {
		Address string `json:"ip_address"`
	} `json:"fixed_ips"`
}

func openTenantCloud(t *testing.T) *tenantCloud {
	t.Helper()
	c := &tenantCloud{rig: openCloud(t, playground.Options{Services: "keystone,neutron"}), client: "node1"}
	for _, node := range c.Nodes() {
		c.put(t, node, "/root/dhcp_client.py", dhcpClient)
		c.put(t, node, "/root/metadata_server.py", metadataServer)
		c.put(t, node, "/etc/systemd/system/metadata.service", "[Service]\nExecStart=/usr/bin/python3 /root/metadata_server.py\n")
		c.sh(t, node, "systemctl add-wants multi-user.target metadata.service && systemctl start metadata")
	}
	c.logIn(t)
	return c
}

func (c *tenantCloud) logIn(t *testing.T) {
	t.Helper()
	c.poll(t, "a token", func() bool {
		var err error
		c.token, err = c.Cloud().Token(c.ctx)
		return err == nil
	})
}

// poll is eventually for conditions that are too expensive to test many times a second.
func (c *tenantCloud) poll(t *testing.T, what string, ok func() bool) {
	t.Helper()
	var next time.Time
	c.eventually(t, wiringTimeout, what, func() bool {
		if time.Now().Before(next) {
			return false
		}
		defer func() { next = time.Now().Add(time.Second) }()
		return ok()
	})
}

// try runs a shell command that may fail.
func (c *tenantCloud) try(node, format string, args ...any) (string, bool) {
	ctx, cancel := context.WithTimeout(c.ctx, wiringTimeout)
	defer cancel()
	out, err := c.Exec(ctx, node, "/bin/sh", "-ec", fmt.Sprintf(format, args...))
	return strings.TrimSpace(string(out)), err == nil
}

// command runs mainstay, and allows for commands that wait until Neutron's agents have started.
func (c *tenantCloud) command(t *testing.T, args ...string) {
	t.Helper()
	if out, ok := c.try(c.client, "mainstay %s 2>&1", strings.Join(args, " ")); !ok {
		t.Fatalf("mainstay %v: %s\n%s", args, out, c.describe())
	}
}

func (c *tenantCloud) request(method, path, body string) (string, bool) {
	return c.try(c.client, "curl -sS --fail-with-body -m 150 -X %s -H 'X-Auth-Token: %s' -H 'Content-Type: application/json' -d '%s' '%s/v2.0/%s'",
		method, c.token, body, c.Cloud().URL(neutronPort), path)
}

func (c *tenantCloud) change(t *testing.T, method, path, body string) string {
	t.Helper()
	out, ok := c.request(method, path, body)
	if !ok {
		t.Fatalf("%s %s: %s", method, path, out)
	}
	return out
}

func (c *tenantCloud) create(t *testing.T, kind, format string, args ...any) neutronObject {
	t.Helper()
	var created map[string]neutronObject
	out := c.change(t, "POST", kind+"s", fmt.Sprintf(`{%q: {%s}}`, kind, fmt.Sprintf(format, args...)))
	if err := json.Unmarshal([]byte(out), &created); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return created[kind]
}

// list returns nothing if the request fails.
func (c *tenantCloud) list(path, key string) []neutronObject {
	var listed map[string][]neutronObject
	if out, ok := c.request("GET", path, ""); !ok || json.Unmarshal([]byte(out), &listed) != nil {
		return nil
	}
	return listed[key]
}

// awaitAgents waits until so many agents are alive, and schedules can therefore use them.
func (c *tenantCloud) awaitAgents(t *testing.T, n int) {
	t.Helper()
	c.poll(t, fmt.Sprintf("%d Neutron agents to be alive", n), func() bool {
		return len(slices.DeleteFunc(c.list("agents", "agents"), func(a neutronObject) bool { return !a.Alive })) >= n
	})
}

func (c *tenantCloud) createNetworks(t *testing.T) {
	t.Helper()
	const external = `"router:external": true, "provider:network_type": "flat", "provider:physical_network": "external", `
	for i, options := range []string{"", "", external} {
		c.networks[i] = c.create(t, "network", `%s"port_security_enabled": false`, options).ID
		c.create(t, "subnet", `"network_id": %q, "ip_version": 4, "cidr": "192.168.%d.0/24"`, c.networks[i], i)
	}
}

func (c *tenantCloud) createRouter(t *testing.T, options string) {
	t.Helper()
	c.router = c.create(t, "router", `%s"external_gateway_info": {"network_id": %q}`, options, c.networks[2]).ID
	c.changeInterfaces(t, "add")
}

func (c *tenantCloud) changeInterfaces(t *testing.T, verb string) {
	t.Helper()
	for _, network := range c.networks[:2] {
		subnets := c.list("subnets?network_id="+network, "subnets")
		if len(subnets) != 1 {
			t.Fatalf("network %s has subnets %v", network, subnets)
		}
		c.change(t, "PUT", "routers/"+c.router+"/"+verb+"_router_interface", fmt.Sprintf(`{"subnet_id": %q}`, subnets[0].ID))
	}
}

// plugTenants replaces the tenants with one for each network, spread over the nodes.
func (c *tenantCloud) plugTenants(t *testing.T, nodes ...string) {
	t.Helper()
	for _, p := range c.ports {
		c.sh(t, p.node, "systemctl stop 'ping-*'; ovs-vsctl del-port %s && ip netns delete %[1]s", p.name)
		c.change(t, "DELETE", "ports/"+p.port, "")
	}
	c.ports, c.client = nil, nodes[0]
	for i, network := range c.networks {
		c.serial++
		p := tenant{name: fmt.Sprint("tenant", c.serial), node: nodes[i%len(nodes)]}
		port := c.create(t, "port", `"network_id": %q, "binding:host_id": %q, "device_owner": "test:tenant", "device_id": %q`, network, p.node, p.name)
		p.port, p.address = port.ID, port.FixedIPs[0].Address
		c.sh(t, p.node, `set -e; ip netns add %[1]s
ovs-vsctl add-port br-int %[1]s -- set interface %[1]s type=internal external-ids:iface-id=%[2]s external-ids:attached-mac=%[3]s
ip link set %[1]s address %[3]s netns %[1]s up; ip netns exec %[1]s sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.%[1]s.rp_filter=0`, p.name, p.port, port.MAC)
		c.ports = append(c.ports, p)
	}
	for _, p := range c.ports {
		lease := c.awaitLease(t, p)
		c.sh(t, p.node, "set -e; ip -n %[1]s link set %[1]s mtu %[4]s; ip -n %[1]s address add %[2]s dev %[1]s; ip -n %[1]s route add default via %[3]s", p.name, lease[0], lease[1], lease[2])
	}
	c.awaitServices(t)
	// Only the first tenant sends: across the router, and through its gateway with source NAT. Each
	// stream is short, because one that reaches a rebuilt router before its NAT rules is never translated.
	from := c.ports[0]
	for _, to := range c.ports[1:] {
		c.sh(t, from.node, "systemd-run --unit ping-%s -p StandardOutput=file:/run/ping-%[1]s ip netns exec %s sh -c 'while :; do ping -nD -i 0.1 -w 2 %s; done'", to.name, from.name, to.address)
	}
	c.awaitTraffic(t)
}

// awaitLease returns the address with its mask, the router and the MTU.
func (c *tenantCloud) awaitLease(t *testing.T, p tenant) (lease []string) {
	t.Helper()
	c.poll(t, "a DHCP lease for "+p.name, func() bool {
		out, ok := c.try(p.node, "ip netns exec %s python3 /root/dhcp_client.py %[1]s", p.name)
		lease = strings.Fields(out)
		return ok
	})
	if len(lease) != 3 || !strings.HasPrefix(lease[0], p.address+"/") {
		t.Fatalf("%s has address %s, but its lease is %v", p.name, p.address, lease)
	}
	return lease
}

// awaitServices waits for DHCP and metadata. The tenant's only interface is on br-int, so its
// request can reach nothing but the proxy in the playground's router.
func (c *tenantCloud) awaitServices(t *testing.T) {
	t.Helper()
	p := c.ports[0]
	if c.awaitLease(t, p); c.ovn { // its metadata agent runs only on compute hosts
		return
	}
	c.poll(t, "the metadata of "+p.name, func() bool {
		out, _ := c.try(p.node, "ip netns exec %s curl -sf --noproxy '*' -m 10 http://169.254.169.254/latest/meta-data/instance-id", p.name)
		return out == p.name
	})
}

// measureGap returns the longest time without a reply from a tenant between begin and now.
func (c *tenantCloud) measureGap(t *testing.T, to tenant, begin time.Time) (gap time.Duration) {
	t.Helper()
	last, end := begin, time.Now()
	for line := range strings.Lines(c.sh(t, c.ports[0].node, "cat /run/ping-%s", to.name)) {
		stamp, rest, _ := strings.Cut(strings.TrimPrefix(line, "["), "]")
		seconds, err := strconv.ParseFloat(stamp, 64)
		if at := time.UnixMicro(int64(seconds * 1e6)); err == nil && strings.Contains(rest, "bytes from") && at.After(last) {
			if at.Sub(last) > time.Second/2 && end.Sub(begin) > 2*trafficSpan { // awaitTraffic would repeat it
				fmt.Printf("no reply from %s for %v after %s\n", to.name, at.Sub(last), last.Format(time.StampMilli))
			}
			gap, last = max(gap, at.Sub(last)), at
		}
	}
	return max(gap, end.Sub(last))
}

const trafficSpan = 3 * time.Second

// awaitTraffic waits until both streams have flowed for trafficSpan from now on.
func (c *tenantCloud) awaitTraffic(t *testing.T) {
	t.Helper()
	begin := time.Now()
	c.poll(t, "tenant traffic", func() bool {
		hasGap := func(to tenant) bool { return c.measureGap(t, to, time.Now().Add(-trafficSpan)) > time.Second }
		return time.Since(begin) > trafficSpan && !slices.ContainsFunc(c.ports[1:], hasGap)
	})
}

// measureTraffic runs an event, and fails if it interrupts a stream for longer than limit.
func (c *tenantCloud) measureTraffic(t *testing.T, name string, limit time.Duration, event func()) {
	t.Helper()
	begin := time.Now()
	event()
	c.awaitTraffic(t)
	routed, external := c.measureGap(t, c.ports[1], begin), c.measureGap(t, c.ports[2], begin)
	fmt.Printf("%-48s routed %6.2f s   external %6.2f s   load %s\n", name, routed.Seconds(), external.Seconds(), load())
	if max(routed, external) > limit {
		t.Errorf("%s: tenant traffic stopped for %v, more than %v", name, max(routed, external), limit)
	}
}

// findGateways returns those of the nodes on which the router has its address.
func (c *tenantCloud) findGateways(nodes ...string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		out, _ := c.try(node, "ip -n qrouter-%s -o address", c.router)
		return !strings.Contains(out, " 192.168.0.1/")
	})
}

// listLeftovers returns a node's namespaces, switch ports and processes of routers and DHCP servers.
func (c *tenantCloud) listLeftovers(t *testing.T, node string) string {
	t.Helper()
	return c.sh(t, node, `ip netns | grep -E '^(qrouter|qdhcp)-'; ovs-vsctl list-ports br-int | grep -E '^(qr-|qg-|ha-|tap)'
pgrep -a 'dnsmasq|keepalived|haproxy' | grep /var/lib/neutron; true`)
}
