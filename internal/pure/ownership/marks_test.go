package ownership

import (
	"fmt"
	"testing"

	"mainstay/cib"
)

func TestOnlyOldUnusedMarksExpire(t *testing.T) {
	root := cib.Empty()
	apply := func(edits ...cib.Edit) {
		var err error
		if root, err = cib.Apply(root, edits); err != nil {
			t.Fatal(err)
		}
	}
	createAsAgent := func(id string) {
		before := root
		apply(cib.Edit{Op: cib.OpCreate, Scope: "constraints", Elem: cib.New("rsc_location").With("id", id)})
		apply(learn(before, root)...)
	}
	createAsAgent("first")
	for i := range maxUnusedMarks + 1 {
		apply(setMark(Key{Section: "constraints", Name: fmt.Sprint("deleted-", i)}, agent))
	}
	createAsAgent("last")
	for name, want := range map[string]bool{"first": true, "deleted-0": false, "deleted-1": true, "last": true} {
		if got := len(Unmark(root, name)) > 0; got != want {
			t.Errorf("%s is marked: %t, want %t", name, got, want)
		}
	}
}
