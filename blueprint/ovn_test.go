package blueprint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
)

const withOVN = Example + "network: ovn\nhyperconverged: yes\ncomputes {\n  compute1: 10.0.0.21\n}\n"

func TestOVNReplacesAgents(t *testing.T) {
	c := parseFor(t, Epoxy, withOVN)
	everything := fmt.Sprint(c.Cluster(true), c.Packages(), c.Units(), c.Setup(Secrets{}), c.ComputeBundle(c.Computes[0], Secrets{}))
	for _, agent := range []string{"openvswitch-agent", "neutron-l3-agent", "neutron-dhcp-agent", "neutron-metadata-agent"} {
		if strings.Contains(everything, agent) {
			t.Errorf("a cloud with OVN has %s", agent)
		}
	}
	if bundle := fmt.Sprint(c.ComputeBundle(c.Computes[0], Secrets{})); !strings.Contains(bundle, "ovn-encap-ip=10.0.0.21") || strings.Contains(bundle, "as-gw") {
		t.Errorf("a compute node must be a chassis, but no gateway: %s", bundle)
	}
	if !strings.Contains(everything, "create Manager") {
		t.Error("nothing opens the socket through which Nova plugs its ports")
	}
	files := generateOver(c, Machine{}, map[string]string{ // as Debian installs them, plus an operator's additions
		neutronConf: "[DEFAULT]\nservice_plugins = router,metering,qos,trunk\n",
		ml2Conf:     "[ml2]\ntype_drivers = flat,vlan,vxlan\ntenant_network_types = vxlan\nmechanism_drivers = openvswitch,l2population\n"})
	for _, want := range []string{"service_plugins = ovn-router,qos,trunk\n", "type_drivers = flat,vlan,geneve\n", "tenant_network_types = geneve\n", "mechanism_drivers = ovn\n",
		"ovn_nb_connection = tcp:10.0.0.11:6641,tcp:10.0.0.12:6641,tcp:10.0.0.13:6641\n"} {
		if !strings.Contains(files[neutronConf]+files[ml2Conf], want) {
			t.Errorf("missing: %s", want)
		}
	}
	if !strings.Contains(files["/etc/ovn/ovn-northd-db-params.conf"], " --ovnsb-db=tcp:10.0.0.11:6642,") {
		t.Error("ovn-northd lacks its parameter file, so its stop would also stop the databases")
	}
	for path, text := range generateOver(c, Machine{}, files) {
		if text != files[path] {
			t.Errorf("a second apply changes %s", path)
		}
	}
}

func TestImageKeepsOVN(t *testing.T) {
	have, agents := generateOver(parseFor(t, Epoxy, withOVN), Machine{}, nil), parseFor(t, Epoxy, Example)
	if !slices.ContainsFunc(agents.Files(agents.Nodes[0], Secrets{}, Machine{}), func(f File) bool { return f.CheckChange(have[f.Path]) != nil && f.Path == ml2Conf }) {
		t.Error("the agents would be configured beside OVN")
	}
}

func TestCheckNetwork(t *testing.T) {
	deployed := func(id string) *cib.Elem {
		root, err := cib.Parse([]byte(`<cib><configuration><constraints><rsc_location id="controllers-only"><resource_set id="s"><resource_ref id="` + id +
			`"/></resource_set></rsc_location></constraints></configuration></cib>`))
		if err != nil {
			t.Fatal(err)
		}
		return root
	}
	for i, c := range []struct {
		release Release
		text    string
		root    *cib.Elem
		want    string
	}{
		{Epoxy, withOVN, nil, "[]"},
		{Epoxy, withOVN, deployed("ovn-nb-clone"), "[]"},
		{Epoxy, Example, deployed("neutron-l3-agent-clone"), "[]"},
		{Epoxy, withOVN, deployed("neutron-l3-agent-clone"), "the other network backend"},
		{Epoxy, Example, deployed("ovn-nb-clone"), "the other network backend"},
		{Zed, withOVN, nil, "OVN requires OpenStack 2025.1 or later, but Zed is installed"},
	} {
		if got := fmt.Sprint(parseFor(t, c.release, c.text).CheckNetwork(c.root)); !strings.Contains(got, c.want) {
			t.Errorf("case %d: got %s, want %s", i, got, c.want)
		}
	}
}
