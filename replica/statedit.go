package replica

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/evidence"
)

// The edits of the status section that have a message of their own, because they
// are frequent: operation records, node attributes, erasures. Each returns a new
// root that shares everything it did not touch, and leaves versions alone.

// wide is the number of children from which an element that changes becomes a draft. Its hash
// would cost each result as much as there are nodes, or resources on the node, and is asked
// for only when a view forms.
const wide = 64

// change replaces the first child with a name (and an id, unless "") by what f
// makes of it; f gets an empty element if there is none, and nil from f removes it.
func change(parent *cib.Elem, name, id string, f func(*cib.Elem) *cib.Elem) *cib.Elem {
	kids, old := parent.Kids(), parent
	if len(kids) >= wide {
		parent = parent.Drafted()
	}
	var at int
	if id == "" {
		at = slices.IndexFunc(kids, func(k *cib.Elem) bool { return k.Name() == name })
	} else {
		at = parent.Index(name, id)
	}
	if at < 0 {
		e := cib.New(name)
		if id != "" {
			e = cib.New(name, cib.Attr{Name: "id", Value: id})
		}
		if e = f(e); e == nil {
			return old
		}
		return parent.Append(e)
	}
	e := f(kids[at])
	if e == kids[at] {
		return old
	}
	all := slices.Clone(kids)
	if e == nil {
		return parent.WithKids(slices.Delete(all, at, at+1))
	}
	all[at] = e
	return parent.WithKids(all)
}

// nodeState changes the node_state of a node, named by its id in the CIB.
func nodeState(root *cib.Elem, id string, f func(*cib.Elem) *cib.Elem) *cib.Elem {
	return change(root, "status", "", func(st *cib.Elem) *cib.Elem {
		return change(st, "node_state", id, f)
	})
}

// nodeID finds the id of a node by its name, in the nodes section and then in
// the status section, where remote nodes stand.
func nodeID(root *cib.Elem, name string) (string, bool) {
	nodes := root.Path("configuration", "nodes")
	if nodes.ChildID("node", name).Get("uname") == name && name != "" { // a remote node, of which there may be a thousand
		return name, true
	}
	for n := range nodes.Named("node") {
		if n.Get("uname") == name {
			return n.ID(), true
		}
	}
	state := cib.NodeState(root, name)
	return state.ID(), state != nil
}

func (r *Replica) applyRecord(root *cib.Elem, rec Record) (*cib.Elem, error) {
	id, ok := nodeID(root, rec.Node)
	if !ok {
		return nil, fmt.Errorf("operation record of %s: node %q not found", rec.Rsc, rec.Node)
	}
	op, err := r.cfg.Shared.parse(rec.Op)
	if err != nil {
		return nil, fmt.Errorf("operation record of %s: %w", rec.Rsc, err)
	}
	return nodeState(root, id, func(ns *cib.Elem) *cib.Elem {
		return change(ns, "lrm", id, func(lrm *cib.Elem) *cib.Elem {
			return change(lrm, "lrm_resources", "", func(rs *cib.Elem) *cib.Elem {
				return rs.PutIndexed(r.withRecord(rs.ChildID("lrm_resource", rec.Rsc), rec, op))
			})
		})
	}), nil
}

// withRecord returns a resource's history, which may be nil, with an operation recorded.
func (r *Replica) withRecord(history *cib.Elem, rec Record, op *cib.Elem) *cib.Elem {
	e := cib.Draft("lrm_resource", cib.Attr{Name: "id", Value: rec.Rsc}) // hashed once, not for each attribute
	if history != nil {
		e = history.Drafted()
	}
	for _, a := range rec.Attrs {
		if e.Get(a.Name) != a.Value {
			e = e.With(a.Name, a.Value)
		}
	}
	e = e.Put(op)
	if _, locked := e.Lookup(LockAttribute); locked && r.caps.ShutdownLocks && evidence.MayBeActiveLegacy(e) {
		e = e.Without(LockAttribute) // it is active again, or being started
	}
	return e.Sealed()
}

func applyAttribute(root *cib.Elem, a Attribute) (*cib.Elem, error) {
	id, ok := nodeID(root, a.Node)
	if !ok {
		return nil, fmt.Errorf("attribute %s: node %q not found", a.Name, a.Node)
	}
	set := a.Set
	if set == "" {
		set = "status-" + id
	}
	return nodeState(root, id, func(ns *cib.Elem) *cib.Elem { return setAttribute(ns, set, a) }), nil
}

// setAttribute sets or deletes an attribute in a <node_state>.
func setAttribute(ns *cib.Elem, set string, a Attribute) *cib.Elem {
	if a.Delete && ns.Child("transient_attributes") == nil {
		return ns
	}
	return change(ns, "transient_attributes", ns.ID(), func(ta *cib.Elem) *cib.Elem {
		if a.Delete && ta.ChildID("instance_attributes", set) == nil {
			return ta
		}
		return change(ta, "instance_attributes", set, func(ia *cib.Elem) *cib.Elem {
			return applyPair(ia, set, a)
		})
	})
}

func applyPair(ia *cib.Elem, set string, a Attribute) *cib.Elem {
	same := func(k *cib.Elem) bool { return k.Name() == "nvpair" && k.Get("name") == a.Name }
	if a.Delete {
		return ia.Drop(same)
	}
	if at := slices.IndexFunc(ia.Kids(), same); at >= 0 {
		if ia.Kids()[at].Get("value") == a.Value {
			return ia
		}
		kids := slices.Clone(ia.Kids())
		kids[at] = kids[at].With("value", a.Value)
		return ia.WithKids(kids)
	}
	return ia.Append(cib.New("nvpair",
		cib.Attr{Name: "id", Value: set + "-" + idPart(a.Name)},
		cib.Attr{Name: "name", Value: a.Name},
		cib.Attr{Name: "value", Value: a.Value}))
}

// idPart makes an attribute's name fit for an XML id: what may not stand in one becomes a dot.
func idPart(name string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '-', r == '_', r == '.':
			return r
		}
		return '.'
	}, name)
}

func applyErasure(root *cib.Elem, x Erasure) *cib.Elem {
	return change(root, "status", "", func(st *cib.Elem) *cib.Elem {
		kids := slices.Clone(st.Kids())
		changed := false
		for i, ns := range kids {
			if ns.Name() != "node_state" || x.Node != "" && ns.Get("uname") != x.Node {
				continue
			}
			kids[i] = eraseIn(ns, x)
			changed = changed || kids[i] != ns
		}
		if !changed {
			return st
		}
		return st.WithKids(kids)
	})
}

func eraseIn(ns *cib.Elem, x Erasure) *cib.Elem {
	if lrm := ns.Child("lrm"); lrm.Child("lrm_resources") != nil {
		ns = change(ns, "lrm", "", func(lrm *cib.Elem) *cib.Elem {
			return change(lrm, "lrm_resources", "", func(rs *cib.Elem) *cib.Elem {
				return eraseResources(rs, x)
			})
		})
	}
	if x.FailCounts && ns.Child("transient_attributes") != nil {
		ns = change(ns, "transient_attributes", "", func(ta *cib.Elem) *cib.Elem {
			for ia := range ta.Named("instance_attributes") {
				ta = change(ta, "instance_attributes", ia.ID(), func(ia *cib.Elem) *cib.Elem {
					return ia.Drop(func(k *cib.Elem) bool { return isFailCount(k.Get("name"), x.Rsc, x.Failure) })
				})
			}
			return ta
		})
	}
	return ns
}

func eraseResources(rs *cib.Elem, x Erasure) *cib.Elem {
	if len(x.Ops) > 0 {
		if rs.ChildID("lrm_resource", x.Rsc) == nil {
			return rs
		}
		return change(rs, "lrm_resource", x.Rsc, func(r *cib.Elem) *cib.Elem {
			left := r.Drop(func(op *cib.Elem) bool { return slices.Contains(x.Ops, op.ID()) })
			if len(left.Kids()) == 0 {
				return nil
			}
			return left
		})
	}
	affected := func(r *cib.Elem) bool {
		return (x.Rsc == "" || sameResource(r.ID(), x.Rsc)) && (!x.FailuresOnly || x.Failure.In(r))
	}
	if !x.KeepState || !slices.ContainsFunc(rs.Kids(), affected) {
		return rs.Drop(affected)
	}
	kept := make([]*cib.Elem, 0, len(rs.Kids()))
	for _, r := range rs.Kids() {
		if affected(r) {
			r = evidence.Reduce(r)
		}
		if r != nil {
			kept = append(kept, r)
		}
	}
	if slices.Equal(kept, rs.Kids()) {
		return rs
	}
	return rs.WithKids(kept)
}

// sameResource tells whether a history entry belongs to a resource: the entry of
// a unique clone's instance carries its number.
func sameResource(entry, rsc string) bool {
	return entry == rsc || strings.HasPrefix(entry, rsc+":")
}

// isFailCount tells whether an attribute counts such failures of a resource (of any, if
// ""). Its name ends with the operation, as in fail-count-vip#monitor_10000.
func isFailCount(attr, rsc string, f Failure) bool {
	for _, p := range []string{"fail-count-", "last-failure-"} {
		rest, ok := strings.CutPrefix(attr, p)
		if !ok {
			continue
		}
		name, what, _ := strings.Cut(rest, "#")
		i := max(strings.LastIndex(what, "_"), 0)
		return (rsc == "" || sameResource(name, rsc)) && f.of(what[:i], strings.TrimPrefix(what[i:], "_"))
	}
	return false
}
