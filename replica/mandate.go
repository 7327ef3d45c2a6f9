package replica

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/member"
)

// A configuration has a mandate from the last ring with quorum that held it. When
// partitions merge, the latest mandate wins, however many changes the other side
// made: if two rings with quorum have a member in common, the ring with the higher
// number knew all that was answered in the other (ancestry.go covers those that have none).
// The number stands on disk beside the lineage, so that it outlives the power loss of all nodes.

// mandateWord begins the word with the mandate among those of the lineage, where
// software that does not know it reads past it.
const mandateWord = "quorum:"

// pledgesWord begins the number of changes that were made with quorum since, while no mandate
// could be claimed. Such a change is promised to stay; one that is forced without quorum is not.
const pledgesWord = "pledges:"

// pledgeWord tells that there are some. Message version 7 reads and writes only this.
const pledgeWord = "pledged"

func withNumber(lineage, word string, n uint64) string {
	if n == 0 {
		return lineage
	}
	return strings.TrimSpace(lineage + " " + word + strconv.FormatUint(n, 10))
}

func numberIn(lineage, word string) uint64 {
	for _, w := range strings.Fields(lineage) {
		if s, ok := strings.CutPrefix(w, word); ok {
			if n, err := strconv.ParseUint(s, 10, 64); err == nil {
				return n
			}
		}
	}
	return 0
}

// pledges counts those of software that may tell only whether there are any.
func pledges(told uint64, some bool) uint64 { return max(told, uint64(truth(some))) }

// claim takes the mandate, which the next flush puts on disk, of this view if it has quorum and nobody else can have it.
// Where each half of a split has quorum (two_node), it is claimed when the other half
// is known to be down.
func (r *Replica) claim(out []Effect) []Effect {
	if r.phase != synced || !hasQuorum(r.root) || r.claimed || r.rival && r.anyLost() {
		return out
	}
	r.claimed, r.unsigned = true, true
	r.provisional, r.records = 0, r.records.withOverwritten(func(stamp) bool { return false })
	if !r.keepsRank() {
		r.mandate, r.pledges = r.view.Ring.Seq, 0
	}
	r.commit()
	return r.reviewBase(out)
}

// keepsRank tells whether this view goes on under the mandate and the pledges that it took on.
// Both nodes of two_node do: either may die before it has stored a later mandate, come back alone
// and pledge changes, which would give way to the other's older configuration.
func (r *Replica) keepsRank() bool {
	both := r.rival && len(r.cfg.Names) == 2 && len(r.view.Members) == 2
	return both && r.mandate != 0 && r.caps.CountedPledges
}

func hasQuorum(root *cib.Elem) bool { return root.Get("have-quorum") == "1" }

// anyLost tells whether a node is missing that may still be running. A daemon that has just
// started may have no state of it at all.
func (r *Replica) anyLost() bool {
	for id := range r.cfg.Names { //order: any will do
		if !r.view.Has(id) && r.root.Child("status").ChildID("node_state", id.String()).Get("expected") != "down" {
			return true
		}
	}
	return false
}

// best chooses whose CIB the view takes on: that of a member that comes from a
// partition with quorum, then the latest mandate, then more pledges, then the highest
// version; among equals an intact copy, then one that was part of a synced view, then what more members
// hold, then the lowest id.
func (r *Replica) best() member.NodeID {
	held := map[string]int{}
	for _, h := range r.heads {
		held[h.Hash]++ //order: a count
	}
	mandates := r.caps.Mandates
	best := r.view.Members[0]
	for _, m := range r.view.Members[1:] {
		a, b := r.heads[m], r.heads[best]
		c := 0
		if mandates {
			c = cmp.Or(truth(a.Reigns)-truth(b.Reigns), cmp.Compare(a.Mandate, b.Mandate))
		}
		if r.caps.Pledges {
			c = cmp.Or(c, truth(a.Pledged)-truth(b.Pledged))
		}
		if r.caps.CountedPledges {
			c = cmp.Or(c, cmp.Compare(a.Pledges, b.Pledges))
		}
		if r.caps.MergedRecords && c == 0 {
			c = truth(isAlteredCopy(b, a)) - truth(isAlteredCopy(a, b))
		}
		if c = cmp.Or(c, a.Version.Compare(b.Version), truth(b.Fresh)-truth(a.Fresh), held[a.Hash]-held[b.Hash]); c > 0 {
			best = m
		}
	}
	return best
}

// inherited is the mandate of the configuration that the view takes on. Where it was chosen by
// its version, its holder may be too old to know of mandates, and the others must not forget theirs.
func (r *Replica) inherited() uint64 {
	mandate := r.heads[r.holder].Mandate
	if !r.caps.Mandates {
		for _, m := range r.view.Members {
			mandate = max(mandate, r.heads[m].Mandate)
		}
	}
	return mandate
}

func truth(b bool) int {
	if b {
		return 1
	}
	return 0
}

// NoQuorumError refuses a change that a partition without quorum would lose when it
// meets the others again.
type NoQuorumError struct{}

// Error implements error.
func (*NoQuorumError) Error() string {
	return "this partition has no quorum, so the change could be superseded by the configuration of a quorate partition"
}

// mayChange tells whether an update may change what members without quorum cannot
// keep: configuration and tickets. Its owner may have said that quorum does not matter.
func (r *Replica) mayChange(u *Update, after *cib.Elem, config bool) error {
	if u.Force || !r.yields() || !config && !u.asserts() && tickets(after) == tickets(r.root) {
		return nil
	}
	if r.isProvisional(u) {
		return nil
	}
	return &NoQuorumError{}
}

// asserts tells whether edits say something of the configuration, even if it is so here
// already: with the others it may not be.
func (u *Update) asserts() bool {
	return u.AgentRecord.IsAboutPeer() ||
		slices.ContainsFunc(u.Edits, func(e WireEdit) bool { return e.Scope != "" && e.Scope != "status" })
}

// yields tells whether changes that are made in this view would give way to those of others.
func (r *Replica) yields() bool {
	return !hasQuorum(r.root) && r.caps.Mandates && r.noQuorumPolicy() != "ignore"
}

// noQuorumPolicy decides whether updates are accepted, so all members must read it alike.
func (r *Replica) noQuorumPolicy() string {
	if !r.caps.ResolvedOptions {
		return cib.StoredProperty(r.root, string(option.NoQuorumPolicy), "")
	}
	return option.NoQuorumPolicy.Get(cib.OptionsAsWritten(r.root))
}

// yield tells what this node lost when another configuration won: the whole, and what
// it had in common with the others before it went on without quorum.
func (r *Replica) yield(old *cib.Elem, won lineage) KeepLost {
	v := cib.VersionOf(old)
	x := KeepLost{Root: old, Base: r.base, Name: fmt.Sprintf("cib-%d.%d.%d-%s", v.AdminEpoch, v.Epoch, v.NumUpdates, r.heads[r.cfg.Self].Hash[:8])}
	for _, m := range r.view.Members {
		if r.heads[m].Hash == r.heads[r.cfg.Self].Hash {
			x.Nodes = append(x.Nodes, r.heads[m].Name)
		}
	}
	x.Quorate = r.pledges > 0 || won.lacksSince(r.lineage.upTo(r.ancestry.Committed), r.describeAncestry().Unshared)
	x.Tell = x.Nodes[0] == r.cfg.Name
	return x
}
