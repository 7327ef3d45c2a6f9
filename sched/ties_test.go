package sched

import (
	"testing"

	"mainstay/cib"
)

func TestIslandsOfConfiguration(t *testing.T) {
	for _, c := range []struct {
		name, option, resource, constraint string
		tied                               bool // a and b
	}{
		{name: "nothing"},
		{name: "a location for both", constraint: `<rsc_location id="c"><resource_set id="s"><resource_ref id="a"/><resource_ref id="b"/></resource_set></rsc_location>`},
		{name: "an order with another", constraint: `<rsc_order id="c" first="a" then="other"/>`},
		{name: "no capacities", option: `<nvpair id="p" name="placement-strategy" value="default"/>`},
		{name: "apart", constraint: `<rsc_colocation id="c" rsc="a" with-rsc="b" score="-INFINITY"/>`, tied: true},
		{name: "through another", constraint: `<rsc_order id="c" first="a" then="other"/><rsc_order id="d" first="b" then="other"/>`, tied: true},
		{name: "a sibling", constraint: `<rsc_order id="c" first="a" then="sibling"/>`, tied: true},
		{name: "an instance", constraint: `<rsc_order id="c" first="a" then="b:0"/>`, tied: true},
		{name: "template and tag", constraint: `<rsc_order id="c" first="like" then="tagged"/>`, tied: true},
		{name: "a set", constraint: `<rsc_order id="c"><resource_set id="s"><resource_ref id="a"/><resource_ref id="cl"/></resource_set></rsc_order>`, tied: true},
		{name: "capacities", option: `<nvpair id="p" name="placement-strategy" value="balanced"/>`, tied: true},
		{name: "a bundle", resource: `<bundle id="box"/>`, tied: true},
		{name: "a remote node", resource: `<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>`, tied: true},
		{name: "a guest", resource: `<primitive id="vm"><meta_attributes id="m"><nvpair id="n" name="remote-node" value="in"/></meta_attributes></primitive>`, tied: true},
	} {
		conf, err := cib.ParseString(`<configuration><crm_config><cluster_property_set id="o">` + c.option + `</cluster_property_set></crm_config>
			<resources><template id="like"/><primitive id="a" template="like"/><primitive id="other"/>
			<clone id="cl"><group id="g"><primitive id="b"/><primitive id="sibling"/></group></clone>` + c.resource + `</resources>
			<constraints>` + c.constraint + `</constraints><tags><tag id="tagged"><obj_ref id="cl"/></tag></tags></configuration>`)
		if err != nil {
			t.Fatal(err)
		}
		if got := Islands(conf); (got["a"] == got["b"]) != c.tied || got["b"] != got["sibling"] {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
