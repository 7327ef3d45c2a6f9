package crmtools

import (
	"testing"

	"mainstay/cib"
)

// Registrations that were asked for at once do not undo each other; a later one about the
// same device or level takes the earlier one's place.
func TestRegistrationsAtOnce(t *testing.T) {
	root := cib.Empty()
	for _, e := range []*cib.Elem{
		element("primitive", "id", "a", "class", "stonith", "type", "fence_xvm"),
		element("primitive", "id", "b", "class", "stonith", "type", "fence_xvm"),
		element("fencing-level", "index", "1", "target", "n1", "devices", "a"),
		element("fencing-level", "index", "1", "target", "n2", "devices", "a"),
		element("fencing-level", "index", "1", "target", "n1", "devices", "b"),
		element("removed", "id", "a"),
		element("fencing-level", "index", "1", "target-attribute", "rack", "target-value", "it's", "devices", "b"),
	} {
		var err error
		if root, err = cib.Apply(root, registrationEdits(e)); err != nil {
			t.Fatal(err)
		}
	}
	want := `<registrations><primitive id="b" class="stonith" type="fence_xvm"/><fencing-level index="1" target="n2" devices="a"/>` +
		`<fencing-level index="1" target="n1" devices="b"/><removed id="a"/>` +
		`<fencing-level index="1" target-attribute="rack" target-value="it's" devices="b"/></registrations>`
	if got := string(cib.Registered(root).AppendXML(nil, false)); got != want {
		t.Errorf("the registrations are\n%s, want\n%s", got, want)
	}
}
