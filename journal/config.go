package journal

import (
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// Config is the cluster's configuration as it applies to one node.
type Config struct {
	CIB  *cib.Elem
	Node string
	Now  time.Time
}

// parameters returns a function that looks up the parameters of a resource on the node.
func (c Config) parameters() func(rsc string) ([]cib.Attr, bool) {
	config, attributes := resolve.New(c.CIB, c.Now), map[string]string{"#uname": c.Node}
	for n := range c.CIB.Path("configuration", "nodes").Named("node") {
		if n.Get("uname") == c.Node {
			attributes = config.NodeAttributes(n)
		}
	}
	return func(rsc string) (params []cib.Attr, ok bool) {
		r := config.Resource(rsc)
		if r == nil {
			return nil, false
		}
		values := r.Params(attributes)
		for _, name := range slices.Sorted(maps.Keys(values)) {
			params = append(params, cib.Attr{Name: name, Value: values[name]})
		}
		return params, true
	}
}

// unprobed returns a function that reports whether probes of a resource are turned off on any node.
func (c Config) unprobed() func(rsc string) bool {
	config := resolve.New(c.CIB, c.Now)
	all := !option.EnableStartupProbes.Get(config.Options())
	never := func(l resolve.Location) bool {
		return strings.EqualFold(l.Constraint.Get("resource-discovery"), "never")
	}
	return func(rsc string) bool {
		for r := config.Resource(rsc); r != nil; r = r.Parent {
			if all || slices.ContainsFunc(r.Locations(), never) {
				return true
			}
		}
		return false
	}
}
