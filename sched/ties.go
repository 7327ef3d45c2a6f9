package sched

import (
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/sched/model"
)

// Islands numbers the primitives of a configuration from 1. Where one of them runs has no bearing
// on whether or where one with another number may run. The result is nil if any two may bear on
// each other: they compete for capacity, or a resource is a node for others.
//
// It needs no plan, and errs on the side of ties: a constraint ties whatever it mentions, also if
// the scheduler ignores it.
func Islands(conf *cib.Elem) map[string]int {
	if !conf.Walk(func(e *cib.Elem) bool { return !tiesAll(e) }) {
		return nil
	}
	tops := conf.Child("resources").Kids()
	named, tied := topsByName(conf), newTies(len(tops))
	for _, c := range conf.Child("constraints").Kids() {
		if c.Name() != "rsc_colocation" && c.Name() != "rsc_order" {
			continue
		}
		var about []int
		c.Walk(func(e *cib.Elem) bool {
			for _, a := range e.Attrs() {
				id, _, _ := strings.Cut(a.Value, ":")
				about = append(about, named[id]...)
			}
			return true
		})
		tied.join(about...)
	}
	out := map[string]int{}
	for i, top := range tops {
		top.Walk(func(e *cib.Elem) bool {
			if e.Name() == "primitive" {
				out[e.ID()] = 1 + tied.root(i)
			}
			return true
		})
	}
	return out
}

func tiesAll(e *cib.Elem) bool {
	if e.Name() != "nvpair" {
		return e.Name() == "bundle" || model.IsRemoteAgent(e)
	}
	name := e.Get("name")
	return name == remoteNode || name == string(option.PlacementStrategy) && !strings.EqualFold(e.Get("value"), "default")
}

// topsByName tells which top-level resources the name of a resource, template or tag stands for.
func topsByName(conf *cib.Elem) map[string][]int {
	named := map[string][]int{}
	for i, top := range conf.Child("resources").Kids() {
		top.Walk(func(e *cib.Elem) bool {
			for _, name := range []string{e.ID(), e.Get("template")} {
				if name != "" {
					named[name] = append(named[name], i)
				}
			}
			return true
		})
	}
	tags := resolve.ReadTags(conf)
	for t := range conf.Child("resources").Named("template") {
		delete(tags, t.ID()) // named has them already
	}
	for _, tag := range conf.Child("tags").Kids() {
		for _, id := range tags.Expand(tag.ID()) {
			named[tag.ID()] = append(named[tag.ID()], named[id]...)
		}
	}
	return named
}

// ties is a union-find structure over the numbers below its length.
type ties []int

func newTies(n int) ties {
	t := make(ties, n)
	for i := range t {
		t[i] = i
	}
	return t
}

func (t ties) root(i int) int {
	for t[i] != i {
		t[i] = t[t[i]]
		i = t[i]
	}
	return i
}

func (t ties) join(all ...int) {
	for _, i := range all {
		t[t.root(i)] = t.root(all[0])
	}
}
