package blueprint

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"mainstay/conf"
)

const (
	serverCnf   = "/etc/mysql/mariadb.conf.d/90-openstack.cnf"
	ownSettings = `
settings /etc/nova/nova.conf on node1 {
  [DEFAULT]
  cpu_allocation_ratio = 1  # slow
}
settings /etc/nova/nova.conf on computes {
  [DEFAULT]
  cpu_allocation_ratio = 2
}
settings /etc/nova/nova.conf {
  [DEFAULT]
  cpu_allocation_ratio = 3
  [pci]
  alias = {"name": "a ; b", "id": "#1"}
}
settings /etc/keystone/domains/corp.conf {
  [ldap]
  user < /root/secret
}
files {
  /etc/nova/policy.d/own.yaml: /root/policy
}
`
	ownProviders = `
provider public {
  interface: eth2
  mtu: 1400
}
provider racks on controllers {
  interface: eth3
  vlans: 100-199, 300
}
provider public on compute1 {
  interface: eth9
}
`
)

// testHost applies descriptions to files in memory.
type testHost struct {
	*testing.T
	name       string
	files      map[string]string
	ledger     Ledger
	unrecorded bool
}

func newTestHost(t *testing.T, name string) *testHost {
	return &testHost{T: t, name: name, files: map[string]string{}, ledger: Ledger{}}
}

func (h *testHost) revise(more string) (map[string]Revision, error) {
	c, problems := Parse([]byte(Example+"computes {\ncompute1: 10.0.0.21\n}\n"+more), "f")
	if conf.Failed(problems) {
		return nil, fmt.Errorf("%v", problems)
	}
	err := c.LoadSources(func(name string, _ bool) ([]byte, error) { return []byte("$" + name + "\n"), nil })
	files := c.ComputeBundle(c.Computes[0], Secrets{}).Files()
	if n, ok := c.Node(h.name); ok {
		files = c.Files(n, Secrets{}, Machine{})
	}
	out := map[string]Revision{}
	for _, f := range h.ledger.Complete(files) {
		if err == nil {
			out[f.Path], err = h.ledger.Revise(f, h.files[f.Path], h.unrecorded)
		}
	}
	return out, err
}

// apply also checks that a second run changes nothing.
func (h *testHost) apply(more string) (first map[string]Revision) {
	h.Helper()
	for run := range 2 {
		all, err := h.revise(more)
		if err != nil {
			h.Fatal(err)
		}
		for path, r := range all {
			if len(r.Edited) > 0 || run > 0 && r.Want != h.files[path] {
				h.Fatalf("run %d: %s has the edits %q, and becomes:\n%s", run, path, r.Edited, r.Want)
			}
			h.files[path], h.ledger[path] = r.Want, r.After
		}
		if run == 0 {
			first = all
		}
	}
	return first
}

func (h *testHost) edit(path, from, to string) {
	h.files[path] = strings.Replace(h.files[path], from, to, 1)
}

func (h *testHost) expect(path, section, key, want string) {
	h.Helper()
	if got, _ := ReadOption(h.files[path], section, key); got != want {
		h.Errorf("%s: %s is %q, want %q", h.name, key, got, want)
	}
}

func TestCustomSettings(t *testing.T) {
	const policy, domain = "/etc/nova/policy.d/own.yaml", "/etc/keystone/domains/corp.conf"
	for name, ratio := range map[string]string{"node1": "1", "compute1": "2", "node2": "3"} {
		h, reader, user := newTestHost(t, name), "nova-api-clone", "$/root/secret"
		if name == "compute1" {
			reader, user = ComputeResource, ""
		}
		h.files[novaConf] = "[DEFAULT]\ncpu_allocation_ratio = 16\n"
		added := h.apply(strings.ReplaceAll(ownSettings, "\n", "\r\n"))
		h.expect(novaConf, "DEFAULT", "cpu_allocation_ratio", ratio)
		h.expect(novaConf, "pci", "alias", `{"name": "a ; b", "id": "#1"}`)
		h.expect(domain, "ldap", "user", user)
		deleted := h.apply("")
		h.expect(novaConf, "DEFAULT", "cpu_allocation_ratio", "16")
		h.expect(novaConf, "pci", "alias", "")
		h.expect(domain, "ldap", "user", "")
		if added[policy].Want != "$/root/policy\n" || !deleted[policy].File.Obsolete {
			t.Errorf("%s: the policy was not added and deleted", name)
		}
		for _, all := range []map[string]Revision{added, deleted} {
			if shown := fmt.Sprint(all[domain].Conceal()); strings.Contains(shown, "secret") {
				t.Errorf("%s shows %s", name, shown)
			}
			if got := all[policy].File.Reads; !slices.Contains(got, reader) {
				t.Errorf("%s restarts %v", name, got)
			}
		}
	}
}

func TestEditsByHand(t *testing.T) {
	const ovn = "network: ovn\n"
	for _, unrecorded := range []bool{false, true} {
		h := newTestHost(t, "node1")
		h.files[ml2Conf] = "[ml2]\nmechanism_drivers = openvswitch,l2population\n"
		h.apply(ovn)
		if h.unrecorded = unrecorded; unrecorded {
			clear(h.ledger)
		}
		h.edit(ml2Conf, "= ovn", "= ovn,sriovnicswitch")
		h.edit(serverCnf, "suspect_timeout=PT1S", "suspect_timeout = PT3S;gcache.size=2G")
		h.edit(serverCnf, "= rsync", "= mariabackup")
		all, err := h.revise(ovn)
		want := []string{"[mysqld] wsrep_provider_options evs.suspect_timeout = PT3S",
			"[mysqld] wsrep_sst_method = mariabackup"}
		if got := all[serverCnf].Edited; err != nil || !slices.Equal(got, want) {
			t.Errorf("edits: %q, %v", got, err)
		}
		h.apply(ovn + "settings " + serverCnf +
			" {\n[mysqld]\nwsrep-sst-method = mariabackup\nwsrep_provider_options = \"evs.suspect_timeout=PT3S\"\n}")
		h.expect(serverCnf, "mysqld", "wsrep_sst_method", "mariabackup")
		h.apply(ovn)
		h.expect(serverCnf, "mysqld", "wsrep_sst_method", "rsync")
		h.expect(ml2Conf, "ml2", "mechanism_drivers", "ovn,sriovnicswitch")
		if got := h.files[serverCnf]; !strings.Contains(got, "suspect_timeout=PT1S; gcache.size=2G") {
			t.Error(got)
		}
		h.edit(Balancer, blockEnds, "  maxconn 5\n"+blockEnds)
		if all, _ := h.revise(ovn); len(all[Balancer].Edited) == 0 {
			t.Error("an edit of the load balancer is reverted")
		}
	}
}

func TestEditsOfGeneratedText(t *testing.T) {
	unit := unitFile("a.service", "[Service]\nUser=a\nNice=1\n")
	part := block(Balancer, "root:root", 0o644, "", "retries 3")
	for _, c := range []struct {
		file       File
		have, want string
	}{
		{unit, generated + "[Service]\r\nUser=a\r\n", "[]"},
		{unit, generated + "[Service]\nUser=b\n", "[line 3]"},
		{part, "own\n" + blockBegins + "\n" + firstReleaseLines + "retries 3\nretries 3\n" + blockEnds, "[line 5]"},
	} {
		if r, err := (Ledger{}).Revise(c.file, c.have, true); err != nil || fmt.Sprint(r.Replaced) != c.want {
			t.Errorf("%q: replaced %v, %v; want %s", c.have, r.Replaced, err, c.want)
		}
	}
	ledger := Ledger{Balancer: {Written: map[string][]string{wholeText: {digestValue("retries 3")}}}}
	if r, err := ledger.Revise(part, blockBegins+"\n"+blockEnds, false); err != nil || r.Edited != nil {
		t.Errorf("an emptied block is refused: %v, %v", r.Edited, err)
	}
}

func TestReplacedPasswordIsHidden(t *testing.T) {
	const name = "[filter:authtoken] password"
	if got := new(Revision).describe(name, "old"); got != name+" = "+hidden {
		t.Error(got)
	}
}

func TestOwnErlangArgumentsKeepTLS(t *testing.T) {
	const path, secure = "/etc/rabbitmq/rabbitmq-env.conf", "internal_tls: yes\n"
	for _, key := range []string{"SERVER_ADDITIONAL_ERL_ARGS", "RABBITMQ_CTL_ERL_ARGS"} {
		h := newTestHost(t, "node1")
		before := h.apply(secure)[path].Want
		h.apply(secure + "settings " + path + " {\n" + key + "='+S 2'\n}")
		h.expect(path, "", key, `"-proto_dist inet_tls -ssl_dist_optfile `+distributionOptions+` "'+S 2'`)
		if after := h.apply(secure)[path].Want; after != before {
			t.Errorf("after the removal of %s:\n%s", key, after)
		}
	}
}

func TestInterruptedRevisionIsNoEdit(t *testing.T) {
	for _, written := range []bool{false, true} {
		h := newTestHost(t, "node1")
		h.apply("")
		want := listValues(h.files[novaConf])
		all, err := h.revise("region: other\n" + ownSettings)
		for path, r := range all {
			if h.ledger[path] = r.During; written {
				h.files[path] = r.Want
			}
		}
		h.apply("region: third\n")
		if h.apply(""); err != nil || !maps.Equal(want, listValues(h.files[novaConf])) {
			t.Errorf("%v\n%s", err, h.files[novaConf])
		}
	}
}

func TestProviderSettings(t *testing.T) {
	h := newTestHost(t, "node1")
	h.files[ml2Conf] = "[ml2]\ntype_drivers = flat,vxlan\n[ml2_type_flat]\nflat_networks = own\n"
	h.files[switchAgentConf] = "[ovs]\nbridge_mappings = own:br-own\n"
	h.apply(ownProviders)
	h.expect(ml2Conf, "ml2", "type_drivers", "flat,vxlan,vlan")
	h.expect(ml2Conf, "ml2", "physical_network_mtus", "public:1400")
	h.expect(ml2Conf, "ml2_type_flat", flatNetworks, "own,public")
	h.expect(ml2Conf, "ml2_type_vlan", "network_vlan_ranges", "racks:100:199,racks:300:300")
	h.expect(switchAgentConf, "ovs", bridgeMappings, "own:br-own,public:br-public,racks:br-racks")
	if script := h.apply("")[ProviderScript].Want; !strings.Contains(script, "networks=''") {
		t.Error("the host stays connected")
	}
	h.expect(ml2Conf, "ml2", "type_drivers", "flat,vxlan")
	h.expect(switchAgentConf, "ovs", bridgeMappings, "own:br-own")
	if _, err := h.revise("provider own {\ninterface: eth2\nbridge: other\n}"); err == nil {
		t.Error("the operator's mapping is replaced")
	}

	h = newTestHost(t, "compute1")
	h.files[switchAgentConf] = "[ovs]\nlocal_ip = 127.0.0.1\nbridge_mappings = external:br-ex\n"
	if script := h.apply(ownProviders)[ProviderScript].Want; !strings.Contains(script, "'public:br-public:eth9:1400'") {
		t.Error(script)
	}
	h.expect(switchAgentConf, "ovs", bridgeMappings, "public:br-public")

	h = newTestHost(t, "node1")
	h.apply(ownProviders)
	h.expect(ml2Conf, "ml2_type_flat", flatNetworks, "") // all are allowed
}

func TestCustomRefusals(t *testing.T) {
	const nova, network = "settings /etc/nova/nova.conf", "provider a {\ninterface: eth2\n"
	for _, c := range [][2]string{
		{nova + " on node9 {\n}", "unknown host"},
		{nova + " {\ndebug = true\n}", "in no section"},
		{nova + " {\n[a]\nb = 1\nb = 2\n}", "duplicate key"},
		{nova + " {\n[a] b = 1\n}", "text follows"},
		{nova + " {\n[a]", "not closed"},
		{"settings /etc/../x {\n}", "invalid path"},
		{"settings /etc/swift/swift.conf {\n}", "does not have"},
		{"settings /etc/memcached.conf {\na = b\n}", "not edited by key"},
		{"settings /etc/heat/heat.conf {\n[DEFAULT]\nauth_encryption_key = other\n}", "would change"},
		{"files {\n/etc/nova/nova.conf: /x\n}", "is generated"},
		{"provider a {\n}", "has no interface"},
		{network + "}\ninterface: eth2", "carries the node's address"},
		{network + "}\nprovider b {\ninterface: eth2\n}", "already in use"},
		{network + "vlans: 1-4095\n}", "invalid VLAN"},
		{network + "bridge: a'b\n}", "invalid interface name"},
		{network + "mtu: 9000\n}", "global_physnet_mtu"},
	} {
		if _, err := newTestHost(t, "node1").revise(c[0]); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%q: %v, want %q", c[0], err, c[1])
		}
	}
}

func FuzzCustom(f *testing.F) {
	f.Add(ownSettings)
	f.Add(ownProviders)
	f.Fuzz(func(t *testing.T, text string) {
		h := newTestHost(t, "node1")
		if _, err := h.revise(text); err == nil {
			h.apply(text)
		}
	})
}
