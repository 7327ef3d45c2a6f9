package openstack

import (
	"net"
	"net/netip"
	"strings"
	"testing"

	"mainstay/blueprint"
)

func TestCheckNetwork(t *testing.T) {
	s := &site{cloud: &blueprint.Cloud{Link: "missing0"}, node: blueprint.Node{Name: "node3", Address: netip.MustParseAddr("198.51.100.33")}}
	if err := s.checkNetwork(); err == nil || !strings.Contains(err.Error(), "gives node3 the address 198.51.100.33") {
		t.Errorf("an address of another machine: %v", err)
	}
	assigned, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range assigned {
		if s.node.Address = netip.MustParsePrefix(a.String()).Addr(); !s.node.Address.Is4() || s.node.Address.IsLoopback() {
			continue
		}
		for link, accepted := range map[string]bool{"": true, "lo": true, "missing0": false} {
			if s.cloud.Link = link; (s.checkNetwork() == nil) != accepted {
				t.Errorf("%s, interface %q: %v", a, link, s.checkNetwork())
			}
		}
	}
}
