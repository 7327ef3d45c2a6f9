package inspect

import (
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/doctor/unitcheck"
)

func TestUnitsOfResources(t *testing.T) {
	ocf := func(provider, kind string) agent.Name {
		return agent.Name{Class: "ocf", Provider: provider, Type: kind}
	}
	for _, c := range []struct {
		agent  agent.Name
		params map[string]string
		want   string
	}{
		{agent.Name{Class: "systemd", Type: "backup.timer"}, nil, "backup.timer"},
		{agent.Name{Class: "service", Type: "cron"}, nil, "cron.service"},
		{ocf("openstack", "keystone"), nil, "keystone.service"},
		{ocf("openstack", "keystone"), map[string]string{"binary": "/opt/keystone"}, ""},
		{ocf("openstack", "NovaCompute"), nil, "nova-compute.service"},
		{ocf("openstack", "neutron-l3-agent"), nil, "neutron-l3-agent.service"},
		{ocf("pacemaker", "haproxy"), map[string]string{"binpath": "/opt/haproxy"}, ""},
		{ocf("mainstay", "galera"), nil, ""},
		{ocf("heartbeat", "pgsqlms"), nil, ""},
		{agent.Name{Class: "lsb", Type: "cron"}, nil, ""},
		{agent.Name{Class: "stonith", Type: "fence_ipmilan"}, nil, ""},
	} {
		if got := strings.Join(listUnits(unitcheck.Claim{Resource: "r", Agent: c.agent, Params: c.params}), " "); got != c.want {
			t.Errorf("%v %v: got %q, want %q", c.agent, c.params, got, c.want)
		}
	}
}
