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
	// submitted have not been applied here. The peers may apply them even if this daemon is killed.
	submitted []submittedProofs
}

type submittedProofs struct {
	seq   uint64
	elems Unproven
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

func (p *proofs) add(elems Unproven, index uint64) {
	for _, e := range elems {
		p.pending = append(p.pending, pendingProof{e, index})
	}
}

func (p *proofs) listSubmitted() (list Unproven) {
	for _, s := range p.submitted {
		list = append(list, s.elems...)
	}
	return list
}

// expectProofs notes the proofs that an update of this node is about to add.
func (r *Replica) expectProofs(u *Update) {
	if u.Storage != OneDisk {
		return
	}
	if root, config, err := r.evaluate(u); err == nil && config {
		r.proofs.submitted = append(r.proofs.submitted, submittedProofs{u.Seq, listProofs(r.root, root, u)})
	}
}

// takeExpectedProofs removes and returns what expectProofs noted for an update.
func (r *Replica) takeExpectedProofs(u *Update) Unproven {
	for i, s := range r.proofs.submitted {
		if u.Origin == r.cfg.Self && u.Seq == s.seq {
			r.proofs.submitted = slices.Delete(r.proofs.submitted, i, i+1)
			return s.elems
		}
	}
	return nil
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
	r.proofs.add(listProofs(old, r.root, u), index)
}

func listProofs(old, root *cib.Elem, u *Update) (list Unproven) {
	track := func(before, after *cib.Elem) {
		if before == after {
			return
		}
		for _, e := range after.Kids() {
			if !e.Equal(before.ChildID(e.Name(), e.ID())) {
				list = append(list, e)
			}
		}
	}
	track(old.Path("configuration", "constraints"), root.Path("configuration", "constraints"))
	if u.AgentRecord.IsAboutPeer() {
		before := findNode(nodesSection(old), u.AgentRecord.About)
		for _, set := range findNode(nodesSection(root), u.AgentRecord.About).Kids() {
			track(before.ChildID(set.Name(), set.ID()), set)
		}
	}
	return list
}

func (r *Replica) canProve() bool {
	return r.phase == synced && !r.yields() && !r.IsRacing() && r.CheckStorage(OneDisk) == nil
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
