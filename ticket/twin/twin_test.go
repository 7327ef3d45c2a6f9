package twin

import (
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
)

func site(t *testing.T, resources, constraints string) *cib.Elem {
	t.Helper()
	root, err := cib.Parse([]byte(`<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="n" name="cluster-name" value="x"/><nvpair id="p" name="no-quorum-policy" value="stop"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/></nodes><resources>` + resources + `</resources><constraints>` + constraints + `</constraints></configuration><status/></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func vip(ip string) string {
	return `<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="vip-p"><nvpair id="vip-ip" name="ip" value="` + ip + `"/></instance_attributes></primitive>`
}

const (
	power  = `<primitive id="power" class="stonith" type="fence_ipmilan"/>`
	tmpl   = `<template id="dbs" class="ocf" provider="heartbeat" type="mysql"/>`
	db     = `<primitive id="db" template="dbs"><instance_attributes id="db-p"><nvpair id="db-w" name="passwd" value="lrm://"/></instance_attributes></primitive>`
	tie    = `<rsc_ticket id="tie" ticket="geo" rsc="db"/><rsc_colocation id="with" rsc="vip" with-rsc="db" score="INFINITY"/>`
	atHome = `<rsc_location id="home" rsc="db" node="n1" score="5"/><rsc_location id="off" rsc="power" node="n1" score="-INFINITY"/>`
)

func kept(root *cib.Elem, section string) string {
	var out []string
	for _, e := range root.Path("configuration", section).Kids() {
		out = append(out, e.ID())
	}
	return strings.Join(out, " ")
}

func TestCommon(t *testing.T) {
	got, own := Common(site(t, vip("192.0.2.1")+power+tmpl+db, tie+atHome))
	if kept(got, "resources") != "vip dbs db" || kept(got, "constraints") != "tie with" || !slices.Equal(own, []string{"power", "home", "off"}) {
		t.Errorf("common: %s, %s; own: %v", kept(got, "resources"), kept(got, "constraints"), own)
	}
	if text := got.String(); strings.Contains(text, "cluster-name") || !strings.Contains(text, "no-quorum-policy") || strings.Contains(text, "n1") {
		t.Error(text)
	}
}

func TestAddressesStay(t *testing.T) {
	here := site(t, vip("192.0.2.1"), "")
	if got := Align(site(t, vip("198.51.100.1"), ""), here); !got.Equal(here) {
		t.Errorf("another address is a difference:\n%s", got)
	}
	if got := Align(site(t, vip("unset"), ""), here); got.Equal(here) {
		t.Error("what is no address is overwritten")
	}
}

func TestTake(t *testing.T) {
	there := site(t, vip("198.51.100.1")+power+tmpl+db, tie+atHome)
	for _, x := range []struct {
		name, here, want, notes string
		ids                     []string
	}{
		{"with template and ties", vip("192.0.2.1"), "dbs db tie with", "db.passwd is a secret", []string{"db"}},
		{"without what is not here", "", "dbs db tie", "with is not copied: vip does not exist at this site", []string{"db"}},
		{"an address of the other site", "", "vip", "vip.ip=198.51.100.1 is the other site's address", []string{"vip"}},
		{"a service for both sites", "", "vip", "vip does not depend on a ticket", []string{"vip"}},
		{"all", "", "dbs db vip tie with", "", []string{"db", "vip"}},
	} {
		got, err := Take(site(t, x.here, ""), there, x.ids, nil)
		if err != nil {
			t.Fatalf("%s: %v", x.name, err)
		}
		if took, notes := strings.Join(got.Taken, " "), strings.Join(got.Notes, "\n"); took != x.want || !strings.Contains(notes, x.notes) {
			t.Errorf("%s: took %s, notes:\n%s", x.name, took, notes)
		}
		for _, p := range cib.Validate(got.After) {
			if p.Severity == cib.Error {
				t.Errorf("%s: %v", x.name, p)
			}
		}
	}
	got, err := Take(site(t, "", ""), there, []string{"vip"}, map[string]string{"vip.ip": "192.0.2.9"})
	if err != nil || !strings.Contains(got.After.String(), `value="192.0.2.9"`) {
		t.Errorf("with another address: %v", err)
	}
}

func TestTakeRefuses(t *testing.T) {
	there := site(t, vip("198.51.100.1")+power, "")
	inGroup := site(t, `<group id="g">`+vip("192.0.2.1")+`</group>`, "")
	for _, x := range []struct {
		here *cib.Elem
		id   string
		set  map[string]string
		says string
	}{
		{site(t, "", ""), "power", nil, "cannot copy power: it is specific to the other site's nodes"},
		{site(t, "", ""), "web", nil, `"web" not found at the other site`},
		{site(t, "", ""), "vip", map[string]string{"vip.nic": "eth0"}, "parameter vip.nic not found"},
		{inGroup, "vip", nil, "vip is part of vip at the other site, but part of g here"},
	} {
		if _, err := Take(x.here, there, []string{x.id}, x.set); err == nil || !strings.Contains(err.Error(), x.says) {
			t.Errorf("%s: %v, want %q", x.id, err, x.says)
		}
	}
}
