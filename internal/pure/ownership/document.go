package ownership

import (
	"cmp"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
)

// Scope says what a document may change. The values are part of the API.
type Scope string

// The scopes. None includes the cluster's records.
const (
	ScopeIntent Scope = "intent" // intent, and the operating state that the document states
	ScopeState  Scope = "state"  // it also ends the operating state that the document lacks
	ScopeExact  Scope = "exact"  // it also replaces agents' records
)

// Export returns a CIB as it is saved to a file: without the items of kind omit and above. To keep
// the file complete, the settings of resources remain even if their agents write them, and so do the
// generated resources to which its constraints refer.
func Export(root *cib.Elem, omit Kind) (_ *cib.Elem, omitted []Key) {
	needed := map[string]bool{}
	for _, i := range List(root) {
		for _, id := range listResourceReferences(i) {
			needed[id] = needed[id] || i.Kind < omit
		}
	}
	root = Without(root, func(i Item) bool {
		if i.Kind < omit || i.Kind == AgentRecord && i.Section == "resources" && (i.Set != "" || needed[i.Name]) {
			return false
		}
		if i.IsRecord() && !i.IsMark() {
			omitted = append(omitted, i.Key)
		}
		return true
	})
	return root, omitted
}

// Import returns the CIB that results from a document. proposed is the current CIB with the
// document applied literally.
func Import(current, proposed *cib.Elem, scope Scope) (*cib.Elem, Report) {
	all := slices.DeleteFunc(pairItems(current, proposed), func(d Difference) bool {
		return d.isUnchanged() && d.Kind != Derived // which must also keep its position
	})
	return keep(current, proposed, all, func(d Difference) bool {
		switch d.Kind {
		case OperatingState:
			return scope == ScopeIntent && len(d.After) == 0 && !d.contradictsParent(all)
		case Derived:
			renames := d.Name == string(option.ClusterName) && len(d.After) > 0 && d.ChangesMeaning()
			return len(d.Before) > 0 && !renames
		}
		return d.isProtectedRecord(current, scope)
	})
}

// IsHandover reports whether a document takes an empty cluster into maintenance mode, as a manual
// migration does. Its agents' records must then be loaded: the services are already running, and a
// primary without its promotion score would be demoted. Nothing starts until that mode ends.
func IsHandover(current, document *cib.Elem) bool {
	return isEmpty(current) && option.MaintenanceMode.Get(cib.OptionsAsWritten(document)) &&
		!slices.ContainsFunc(List(current), Item.IsRecord)
}

// ImportHandover is Import for a document of which IsHandover holds.
func ImportHandover(current, proposed *cib.Elem, scope Scope) (*cib.Elem, Report) {
	after, report := Import(current, proposed, scope)
	report.Adopted = slices.Clone(report.Kept)
	report.Kept = slices.DeleteFunc(report.Kept, func(d Difference) bool { return d.Kind == AgentRecord })
	return CopyAgentRecords(after, proposed), report
}

// isEmpty reports whether a cluster has no resources other than fence devices.
func isEmpty(root *cib.Elem) bool {
	return !slices.ContainsFunc(root.Path("configuration", "resources").Kids(), func(e *cib.Elem) bool {
		return isResource(e) && e.Get("class") != "stonith"
	})
}

func (d Difference) isProtectedRecord(current *cib.Elem, scope Scope) bool {
	// The cluster has nothing newer about a resource that it lacks, and a hold is safe at any age.
	comesWithResource := d.Section == "resources" && d.Set != "" || strings.HasPrefix(d.Name, RestoreHoldPrefix)
	switch {
	case d.Kind < AgentRecord, comesWithResource && len(d.Before) == 0 && !d.hasHolderIn(current):
		return false
	case d.Kind == AgentRecord && scope == ScopeExact:
		return d.IsMark() && len(d.Before) > 0
	}
	return true
}

func (d Difference) isBan() bool {
	e := d.item().Elem
	score := cmp.Or(e.Get("score"), e.Child("rule").Get("score"))
	return strings.HasPrefix(score, "-") && !isPairID(e.Get("rsc"))
}

// contradictsParent recognizes a member's leftover from "resource start" or "resource manage",
// which would override what the document newly states for its group or clone.
func (d Difference) contradictsParent(all []Difference) bool {
	return d.Section == "resources" && d.isDefault() && slices.ContainsFunc(all, func(parent Difference) bool {
		return parent.Kind == OperatingState && parent.Name == d.Name && len(parent.After) > 0 &&
			!parent.After[0].isDefault() && findResource(parent.After[0].holder, d.Holder) != nil
	})
}

// isDefault reports whether an item is operating state that restricts nothing in either CIB.
func (d Difference) isDefault() bool {
	return d.Kind == OperatingState &&
		!slices.ContainsFunc(slices.Concat(d.Before, d.After), func(i Item) bool { return !i.isDefault() })
}

func (i Item) isDefault() bool {
	value := i.Elem.Get("value")
	if i.Name == "target-role" {
		return strings.EqualFold(value, "Started")
	}
	on, err := option.ParseBool(value)
	return err == nil && on == (i.Name == "is-managed")
}

// keep reverts the protected differences, and reports what the operator may not expect.
func keep(current, proposed *cib.Elem, all []Difference, isProtected func(Difference) bool) (*cib.Elem, Report) {
	report := Report{isFirstLoad: isEmpty(current)}
	var protected []Difference
	for _, d := range all {
		switch {
		case isProtected(d):
			protected = append(protected, d)
		case report.isFirstLoad && len(d.Before) == 0, !d.isNotable(), !d.hasHolderIn(current):
		case d.hasHolderIn(proposed), d.strands(current, proposed):
			report.Changed = append(report.Changed, d)
		}
	}
	after, orphaned := Revert(proposed, protected)
	for _, d := range protected {
		switch {
		case !d.isNotable():
		case len(d.Before) > 0 && d.strands(current, after):
			report.Stranded = append(report.Stranded, d)
		case d.Kind == AgentRecord && d.isBan() && len(d.Before) == 0 && !report.isFirstLoad && !d.hasHolderIn(current):
			report.Undecided = append(report.Undecided, d)
		case !orphaned[d.Key]:
			report.Kept = append(report.Kept, d)
		case d.Kind >= AgentRecord && d.isBan():
			report.Deleted = append(report.Deleted, d)
		}
	}
	return after, report
}

func (d Difference) isNotable() bool {
	if d.Kind == Derived {
		return d.Name == string(option.HaveWatchdog) && len(d.After) > 0 && d.ChangesMeaning()
	}
	return d.Kind != Intent && !d.IsMark() && !d.isDefault() && d.ChangesMeaning()
}

// strands reports whether a resource to which an item applied still exists without it, as after the
// renaming of a clone or the removal of a member from a group.
func (d Difference) strands(before, after *cib.Elem) bool {
	old, remaining := before.Path("configuration", "resources"), after.Path("configuration", "resources")
	return slices.ContainsFunc(listResourceReferences(d.item()), func(id string) bool {
		parent := findResource(remaining, id)
		return !findResource(old, id).Walk(func(e *cib.Elem) bool {
			isMember := e.Name() == "primitive" && e.ID() != id
			return !isMember || findResource(remaining, e.ID()) == nil || findResource(parent, e.ID()) != nil
		})
	})
}
