//go:build e2e && openstack

package e2e

import (
	"context"
	"testing"

	"mainstay/internal/lab/playground"
)

// TestCloudAPIs measures what power cuts cost the clients of Placement, Neutron, Nova and Cinder.
func TestCloudAPIs(t *testing.T) {
	p := raise(t, playground.Options{Full: true, TLS: "public"})
	p.apis = map[string]*playground.Asker{}
	step := max(*askStep, fullCloudStep)
	for _, api := range []struct {
		name string
		port uint16
		path string
	}{{"placement", 8778, "/resource_providers"}, {"neutron", 9696, "/v2.0/networks"}, {"nova", 8774, "/v2.1/servers"}, {"cinder", 8776, "/v3/volumes"}} {
		p.apis[api.name] = playground.StartAsker(step, func(ctx context.Context) error {
			return p.cloud.Get(ctx, api.port, api.path, p.token)
		})
		t.Cleanup(p.apis[api.name].Stop)
	}
	bursts := []trouble{{"300 clients give up on a token", abandonTokenRequests}, {"300 clients give up on Neutron", func(t *testing.T, p *controlPlane) {
		t.Logf("the next request took %v", abandonRequests(t, func(ctx context.Context) error { return p.cloud.Get(ctx, neutronPort, "/v2.0/networks", p.token) }))
	}}}
	cuts := powerLosses()
	p.measureAll(t, append(bursts, cuts[:min(2**cloudCuts, len(cuts))]...))
}
