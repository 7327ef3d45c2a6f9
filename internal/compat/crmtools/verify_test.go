package crmtools

import (
	"fmt"
	"testing"
)

// Before each commit crmsh verifies the configuration without its status. The codes are Pacemaker's.
func TestVerifyWithoutStatus(t *testing.T) {
	const doc = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
<crm_config/><nodes><node id="1" uname="node1"/></nodes>
<resources><primitive id="power" class="stonith" type="fence_ipmilan"/></resources><constraints/></configuration>%s</cib>`
	for status, want := range map[string]int{"": 0, "<status/>": 78} {
		if _, said, code := runOurs(t, t.TempDir(), []string{"crm_verify", "-X", fmt.Sprintf(doc, status)}); code != want {
			t.Errorf("status %q: exit %d, want %d: %s", status, code, want, said)
		}
	}
}

// A setting that the scheduler has to ignore fails the check, as it does with the peer.
func TestVerifyImpossibleSettings(t *testing.T) {
	needPacemaker(t)
	const doc = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1"><configuration>
	<crm_config><cluster_property_set id="s"><nvpair id="s1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
	<nodes><node id="1" uname="n1"/></nodes>
	<resources><primitive id="p" class="ocf" provider="pacemaker" type="Dummy">%s</primitive></resources><constraints>%s</constraints>
	</configuration><status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`
	op := func(attrs string) string { return `<operations><op id="o" ` + attrs + `/></operations>` }
	meta := func(attrs string) string {
		return `<meta_attributes id="m"><nvpair id="m1" ` + attrs + `/></meta_attributes>`
	}
	for _, c := range []struct {
		inside, constraint string
		want               int
	}{
		{op(`name="monitor" interval="10" on-fail="standby"`), "", 0},
		{op(`name="monitor" interval="10" on-fail="demote"`), "", 78},
		{op(`name="start" interval="0" on-fail="fence"`), "", 78},
		{op(`name="start" interval="10"`), "", 78},
		{op(`name="monitor" interval="10" interval-origin="noon"`), "", 78},
		{meta(`name="requires" value="fencing"`), "", 78},
		{meta(`name="migration-threshold" value="-1"`), "", 78},
		{"", `<rsc_location id="c" rsc-pattern="(" node="n1" score="1"/>`, 78},
		{"", `<rsc_ticket id="c" rsc="p" ticket="t" loss-policy="fence"/>`, 78},
	} {
		line := []string{"crm_verify", "-V", "-X", fmt.Sprintf(doc, c.inside, c.constraint)}
		_, _, peer := runPeer(t, t.TempDir(), line)
		if _, said, code := runOurs(t, t.TempDir(), line); code != c.want || peer != c.want {
			t.Errorf("%s%s: exit code %d, the peer's %d, want %d\n%s", c.inside, c.constraint, code, peer, c.want, said)
		}
	}
}

func TestVerifyPromotableNeedsOCF(t *testing.T) {
	needPacemaker(t)
	const doc = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
	<crm_config><cluster_property_set id="s"><nvpair id="s1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
	<nodes><node id="1" uname="n1"/></nodes><resources><clone id="c">
	<meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes><primitive id="p" %s type="Stateful"/>
	</clone></resources><constraints/></configuration><status/></cib>`
	for agent, want := range map[string]int{`class="ocf" provider="pacemaker"`: 0, `class="lsb"`: 78, `class="systemd"`: 78} {
		line := []string{"crm_verify", "-V", "-X", fmt.Sprintf(doc, agent)}
		_, _, peer := runPeer(t, t.TempDir(), line)
		if _, said, code := runOurs(t, t.TempDir(), line); code != want || peer != want {
			t.Errorf("%s: exit code %d, the peer's %d, want %d\n%s", agent, code, peer, want, said)
		}
	}
}
