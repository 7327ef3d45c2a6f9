package blueprint

import (
	"encoding/json"
	"net/netip"
	"regexp"
	"slices"
	"testing"

	"mainstay/internal/pure/exposure"
)

func TestListenersMatchTheLoadBalancer(t *testing.T) {
	const public = "public: 203.0.113.5/24\n"
	for _, text := range []string{Example, Example + public, Example + public + "tls: all\n", passive + public} {
		c := mustParse(t, text)
		c.ApplyDefaults(c.NewDefaults())
		files := renderFiles(c)
		var policy exposure.Policy
		if err := json.Unmarshal([]byte(files[exposure.PolicyFile]), &policy); err != nil {
			t.Fatal(err)
		}
		var listed, bound []string
		for _, r := range policy.Rules {
			if r.Unit == "haproxy" {
				listed = append(listed, netip.AddrPortFrom(r.Address, r.First).String())
			}
			isAPI := r.Unit == "haproxy" && r.First != 3306 && r.First != 8775
			if c.hasPublicAddress() && r.Address == c.Public.Addr() && !isAPI {
				t.Errorf("on the public address: %+v", r)
			}
		}
		binds := regexp.MustCompile(`(?m)^  (?:bind|peer ` + c.Nodes[0].Name + `) ([\d.:]+)`)
		for _, m := range binds.FindAllStringSubmatch(files[Balancer], -1) {
			if !netip.MustParseAddrPort(m[1]).Addr().IsLoopback() {
				bound = append(bound, m[1])
			}
		}
		if differ := slices.Concat(subtract(listed, bound), subtract(bound, listed)); len(differ) > 0 || bound == nil {
			t.Errorf("the catalog and haproxy.cfg differ in %v for\n%s", differ, text)
		}
	}
}

func TestInternalServicesAreBound(t *testing.T) {
	files := renderFiles(mustParse(t, Example))
	for path, pattern := range map[string]string{
		"/etc/mysql/mariadb.conf.d/90-openstack.cnf":   `gmcast.listen_addr=\w+://10.0.0.11:4567`,
		"/etc/rabbitmq/rabbitmq.conf":                  `distribution.listener.interface = 10.0.0.11`,
		UnitOverrides + "epmd.socket.d/openstack.conf": `ListenStream=\n.*\nListenStream=10.0.0.11:4369`,
		novaConf: `serialproxy_host = 10.0.0.11`,
	} {
		if !regexp.MustCompile(pattern).MatchString(files[path]) {
			t.Errorf("%s lacks %s", path, pattern)
		}
	}
}
