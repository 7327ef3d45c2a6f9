//go:build e2e && openstack

package e2e

import (
	"context"
	"encoding/json"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/internal/pure/exposure"
)

// openAnyCloud returns the cloud that earlier scenarios have left, or else one with the given options.
func openAnyCloud(t *testing.T, o playground.Options) *controlPlane {
	t.Helper()
	if lastCloud.room != nil {
		o = lastCloud.options
	}
	return &controlPlane{rig: openCloud(t, o)}
}

// TestCloudListeners compares the sockets of an active/active cloud with its catalog, and connects
// to their ports on the public address.
func TestCloudListeners(t *testing.T) {
	p := openAnyCloud(t, playground.Options{TLS: "all"})
	public := map[uint16]bool{}
	for _, node := range p.Nodes() {
		for _, at := range p.compareListeners(t, node) {
			public[at.Port()] = public[at.Port()] || at.Addr() == playground.PublicCloudAddress()
		}
	}
	if !public[5000] {
		t.Fatal("Keystone is not on the public address; this test needs a cloud with TLS")
	}
	for port, want := range public {
		ctx, cancel := context.WithTimeout(p.ctx, 10*time.Second)
		conn, err := p.Cloud().Dial(ctx, port)
		if cancel(); err == nil {
			conn.Close()
		}
		if (err == nil) != want {
			t.Errorf("port %d of the public address: expected open to be %t, got error %v", port, want, err)
		}
	}
	p.checkListenerFindings(t)
}

// compareListeners returns the sockets of a node's services, as ss shows them.
func (p *controlPlane) compareListeners(t *testing.T, node string) (open []netip.AddrPort) {
	t.Helper()
	var policy exposure.Policy
	if err := json.Unmarshal([]byte(p.sh(t, node, "cat %s", exposure.PolicyFile)), &policy); err != nil {
		t.Fatal(err)
	}
	foreign := regexp.MustCompile(`"(mainstay[^"]*|sshd|rpc[^"]*)"`)
	for line := range strings.Lines(p.sh(t, node, "ss -Hltnp")) {
		local := regexp.MustCompile(`%[^:]*`).ReplaceAllString(strings.Fields(line)[3], "")
		at := netip.MustParseAddrPort(strings.Replace(local, "*", "[::]", 1))
		switch i := slices.IndexFunc(policy.Rules, func(r exposure.Rule) bool { return r.Contains(at) }); {
		case at.Addr().IsLoopback(), i < 0 && foreign.MatchString(line):
		case i < 0:
			t.Errorf("%s has a listener that the catalog lacks: %s", node, line)
		case !policy.Rules[i].Address.IsUnspecified(): // rabbitmqctl comes and goes
			open = append(open, at)
		}
	}
	for _, r := range policy.Rules {
		if !r.Occasional && !slices.ContainsFunc(open, r.Contains) {
			t.Errorf("%s lacks a listener of the catalog: %+v", node, r)
		}
	}
	return open
}

// checkListenerFindings adds a port to the last node's HAProxy, which doctor must report, and nothing else.
func (p *controlPlane) checkListenerFindings(t *testing.T) {
	t.Helper()
	node := p.Nodes()[len(p.Nodes())-1]
	p.operate(t, node, `cp /etc/haproxy/haproxy.cfg /root/haproxy.saved
printf 'frontend extra from openstack\n  bind :8404\n' >>/etc/haproxy/haproxy.cfg; systemctl reload haproxy`)
	defer p.operate(t, node, "cp /root/haproxy.saved /etc/haproxy/haproxy.cfg; systemctl reload haproxy")
	want, got := "unexpected-listener:"+node+":0.0.0.0:8404", ""
	p.eventually(t, 3*time.Minute, want, func() bool {
		got = p.operate(t, "node1", "mainstay doctor --refresh -o json || true")
		return strings.Contains(got, want)
	})
	if strings.Contains(strings.ReplaceAll(got, want, ""), "unexpected-listener:") {
		t.Errorf("doctor reports other listeners:\n%s", got)
	}
}
