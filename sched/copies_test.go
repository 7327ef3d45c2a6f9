package sched

import (
	"slices"
	"testing"

	"mainstay/cib"
	"mainstay/sched/report"

	"pgregory.net/rapid"
)

// sameWithCopies compares a plan with one in which each probe is an action of its own, as for a drawing.
func sameWithCopies(t rapid.TB, name string, root *cib.Elem) {
	text := func(o report.Options) string {
		res := Schedule(Input{CIB: root, Now: lawTime, Options: o})
		text := outcome(t, res)
		for _, a := range res.Graph.Actions {
			text += a.Reason + "\n"
		}
		return text
	}
	differs(t, name, text(report.Options{}), text(report.Options{Dot: true}), root)
}

// forgetful is an information base without the records that drop selects.
func forgetful(root *cib.Elem, drop func() bool) *cib.Elem {
	for state := range root.Child("status").Named("node_state") {
		if list := state.Path("lrm", "lrm_resources"); list != nil {
			root = replaced(root, list, list.WithKids(slices.DeleteFunc(slices.Clone(list.Kids()), func(*cib.Elem) bool { return drop() })))
		}
	}
	return root
}

func TestCopiedProbesChangeNoPlan(t *testing.T) {
	all := subjects(t)
	for _, s := range all {
		sameWithCopies(t, s.name, s.root)
		sameWithCopies(t, s.name, forgetful(s.root, func() bool { return true }))
	}
	rapid.Check(t, func(t *rapid.T) {
		s := rapid.SampledFrom(all).Draw(t, "subject")
		sameWithCopies(t, s.name, forgetful(disturbed(t, s.root), func() bool { return rapid.Bool().Draw(t, "forgotten") }))
	})
}
