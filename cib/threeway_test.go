package cib

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestMergeChanges(t *testing.T) {
	doc := func(resources string) *Elem {
		root, err := Parse([]byte("<cib><configuration><resources>" + resources + "</resources></configuration><status/></cib>"))
		if err != nil {
			t.Fatal(err)
		}
		return root
	}
	for _, c := range []struct{ name, base, changed, now, want, conflicts string }{
		{"both added", `<a id="1"/>`, `<a id="1"/><a id="2"/>`, `<a id="1"/><a id="3"/>`, `<a id="1"/><a id="2"/><a id="3"/>`, ""},
		{"each changed another thing", `<a id="1"/><a id="2"/>`, `<a id="1" x="1"/><a id="2"/>`, `<a id="1"/><a id="2" y="2"/>`, `<a id="1" x="1"/><a id="2" y="2"/>`, ""},
		{"another attribute of the same", `<a id="1" x="0" y="0"/>`, `<a id="1" x="1"/>`, `<a id="1" x="0" y="0" z="3"/>`, `<a id="1" x="1" z="3"/>`, ""},
		{"reordered and extended", `<a id="1"/><a id="2"/>`, `<a id="2"/><a id="1"/>`, `<a id="1"/><a id="2"/><a id="3"/>`, `<a id="2"/><a id="1"/><a id="3"/>`, ""},
		{"the same change", `<a id="1"/>`, `<a id="1" x="1"/>`, `<a id="1" x="1"/>`, `<a id="1" x="1"/>`, ""},
		{"removed there", `<a id="1"/><a id="2"/>`, `<a id="2"/>`, `<a id="1"/><a id="2"/><a id="3"/>`, `<a id="2"/><a id="3"/>`, ""},
		{"the same attribute", `<a id="1"/>`, `<a id="1" x="1"/>`, `<a id="1" x="2"/>`, `<a id="1" x="2"/>`, `x is "1" in your change, but "2" in the cluster (in <a id="1">)`},
		{"removed there, changed here", `<a id="1"/>`, ``, `<a id="1" x="2"/>`, `<a id="1" x="2"/>`, `<a id="1"> was removed by your change, but modified in the cluster`},
		{"changed there, removed here", `<a id="1"/>`, `<a id="1" x="2"/>`, ``, ``, `<a id="1"> was modified by your change, but removed from the cluster`},
	} {
		got, conflicts := MergeChanges(doc(c.base), doc(c.changed), doc(c.now))
		if want := doc(c.want); !got.Equal(want) {
			t.Errorf("%s: %s\nwant %s", c.name, got, want)
		}
		if s := strings.Join(conflicts, "\n"); s != c.conflicts {
			t.Errorf("%s: conflicts %q", c.name, s)
		}
	}
}

// If only one side changed anything, the merge is that side, whatever it is.
func TestMergeOfOneSide(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		wrap := func(name string) *Elem {
			return New("cib").Append(New("configuration").Append(genTree(t, "a", name, 3)))
		}
		base, other := wrap("x"), wrap("x")
		if got, conflicts := MergeChanges(base, base, other); !got.Equal(other) || conflicts != nil {
			t.Fatalf("only here: %s, %q", got, conflicts)
		}
		if got, conflicts := MergeChanges(base, other, base); !got.Equal(other) || conflicts != nil {
			t.Fatalf("only there: %s, %q", got, conflicts)
		}
	})
}
