package ownership

import (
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

// Export returns a CIB as it is saved to a file: without the items of kind omit and above. The
// parameters of a resource remain even if its agent sets them, because it may not start without them.
func Export(root *cib.Elem, omit Kind) (_ *cib.Elem, omitted []Key) {
	root = Without(root, func(i Item) bool {
		if i.Kind < omit || i.Section == "resources" && i.Set == attributeSet {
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
	all := Compare(current, proposed)
	return keep(current, proposed, all, func(d Difference) bool {
		switch d.Kind {
		case OperatingState:
			return scope == ScopeIntent && len(d.After) == 0 && !d.contradictsParent(all)
		case Derived:
			return len(d.Before) > 0 && (len(d.After) == 0 || d.Name != string(option.ClusterName))
		}
		return d.isProtectedRecord(current, scope)
	})
}

// IsHandover reports whether a document takes an empty cluster into maintenance mode, as a manual
// migration does. It then needs ScopeExact: the services are already running, and a primary without
// its promotion score would be demoted. Nothing starts until the operator ends that mode.
func IsHandover(current, proposed *cib.Elem) bool {
	return isEmpty(current) && option.MaintenanceMode.Get(cib.OptionsAsWritten(proposed)) &&
		!slices.ContainsFunc(List(current), Item.IsRecord)
}

// isEmpty reports whether a cluster has no resources other than fence devices.
func isEmpty(root *cib.Elem) bool {
	return !slices.ContainsFunc(root.Path("configuration", "resources").Kids(), func(e *cib.Elem) bool {
		return isResource(e) && e.Get("class") != "stonith"
	})
}

func (d Difference) isProtectedRecord(current *cib.Elem, scope Scope) bool {
	switch {
	case d.Kind != AgentRecord:
		return d.Kind == ClusterRecord
	case scope == ScopeExact:
		return d.IsMark() && len(d.Before) > 0
	}
	isOfNewResource := d.Section == "resources" && d.Set != "" && !d.hasHolderIn(current)
	return !isOfNewResource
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
		case !orphaned[d.Key]:
			report.Kept = append(report.Kept, d)
		case d.strands(current, after):
			report.Stranded = append(report.Stranded, d)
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
// renaming of a clone.
func (d Difference) strands(before, after *cib.Elem) bool {
	return slices.ContainsFunc(listResourceReferences(d.item()), func(id string) bool {
		remaining := after.Path("configuration", "resources")
		return findResource(remaining, id) == nil &&
			!findResource(before.Path("configuration", "resources"), id).Walk(func(e *cib.Elem) bool {
				return e.Name() != "primitive" || findResource(remaining, e.ID()) == nil
			})
	})
}
