package evidence

import (
	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// HistoryIDs lists the IDs under which the history of a resource and its members is kept.
func HistoryIDs(config *resolve.Config, rsc string) []string {
	var out []string
	for _, r := range config.Resources() {
		if !isWithin(r, rsc) {
			continue
		}
		out = append(out, r.Implied()...)
		if r.Elem().Name() == "primitive" {
			out = append(out, r.ID)
		}
		if guest := option.RemoteNode.Get(config.OwnMeta(r.Elem())); guest != "" { // its connection has this ID
			out = append(out, guest)
		}
	}
	if out == nil {
		return []string{rsc} // all resources, or one that is no longer configured
	}
	return out
}

// isWithin reports whether a resource, or a collection that contains it, has an ID.
func isWithin(r *resolve.Resource, id string) bool {
	return r != nil && (r.ID == id || isWithin(r.Parent, id))
}
