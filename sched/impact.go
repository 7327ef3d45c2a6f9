package sched

import (
	"cmp"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
)

// Impact is the part of a plan that a change of the CIB may invalidate. The zero value is none.
type Impact struct {
	Cluster      bool            // everything, including fencing
	AllResources bool            // the actions of all resources
	IDs          map[string]bool // the actions of the resources among these configuration IDs
}

// None reports whether the whole plan still holds.
func (i Impact) None() bool { return !i.Cluster && !i.AllResources && len(i.IDs) == 0 }

// Affects reports whether the actions of a primitive, or of an instance of one, may be invalid.
func (i Impact) Affects(rsc string) bool {
	return i.Cluster || i.AllResources || i.IDs[withoutInstance(rsc)]
}

func withoutInstance(id string) string {
	id, _, _ = strings.Cut(id, ":")
	return id
}

// ImpactOf compares two CIBs without planning. Like Islands, it errs on the side of
// dependencies, but ignores that unrelated resources are balanced over the nodes.
func ImpactOf(before, after *cib.Elem) Impact {
	d := difference{Impact{IDs: map[string]bool{}}, map[string]bool{}}
	for _, name := range []string{"have-quorum", "no-quorum-panic", "dc-uuid", "validate-with"} {
		d.Cluster = d.Cluster || before.Get(name) != after.Get(name)
	}
	old, now := before.Child("configuration"), after.Child("configuration")
	eachChanged(old, now, d.compareSection)
	eachChanged(before.Child("status"), after.Child("status"), d.compareState)
	var objects []*cib.Elem
	for _, section := range slices.Concat(old.Kids(), now.Kids()) {
		switch section.Name() {
		case "resources", "constraints", "tags", "rsc_defaults", "op_defaults", "crm_config", "nodes":
			objects = append(objects, section.Kids()...)
		}
	}
	d.spread(objects)
	return d.Impact
}

// difference collects what has changed.
type difference struct {
	Impact
	attributes map[string]bool // names of node attributes
}

// eachChanged calls do for the children that differ, with nil for one that is absent.
func eachChanged(before, after *cib.Elem, do func(old, now *cib.Elem)) {
	key := func(e *cib.Elem) [3]string { return [3]string{e.Name(), e.ID(), e.Get("id-ref")} }
	unmatched := map[[3]string]*cib.Elem{}
	for _, old := range before.Kids() {
		unmatched[key(old)] = old
	}
	for _, now := range after.Kids() {
		if old := unmatched[key(now)]; old == nil || !old.Equal(now) {
			do(old, now)
		}
		delete(unmatched, key(now))
	}
	for _, old := range before.Kids() {
		if unmatched[key(old)] != nil {
			do(old, nil)
		}
	}
}

func (d *difference) compareSection(old, now *cib.Elem) {
	switch cmp.Or(old, now).Name() {
	case "alerts", "acls":
	case "resources", "constraints", "tags":
		eachChanged(old, now, func(old, now *cib.Elem) { d.IDs[cmp.Or(old, now).ID()] = true })
	case "rsc_defaults", "op_defaults":
		d.AllResources = true
	case "nodes":
		d.compareState(old, now)
	case "crm_config":
		eachChanged(old, now, d.compareProperties)
	default:
		d.Cluster = true
	}
}

// compareProperties ignores the cluster properties in which agents and scripts keep their own data.
func (d *difference) compareProperties(old, now *cib.Elem) {
	d.Cluster = d.Cluster || old.Get("score") != now.Get("score") || cmp.Or(old, now).ID() == ""
	eachChanged(old, now, func(old, now *cib.Elem) {
		name := cmp.Or(old, now).Get("name")
		d.Cluster = d.Cluster || name == "" || isClusterOption(name) || isClusterOption(now.Get("name"))
	})
}

func isClusterOption(name string) bool {
	_, known := option.Cluster.Find(name)
	return known
}

// compareState descends to node attributes and resource histories. Any other change concerns the cluster.
func (d *difference) compareState(old, now *cib.Elem) {
	switch e := cmp.Or(old, now); e.Name() {
	case "lrm_resource":
		d.IDs[withoutInstance(e.ID())] = true
		return
	case "nvpair":
		d.addAttribute(e.Get("name"))
		d.addAttribute(cmp.Or(now, old).Get("name"))
		return
	case "utilization":
		d.AllResources = true
		return
	case "lrm", "lrm_resources", "transient_attributes", "instance_attributes":
		d.Cluster = d.Cluster || old.Get("score") != now.Get("score") || e.Get("id-ref") != ""
	default:
		d.Cluster = d.Cluster || old == nil || now == nil || !slices.Equal(old.Attrs(), now.Attrs())
	}
	eachChanged(old, now, d.compareState)
}

// addAttribute notes a changed node attribute, and what it means without any rule.
func (d *difference) addAttribute(name string) {
	d.attributes[name] = true
	switch name {
	case "", "standby", "maintenance", "terminate", "shutdown", "resource-discovery-enabled", "site-name", cib.LeftAt:
		d.Cluster = true
	}
	d.AllResources = d.AllResources || strings.HasPrefix(name, "#") // health and unfencing
	for _, prefix := range []string{"master-", "fail-count-", "last-failure-"} {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			rsc, _, _ := strings.Cut(rest, "#")
			d.IDs[withoutInstance(rsc)] = true
		}
	}
}

// spread extends the impact to the configuration objects that read a changed attribute, and to
// all that are connected to an affected one by references.
func (d *difference) spread(objects []*cib.Elem) {
	changed := len(objects) // stands for the change itself
	tied, owner, coupled := newTies(changed+1), map[string]int{}, false
	for id := range d.IDs {
		owner[id] = changed
	}
	for i, object := range objects {
		object.Walk(func(e *cib.Elem) bool {
			coupled = coupled || tiesAll(e)
			for _, a := range e.Attrs() {
				switch a.Name {
				case "id", "id-ref", "template", "rsc", "with-rsc", "first", "then":
					id := withoutInstance(a.Value)
					if other, known := owner[id]; known {
						tied.join(other, i)
					}
					owner[id] = i
				case "attribute", "score-attribute", "node-attribute":
					if d.attributes[a.Value] || len(d.attributes) > 0 && strings.Contains(a.Value, "%") {
						tied.join(changed, i)
					}
				}
			}
			return true
		})
	}
	for id, i := range owner { //order: it fills a set
		if tied.root(i) == tied.root(changed) {
			d.IDs[id] = true
		}
	}
	d.AllResources = d.AllResources || coupled && len(d.IDs) > 0 ||
		slices.ContainsFunc(objects, func(e *cib.Elem) bool { return d.IDs[e.ID()] && appliesToAny(e) })
}

// appliesToAny reports whether a configuration object bears on resources that it does not name.
func appliesToAny(e *cib.Elem) bool {
	return e.Get("rsc-pattern") != "" || e.Get("class") == "stonith" ||
		slices.Contains([]string{"meta_attributes", "instance_attributes", "cluster_property_set", "node"}, e.Name())
}
