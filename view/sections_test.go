package view

import (
	"slices"
	"testing"

	"mainstay/cib"
)

func TestEveryPingHasItsExpectedValue(t *testing.T) {
	root, err := cib.Parse([]byte(`<cib><configuration><resources>
<primitive id="a" type="ping"><instance_attributes id="ai"><nvpair id="ah" name="host_list" value="x y"/></instance_attributes></primitive>
<primitive id="b" type="ping"><instance_attributes id="bi"><nvpair id="bh" name="host_list" value="z"/><nvpair id="bn" name="name" value="storage"/></instance_attributes></primitive>
</resources></configuration></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := askers(root), []asker{{"a", "pingd", "2"}, {"b", "storage", "1"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
