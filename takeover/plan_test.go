package takeover

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
)

// testCIB has vip on n1 and its proxy everywhere. Text is inserted at the {PLACE} of that name.
func testCIB(t *testing.T, place, text string) *cib.Elem {
	t.Helper()
	const started = `<lrm_rsc_op id="last" operation="start" call-id="2" op-status="0" rc-code="0" interval="0"/>`
	var nodes, states string
	for i, vip := range []string{started, "", ""} {
		nodes += fmt.Sprintf(`<node id="%[1]d" uname="n%[1]d"/>`, i+1)
		states += fmt.Sprintf(`<node_state id="%[1]d" uname="n%[1]d">
<transient_attributes id="%[1]d"><instance_attributes id="s%[1]d">{n%[1]d}</instance_attributes></transient_attributes>
<lrm><lrm_resources><lrm_resource id="vip">%[2]s</lrm_resource><lrm_resource id="proxy">%[3]s{proxy%[1]d}</lrm_resource></lrm_resources></lrm>
</node_state>`, i+1, vip, started)
	}
	doc := `<cib><configuration><crm_config><cluster_property_set id="o">{options}</cluster_property_set></crm_config><nodes>` + nodes + `</nodes>
<resources><primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"><meta_attributes id="m">` +
		pair("move-on-suspicion", "true") + pair("migration-threshold", "3") + `{meta}</meta_attributes>
<instance_attributes id="p">` + pair("ip", "2001:db8::1") + `</instance_attributes></primitive>
<clone id="proxies"><primitive id="proxy" class="systemd" type="haproxy"/></clone></resources>
<constraints><rsc_colocation id="c" rsc="vip" with-rsc="proxies" score="INFINITY"/>{constraints}</constraints>
</configuration><status>` + states + `</status></cib>`
	root, err := cib.Parse(regexp.MustCompile(`\{\w+\}`).ReplaceAll([]byte(strings.Replace(doc, "{"+place+"}", text, 1)), nil))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func pair(name, value string) string {
	return fmt.Sprintf(`<nvpair id="%[1]s" name="%[1]s" value="%s"/>`, name, value)
}

func members() []string { return []string{"n1", "n2", "n3"} }

func plansFor(self string, root *cib.Elem) Plans {
	return NewPlanner(self, root, time.Unix(0, 0)).Plans(root, members())
}

func TestChangesCoverOnlyAffectedAddresses(t *testing.T) {
	old := testCIB(t, "", "")
	const on = "//node_state[@id='2']"
	op := cib.New("lrm_rsc_op", cib.Attr{Name: "operation", Value: "start"}, cib.Attr{Name: "op-status", Value: "-1"})
	history := func(id string) *cib.Elem { return cib.New("lrm_resource", cib.Attr{Name: "id", Value: id}).Append(op) }
	standby := cib.New("nvpair", cib.Attr{Name: "name", Value: "standby"}, cib.Attr{Name: "value", Value: "on"})
	for name, c := range map[string]struct {
		edit    cib.Edit
		changes int
	}{
		"another resource": {cib.Edit{Op: cib.OpCreate, XPath: on + "//lrm_resources", Elem: history("db")}, 0},
		"the address":      {cib.Edit{Op: cib.OpModify, XPath: on + "//lrm_resources", Elem: history("vip")}, 1},
		"a new instance":   {cib.Edit{Op: cib.OpCreate, XPath: on + "//lrm_resources", Elem: history("vip:1")}, 1},
		"a dependency":     {cib.Edit{Op: cib.OpDelete, XPath: on + "//lrm_resource[@id='proxy']"}, 1},
		"an attribute":     {cib.Edit{Op: cib.OpCreate, XPath: on + "//instance_attributes", Elem: standby}, 1},
		"a node":           {cib.Edit{Op: cib.OpDelete, XPath: on}, 1},
	} {
		root, err := cib.Apply(old, []cib.Edit{c.edit})
		if err != nil {
			t.Fatal(err)
		}
		p := NewPlanner("n1", old, time.Unix(0, 0))
		plans, changes := p.Plans(old, members()), p.Changes(old, root, members())
		if maps.Copy(plans, changes); len(changes) != c.changes || !reflect.DeepEqual(plans, p.Plans(root, members())) {
			t.Errorf("%s: changes %+v, want %d of %+v", name, changes, c.changes, p.Plans(root, members()))
		}
	}
}

func TestSuccessors(t *testing.T) {
	for _, c := range []struct{ place, text, want string }{
		{"", "", "n2 n3"},
		{"n2", pair("standby", "on"), "n3"},
		{"n2", pair("maintenance", "true"), "n3"},
		{"n2", pair("shutdown", "17"), "n3"},
		{"n2", pair("fail-count-vip#monitor_1000", "2"), "n2 n3"},
		{"n2", pair("fail-count-vip#start_0", "INFINITY"), "n3"},
		{"proxy2", `<lrm_rsc_op id="m" operation="monitor" call-id="3" op-status="0" rc-code="1" interval="1000"/>`, "n3"},
		{"proxy2", `<lrm_rsc_op id="m" operation="stop" call-id="-1" op-status="-1" rc-code="193" interval="0"/>`, "n3"},
		{"constraints", `<rsc_location id="l" rsc="vip" node="n2" score="-INFINITY"/>`, "n3"},
		{"constraints", `<rsc_location id="l" rsc="vip" node="n3" score="5"/>`, "n3 n2"},
		{"constraints", `<rsc_ticket id="t" rsc="vip" ticket="site"/>`, ""},
		{"n1", pair("maintenance", "true"), ""},
		{"meta", pair("is-managed", "false"), ""},
		{"meta", pair("target-role", "Stopped"), ""},
		{"options", pair("maintenance-mode", "true"), ""},
		{"options", pair("symmetric-cluster", "false"), ""},
	} {
		for _, self := range members() {
			m := New(Config{Self: self})
			m.Step(1, view())
			a := &address{plan: plansFor(self, testCIB(t, c.place, c.text))["vip"]}
			if got := strings.Join(m.successors(a), " "); got != c.want {
				t.Errorf("%s in %s: %s derives %q, want %q", c.text, c.place, self, got, c.want)
			}
		}
	}
}
