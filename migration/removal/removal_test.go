package removal

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
)

const ocf = "/usr/lib/ocf/resource.d/"

// newHost returns a cluster node with the relations of Debian's packages.
func newHost() Host {
	f := strings.Fields
	return Host{Packages: map[string]Package{
		"pacemaker": {Depends: f("corosync libc6 pacemaker-common pacemaker-resource-agents"), Wants: f("fence-agents pacemaker-cli-utils"),
			Files: f(ocf + "pacemaker/controld /usr/lib/ocf/resource.d/pacemaker/o2cb " + ocf + "pacemaker/remote /usr/sbin/pacemakerd")},
		"pacemaker-cli-utils":       {Depends: f("pacemaker pacemaker-remote"), Files: f("/usr/sbin/crm_mon")},
		"pacemaker-common":          {Files: f("/usr/share/pacemaker/alerts/alert_file.sh.sample")},
		"pacemaker-resource-agents": {Files: f(ocf + "pacemaker/ping")},
		"resource-agents-paf":       {Depends: f("pacemaker pacemaker-remote corosync"), Files: f(ocf + "heartbeat/pgsqlms")},
		"corosync":                  {Files: f("/usr/sbin/corosync")},
		"corosync-qdevice":          {Depends: f("corosync libnss3-tools")},
		"crmsh":                     {Depends: f("iputils-ping pacemaker-cli-utils")},
		"sbd":                       {Files: f("/usr/lib/stonith/plugins/external/sbd")},
		"fence-agents":              {Files: f("/usr/sbin/fence_ipmilan")},
		"iputils-ping":              {Files: f("/bin/ping")},
		"libnss3-tools":             {Files: f("/usr/bin/pk12util")},
		"vim":                       {Files: f("/usr/bin/vim")},
		"libc6":                     {},
	}}
}

func usesOf(t *testing.T, resources string) []Use {
	t.Helper()
	root, err := cib.ParseString("<cib><configuration><resources>" + resources + "</resources></configuration></cib>")
	if err != nil {
		t.Fatal(err)
	}
	return ListUses(root)
}

func TestDecide(t *testing.T) {
	const all = "corosync corosync-qdevice crmsh pacemaker pacemaker-cli-utils sbd"
	for _, c := range []struct {
		name                                 string
		change                               func(h *Host)
		removable, needed, provides, depends string
	}{
		{"configuration unknown", func(*Host) {}, all, "", "corosync pacemaker pacemaker-cli-utils", ""},
		{"agents that Mainstay implements", func(h *Host) {
			h.Uses = usesOf(t, `<primitive id="r" class="ocf" provider="pacemaker" type="remote"/><primitive id="s" class="stonith" type="external/sbd"/>
				<primitive id="dlm" class="ocf" provider="pacemaker" type="controld"/>
				<template id="t" class="ocf" provider="heartbeat" type="pgsqlms"/><primitive id="f" class="stonith" type="fence_ipmilan"/>`)
		}, all, "fence-agents resource-agents-paf", "corosync pacemaker pacemaker-cli-utils", ""},
		{"an agent of an old package", func(h *Host) {
			h.Uses = usesOf(t, `<clone id="c"><primitive id="o2cb" class="ocf" provider="pacemaker" type="o2cb"/></clone>`)
		}, "corosync corosync-qdevice crmsh pacemaker-cli-utils sbd", "pacemaker", "corosync pacemaker-cli-utils", "pacemaker"},
		{"Corosync is kept", func(h *Host) { h.Corosync = true },
			"corosync-qdevice crmsh pacemaker pacemaker-cli-utils sbd", "corosync", "pacemaker pacemaker-cli-utils", "corosync"},
		{"DLM and a quorum device", func(h *Host) { h.Corosync, h.QuorumDevice, h.Packages["dlm-controld"] = true, true, Package{} },
			"crmsh pacemaker pacemaker-cli-utils sbd", "corosync corosync-qdevice", "pacemaker pacemaker-cli-utils", "corosync corosync-qdevice"},
		{"remote node", func(h *Host) {
			h.Packages["pacemaker-remote"] = Package{}
			delete(h.Packages, "pacemaker")
		}, "corosync corosync-qdevice crmsh pacemaker-cli-utils pacemaker-remote sbd", "", "corosync pacemaker-cli-utils pacemaker-remote", ""},
		{"after the removal", func(h *Host) {
			maps.DeleteFunc(h.Packages, func(name string, _ Package) bool { return slices.Contains(Old(), name) })
			h.Packages[StandIn] = Package{Provides: []string{"corosync", "pacemaker"}}
		}, "", "", "corosync pacemaker", ""},
	} {
		h := newHost()
		c.change(&h)
		p := Decide(h)
		got := [][]string{p.Removable, slices.Sorted(maps.Keys(p.Needed)), p.Provides, p.Depends}
		for i, want := range []string{c.removable, c.needed, c.provides, c.depends} {
			if strings.Join(got[i], " ") != want {
				t.Errorf("%s: list %d is %q, want %q", c.name, i, got[i], want)
			}
		}
	}
}

func TestAgentsAndTheirProgramsAreKept(t *testing.T) {
	want := "fence-agents iputils-ping libnss3-tools pacemaker-common pacemaker-resource-agents resource-agents-paf"
	if got := strings.Join(Decide(newHost()).Keep, " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUnitsAreFound(t *testing.T) {
	for name, want := range map[string]string{"nginx": "nginx.service", "postgresql@15-main": "postgresql@.service", "a.timer": "a.timer", "php8.2-fpm": "php8.2-fpm.service"} {
		uses := usesOf(t, `<primitive id="p" class="systemd" type="`+name+`"/>`)
		if !slices.Contains(uses, Use{Path: "/lib/systemd/system/" + want, Agent: "systemd:" + name}) {
			t.Errorf("%s: %v", name, uses)
		}
	}
}
