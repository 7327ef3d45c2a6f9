package cib

import "testing"

func TestNodeMaker(t *testing.T) {
	resources, err := Parse([]byte(`<resources><primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
<group id="g"><primitive id="vm"><meta_attributes id="m"><nvpair id="m-r" name="remote-node" value="guest"/></meta_attributes></primitive></group>
<bundle id="box"><podman image="x" replicas="2"/><primitive id="db"/></bundle><bundle id="bare"><podman image="x" replicas="2"/></bundle></resources>`))
	if err != nil {
		t.Fatal(err)
	}
	for node, want := range map[string]string{"far": "far", "guest": "vm", "box-0": "box", "box-1": "box", "box-2": "", "box-x": "", "box--1": "", "box-01": "", "bare-0": "", "n1": ""} { //order: cases of their own
		if got := NodeMaker(resources, node).ID(); got != want {
			t.Errorf("%s is made by %q, want %q", node, got, want)
		}
	}
}
