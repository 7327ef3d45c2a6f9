package replica

import (
	"fmt"
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
	"mainstay/member"
)

// A partition with an outdated configuration diverges as soon as one of its agents writes a record.
// Intent and records are therefore merged separately:
//
//   - The author is chosen by changes of intent alone.
//   - A donor is another member with acknowledged records that the author lacks. The later write of
//     each record is kept.
//   - A member that loses intent, or a record that the other side never saw, keeps a copy.
//
// Every member computes the result, so a change of it, also in package ownership, needs a capability.

// history is what a member's Head says about the past of its configuration.
type history struct {
	all      lineage
	records  recordLog
	unshared *cib.Version // as in Ancestry
}

func (r *Replica) historyOf(m member.NodeID) history {
	head := r.heads[m]
	h := history{all: parseLineage(head.Lineage)}
	if r.caps.MergedRecords {
		h.records = parseRecordLog(head.Records)
	}
	if head.Ancestry != nil {
		h.unshared = head.Ancestry.Unshared
	}
	return h
}

func (h history) intent() lineage {
	if h.records.isEmpty() {
		return h.all
	}
	return h.records.intent
}

// known also has the recent writes of records, which count as intent on a node that has lost its log.
func (h history) known() lineage { return slices.Concat(h.records.intent, h.all) }

func (h history) lacksIntentOf(other history) bool {
	return h.known().lacksSince(other.intent(), other.unshared)
}

// listUnseenWrites returns the records that were written since another history parted from this one.
func (h history) listUnseenWrites(other history) []stamp {
	if !other.all.lacksSince(h.all, h.unshared) {
		return nil
	}
	var fork cib.Version
	if h.unshared != nil { // unless both lineages still reach back to the fork
		fork = *h.unshared
	}
	for _, m := range h.all {
		if other.all.has(m) {
			fork = cib.Version{AdminEpoch: m.admin, Epoch: m.epoch}
		}
	}
	return slices.DeleteFunc(slices.Clone(h.records.stamps), func(s stamp) bool { return s.version.Compare(fork) <= 0 })
}

// lastAcknowledged returns the version up to which a member may have acknowledged changes without
// the holder, or the zero version. Other changes that the holder lacks were forced or interrupted,
// or made by the fenced node of a pair, and must not take effect now.
func (r *Replica) lastAcknowledged(m member.NodeID) cib.Version {
	h, holder := r.heads[m], r.heads[r.holder]
	all := h.Version
	all.Epoch += int(h.Provisional)
	switch {
	case m == r.holder:
		return all
	case !sharesOrigin(h, holder) || h.Ancestry.Unshared == nil:
	case h.Pledges > 0 && h.Mandate == holder.Mandate: // a pair split, and neither node was fenced
		return all
	case !wasWitnessed(m, h, holder) && h.Ancestry.Unshared.Epoch < h.Ancestry.Committed.Epoch:
		return h.Ancestry.Committed
	}
	return cib.Version{}
}

// addsIntent reports whether a member has all intent of another whose configuration has records,
// and acknowledged intent besides.
func (r *Replica) addsIntent(m, other member.NodeID) bool {
	if r.heads[m].Lineage == r.heads[other].Lineage {
		return false
	}
	ours, theirs := r.historyOf(m), r.historyOf(other)
	return !theirs.records.isEmpty() && !ours.lacksIntentOf(theirs) &&
		theirs.known().lacks(ours.intent().upTo(r.lastAcknowledged(m)))
}

// listDonations returns the acknowledged writes of a member that are later than the author's. Only
// the holder gives overwritten ones: no quorum has followed its own, so its changes without quorum stay.
func (r *Replica) listDonations(m member.NodeID) []stamp {
	if r.heads[m].Records == r.heads[r.author].Records {
		return nil
	}
	author, last := r.historyOf(r.author), r.lastAcknowledged(m)
	return slices.DeleteFunc(r.historyOf(m).listUnseenWrites(author), func(s stamp) bool {
		theirs := author.records.timeOf(s.key)
		return s.version.Compare(last) > 0 || s.time < theirs || (s.time == theirs || s.isOverwritten) && m != r.holder
	})
}

// chooseDonors returns one member for each configuration from which records are taken.
func (r *Replica) chooseDonors() (donors []member.NodeID) {
	for _, m := range append([]member.NodeID{r.holder}, r.view.Members...) {
		isTwin := func(d member.NodeID) bool {
			return r.heads[d].Lineage == r.heads[m].Lineage && r.heads[d].Records == r.heads[m].Records
		}
		if !slices.ContainsFunc(donors, isTwin) && len(r.listDonations(m)) > 0 {
			donors = append(donors, m)
		}
	}
	return donors
}

// merger is the configuration that a view takes on, with its history.
type merger struct {
	history
	root     *cib.Elem
	notes    []Effect
	prunedBy member.NodeID // a donor that deleted a resource to which the author's configuration referred
}

// mergeRecords adds the donors' records to the author's configuration, as a new version.
func (r *Replica) mergeRecords(root *cib.Elem) merger {
	result, version := merger{history: r.historyOf(r.author), root: root}, cib.VersionOf(root)
	if len(r.donors) == 0 {
		return result
	}
	for _, m := range r.donors {
		version.Epoch = max(version.Epoch, r.heads[m].Version.Epoch+int(r.heads[m].Provisional))
	}
	version.Epoch, version.NumUpdates = version.Epoch+1, 0
	for _, m := range r.donors {
		r.takeDonations(&result, m, version)
	}
	result.root = cib.WithVersion(result.root, version)
	result.all = result.all.add(result.root, true)
	return result
}

func (r *Replica) takeDonations(into *merger, donor member.NodeID, version cib.Version) {
	warn := func(format string, args ...any) {
		into.notes = append(into.notes, Note{"warning", fmt.Sprintf(format, args...)})
	}
	warn("the configurations have diverged; keeping the newer records from %s", r.nameOf(donor))
	taken := map[string]bool{}
	for _, s := range r.listDonations(donor) {
		if taken[s.key] = s.time >= into.records.timeOf(s.key); taken[s.key] {
			into.records = into.records.withStamp(stamp{key: s.key, time: s.time, version: version}, into.all)
		}
	}
	// An agent can also set what belongs to the operator, such as standby. The author's value stays.
	changes := slices.DeleteFunc(ownership.Compare(r.assemble(donor), into.root), func(d ownership.Difference) bool {
		return !taken[stampKey(d)] || belongsToOperator(d) && len(d.After) > 0
	})
	_, orphaned := ownership.Revert(into.root, changes)
	var applicable []ownership.Difference // an orphan would only delete the author's version
	for _, d := range changes {
		if orphaned[d.Key] {
			warn("cannot keep %s from %s, because its resource or node was renamed or deleted; "+
				"check which replicas are current", d.Key, r.nameOf(donor))
		} else {
			applicable = append(applicable, d)
		}
	}
	root, _ := ownership.Revert(into.root, applicable)
	root, pruned := ownership.WithoutDangling(into.root, root)
	for _, id := range pruned {
		warn("%s was changed or removed, because it referred to a resource deleted on %s", id, r.nameOf(donor))
		into.prunedBy = donor
	}
	into.root = root
}

// findSuperseder returns the member because of which the present configuration lacks a change that
// this node had in old, or 0.
func (r *Replica) findSuperseder(old *cib.Elem, won merger) member.NodeID {
	own, rivals := r.historyOf(r.cfg.Self), []member.NodeID{r.author}
	own.unshared = r.describeAncestry().Unshared // the head of an older message version has none
	if r.historyOf(r.author).lacksIntentOf(own) {
		return r.author
	}
	if r.heads[r.cfg.Self].Lineage == r.heads[r.author].Lineage {
		if won.prunedBy != 0 {
			return won.prunedBy
		}
		rivals = r.donors
	}
	for _, m := range rivals {
		unseen := recordLog{stamps: own.listUnseenWrites(r.historyOf(m))}
		isHidden := func(s stamp) bool { return s.isOverwritten && won.records.timeOf(s.key) < s.time }
		if slices.ContainsFunc(unseen.stamps, isHidden) {
			return m
		}
		isLost := func(d ownership.Difference) bool {
			return d.Kind != ownership.Derived && d.ChangesMeaning() && unseen.timeOf(stampKey(d)) != 0
		}
		if !unseen.isEmpty() && slices.ContainsFunc(ownership.Compare(old, r.root), isLost) {
			return m
		}
	}
	return 0
}
