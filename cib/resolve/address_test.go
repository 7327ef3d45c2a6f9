package resolve

import (
	"strings"
	"testing"

	"mainstay/cib"
)

func TestStatelessAddresses(t *testing.T) {
	const (
		optIn = `<meta_attributes id="m"><nvpair id="m1" name="move-on-suspicion" value="yes"/></meta_attributes>`
		vip   = `<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">` + optIn + `</primitive>`
		rest  = `<template id="disks" class="ocf" provider="heartbeat" type="Filesystem"/><primitive id="fs" template="disks"/>
<primitive id="app" class="systemd" type="app"/><clone id="proxies"><primitive id="proxy" class="systemd" type="haproxy"/></clone>
<clone id="dbs"><meta_attributes id="d"><nvpair id="d1" name="promotable" value="true"/></meta_attributes>
<primitive id="db" class="ocf" provider="heartbeat" type="pgsql"/></clone>`
		withProxy = `<rsc_colocation id="c" rsc="vip" with-rsc="proxies" score="INFINITY"/>`
		refs      = `<resource_ref id="fs"/><resource_ref id="app"/><resource_ref id="vip"/></resource_set>`
	)
	for _, c := range []struct {
		name, resources, constraints, problem string
		accepted                              int
	}{
		{"with a clone", vip, withProxy, "", 1},
		{"optional order", vip, `<rsc_order id="o" first="fs" then="vip" kind="Optional"/>`, "", 1},
		{"unordered set", vip, `<rsc_order id="o"><resource_set id="s" sequential="false">` + refs + `</rsc_order>`, "", 1},
		{"with a single service", vip, `<rsc_colocation id="c" rsc="app" with-rsc="vip" score="INFINITY"/>`, "must run with app", 1},
		{"no address", strings.Replace(vip, "IPaddr2", "Dummy", 1), "", "is not an ocf:heartbeat:IPaddr2", 0},
		{"inherited", `<group id="g">` + optIn + `<primitive id="x" class="systemd" type="x"/></group>`, "", "x has move-on-suspicion", 0},
		{"cloned", `<clone id="vips">` + vip + `</clone>`, "", "part of a clone", 0},
		{"group", `<group id="g">` + vip + `<primitive id="x" template="disks"/></group>`, "", "group g ties it to x, which is a storage resource", 0},
		{"promoted", vip, `<rsc_colocation id="c" rsc="vip" with-rsc="dbs" with-rsc-role="Promoted" score="100"/>`, "db, which is promotable", 0},
		{"indirect, by tag", vip, withProxy + `<rsc_order id="o" first="data" then="proxies"/>`, "constraint c ties it to fs", 0},
		{"template", vip, `<rsc_order id="o" first="vip" then="disks"/>`, "constraint o ties it to fs", 0},
		{"set", vip, `<rsc_order id="o"><resource_set id="s">` + refs + `</rsc_order>`, "ties it to fs", 0},
		{"ticket", vip, `<rsc_ticket id="t" rsc="vip" ticket="site"/>`, "depends on a ticket", 0},
	} {
		root, err := cib.Parse([]byte(`<cib><configuration><resources>` + rest + c.resources + `</resources><constraints>` + c.constraints +
			`</constraints><tags><tag id="data"><obj_ref id="fs"/></tag></tags></configuration></cib>`))
		if err != nil {
			t.Fatal(err)
		}
		var got cib.Problem
		for _, p := range Validate(root) {
			if strings.Contains(p.Msg, "move-on-suspicion") {
				got = p
			}
		}
		addresses, _ := AsWritten(root).StatelessAddresses()
		if len(addresses) != c.accepted || !strings.Contains(got.Msg, c.problem) || (got.Remedy == "") != (c.problem == "") ||
			c.problem != "" && (got.Severity == cib.Error) != (c.accepted == 0) {
			t.Errorf("%s: %d accepted, %v", c.name, len(addresses), got)
		}
	}
}
