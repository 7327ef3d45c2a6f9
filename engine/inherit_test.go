package engine

import (
	"testing"

	"mainstay/cib"
)

func TestRemoved(t *testing.T) {
	root, err := cib.ParseString(`<cib><configuration><resources><bundle id="web"/>
		<primitive id="vm"><meta_attributes id="m"><nvpair id="n" name="remote-node" value="guest"/></meta_attributes></primitive>
		</resources></configuration></cib>`)
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]bool{"vm": false, "vm:1": false, "web-podman-0": false, "guest": false, "db": true} {
		if got := removed(root, id); got != want {
			t.Errorf("%s: removed is %t", id, got)
		}
	}
}
