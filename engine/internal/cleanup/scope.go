package cleanup

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/engine/internal/message"
	"mainstay/internal/pure/evidence"
)

// listNodeResources lists the connections to remote nodes, and the machines and containers of guests.
func listNodeResources(root *cib.Elem, config *resolve.Config) []string {
	var out []string
	for ns := range root.Child("status").Named("node_state") {
		if ns.Get("remote_node") != "true" {
			continue
		}
		out = append(out, ns.Get("uname"))
		if maker := cib.NodeMaker(root.Path("configuration", "resources"), ns.Get("uname")); maker != nil && !slices.Contains(out, maker.ID()) {
			out = append(append(out, maker.ID()), config.Resource(maker.ID()).Implied()...)
		}
	}
	return out
}

// listAllHistoryIDs lists the resources for which any node may have a history or a fail count.
func listAllHistoryIDs(root *cib.Elem) []string {
	var out []string
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if e.Name() == "primitive" {
			out = append(out, e.ID())
		}
		return true
	})
	for ns := range root.Child("status").Named("node_state") {
		for r := range ns.Path("lrm", "lrm_resources").Named("lrm_resource") {
			out = append(out, r.ID())
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// listAffected lists the entries of a node's history that a cleanup deletes.
func listAffected(c message.Cleanup, history *cib.Elem) []string {
	var out []string
	for r := range history.Child("lrm_resources").Named("lrm_resource") {
		if c.Rsc != "" && r.ID() != c.Rsc && !strings.HasPrefix(r.ID(), c.Rsc+":") {
			continue
		}
		if c.FailuresOnly && !c.Failure.In(r) {
			continue
		}
		out = append(out, r.ID())
	}
	return out
}

// affectsActive reports whether a cleanup covers a resource that may be active according to a <node_state>.
func affectsActive(c message.Cleanup, state *cib.Elem) bool {
	return slices.ContainsFunc(listAffected(c, state.Child("lrm")), func(id string) bool {
		return evidence.MayBeActive(state.Path("lrm", "lrm_resources").ChildID("lrm_resource", id))
	})
}

// primitives caches the IDs of the configured primitives, because a request can consist of one
// message for each.
type primitives struct {
	resources *cib.Elem
	ids       map[string]bool
}

// lookup returns a function that reports whether an entry of a history belongs to a configured resource.
func (p *primitives) lookup(root *cib.Elem) func(id string) bool {
	if resources := root.Path("configuration", "resources"); resources != p.resources {
		p.resources, p.ids = resources, map[string]bool{}
		for _, r := range resolve.AsWritten(root).Resources() {
			p.ids[r.ID] = r.Elem().Name() == "primitive"
			for _, id := range r.Implied() {
				p.ids[id] = true
			}
		}
	}
	return func(id string) bool {
		base, _, _ := strings.Cut(id, ":")
		return p.ids[id] || p.ids[base]
	}
}
