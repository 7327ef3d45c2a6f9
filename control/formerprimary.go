package control

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/internal/pure/fenceloop"
	"mainstay/internal/pure/primary"
	"mainstay/internal/pure/workload"
)

// BanFormerPrimaries returns the CIB to schedule, in which a former primary cannot be promoted while its
// successor is healthy. It replaces the bans of an earlier call.
//
// A permanent promotion score survives fencing, so a crashed primary can return with the highest one.
// Like Pacemaker, the scheduler would demote the successor and recover the outdated instance in its place.
// Even the announcement of that plan is harmful: PAF starts the crashed server as a second primary.
//
// The ban follows from the CIB alone, so it outlasts a cleanup and a change of DC.
func BanFormerPrimaries(root *cib.Elem) *cib.Elem {
	config, bans := root.Child("configuration"), primary.ListBans(root)
	constraints := config.Child("constraints").Kids()
	if len(bans) == 0 && !slices.ContainsFunc(constraints, primary.IsBan) {
		return root
	}
	constraints = slices.DeleteFunc(slices.Clone(constraints), primary.IsBan)
	return root.Put(config.Put(cib.New("constraints").WithKids(append(constraints, bans...))))
}

// isolateProbe keeps a probe from claiming the role of a healthy primary on another node, in the same way
// as for a held resource. A ban is not enough: PAF's probe takes the successor's score away.
// Other agents are left alone, because a replica may depend on the score that its probe sets.
func isolateProbe(root *cib.Elem, a *graph.Action, now int64) *graph.Action {
	if !isProbe(a) || a.Attr(fenceloop.HeldParameter) != "" {
		return a
	}
	if _, agent := workload.FindType(a.Rsc.Type); !agent.ProbeClaimsRole ||
		!primary.IsElsewhere(root, resolve.AsWritten(root).Resource(primitiveID(a.Rsc.ID)), a.Node, now) {
		return a
	}
	isolated := *a
	isolated.Attrs = append(slices.Clip(a.Attrs), cib.Attr{Name: fenceloop.HeldParameter, Value: "true"})
	slices.SortFunc(isolated.Attrs, func(x, y cib.Attr) int { return strings.Compare(x.Name, y.Name) })
	return &isolated
}
