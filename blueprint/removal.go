package blueprint

import (
	"slices"
	"strings"

	"mainstay/cib"
)

// Retain records the services that the description no longer lists, but whose resources are still
// in the CIB. They keep their ports and their constraint until they are removed.
func (c *Cloud) Retain(root *cib.Elem) {
	// Only this constraint tells a generated resource from an operator's own with the same ID.
	generated := map[string]bool{}
	collect := func(e *cib.Elem) bool {
		if e.Name() == "resource_ref" || e.Name() == "primitive" {
			generated[e.ID()] = true
		}
		return true
	}
	c.topology().findGenerated(root).Walk(collect)
	c.Retained, c.retainedResources = nil, nil
	for _, p := range services() {
		ids := slices.DeleteFunc(c.resources(p.agents()), func(id string) bool { return !generated[id] })
		if !c.Has(p.name) && len(ids) > 0 {
			c.Retained = append(c.Retained, p.name)
			c.unlisted = append(c.unlisted, p.name)
			c.retainedResources = append(c.retainedResources, ids...)
		}
	}
}

// RetainedResources lists the resources of the retained services.
func (c *Cloud) RetainedResources() []string { return c.retainedResources }

// RetainedConstraints lists the constraints that were generated for the retained services alone.
func (c *Cloud) RetainedConstraints() []string {
	w := &writer{c: c}
	for _, name := range c.Retained {
		c.topology().writeServiceConstraints(w, findService(name))
	}
	var ids []string
	for line := range strings.Lines(w.String()) {
		ids = append(ids, strings.Fields(line)[1])
	}
	return ids
}

// ConfineRetained adds the retained resources to the constraint that keeps the generated resources
// of part on the controllers.
func (c *Cloud) ConfineRetained(part *cib.Elem) *cib.Elem {
	return c.topology().confine(part, c.retainedResources)
}
