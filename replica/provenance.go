package replica

import (
	"regexp"
	"slices"
	"strconv"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
)

// Provenance is what ranks a configuration in a merge. It is immutable and cheap to copy. It
// excludes tickets, because an old copy of them could bring back a revoked grant.
type Provenance struct {
	lineage                       lineage
	mandate, pledges, provisional uint64
	ancestry                      Ancestry
	records                       recordLog
	countsPledges, hasAncestry    bool
}

// Provenance returns that of the present configuration.
func (r *Replica) Provenance() Provenance {
	return Provenance{lineage: r.lineage, mandate: r.mandate, pledges: r.pledges, provisional: r.provisional,
		ancestry: r.ancestry, records: r.records, countsPledges: r.own.CountedPledges, hasAncestry: r.own.Ancestry}
}

// String returns the stored form.
func (p Provenance) String() string {
	text := withNumber(p.lineage.String(), mandateWord, p.mandate)
	if p.pledges > 0 {
		text += " " + pledgeWord
	}
	if p.countsPledges {
		text = withNumber(text, pledgesWord, p.pledges)
	}
	text = withNumber(text, provisionalWord, p.provisional)
	if p.hasAncestry {
		text += " " + p.ancestry.word()
	}
	if !p.records.isEmpty() {
		text += " " + p.records.String()
	}
	return text
}

// Recover returns the CIB that replaces a damaged file, given an earlier version and its provenance.
// It ranks as that version did, so it yields to a peer that has later changes. isCurrent reports
// whether the rest of the file shows that there were none.
//
// Otherwise procedures and errands are dropped, because they would repeat a step such as fencing.
// The result then yields to an intact copy. Agents' records and the guards of a restore stay: without
// them, every replica would count as fit for promotion.
func Recover(damaged []byte, version *cib.Elem, provenance string) (root *cib.Elem, isCurrent bool) {
	root = ConfigurationOnly(version)
	if provenance == "" { // 0.1.0 stored none; the mark has a copy kept if this version loses a merge
		provenance = lineage{}.add(root, true).String()
	}
	v := cib.VersionOf(root)
	isCurrent = salvageNumber(damaged, "admin_epoch") == v.AdminEpoch && salvageNumber(damaged, "epoch") == v.Epoch
	if !isCurrent {
		// A drained node stays in standby, because its maintenance may be incomplete.
		intact := root
		root = ownership.Without(root, func(i ownership.Item) bool {
			return i.Kind == ownership.ClusterRecord && i.Section != "nodes" && !i.IsRestoreGuard()
		})
		if past := parseLineage(provenance); root != intact {
			provenance += " " + slices.DeleteFunc(slices.Clone(past).add(intact, false).add(root, false), past.has).String()
		}
	}
	return root.With(lineageAttr, provenance), isCurrent
}

// isAlteredCopy reports whether a member has another's version without what Recover drops. Its
// lineage then has two digests for one version.
func isAlteredCopy(h, other *Head) bool {
	if h.Lineage == other.Lineage || !h.Version.SameConfiguration(other.Version) {
		return false
	}
	own, theirs := parseLineage(h.Lineage), parseLineage(other.Lineage)
	for i := 1; i < len(own); i++ {
		if m, prev := own[i], own[i-1]; m.admin == prev.admin && m.epoch == prev.epoch && !theirs.has(m) {
			return true
		}
	}
	return false
}

// salvageNumber reads an attribute of the root element from a damaged file, or returns -1.
func salvageNumber(file []byte, name string) int {
	if m := regexp.MustCompile(`^<cib[^>]* ` + name + `="(\d+)"`).FindSubmatch(file); m != nil {
		if n, err := strconv.Atoi(string(m[1])); err == nil {
			return n
		}
	}
	return -1
}
