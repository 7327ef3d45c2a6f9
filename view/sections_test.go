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

// Commands leave the results of operations with the node unless NeedsHistory asks for them.
func TestDisplayWithoutHistory(t *testing.T) {
	whole, slim := rich(t), rich(t)
	slim.CIB = cib.WithoutHistory(whole.CIB)
	for _, operations := range []bool{false, true} {
		o := Options{Sections: with(Failcounts, Attributes, Bans, Tickets), Inactive: true, Detail: true, Timing: true}
		o.Sections[Operations] = operations
		all := func(f *Frame) string { return Text(f, o) + XML(f, o, Reply{}) + HTML(f, o, Page{}) + JSON(f) }
		if differs := all(whole) != all(slim); differs != o.NeedsHistory() {
			t.Errorf("with operations %v, the history changes the display: %v", operations, differs)
		}
	}
}
