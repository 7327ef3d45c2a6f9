package replica

import (
	"cmp"
	"slices"

	"mainstay/cib"
	"mainstay/member"
)

// Touched says when a transient attribute of a node changed last: in the ring with a
// sequence, as the update with number At there. A node that was away tells its attributes
// itself when it is back, and knows nothing of what the others changed meanwhile.
type Touched struct {
	Node      member.NodeID
	Set, Name string
	Ring, At  uint64
}

// since tells whether a change came after another one.
func (t Touched) since(o Touched) bool {
	return cmp.Or(cmp.Compare(t.Ring, o.Ring), cmp.Compare(t.At, o.At)) > 0
}

// touch notes which attributes of members an update changed.
func (r *Replica) touch(old *cib.Elem, u *Update) {
	r.updates++
	if len(u.Attributes)+len(u.Erasures)+len(u.Edits) == 0 {
		return
	}
	for ns := range r.root.Child("status").Named("node_state") {
		if ns.Get("remote_node") == "true" {
			continue
		}
		id, err := member.ParseNodeID(ns.ID())
		if err != nil {
			continue
		}
		had, has := old.Child("status").ChildID("node_state", ns.ID()).Child("transient_attributes"), ns.Child("transient_attributes")
		if had == has {
			continue
		}
		for _, t := range slices.Concat(lacking(had, has), lacking(has, had)) {
			t.Node, t.Ring, t.At = id, r.view.Ring.Seq, r.updates
			r.touched = append(slices.DeleteFunc(r.touched, t.same), t)
		}
	}
}

// same tells whether two changes are of one attribute.
func (t Touched) same(o Touched) bool { return t.Node == o.Node && t.Set == o.Set && t.Name == o.Name }

// lacking names the attributes that other <transient_attributes> do not have with the same value.
func lacking(ta, other *cib.Elem) []Touched {
	var out []Touched
	for ia := range ta.Named("instance_attributes") {
		for nv := range ia.Named("nvpair") {
			t := Touched{Set: ia.ID(), Name: nv.Get("name")}
			if v, ok := t.in(other); !ok || v != nv.Get("value") {
				out = append(out, t)
			}
		}
	}
	return out
}

// in looks the attribute up in a node's <transient_attributes>.
func (t Touched) in(ta *cib.Elem) (string, bool) {
	for nv := range ta.ChildID("instance_attributes", t.Set).Named("nvpair") {
		if nv.Get("name") == t.Name {
			return nv.Get("value"), true
		}
	}
	return "", false
}

// attributes are those of a member that was in a view before: as it tells them itself,
// but for what those whose CIB the view takes on know to have changed later. That it
// asked to leave may be of a daemon before this one.
func (r *Replica) attributes(ns *cib.Elem, id member.NodeID, h *Head) *cib.Elem {
	held := ns.Child("transient_attributes")
	ns = r.graft(ns, "transient_attributes", h.Attributes)
	if !r.caps.Mandates {
		return ns
	}
	for _, t := range r.heads[r.holder].Touched {
		if t.Node != id || !t.latest(h.Touched) || t.Name == "shutdown" && r.caps.OwnShutdown {
			continue
		}
		if !h.SameBoot && t.Ring < h.Joined && r.caps.RebootAttributes {
			continue // the node has rebooted since, and formed a membership of its own first
		}
		v, ok := t.in(held)
		ns = setAttribute(ns, t.Set, Attribute{Name: t.Name, Value: v, Delete: !ok})
	}
	return ns
}

// latest tells whether no change in a list is of the same attribute and as late.
func (t Touched) latest(list []Touched) bool {
	i := slices.IndexFunc(list, t.same)
	return i < 0 || t.since(list[i])
}

// agreeTouched keeps when what the view has come to was changed, as long as somebody is
// missing who may know something else.
func (r *Replica) agreeTouched() {
	r.updates, r.touched = 0, nil
	if len(r.view.Members) >= len(r.cfg.Names) {
		return
	}
	theirs := r.heads[r.holder].Touched
	for _, m := range r.view.Members {
		for _, t := range r.heads[m].Touched {
			if t.Node == m && t.latest(theirs) {
				r.touched = append(r.touched, t)
			}
		}
	}
	for _, t := range theirs {
		if !slices.ContainsFunc(r.touched, t.same) {
			r.touched = append(r.touched, t)
		}
	}
}
