package replica

import (
	"strings"
	"testing"
)

func TestViewUsesItsOldestVersion(t *testing.T) {
	w := newWorld(t, 3)
	w.nodes[3].r.cfg.Features = 3
	w.view(true, 1, 2, 3)
	if c := w.nodes[1].r.Capabilities(); c.Version != 3 || c.Mandates {
		t.Errorf("with the old member: %+v", c)
	}
	w.view(true, 1, 2)
	if c := w.nodes[1].r.Capabilities(); c.Version != Features || !c.Mandates {
		t.Errorf("without it: %+v", c)
	}
}

func TestUnsupportedVersionIsReported(t *testing.T) {
	r := newWorld(t, 1).nodes[1].r
	out := r.Step(0, HeadFrom{From: 2, Head: Head{Features: 2}})
	if len(out) != 1 || !strings.Contains(out[0].(Note).Text, "oldest supported version is 3") {
		t.Errorf("got %+v", out)
	}
}
