package sched_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"mainstay/cib"
	"mainstay/sched"
	"mainstay/status"
)

// cutOff is the information base as a node sees it that has lost all others, and quorum.
func cutOff(root *cib.Elem, node string) *cib.Elem {
	states := root.Child("status")
	for s := range states.Named("node_state") {
		if s.Get("uname") != node && s.Get("remote_node") == "" {
			states = states.Put(s.With("in_ccm", "false").With("crmd", "offline").With("join", "down").With("expected", "member"))
		}
	}
	return root.Put(states).With("have-quorum", "0")
}

func activeOn(list []*status.Resource, node string) (ids []string) {
	for _, r := range list {
		ids = append(ids, activeOn(r.Children, node)...)
		for _, p := range r.Places {
			if p.Node == node && r.Kind == status.Primitive {
				ids = append(ids, r.ID)
			}
		}
	}
	return ids
}

// dependents are kinds of a resource d that runs on other nodes than a.
var dependents = []string{
	"rsc d",
	"rsc x\nrsc y\ngroup d x y",
	"rsc x\nclone d x",
	"rsc x\nclone d x globally-unique=true notify=true",
	"rsc x\nrsc y\ngroup g x y\nclone d g interleave=true",
	"rsc x\nclone d x promotable=true notify=true\nraw constraints <rsc_location id=\"best\" rsc=\"d\" role=\"Promoted\" node=\"b\" score=\"10\"/>",
	"rsc x\nbundle d x 10.0.0.1 replicas=2",
	"rsc far ocf:pacemaker:remote\nlocation held far a -INFINITY\nrsc d\nlocation there d far 100",
	"rsc far ocf:pacemaker:remote\nlocation held far b 100\nrsc x\nclone d x",
	"rsc vm remote-node=guest\nlocation held vm b 100\nrsc d\nlocation there d guest 100",
}

// A node without quorum stops everything, whatever depends on it on the nodes that it has lost.
func TestMinorityStopsEverything(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := "rsc switch stonith:fence_dummy\n"
		for line := range strings.Lines(world(t)) {
			if !strings.HasPrefix(line, "option") {
				text += line
			}
		}
		text += rapid.SampledFrom(dependents).Draw(t, "dependent") + "\nlocation away d a -INFINITY\norder after r0 d\n"
		if strings.Contains(text, "r0x promotable") {
			text += "order role r0 d first-action=promote then-action=start\n"
		}
		in, _ := settle(sched.Input{CIB: sched.Tell(text), Now: sched.LawInput(nil).Now}, rounds)
		in.CIB = cutOff(in.CIB, "a")
		_, res := settle(in, rounds)
		if left := activeOn(res.Status.Resources, "a"); len(left) > 0 {
			t.Fatalf("a still runs %v\n%s\n%s", left, text, sched.PlanText(res))
		}
	})
}
