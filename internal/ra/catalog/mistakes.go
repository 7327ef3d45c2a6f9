package catalog

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
)

const (
	// requiredOperations need not be in the metadata. The cluster itself provides them for fence devices.
	requiredOperations = "start stop monitor meta-data validate-all"
	// optionalOperations are assumed to exist if an agent has no metadata.
	optionalOperations = "promote demote notify migrate_to migrate_from reload reload-agent status restart force-reload"
	// operationAttributes become parameters of the operation if they are misspelt in crm syntax.
	operationAttributes = "interval timeout on-fail role enabled start-delay interval-origin record-pending"
)

// metadataCache runs each agent at most once.
type metadataCache struct {
	catalog Catalog
	known   map[agent.Name]*agent.Metadata
}

func (c Catalog) newCache() metadataCache { return metadataCache{c, map[agent.Name]*agent.Metadata{}} }

func (c metadataCache) get(n agent.Name) *agent.Metadata {
	if _, done := c.known[n]; !done {
		c.known[n] = c.catalog.Metadata(n)
	}
	return c.known[n]
}

// FindMistakes returns the part of Validate's result that concerns operations and parameter
// values. These are only warnings, because metadata can be incomplete.
func (c Catalog) FindMistakes(before, after *cib.Elem) []cib.Problem {
	return findMistakes(before, after, c.newCache())
}

func findMistakes(before, after *cib.Elem, cache metadataCache) []cib.Problem {
	var out []cib.Problem
	old, current := indexDefinitions(before), indexDefinitions(after)
	after.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if was := old[e.ID()]; current[e.ID()] != e || was != nil && was.Equal(e) {
			return true
		}
		r := review{resource: e, agent: agentOf(e)}
		if template := current[e.Get("template")]; template != nil {
			r.agent = agentOf(template)
		}
		if e.Child("operations") != nil || e.Child("instance_attributes") != nil {
			r.metadata = cache.get(r.agent)
		}
		for op := range e.Child("operations").Named("op") {
			r.checkOperation(op)
			r.checkOperationAttributes(op)
		}
		for set := range e.Named("instance_attributes") {
			r.checkParameters(set)
		}
		out = append(out, r.problems...)
		return true
	})
	return out
}

// indexDefinitions returns the primitives and templates by ID.
func indexDefinitions(root *cib.Elem) map[string]*cib.Elem {
	index := map[string]*cib.Elem{}
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if e.Name() == "primitive" || e.Name() == "template" {
			index[e.ID()] = e
		}
		return true
	})
	return index
}

// review collects the warnings about one primitive or template.
type review struct {
	resource *cib.Elem
	agent    agent.Name
	metadata *agent.Metadata // nil if the agent is not installed or has none
	problems []cib.Problem
}

func (r *review) warn(about *cib.Elem, remedy, format string, args ...any) {
	r.problems = append(r.problems, cib.Problem{ID: about.ID(), Severity: cib.Warning, Remedy: remedy,
		Msg: "resource " + r.resource.ID() + ": " + fmt.Sprintf(format, args...)})
}

func (r *review) checkOperation(op *cib.Elem) {
	name, known := op.Get("name"), strings.Fields(requiredOperations)
	described := r.metadata != nil && len(r.metadata.Actions) > 0
	if described {
		for _, a := range r.metadata.Actions {
			known = append(known, a.Name)
		}
	} else {
		known = append(known, strings.Fields(optionalOperations)...)
	}
	if name == "" || slices.Contains(known, name) {
		return
	}
	if !described && (r.agent.Class == "ocf" || r.agent.Class == "stonith") && closeTo(name, known) == "" {
		return // the agent may have operations of its own
	}
	slices.Sort(known)
	remedy := "remove it, or use one of " + strings.Join(slices.Compact(slices.Clone(known)), ", ")
	if near := cib.Nearest(name, known); near != "" && !slices.Contains(strings.Fields(optionalOperations), name) {
		remedy = "did you mean " + near + "?"
	}
	r.warn(op, remedy, "agent %s does not advertise the operation %s", r.agent, name)
}

func (r *review) checkOperationAttributes(op *cib.Elem) {
	for set := range op.Named("instance_attributes") {
		for pair := range set.Named("nvpair") {
			name := pair.Get("name")
			near := closeTo(name, strings.Fields(operationAttributes))
			if near != "" && near != name && (r.metadata == nil || r.metadata.Parameter(name) == nil) {
				r.warn(pair, "did you mean "+near+"?", "operation %s has an unknown attribute %s", op.Get("name"), name)
			}
		}
	}
}
