package engine

import (
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

// A cleanup of a group, a clone or a bundle is one of what is in it: its failures are forgotten.
func TestCleanupOfWhatHoldsOthers(t *testing.T) {
	const dummy = ` class="ocf" provider="sim" type="Dummy"/>`
	for id, c := range map[string]struct{ xml, fails string }{ //order: cases of their own
		"g":   {`<group id="g"><primitive id="a"` + dummy + `<primitive id="b"` + dummy + `</group>`, "b"},
		"c":   {`<clone id="c"><group id="g"><primitive id="a"` + dummy + `</group></clone>`, "a"},
		"vm":  {`<primitive id="vm" class="ocf" provider="sim" type="Dummy"><meta_attributes id="m"><nvpair id="r" name="remote-node" value="g1"/></meta_attributes></primitive>`, "g1"},
		"box": {`<bundle id="box"><podman image="x"/></bundle>`, "box-podman-0"},
	} {
		r := newRig(t)
		e, err := cib.Parse([]byte(c.xml))
		if err != nil {
			t.Fatal(err)
		}
		r.step(1, Request{ID: 1, Body: ops.Edit{Edits: []cib.Edit{{Op: cib.OpCreate, Scope: "resources", Elem: e}}}})
		r.run(3 * time.Second)
		const count = "last-failure-"
		r.step(1, Request{ID: 2, Body: ops.SetAttribute{Node: "n2", Name: count + c.fails + "#monitor_10000", Value: "1", Sync: true}})
		r.run(time.Second)
		r.step(3, Request{ID: 3, Body: ops.Cleanup{Resource: id}})
		r.run(time.Second)
		if v, there := r.nodes[1].e.facts().Attribute("n2", count+c.fails+"#monitor_10000"); there {
			t.Errorf("%s: %s still has failed (%s)", id, c.fails, v)
		}
	}
}

func TestCleanupOfBundleSparesSimilarNames(t *testing.T) {
	r := newRig(t)
	others := []string{"web-db", "web-1", "web-ip-10.0.0.9", "web-2-podman-0"}
	var edits []cib.Edit
	for _, xml := range []string{`<bundle id="web"><podman image="x"/></bundle>`, `<bundle id="web-2"><podman image="x"/></bundle>`,
		`<primitive id="web-db" class="ocf" provider="sim" type="Dummy"/>`, `<primitive id="web-1" class="ocf" provider="sim" type="Dummy"/>`,
		`<primitive id="web-ip-10.0.0.9" class="ocf" provider="sim" type="Dummy"/>`} {
		e, err := cib.Parse([]byte(xml))
		if err != nil {
			t.Fatal(err)
		}
		edits = append(edits, cib.Edit{Op: cib.OpCreate, Scope: "resources", Elem: e})
	}
	r.step(1, Request{ID: 1, Body: ops.Edit{Edits: edits}})
	r.run(3 * time.Second)
	failure := func(id string) string { return "last-failure-" + id + "#monitor_10000" }
	for i, id := range append(others, "web-podman-0") {
		r.step(1, Request{ID: uint64(2 + i), Body: ops.SetAttribute{Node: "n2", Name: failure(id), Value: "1", Sync: true}})
	}
	r.run(time.Second)
	r.step(3, Request{ID: 1, Body: ops.Cleanup{Resource: "web"}})
	r.run(time.Second)
	for _, id := range append(others, "web-podman-0") {
		if _, kept := r.nodes[1].e.facts().Attribute("n2", failure(id)); kept != (id != "web-podman-0") {
			t.Errorf("failure of %s kept: %v", id, kept)
		}
	}
}
