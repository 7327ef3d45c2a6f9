package catalog

import (
	"fmt"
	"maps"
	"slices"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/resolve"
)

// ValidateStrictly finds new mistakes in parameters that Validate tolerates, because existing
// configuration files must keep loading. Both may report the same missing parameter.
func (c Catalog) ValidateStrictly(before, after *cib.Elem) (problems []cib.Problem) {
	cache, previous := c.newCache(), resolve.AsWritten(before)
	for _, r := range resolve.AsWritten(after).Resources() {
		old, n := previous.Resource(r.ID), agentOf(r.Elem())
		switch {
		case r.Elem().Name() != "primitive" || old != nil && old.Elem().Equal(r.Elem()):
		case n.Class == "systemd" || n.Class == "service" || n.Class == "lsb":
			problems = append(problems, findIgnoredParameters(old, r)...)
		case n.Class == "ocf" || n.Class == "stonith" && old != nil: // fence agents overstate what they require
			problems = append(problems, findMissingParameters(old, r, cache.get(n))...)
		}
	}
	return problems
}

func findIgnoredParameters(old, r *resolve.Resource) (problems []cib.Problem) {
	params := r.Params(nil)
	for _, name := range slices.Sorted(maps.Keys(params)) {
		if mentions(r.Elem(), name) && (old == nil || old.Params(nil)[name] != params[name]) {
			problems = append(problems, cib.Problem{ID: r.ID, Severity: cib.Error,
				Msg: fmt.Sprintf("resource %s: %s takes no parameters, and would ignore %s",
					r.ID, agentOf(r.Elem()), name),
				Remedy: fmt.Sprintf("if it is a meta-attribute, use --meta %s=…", name)})
		}
	}
	return problems
}

// findMissingParameters takes an empty default for none, because most agents declare one for every parameter.
func findMissingParameters(old, r *resolve.Resource, m *agent.Metadata) (problems []cib.Problem) {
	if m == nil {
		return nil
	}
	n := agentOf(r.Elem())
	for _, p := range m.Parameters {
		if !p.Required || p.Default != "" || p.Deprecated || worksWithout(n, p.Name) {
			continue
		}
		if names := listAliases(m, p); !setsAny(r, names) && (old == nil || setsAny(old, names)) {
			problems = append(problems, describeMissing(r.ID, n, p))
		}
	}
	return problems
}

// worksWithout reports whether the cluster supplies a required parameter, or the agent does not need it.
func worksWithout(n agent.Name, name string) bool {
	if n.Class == "stonith" {
		return slices.Contains([]string{"port", "plug", "nodename", "action"}, name)
	}
	return name == map[string]string{"Filesystem": "fstype", "oraasm": "diskgroup"}[n.Type]
}

func listAliases(m *agent.Metadata, p agent.Parameter) (names []string) {
	for _, other := range m.Parameters {
		if other.Name == p.Name || other.Name == p.Obsoletes || other.Obsoletes == p.Name ||
			slices.Contains(other.ReplacedBy, p.Name) {
			names = append(names, other.Name)
		}
	}
	return names
}

func setsAny(r *resolve.Resource, names []string) bool {
	return r != nil && (setsAny(r.Parent, names) || slices.ContainsFunc(names, func(name string) bool {
		return r.Params(nil)[name] != "" || mentions(r.Elem(), name)
	}))
}

// mentions reports whether an element has a value for a parameter, even if a rule restricts it.
func mentions(e *cib.Elem, name string) bool {
	for set := range e.Named("instance_attributes") {
		for pair := range set.Named("nvpair") {
			if pair.Get("name") == name && pair.Get("value") != "" {
				return true
			}
		}
	}
	return false
}
