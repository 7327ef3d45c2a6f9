package procedure

import (
	"testing"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
	"mainstay/ops"
)

// Package ownership must recognize all that a procedure writes, including its standby.
func TestNoEarlierConfigurationDisturbsAProcedure(t *testing.T) {
	for _, request := range []ops.StartProcedure{upgrade, drill} {
		m := newModel(t, "")
		saved := []*cib.Elem{m.root}
		m.start(request)
		m.finish(func(round int, _ *Record) {
			for _, old := range saved {
				after, _ := ownership.Import(m.root, old, ownership.ScopeState)
				for _, d := range ownership.Compare(m.root, after) {
					t.Fatalf("%s, round %d: %s changes", request.Kind, round, d.Key)
				}
			}
			if cib.ConfigDiffers(saved[len(saved)-1], m.root) {
				saved = append(saved, m.root)
			}
		})
	}
}
