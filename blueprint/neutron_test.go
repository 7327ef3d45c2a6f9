package blueprint

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestNeutronFiles(t *testing.T) {
	const (
		settings = "/etc/neutron/neutron.conf"
		l3Unit   = "/etc/systemd/system/neutron-l3-agent.service.d/openstack.conf"
		program  = "/etc/default/neutron-server"
	)
	all := clouds(t)
	for _, c := range []struct{ cloud, path, have, section, key, want string }{
		{"passive", settings, "", "DEFAULT", "host", commonHost},
		{"passive", settings, "[DEFAULT]\nhost = network\n", "DEFAULT", "host", "network"},
		{"passive", settings, "[DEFAULT]\nl3_ha = true\n", "DEFAULT", "l3_ha", "false"},
		{"passive", settings, "", "DEFAULT", "dhcp_agents_per_network", "1"},
		{"passive", l3Unit, "", "Service", "KillMode", ""},
		{"example", settings, "", "DEFAULT", "host", ""},
		{"example", settings, "", "DEFAULT", "l3_ha", "true"},
		{"example", l3Unit, "", "Service", "KillMode", "process"},
		{"example", program, "DAEMON_ARGS=\"--http-socket 10.0.0.11:9696\"\n", "", "DAEMON", launcherDir + "neutron-server"},
	} {
		for _, node := range all[c.cloud].Nodes {
			text := ""
			for _, f := range all[c.cloud].Files(node, Secrets{Seed: []byte("x")}, Machine{}) {
				if f.Path == c.path {
					text = f.Text(c.have)
				}
			}
			if got, _ := readINI(text).get(c.section, c.key); got != c.want || strings.Contains(text, "--http-socket") {
				t.Errorf("%s, %s: %s = %q, want %q:\n%s", c.cloud, node.Name, c.key, got, c.want, text)
			}
		}
	}
}

func TestRoutersHaveDistinctPriorities(t *testing.T) {
	cloud := clouds(t)["example"]
	var got []string
	for _, node := range cloud.Nodes {
		for _, f := range cloud.Files(node, Secrets{Seed: []byte("x")}, Machine{}) {
			if f.Path == launcherDir+"neutron-l3-agent" {
				got = append(got, regexp.MustCompile(`(?m)^PRIORITY = (.*)`).FindStringSubmatch(f.Text(""))[1])
			}
		}
	}
	if want := []string{"250", "200", "150"}; !slices.Equal(got, want) {
		t.Errorf("priorities %v, want %v", got, want)
	}
}
