package ownership

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// Report says what became of the items other than intent in which a document differs from the cluster.
type Report struct {
	Kept      []Difference // remain as in the cluster
	Changed   []Difference // follow the document
	Stranded  []Difference // no longer apply to resources that leave a group or clone
	Deleted   []Difference // bans that would go with their resource
	Undecided []Difference // bans that the document has for a resource that it creates
	Adopted   []Difference // are loaded in a handover

	isFirstLoad bool
}

// Notes describes the report. It contains no values, because they may be secret.
func (r Report) Notes() (notes []string) {
	add := func(format string, list []Difference, kind Kind) {
		if names := describeKind(list, kind); names != "" {
			notes = append(notes, fmt.Sprintf(format, names))
		}
	}
	add("changes the operating state: %s", r.Changed, OperatingState)
	add("kept the operating state (see --reset-state): %s", r.Kept, OperatingState)
	isStated := func(d Difference) bool { return len(d.After) > 0 }
	add("kept agents' records: %s", slices.DeleteFunc(slices.Clone(r.Kept), isStated), AgentRecord)
	stated := slices.DeleteFunc(slices.Clone(r.Kept), func(d Difference) bool { return !isStated(d) })
	add("kept agents' records as they are, and ignored the input's (see --exact): %s", stated, AgentRecord)
	add("kept the cluster's own records as they are: %s", r.Kept, ClusterRecord)
	add("kept the properties that the cluster maintains: %s", r.Kept, Derived)
	return notes
}

// Problems returns what endangers data or ends a restriction unasked.
func (r Report) Problems() (problems []cib.Problem) {
	if text := r.describeChangedRecords(); text != "" {
		problems = append(problems, cib.Problem{Severity: cib.Warning, Msg: text})
	}
	for _, d := range r.Deleted {
		problems = append(problems, cib.Problem{Severity: cib.Error,
			Msg:    fmt.Sprintf("the %s %s would be deleted with its resource", d.Kind, d.Name),
			Remedy: "check the input; use --force only if the resource will not return with the same data"})
	}
	for _, d := range r.Undecided {
		problems = append(problems, cib.Problem{Severity: cib.Error, ID: d.Name,
			Msg:    "the input brings back a resource with the agent record " + d.Name + ", which may be outdated",
			Remedy: "use --exact if the input's records are still true, or --force to create the resource without it"})
	}
	if names := describeKind(r.Adopted, AgentRecord); names != "" {
		problems = append(problems, cib.Problem{Severity: cib.Warning,
			Msg:    "agents' records are loaded, because this looks like a manual migration: " + names,
			Remedy: "if data has changed since the file was saved, correct them before you end maintenance mode"})
	}
	isIgnored := func(d Difference) bool { return d.Kind == AgentRecord && len(d.Before) == 0 }
	if r.isFirstLoad && slices.ContainsFunc(r.Kept, isIgnored) {
		problems = append(problems, cib.Problem{Severity: cib.Warning,
			Msg:    "the agents' records in the file are not loaded, so agents choose a primary without them",
			Remedy: "start the node with the newest data first, or use --exact if no data has changed since"})
	}
	for _, d := range r.Stranded {
		p := cib.Problem{Severity: cib.Error,
			Msg: fmt.Sprintf("the %s %s no longer applies to the resources that leave %s",
				d.Kind, d.Name, strings.Join(listResourceReferences(d.item()), " or ")),
			Remedy: "keep its ID and its members until the record has been removed"}
		if d.Kind == OperatingState {
			p.Severity, p.Remedy = cib.Warning, "set it for them or their new parent, if they still need it"
		}
		problems = append(problems, p)
	}
	return problems
}

func (r Report) describeChangedRecords() string {
	names := describeKind(r.Changed, AgentRecord)
	if names == "" {
		return ""
	}
	return "this change overwrites agents' records, which can promote a stale replica: " + names
}

func describeKind(list []Difference, kind Kind) string {
	var keys []Key
	for _, d := range list {
		if d.Kind == kind {
			keys = append(keys, d.Key)
		}
	}
	return Describe(keys)
}

// Describe names the first items of a list.
func Describe(keys []Key) string {
	const limit = 12
	var names []string
	for _, k := range keys[:min(len(keys), limit)] {
		names = append(names, k.String())
	}
	if len(keys) > limit {
		names = append(names, fmt.Sprintf("and %d more", len(keys)-limit))
	}
	return strings.Join(names, ", ")
}
