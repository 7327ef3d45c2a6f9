// Package twin compares the configurations of clusters at different places that share
// tickets, and copies parts of one to the other. Everything that belongs to a place is left alone: its
// nodes and what is said of them, its fence devices, its addresses.
package twin

import (
	"net/netip"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
)

// Common is the part of a configuration that sites should have in common; own tells, by id,
// what was left out.
func Common(root *cib.Elem) (common *cib.Elem, own []string) {
	conf := root.Child("configuration").Drop(func(e *cib.Elem) bool {
		return e.Name() == "nodes" || e.Name() == "fencing-topology"
	})
	devices := map[string]bool{}
	for _, r := range conf.Child("resources").Kids() {
		r.Walk(func(e *cib.Elem) bool {
			if e.Name() == "primitive" && e.Get("class") == "stonith" {
				devices[e.ID()], devices[r.ID()] = true, true
			}
			return true
		})
	}
	keep := func(section string, mine func(*cib.Elem) bool) {
		s := conf.Child(section)
		if s == nil {
			return
		}
		var kids []*cib.Elem
		for _, k := range s.Kids() {
			if mine(k) {
				own = append(own, k.ID())
			} else {
				kids = append(kids, k)
			}
		}
		conf = conf.Put(s.WithKids(kids))
	}
	keep("resources", func(e *cib.Elem) bool { return devices[e.ID()] })
	keep("constraints", func(e *cib.Elem) bool {
		return aboutNodes(e) || slices.ContainsFunc(mentioned(e), func(id string) bool { return devices[id] })
	})
	conf = conf.Put(shared(conf.Child("crm_config")))
	return cib.New("cib").WithAttrs(root.Attrs()).Append(conf, cib.New("status")), own
}

// shared drops the properties that a cluster writes itself.
func shared(config *cib.Elem) *cib.Elem {
	if config == nil {
		return cib.New("crm_config")
	}
	var sets []*cib.Elem
	for _, s := range config.Kids() {
		sets = append(sets, s.Drop(func(e *cib.Elem) bool { return ownership.IsDerivedProperty(e.Get("name")) }))
	}
	return config.WithKids(sets)
}

// aboutNodes tells whether a constraint names nodes.
func aboutNodes(c *cib.Elem) bool {
	return !c.Walk(func(e *cib.Elem) bool {
		return e.Name() != "rsc_location" && e.Name() != "expression" || e.Get("node") == "" && e.Get("attribute") != "#uname" && e.Get("attribute") != "#id"
	})
}

// mentioned are the resources that a constraint is about.
func mentioned(c *cib.Elem) []string {
	var out []string
	c.Walk(func(e *cib.Elem) bool {
		for _, a := range []string{"rsc", "with-rsc", "first", "then"} {
			if id := e.Get(a); id != "" {
				out = append(out, id)
			}
		}
		if e.Name() == "resource_ref" {
			out = append(out, e.ID())
		}
		return true
	})
	return out
}

// Align gives parameters of the other site that are addresses the values that they have
// here: a service has another address at each place.
func Align(there, here *cib.Elem) *cib.Elem {
	known := map[string]string{}
	each(here, func(rsc string, nv *cib.Elem) *cib.Elem {
		known[rsc+" "+nv.Get("name")] = nv.Get("value")
		return nv
	})
	return each(there, func(rsc string, nv *cib.Elem) *cib.Elem {
		mine, ok := known[rsc+" "+nv.Get("name")]
		if ok && isAddress(mine) && isAddress(nv.Get("value")) {
			return nv.With("value", mine)
		}
		return nv
	})
}

// each changes the parameters of all resources.
func each(root *cib.Elem, change func(rsc string, nv *cib.Elem) *cib.Elem) *cib.Elem {
	var visit func(e *cib.Elem, rsc string, params bool) *cib.Elem
	visit = func(e *cib.Elem, rsc string, params bool) *cib.Elem {
		if e.Name() == "nvpair" && params {
			return change(rsc, e)
		}
		if e.Name() == "primitive" || e.Name() == "template" {
			rsc = e.ID()
		}
		kids, other := slices.Clone(e.Kids()), false
		for i, k := range kids {
			kids[i] = visit(k, rsc, params || rsc == e.ID() && k.Name() == "instance_attributes")
			other = other || kids[i] != k
		}
		if !other {
			return e
		}
		return e.WithKids(kids)
	}
	conf := root.Child("configuration")
	resources := conf.Child("resources")
	if resources == nil {
		return root
	}
	return root.Put(conf.Put(visit(resources, "", false)))
}

// isAddress tells whether a value is an address, a network or several of them.
func isAddress(value string) bool {
	words := strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' || r == ';' })
	for _, w := range words {
		_, err := netip.ParseAddr(w)
		if err != nil {
			_, err = netip.ParsePrefix(w)
		}
		if err != nil {
			_, err = netip.ParseAddrPort(w)
		}
		if err != nil {
			return false
		}
	}
	return len(words) > 0
}

// Sections whose objects have names by which they are compared and copied.
func sections() []string { return []string{"resources", "constraints", "tags", "alerts", "acls"} }

// Objects lists the ids of the objects that one of two configurations has, in the order in
// which they stand there; and what the configurations say besides, as documents of their own.
func Objects(a, b *cib.Elem) (ids []string, restA, restB *cib.Elem) {
	for _, section := range sections() {
		for _, root := range []*cib.Elem{a, b} {
			for _, e := range root.Path("configuration", section).Kids() {
				if id := e.ID(); id != "" && !slices.Contains(ids, id) {
					ids = append(ids, id)
				}
			}
		}
	}
	rest := func(root *cib.Elem) *cib.Elem {
		return root.Put(root.Child("configuration").Drop(func(e *cib.Elem) bool { return slices.Contains(sections(), e.Name()) }))
	}
	return ids, rest(a), rest(b)
}
