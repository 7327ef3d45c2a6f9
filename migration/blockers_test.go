package migration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
)

// document builds a CIB of three online nodes with fencing disabled.
func document(resources, constraints string) string {
	var nodes, states string
	for i := 1; i <= 3; i++ {
		nodes += fmt.Sprintf(`<node id="%d" uname="n%[1]d"/>`, i)
		states += fmt.Sprintf(`<node_state id="%d" uname="n%[1]d" in_ccm="true" crmd="online" join="member" expected="member"/>`, i)
	}
	return `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" execution-date="1700000000"><configuration>` +
		`<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>` +
		`<nodes>` + nodes + `</nodes><resources>` + resources + `</resources><constraints>` + constraints + `</constraints></configuration><status>` + states + `</status></cib>`
}

// primitive takes an agent as class:provider:type, and one name=value of the given set.
func primitive(id, agent, set, pair string) string {
	w := strings.Split(agent, ":")
	text := fmt.Sprintf(`<primitive id=%q class=%q type=%q`, id, w[0], w[len(w)-1])
	if len(w) == 3 {
		text += fmt.Sprintf(` provider=%q`, w[1])
	}
	if name, value, ok := strings.Cut(pair, "="); ok {
		return text + fmt.Sprintf(`><%s id="%s-s"><nvpair id="%[2]s-p" name=%q value=%q/></%[1]s></primitive>`, set, id, name, value)
	}
	return text + "/>"
}

func dummy(id string) string { return primitive(id, "ocf:heartbeat:Dummy", "", "") }

func summarize(findings []Finding) string {
	var out []string
	for _, f := range findings {
		out = append(out, map[bool]string{true: "blocker ", false: "warning "}[f.Blocker]+f.Subject)
	}
	return strings.Join(out, "; ")
}

func TestBlockers(t *testing.T) {
	const params, meta = "instance_attributes", "meta_attributes"
	gfs := primitive("fs", "ocf:heartbeat:Filesystem", params, "fstype=gfs2")
	for _, c := range []struct {
		resources, want string
		keep            bool
	}{
		{resources: dummy("a") + primitive("fs", "ocf:heartbeat:Filesystem", params, "fstype=xfs")},
		{resources: `<clone id="c">` + primitive("dlm", "ocf:pacemaker:controld", "", "") + `</clone>` + gfs, want: "blocker DLM (dlm, fs)"},
		{resources: gfs, keep: true},
		{resources: primitive("ag", "ocf:mssql:ag", "", ""), want: "warning ag"},
		{resources: primitive("dlm", "ocf:pacemaker:controld", meta, "target-role=Stopped") + gfs},
		{resources: primitive("vg", "ocf:heartbeat:LVM-activate", params, "vg_access_mode=lvmlockd"), want: "blocker DLM (vg)"},
		{resources: `<template id="t" class="upstart" type="job"/><primitive id="r" template="t"/>`, want: "blocker r"},
		{resources: primitive("vm", "ocf:heartbeat:VirtualDomain", meta, "remote-node=guest"), want: "blocker vm"},
		{resources: `<bundle id="b"><podman image="i"/><network control-port="3121"/>` + dummy("a") + `</bundle>`, want: "blocker b"},
		{resources: `<bundle id="b"><podman image="i"/></bundle>`},
		{resources: primitive("bmc", "stonith:external/ipmi", "", "") + primitive("pdu", "stonith:apcmastersnmp", "", "")},
		{resources: primitive("disk", "stonith:external/sbd", "", "") + primitive("bmc", "stonith:fence_ipmilan", "", "") + primitive("own", "stonith:site-pdu", "", "")},
		{resources: primitive("a", "ocf:heartbeat:Dummy", meta, "restart-type=restart") + primitive("u", "upstart:u", "", ""), want: "blocker u; warning a"},
	} {
		root, err := cib.ParseString(document(c.resources, ""))
		if err != nil {
			t.Fatal(err)
		}
		found := Blockers(Cluster{CIB: root, KeepCorosync: c.keep})
		if got := summarize(found); got != c.want || Blocked(found) != strings.Contains(c.want, "blocker") {
			t.Errorf("%s:\n got %q, want %q: %+v", c.resources, got, c.want, found)
		}
	}
}

func corosync(totem string) []byte {
	text := "totem {\n version: 2\n cluster_name: c\n crypto_cipher: aes256\n crypto_hash: sha256\n" + totem + "\n}\nquorum {\n provider: corosync_votequorum\n}\nnodelist {\n"
	for i := 1; i <= 3; i++ {
		text += fmt.Sprintf(" node {\n name: n%d\n nodeid: %[1]d\n ring0_addr: 192.0.2.%[1]d\n }\n", i)
	}
	return []byte(text + "}\n")
}

func TestCorosyncSettings(t *testing.T) {
	for totem, want := range map[string]Tolerance{
		"":                      {8030 * time.Millisecond, 8030 * time.Millisecond},
		"token: 30000":          {67430 * time.Millisecond, 67430 * time.Millisecond},
		"stall_tolerance: 4000": {8030 * time.Millisecond, 4 * time.Second},
	} {
		c := Cluster{Corosync: corosync(totem), CorosyncName: "corosync.conf"}
		if got, ok := CompareTolerance(c); !ok || got != want || Blocked(Blockers(c)) {
			t.Errorf("%q: got %v, want %v; findings: %+v", totem, got, want, Blockers(c))
		}
		c.KeepCorosync = true
		if got, ok := CompareTolerance(c); !ok || got.Mainstay != want.Corosync {
			t.Errorf("%q with Corosync: got %v", totem, got)
		}
	}
	c := Cluster{Corosync: corosync("token: soon"), CorosyncName: "corosync.conf"}
	if _, ok := CompareTolerance(c); ok || summarize(Blockers(c)) != "blocker corosync.conf:6" {
		t.Errorf("an invalid token gives %+v", Blockers(c))
	}
}

func TestRunningDLMNeedsCorosync(t *testing.T) {
	for want, c := range map[string]Cluster{
		"blocker DLM (lockspace data)": {Lockspaces: []string{"data"}, RunsDLM: true},
		"blocker DLM (dlm_controld)":   {RunsDLM: true},
		"":                             {Lockspaces: []string{"data"}, RunsDLM: true, KeepCorosync: true},
	} {
		if got := summarize(Blockers(c)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
