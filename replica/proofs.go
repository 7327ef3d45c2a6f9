package replica

import (
	"slices"
	"strings"

	"mainstay/cib"
)

// Agents take a constraint, or an attribute of another node, as proof that an outdated replica
// cannot be promoted. Such a change is applied before a quorate membership has stored it, and stays
// applied if that fails. An agent that then found it would take the failure for a success: pgsql
// writes only what differs, and DRBD's fence handler accepts a constraint that exists.

// proofs tracks what a quorate membership has on at least one disk.
type proofs struct {
	nodes   *cib.Elem // the last <nodes> that this view has stored
	pending []pendingProof
}

// pendingProof is a constraint or an <nvpair> that an agent of this node has written.
type pendingProof struct {
	elem  *cib.Elem
	index uint64 // as in wait
}

func (p *proofs) beginView() {
	p.nodes = nil
	for i := range p.pending {
		p.pending[i].index = 1
	}
}

// trackProofs notes the proofs that an update has added to old.
func (r *Replica) trackProofs(old *cib.Elem, u *Update) {
	if u.Origin != r.cfg.Self || u.Storage != OneDisk {
		return
	}
	index := r.index
	if r.ending {
		index = nextView
	}
	track := func(before, after *cib.Elem) {
		if before == after {
			return
		}
		for _, e := range after.Kids() {
			if !e.Equal(before.ChildID(e.Name(), e.ID())) {
				r.proofs.pending = append(r.proofs.pending, pendingProof{e, index})
			}
		}
	}
	track(old.Path("configuration", "constraints"), r.root.Path("configuration", "constraints"))
	if u.AgentRecord.IsAboutPeer() {
		before := findNode(nodesSection(old), u.AgentRecord.About)
		for _, set := range findNode(nodesSection(r.root), u.AgentRecord.About).Kids() {
			track(before.ChildID(set.Name(), set.ID()), set)
		}
	}
}

func (r *Replica) canProve() bool {
	return r.phase == synced && !r.yields() && r.CheckStorage(OneDisk) == nil
}

func (r *Replica) confirmProofs() {
	if !r.canProve() {
		return
	}
	stored := r.storedIndex()
	r.proofs.pending = slices.DeleteFunc(r.proofs.pending, func(p pendingProof) bool { return p.index <= stored })
	if stored == r.index {
		r.proofs.nodes = nodesSection(r.root)
	}
}

// IsProven reports whether this membership has quorum, and has stored a node's current attributes.
func (r *Replica) IsProven(node string) bool {
	stored := findNode(r.proofs.nodes, node)
	return r.canProve() && !r.ending && stored != nil && len(r.proofs.pending) == 0 &&
		stored.Equal(findNode(nodesSection(r.root), node))
}

func nodesSection(root *cib.Elem) *cib.Elem { return root.Path("configuration", "nodes") }

func findNode(nodes *cib.Elem, name string) *cib.Elem {
	for n := range nodes.Named("node") {
		if strings.EqualFold(n.Get("uname"), name) {
			return n
		}
	}
	return nil
}

// Unproven lists the constraints and attributes that this node's agents must not rely on yet.
type Unproven []*cib.Elem

// Unproven returns what agents of this node have written, and no quorate membership has stored.
func (r *Replica) Unproven() (list Unproven) {
	for _, p := range r.proofs.pending {
		list = append(list, p.elem)
	}
	return list
}

// Hide returns a CIB without the constraints, and with empty values for the attributes. Their
// previous values would be no more certain than the new ones.
func (u Unproven) Hide(root *cib.Elem) *cib.Elem {
	if len(u) == 0 {
		return root
	}
	config := root.Child("configuration")
	return root.Put(config.Put(config.Child("constraints").Drop(u.has)).Put(u.blank(config.Child("nodes"))))
}

func (u Unproven) has(e *cib.Elem) bool { return slices.ContainsFunc(u, e.Equal) }

func (u Unproven) blank(e *cib.Elem) *cib.Elem {
	if u.has(e) {
		return e.With("value", "")
	}
	var kids []*cib.Elem
	for _, k := range e.Kids() {
		kids = append(kids, u.blank(k))
	}
	return e.WithKids(kids)
}
