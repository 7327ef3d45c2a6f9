package cib

import (
	"strconv"
	"strings"
)

// NodeMaker is the resource that makes a node which is no member: the connection to a
// remote node, which has the node's name, the machine that is a guest node (remote-node),
// or the bundle whose replica it is. It is nil if there is none.
func NodeMaker(resources *Elem, node string) *Elem {
	maker := resources.ChildID("primitive", node) // as most are, of which there may be a thousand
	if maker != nil {
		return maker
	}
	resources.Walk(func(e *Elem) bool {
		if e.ID() == node || isGuest(e, node) || e.Name() == "bundle" && hasReplica(e, node) {
			maker = e
		}
		return maker == nil
	})
	return maker
}

// isGuest tells whether a resource says of itself that it is a guest node.
func isGuest(rsc *Elem, node string) bool {
	for set := range rsc.Named("meta_attributes") {
		for nv := range set.Named("nvpair") {
			if nv.Get("name") == "remote-node" && nv.Get("value") == node {
				return true
			}
		}
	}
	return false
}

// hasReplica tells whether a node is one of a bundle's replicas, which are BUNDLE-0,
// BUNDLE-1 and so on.
func hasReplica(bundle *Elem, node string) bool {
	number, ok := strings.CutPrefix(node, bundle.ID()+"-")
	n, err := strconv.Atoi(number)
	if !ok || err != nil || n < 0 || number != strconv.Itoa(n) || bundle.Child("primitive") == nil {
		return false
	}
	for _, count := range []string{"replicas", "promoted-max", "masters"} {
		for _, engine := range bundle.Kids() {
			if v, err := strconv.Atoi(engine.Get(count)); err == nil && v >= 0 {
				return n < max(1, v)
			}
		}
	}
	return n == 0
}
