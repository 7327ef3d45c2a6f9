package view

import (
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/status"
)

// chosen are the resources that a display is limited to; nil is no limit.
type chosen struct {
	ids   map[string]bool
	parts map[*status.Resource]bool // chosen, or inside of one that is
	holds map[*status.Resource]bool // with a chosen part
	base  map[string]bool           // configured ids of the primitives, as histories name them
}

// tagged has the ids that a tag stands for; any other id stands for itself.
func tagged(root *cib.Elem, tag string) map[string]bool {
	out := map[string]bool{}
	for _, id := range resolve.ReadTags(root.Child("configuration")).Expand(tag) {
		out[id] = true
	}
	return out
}

// choose works out what a name of a resource, an instance or a tag stands for.
func choose(f *Frame, id string) *chosen {
	c := &chosen{ids: tagged(f.CIB, id), parts: map[*status.Resource]bool{}, holds: map[*status.Resource]bool{}, base: map[string]bool{}}
	c.ids[id] = true
	for _, r := range f.Cluster.Resources {
		c.visit(r, r.ID, false)
	}
	return c
}

// visit notes a resource and what is below it; name is what the instance is called.
func (c *chosen) visit(r *status.Resource, name string, inside bool) bool {
	first := r.Kind == status.Group || strings.HasSuffix(r.ID, ":0") // of unique instances the name without a number is the first's
	in := inside || r.Kind != status.Replica && (c.ids[r.ID] || c.ids[name] || first && c.ids[r.BaseID])
	some := in
	for i, k := range r.Children {
		name := k.ID
		if r.Kind == status.Clone || k.Part == status.PartInner {
			number := i
			if r.Kind == status.Replica {
				number = replicaNumber(r)
			}
			name = k.BaseID + ":" + itoa(number)
		} else if _, number, cloned := strings.Cut(r.ID, ":"); cloned {
			name = k.BaseID + ":" + number
		}
		some = c.visit(k, name, in) || some
	}
	c.parts[r], c.holds[r] = in, some
	cloned := r.Kind == status.Group && strings.Contains(r.ID, ":")
	if some && (len(r.Children) == 0 || r.Kind == status.Bundle || cloned) { // of a bundle, and of a cloned group, all is told or nothing
		walk([]*status.Resource{r}, func(k *status.Resource) { c.base[k.BaseID] = true })
	}
	return some
}

// replicaNumber is the number at the end of a replica's id.
func replicaNumber(r *status.Resource) int {
	n := 0
	for _, d := range r.ID[len(r.BaseID)+1:] {
		n = 10*n + int(d-'0')
	}
	return n
}

// whole tells whether a resource is shown with all that is in it.
func (s *screen) whole(r *status.Resource) bool { return s.only == nil || s.only.parts[r] }

// picked tells whether anything of a resource is shown.
func (s *screen) picked(r *status.Resource) bool { return s.only == nil || s.only.holds[r] }

// told tells whether the history of a resource is shown.
func (s *screen) told(id string) bool {
	id, _, _ = strings.Cut(id, ":")
	return s.only == nil || s.only.base[id]
}

// shows tells whether a node is shown.
func (s *screen) shows(node string) bool { return s.onNodes == nil || s.onNodes[node] }

// nodesOf are the nodes that a name of one, or of a tag with their ids, stands for.
func nodesOf(f *Frame, name string) map[string]bool {
	out := map[string]bool{}
	ids := tagged(f.CIB, name)
	for _, n := range f.Cluster.Nodes {
		if n.Name == name || ids[n.ID] {
			out[n.Name] = true
		}
	}
	return out
}
