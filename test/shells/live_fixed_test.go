//go:build e2e

package shells

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// TestLive compares two scenarios whose course does not depend on timing, and then checks that
// the comparison notices differences that are planted in a trace.
func TestLive(t *testing.T) {
	peer, ours := newSides(t)
	planted := map[string]map[string][2]string{
		"primitives": {
			"fencing":    {`"Action":"reboot"`, `"Action":"off"`},
			"fail count": {`monitor_1000\" value=\"1\"`, `monitor_1000\" value=\"2\"`},
			"parameter":  {`_tunable":"2"`, `_tunable":"3"`},
			"timeout":    {`_timeout":"60000"`, `_timeout":"20000"`},
		},
		"promotable": {
			"action":          {`"Action":"demote"`, `"Action":"stop"`},
			"interval":        {`_interval":"900"`, `_interval":"800"`},
			"notify variable": {`_notify_promote_uname":"node1"`, `_notify_promote_uname":"node3"`},
			"node attribute":  {`value=\"900\"`, `value=\"901\"`},
			"placement":       {`"Node":"node1","State":"8"`, `"Node":"node3","State":"8"`},
		},
	}
	for name, s := range map[string]scenario{"primitives": primitivesScenario(), "promotable": promotableScenario()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			trace, differences := compareScenario(t, s, peer, ours)
			if differences != nil {
				t.Fatal(strings.Join(differences, "\n"))
			}
			checkPlantedDifferences(t, s, trace, planted[name])
		})
	}
}

// fixedConfig completes a configuration. The promotion scores of db are permanent, because an
// agent that sets them aborts the transition at an arbitrary point.
func fixedConfig(g *generator, resources, constraints string, properties ...string) string {
	var nodes strings.Builder
	for i := 1; i <= 3; i++ {
		fmt.Fprintf(&nodes, `<node id="%d" uname="node%[1]d">%s</node>`, i, g.set("instance_attributes", fmt.Sprint("master-db=", 400-100*i)))
	}
	return fmt.Sprintf(`<configuration><crm_config>%s</crm_config><nodes>%s</nodes><resources>`+
		`<primitive id="fencer" class="stonith" type="fence_live">%s</primitive>%s</resources>`+
		`<constraints><rsc_location id="fencer-home" rsc="fencer" node="node3" score="100"/>%s</constraints><op_defaults>%s</op_defaults></configuration>`,
		g.set("cluster_property_set", append(baseProperties(), properties...)...), &nodes,
		g.set("instance_attributes", "pcmk_host_list=node1 node2 node3"), resources, constraints, g.set("meta_attributes", "timeout=60s"))
}

func fixedPrimitive(g *generator, id, ops string, meta ...string) string {
	return fmt.Sprintf(`<primitive id="%s" class="ocf" provider="live" type="modern">%s%s<operations>%s</operations></primitive>`,
		id, g.set("instance_attributes", "fixed=1", "tunable=1"), g.set("meta_attributes", meta...), ops)
}

func primitivesScenario() scenario {
	g := &generator{}
	monitor := func() string { return `<op id="` + g.id() + `" name="monitor" interval="1s"/>` }
	resources := `<group id="web">` + fixedPrimitive(g, "ip", monitor()) + fixedPrimitive(g, "server", monitor()) + `</group>` +
		fixedPrimitive(g, "vm", monitor(), "allow-migrate=true")
	var constraints strings.Builder
	for _, id := range []string{"web", "vm"} {
		fmt.Fprintf(&constraints, `<rsc_location id="%s-1" rsc="%[1]s" node="node1" score="200"/><rsc_location id="%[1]s-2" rsc="%[1]s" node="node2" score="100"/>`, id)
	}
	return scenario{
		Config:  fixedConfig(g, resources, constraints.String(), "shutdown-lock=true"),
		Ordered: [][2]string{{"ip", "server"}},
		Steps: []liveStep{
			{Resource: "server", Command: "crm_resource -r server -p tunable -v 2"},
			{Resource: "ip", Power: nodeShutdown},
			{Power: nodeBoot},
			{Resource: "ip", State: "7"},
			{Resource: "vm", Command: "crm_resource --ban -r vm -N $node"},
			{Resource: "vm", Power: nodePowerCut},
		},
	}
}

// promotableScenario has no failures, because the notifications would depend on when the update of
// the fail count aborts the transition, and on whether a lost node was the DC. No node returns,
// because Pacemaker 2.1.5 may then move running instances, depending on their numbers.
func promotableScenario() scenario {
	g := &generator{}
	monitors := `<op id="m1" name="monitor" interval="1s" role="Unpromoted"/><op id="m2" name="monitor" interval="900ms" role="Promoted"/>`
	clone := `<clone id="db-clone">` + g.set("meta_attributes", "promotable=true", "notify=true") + fixedPrimitive(g, "db", monitors) + `</clone>`
	return scenario{
		Config: fixedConfig(g, clone, ""),
		Steps: []liveStep{
			{Command: "crm_attribute -N node2 -n master-db -v 900"},
			{Command: "crm_attribute -N node2 -n standby -v on"},
			{Command: "crm_resource -r db-clone --meta -p target-role -v Stopped"},
		},
	}
}

// checkPlantedDifferences changes one kind of fact at a time by replacing text in the JSON
// form of a trace.
func checkPlantedDifferences(t *testing.T, s scenario, trace []observation, changes map[string][2]string) {
	t.Helper()
	text, err := json.Marshal(trace)
	if err != nil {
		t.Fatal(err)
	}
	for what, change := range changes {
		var planted []observation
		if err := json.Unmarshal([]byte(strings.ReplaceAll(string(text), change[0], change[1])), &planted); err != nil {
			t.Fatal(err)
		}
		if compareTraces(s, trace, planted) == nil {
			t.Errorf("a different %s goes unnoticed", what)
		}
	}
}
