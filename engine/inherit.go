package engine

import (
	"strings"

	"mainstay/cib"
	"mainstay/lrm"
	"mainstay/replica"
)

// inherit takes what the members knew of this node under the daemon before, as far as this one has
// not looked for itself. It warns of resources that the configuration no longer has, if that daemon
// left no note of them: the first release made none. Even one that was last seen stopped may have
// been started by an order whose result nobody heard.
func (e *Engine) inherit(before *cib.Elem) {
	if before == nil {
		return
	}
	own := e.lrm.History().Child("lrm_resources")
	var ran []string
	for history := range before.Named("lrm_resource") {
		id, did := history.ID(), "may have been running"
		if own.ChildID("lrm_resource", id) != nil {
			continue
		}
		if replica.Holds(history) {
			ran, did = append(ran, id), "was still running"
		}
		if removed(e.replica.Root(), id) && !e.connected[id] && history.Get("class") != "stonith" {
			e.eventAt(Warning, "abandoned", id+" was removed from the configuration but "+did+" when the daemon restarted: "+
				"stop the resource manually, or add it to the configuration again", "resource", id)
		}
	}
	if len(ran) > 0 {
		e.lrmIn(lrm.Ran{Rscs: ran})
	}
}

// removed tells whether the configuration has no resource for a history. Instances and the parts of
// a bundle are named after theirs, and a guest's connection by its machine's remote-node.
func removed(root *cib.Elem, id string) bool {
	return root.Path("configuration", "resources").Walk(func(r *cib.Elem) bool {
		guest := r.Get("name") == "remote-node" && r.Get("value") == id
		return !guest && r.ID() != id && !strings.HasPrefix(id, r.ID()+":") && (r.Name() != "bundle" || !strings.HasPrefix(id, r.ID()+"-"))
	})
}
