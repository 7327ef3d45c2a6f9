package replica

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/member"
)

// Two quorums need not have a node in common. With a quorum device they may share only the device,
// which stores no configuration; last_man_standing and lowered expected votes have the same effect.
// The latest mandate can then belong to a configuration that has missed acknowledged changes. If it
// has no change of its own, the view keeps its status and takes the configuration of the descendant.

// Ancestry supplements a lineage. It is stored with the configuration and sent in every Head.
type Ancestry struct {
	// Origin identifies the start of the lineage. A configuration that was restored from a backup
	// has a new origin, so the changes that the restore discarded do not count as its descendants.
	Origin string `json:",omitempty"`
	// Committed is the last version that was held under a mandate. Later changes were forced, or
	// made while another partition may have had quorum too.
	Committed cib.Version
	// Ring is the last ring in which this node committed or received that version.
	Ring uint64 `json:",omitempty"`
	// Unshared is the version after which a later quorum may lack changes; nil if there are none.
	// It is the version of the saved base, and is not stored again.
	Unshared *cib.Version `json:",omitempty"`
}

const (
	// ancestryWord begins the ancestry among the words of the lineage, where older releases skip it.
	ancestryWord = "ancestry:"
	// emptyOrigin starts from a configuration without resources, from which every other descends.
	emptyOrigin = "empty"
)

func (a Ancestry) word() string {
	return fmt.Sprintf("%s%d:%s:%s", ancestryWord, a.Ring, a.Committed, a.Origin)
}

// loadAncestry reads the stored ancestry. A file from an older release has none; all of it counts
// as committed unless a base shows that it has changes without a mandate.
func (r *Replica) loadAncestry(past string) Ancestry {
	for _, w := range strings.Fields(past) {
		var a Ancestry
		v := &a.Committed
		if n, _ := fmt.Sscanf(w, ancestryWord+"%d:%d.%d.%d:%s", &a.Ring, &v.AdminEpoch, &v.Epoch, &v.NumUpdates, &a.Origin); n >= 4 {
			return a
		}
	}
	if r.mandate == 0 {
		return Ancestry{}
	}
	return Ancestry{Committed: cib.VersionOf(cmp.Or(r.base, r.root)), Ring: r.mandate}
}

// describeAncestry returns the ancestry for this node's Head.
func (r *Replica) describeAncestry() *Ancestry {
	a := r.ancestry
	if r.base != nil {
		a.Unshared = new(cib.VersionOf(r.base))
	}
	return &a
}

// commit records that the present configuration has a mandate, if it has.
func (r *Replica) commit() {
	if r.claimed && hasQuorum(r.root) {
		r.ancestry.Committed, r.ancestry.Ring = cib.VersionOf(r.root), r.view.Ring.Seq
	}
}

// inheritAncestry takes over the ancestry of the configuration that the view has agreed on.
func (r *Replica) inheritAncestry() {
	from := r.heads[r.author]
	switch {
	case from.Lineage == "" && len(r.root.Path("configuration", "resources").Kids()) == 0:
		r.ancestry = Ancestry{Origin: emptyOrigin}
	case from.Lineage == "":
		r.ancestry = Ancestry{Origin: fmt.Sprintf("%s-%s", r.view.Ring, from.Hash[:8])}
	case from.Ancestry != nil && from.Lineage == r.heads[r.cfg.Self].Lineage:
		r.ancestry.Origin = from.Ancestry.Origin
	case from.Ancestry != nil:
		r.ancestry = Ancestry{Origin: from.Ancestry.Origin, Committed: from.Ancestry.Committed, Ring: r.view.Ring.Seq}
	}
}

// chooseAuthor returns the member whose configuration the view takes on: the holder of its status,
// unless another member has acknowledged changes on top of the holder's intent.
func (r *Replica) chooseAuthor() member.NodeID {
	author := r.findDescendant()
	for _, m := range r.view.Members {
		if r.addsIntent(m, author) {
			author = m
		}
	}
	return author
}

// findDescendant returns the member with the newest committed descendant of the holder's
// configuration, or else the holder.
func (r *Replica) findDescendant() member.NodeID {
	author := r.holder
	if !r.caps.Ancestry {
		return author
	}
	for _, m := range r.view.Members {
		if m == r.holder || !descends(m, r.heads[m], r.heads[r.holder]) ||
			r.historyOf(m).lacksIntentOf(r.historyOf(r.holder)) {
			continue
		}
		a, b := r.heads[m], r.heads[author]
		if author == r.holder || cmp.Or(a.Ancestry.Committed.Compare(b.Ancestry.Committed), a.Version.Compare(b.Version)) > 0 {
			author = m
		}
	}
	if author == r.holder {
		return r.mostProvisional()
	}
	return author
}

// descends reports whether a node's configuration has all changes of another, and committed ones besides.
func descends(node member.NodeID, newer, older *Head) bool {
	if !sharesOrigin(newer, older) || wasWitnessed(node, newer, older) {
		return false
	}
	n, o := newer.Ancestry, older.Ancestry
	ours, theirs := parseLineage(newer.Lineage), parseLineage(older.Lineage)
	return theirs.lacks(ours.upTo(n.Committed)) && !ours.lacksSince(theirs, o.Unshared)
}

func sharesOrigin(newer, older *Head) bool {
	n, o := newer.Ancestry, older.Ancestry
	return n != nil && o != nil && (n.Origin == o.Origin || o.Origin == emptyOrigin)
}

// wasWitnessed reports whether the other side was with a node in the ring of its last commit or since,
// and has not restarted. A change that it lacks was then interrupted before it was acknowledged, and
// must not take effect long afterwards.
func wasWitnessed(node member.NodeID, own, other *Head) bool {
	return slices.ContainsFunc(other.Seen, func(s Seen) bool { return s.Node == node && s.Ring >= own.Ancestry.Ring })
}

// withStatusOf returns the configuration of one CIB with the status of another, under a version
// that is newer than the other's.
func withStatusOf(config, status *cib.Elem) *cib.Elem {
	root := change(config, "status", "", func(*cib.Elem) *cib.Elem { return status.Child("status") })
	have, least := cib.VersionOf(root), cib.VersionOf(status)
	if have.AdminEpoch == least.AdminEpoch && have.Epoch <= least.Epoch {
		return root.With("epoch", itoa(least.Epoch+1))
	}
	return root
}

// exposed reports whether a later quorum may consist of nodes that have not stored a change made now.
func (r *Replica) exposed() bool { return !r.claimed || r.partial || len(r.sick) > 0 }

// saveBase keeps the configuration from which this node is about to diverge, so that its changes
// can be merged if they are superseded.
func (r *Replica) saveBase(out []Effect, base *cib.Elem) []Effect {
	if r.base != nil {
		return out
	}
	r.base = base
	return append(out, KeepBase{base})
}

// reviewBase discards the base once every possible quorum has a member that stored the changes. It
// saves one if a member or a disk has failed during a change, which is now acknowledged without it.
func (r *Replica) reviewBase(out []Effect) []Effect {
	if r.exposed() && r.claimed && r.own.MergedRecords && r.common != nil &&
		!cib.VersionOf(r.common).SameConfiguration(cib.VersionOf(r.root)) {
		return r.saveBase(out, r.common)
	}
	if r.exposed() || r.durable < r.index {
		return out
	}
	if r.common = r.root; r.base == nil {
		return out
	}
	r.base = nil
	return append(out, KeepBase{})
}
