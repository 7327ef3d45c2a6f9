package ownership

import (
	"errors"
	"slices"
	"strings"

	"mainstay/cib"
)

// Request is a client's change of the configuration.
type Request struct {
	Before, After *cib.Elem
	Edits         []cib.Edit
	// Document is set if the edits were derived from a document. Otherwise they name what they
	// change, unless they replace a whole section.
	Document Scope
	ByAgent  bool
}

// Admission is the condition under which a Request is carried out.
type Admission struct {
	Edits []cib.Edit // follow the client's, in the same change
	// Pinned says that the request must not be applied to a later configuration, whose records
	// it might overwrite.
	Pinned   bool
	Warnings []string
}

// ErrProcedure refuses a change that names a part of a procedure.
var ErrProcedure = errors.New("only the cluster can change the elements named " + ProcedureID +
	"*, which belong to a drill or to rolling maintenance")

// Admit applies the rules to a change by any client, whatever that client has checked itself.
func Admit(r Request) (Admission, error) {
	scope := r.scope()
	a := Admission{Pinned: scope != "" && !r.ByAgent}
	if r.Before.Child("configuration").Equal(r.After.Child("configuration")) {
		return a, nil
	}
	after := r.After
	if scope != "" {
		var report Report
		after, report = r.keepRecords(scope)
		if patch := cib.DiffUnversioned(r.After, after); patch != nil {
			a.Edits, a.Pinned = []cib.Edit{{Op: cib.OpPatch, Elem: patch}}, true
		}
		a.Warnings = Report{Kept: report.Kept}.Notes()
		if text := report.describeChangedRecords(); text != "" && !r.ByAgent {
			a.Warnings = append(a.Warnings, text)
		}
	}
	if changesProcedure(r.Before, after) {
		return Admission{}, ErrProcedure
	}
	if err := CheckRestoreGuards(r.Before, after); err != nil {
		return Admission{}, err
	}
	if r.ByAgent && (scope == "" || scope == ScopeExact) {
		a.Edits = append(a.Edits, learn(r.Before, after)...)
	} else if scope == "" && !slices.ContainsFunc(r.Edits, isPatch) { // a patch may restore the agent's own ban
		a.Edits = append(a.Edits, unlearnBans(r.Before, after)...)
	}
	return a, nil
}

// WarnOfOverwrite returns the warning for a document that is pushed to a file instead of a cluster, or "".
func (r Request) WarnOfOverwrite() string {
	if r.scope() != ScopeExact {
		return ""
	}
	_, report := r.keepRecords(ScopeExact)
	return report.describeChangedRecords()
}

func (r Request) scope() Scope {
	if r.Document == "" && slices.ContainsFunc(r.Edits, replacesSection) {
		return ScopeExact // Pacemaker's meaning
	}
	return r.Document
}

func (r Request) keepRecords(scope Scope) (*cib.Elem, Report) {
	if scope != ScopeExact {
		return Import(r.Before, r.After, scope)
	}
	return keep(r.Before, r.After, Compare(r.Before, r.After), func(d Difference) bool {
		return d.isProtectedRecord(r.Before, scope)
	})
}

func isPatch(e cib.Edit) bool { return e.Op == cib.OpPatch }

func replacesSection(e cib.Edit) bool {
	return e.Op == cib.OpErase || e.Op == cib.OpReplace && IsDocument(e.Elem)
}

// IsDocument reports whether an element is a whole CIB, or a section that can contain records.
func IsDocument(e *cib.Elem) bool {
	names := []string{"cib", "configuration", "crm_config", "nodes", "resources", "constraints", "rsc_defaults"}
	return slices.Contains(names, e.Name())
}

// changesProcedure lets a ban go with its resource, and a schema upgrade rewrite it.
func changesProcedure(before, after *cib.Elem) bool {
	old, now := listProcedureParts(before), listProcedureParts(after)
	old = slices.DeleteFunc(old, func(e *cib.Elem) bool {
		return e.Get("rsc") != "" && findResource(after.Path("configuration", "resources"), e.Get("rsc")) == nil
	})
	upgrades := before.Get("validate-with") != after.Get("validate-with")
	return !slices.EqualFunc(old, now, func(a, b *cib.Elem) bool {
		return a.ID() == b.ID() && (isEquivalent(a, b) || upgrades && a.Name() == "rsc_location")
	})
}

func listProcedureParts(root *cib.Elem) (parts []*cib.Elem) {
	for _, section := range []string{"crm_config", "constraints", "rsc_defaults"} {
		for _, e := range root.Path("configuration", section).Kids() {
			if strings.HasPrefix(e.ID(), ProcedureID) {
				parts = append(parts, e)
			}
		}
	}
	slices.SortStableFunc(parts, func(a, b *cib.Elem) int { return strings.Compare(a.ID(), b.ID()) })
	return parts
}
