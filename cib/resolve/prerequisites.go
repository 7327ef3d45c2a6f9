package resolve

import (
	"slices"

	"mainstay/cib"
)

// Prerequisites returns a function that lists the primitives and bundles on which a resource
// depends directly: through its group, a mandatory order or a mandatory colocation.
func (c *Config) Prerequisites() func(id string) []*Resource {
	return c.findFirst(func(rel *relation) bool { return rel.ordered || rel.score >= cib.Infinity })
}

// Companions is Prerequisites for those that must also run on the same node.
func (c *Config) Companions() func(id string) []*Resource {
	return c.findFirst(func(rel *relation) bool { return rel.score >= cib.Infinity })
}

// Predecessors is Prerequisites for those that are ordered before the resource.
func (c *Config) Predecessors() func(id string) []*Resource {
	return c.findFirst(func(rel *relation) bool { return rel.ordered })
}

// findFirst returns a function that lists what a resource depends on through relations of one kind.
func (c *Config) findFirst(isKind func(*relation) bool) func(id string) []*Resource {
	x := c.relations()
	return func(id string) (out []*Resource) {
		for _, r := range x.primitives[id] {
			for _, rel := range x.of[r] {
				if isKind(rel) && slices.Contains(rel.then, r) {
					out = append(out, rel.first...)
				}
			}
		}
		return out
	}
}
