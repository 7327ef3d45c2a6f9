// Package resolve interprets a configuration: it applies templates, inheritance, defaults
// and rules to resources, and expands the tags, templates, sets and patterns in constraints.
//
// Most callers query a Config. The scheduler caches results between runs and models clone
// instances, so it calls the functions from which Config is built.
package resolve

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
)

// Config is a CIB interpreted at one point in time. It is not safe for concurrent use.
type Config struct {
	root, conf *cib.Elem
	now        time.Time
	find       func(id string) *cib.Elem
	options    map[string]string
	resources  []*Resource
	byID       map[string]*Resource
	templates  map[string]*cib.Elem
	tags       Tags
	locations  map[*Resource][]Location // built on first use
}

// New interprets a whole <cib>. Date rules are evaluated at now.
func New(root *cib.Elem, now time.Time) *Config {
	conf := root.Child("configuration")
	c := &Config{root: root, conf: conf, now: now, find: cib.Finder(conf), tags: ReadTags(conf),
		byID: map[string]*Resource{}, templates: map[string]*cib.Elem{}}
	c.options = c.facts(nil).Options(conf)
	for t := range conf.Child("resources").Named("template") {
		c.templates[t.ID()] = t
	}
	c.addResources(conf.Child("resources"), nil)
	return c
}

// AsWritten is New for callers without a clock; see cib.LastWritten.
func AsWritten(root *cib.Elem) *Config { return New(root, cib.LastWritten(root)) }

func (c *Config) addResources(container *cib.Elem, parent *Resource) {
	for _, e := range container.Kids() {
		switch e.Name() {
		case "primitive", "group", "clone", "master", "bundle":
			r := &Resource{ID: e.ID(), Parent: parent, config: c, own: e, template: c.templates[e.Get("template")]}
			if r.template != nil {
				c.tags[r.template.ID()] = append(c.tags[r.template.ID()], r.ID)
			}
			c.resources, c.byID[r.ID] = append(c.resources, r), r
			c.addResources(e, r)
		}
	}
}

// Options returns the cluster options. Read them with the keys of package option.
func (c *Config) Options() map[string]string { return c.options }

// Resources lists all resources in document order, each collection before its members.
func (c *Config) Resources() []*Resource { return c.resources }

// HasFenceDevice reports whether any fence device is configured.
func (c *Config) HasFenceDevice() bool {
	return slices.ContainsFunc(c.resources, (*Resource).IsFenceDevice)
}

// Resource finds a resource by its id or that of a clone instance ("db:1"). It returns nil
// if there is none.
func (c *Config) Resource(id string) *Resource {
	if r := c.byID[id]; r != nil {
		return r
	}
	base, _, _ := strings.Cut(id, ":")
	return c.byID[base]
}

// facts returns the context for rules. With nil attributes, no expression on a node holds.
func (c *Config) facts(node map[string]string) *cib.Facts {
	f := &cib.Facts{Now: c.now, Find: c.find}
	if node != nil {
		f.Node = lookupIn(node)
	}
	return f
}

func lookupIn(values map[string]string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		v, ok := values[name]
		return v, ok
	}
}

// Deref follows an element's id-ref, if it has one. It returns nil for a dangling reference.
func Deref(e *cib.Elem, find func(id string) *cib.Elem) *cib.Elem {
	ref := e.Get("id-ref")
	if ref == "" {
		return e
	}
	if target := find(ref); target.Name() == e.Name() {
		return target
	}
	return nil
}
