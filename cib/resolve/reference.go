package resolve

import (
	"regexp"
	"strings"

	"mainstay/cib"
)

// Tags maps the id of a tag or template to the ids that it stands for.
type Tags map[string][]string

// ReadTags reads the tags of a <configuration>. Templates get an empty entry, to which the
// caller adds the primitives that use them.
func ReadTags(conf *cib.Elem) Tags {
	tags := Tags{}
	for t := range conf.Child("resources").Named("template") {
		tags[t.ID()] = nil
	}
	for t := range conf.Child("tags").Named("tag") {
		tags[t.ID()] = nil
		for ref := range t.Named("obj_ref") {
			tags[t.ID()] = append(tags[t.ID()], ref.ID())
		}
	}
	return tags
}

// Expand replaces a tag or template with its members, recursively. Any other id stands for
// itself. Each tag is expanded once, so cycles are harmless.
func (t Tags) Expand(id string) []string { return t.expand(nil, id, map[string]bool{}) }

func (t Tags) expand(ids []string, id string, seen map[string]bool) []string {
	members, ok := t[id]
	if !ok {
		return append(ids, id)
	}
	if !seen[id] {
		seen[id] = true
		for _, member := range members {
			ids = t.expand(ids, member, seen)
		}
	}
	return ids
}

// Expand lists the ids that the id of a resource, tag or template stands for.
func (c *Config) Expand(id string) []string { return c.tags.Expand(id) }

// Pattern is a compiled rsc-pattern. It applies to top-level resources only.
type Pattern struct {
	re     *regexp.Regexp
	invert bool
}

// CompilePattern compiles a regular expression, which a leading "!" inverts.
func CompilePattern(text string) (Pattern, error) {
	text, invert := strings.CutPrefix(text, "!")
	re, err := regexp.Compile(text)
	return Pattern{re, invert}, err
}

// Match reports whether the pattern selects a resource, and returns the submatches.
func (p Pattern) Match(id string) (submatches []string, ok bool) {
	submatches = p.re.FindStringSubmatch(id)
	return submatches, (submatches != nil) != p.invert
}

// InForce reports whether a constraint is within its <lifetime>.
func InForce(constraint *cib.Elem, f *cib.Facts) bool {
	return cib.RulesHold(constraint.Child("lifetime"), f)
}

// target is a resource to which a location or ticket constraint applies.
type target struct {
	resource   *Resource
	reference  string    // the id by which it was selected
	set        *cib.Elem // the resource_set that names it, or nil
	submatches []string  // of the rsc-pattern that selects it
}

// targets expands the sets, pattern, tag or template of a location or ticket constraint.
func (c *Config) targets(constraint *cib.Elem) []target {
	if !InForce(constraint, c.facts(nil)) {
		return nil
	}
	if constraint.Child("resource_set") != nil {
		var out []target
		for set := range constraint.Named("resource_set") {
			set = Deref(set, c.find)
			for ref := range set.Named("resource_ref") {
				out = append(out, c.targetsByID(ref.ID(), set)...)
			}
		}
		return out
	}
	if text := constraint.Get("rsc-pattern"); text != "" {
		return c.targetsByPattern(text)
	}
	return c.targetsByID(constraint.Get("rsc"), nil)
}

func (c *Config) targetsByID(id string, set *cib.Elem) []target {
	var out []target
	for _, id := range c.Expand(id) {
		r := c.Resource(id)
		for up := r; up != nil; up = up.Parent {
			if kind := up.own.Name(); kind == "clone" || kind == "master" {
				r = up // a clone can only be constrained as a whole
			}
		}
		if r != nil {
			out = append(out, target{resource: r, reference: id, set: set})
		}
	}
	return out
}

func (c *Config) targetsByPattern(text string) []target {
	pattern, err := CompilePattern(text)
	if err != nil {
		return nil // the scheduler reports the constraint and ignores it, too
	}
	var out []target
	for _, r := range c.resources {
		if submatches, ok := pattern.Match(r.ID); ok && r.Parent == nil {
			out = append(out, target{resource: r, reference: r.ID, submatches: submatches})
		}
	}
	return out
}
