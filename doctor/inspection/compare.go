package inspection

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/ops"
)

// maxDifferences is how many differences a problem names.
const maxDifferences = 4

// Compare lists how the result for a resource departs from that of the node where it runs.
func Compare(resource string, own, reference Result, referenceNode string) []Problem {
	if slices.ContainsFunc(own.Problems, func(p Problem) bool { return ops.ResourceProblem{Kind: p.Kind}.PreventsStart() }) {
		return nil // the differences are mostly its symptoms
	}
	out := compareHosts(resource, own, reference, referenceNode)
	if differences := comparePaths(own, reference); len(differences) > 0 {
		out = append(out, summarize(ops.PathDiffers, resource, referenceNode, differences))
	}
	return out
}

func compareHosts(resource string, own, reference Result, referenceNode string) (out []Problem) {
	var differences, tuned []string
	for _, want := range reference.Traits {
		have, known := own.find(want)
		switch {
		case !known && want.Untuned == Empty && !own.Partial, known && differsOnlyInTuning(have, want):
			tuned = append(tuned, want.Name+" is tuned differently")
		case !known && want.Kind == Config && !own.Partial:
			differences = append(differences, want.Name+" is not part of the configuration")
		case !known:
		case want.Kind == File && have.Value == Missing && want.Value != Missing:
			out = append(out, Problem{ops.RequirementMissing, want.Name, want.Name + " does not exist, but " + resource + " uses it on " + referenceNode})
		default:
			if text := describeDifference(have, want); text != "" {
				differences = append(differences, text)
			}
		}
	}
	for _, have := range own.Traits {
		switch _, known := reference.find(have); {
		case known || have.Kind != Config || reference.Partial:
		case have.Untuned == Empty:
			tuned = append(tuned, have.Name+" is tuned differently")
		default:
			differences = append(differences, have.Name+" is an additional part of the configuration")
		}
	}
	switch {
	case len(out) > 0:
	case len(differences) > 0:
		return []Problem{summarize(ops.Drift, resource, referenceNode, differences)}
	case len(tuned) > 0:
		return []Problem{summarize(ops.Tuning, resource, referenceNode, tuned)}
	}
	return out
}

func differsOnlyInTuning(have, want Trait) bool {
	return have.Value != want.Value && have.Neutral != want.Neutral &&
		cmp.Or(have.Untuned, have.Neutral) == cmp.Or(want.Untuned, want.Neutral)
}

func summarize(kind ops.ResourceProblemKind, resource, referenceNode string, differences []string) Problem {
	if n := len(differences) - maxDifferences; n > 0 {
		differences = append(differences[:maxDifferences], fmt.Sprintf("and %d more", n))
	}
	return Problem{kind, resource,
		fmt.Sprintf("compared with %s, where %s runs: %s", referenceNode, resource, strings.Join(differences, "; "))}
}

func (r Result) find(like Trait) (Trait, bool) {
	if i := slices.IndexFunc(r.Traits, func(t Trait) bool { return t.Kind == like.Kind && t.Name == like.Name }); i >= 0 {
		return r.Traits[i], true
	}
	return Trait{}, false
}

// describeDifference returns "" if a node is at least as fit as the reference.
func describeDifference(have, want Trait) string {
	access := []string{Missing, Inaccessible, Readable, Writable}
	switch {
	case have.Value == want.Value:
	case have.Kind == Program:
		return have.Name + " is a different version"
	case have.Kind == Config && (have.Neutral == "" || have.Neutral != want.Neutral):
		return have.Name + " has different contents"
	case have.Kind == Firewall && have.Value == Inaccessible:
		return "the firewall appears to block TCP port " + have.Name
	case have.Kind == Content && have.Value == Empty:
		return have.Name + " is empty"
	case have.Kind == Directory && slices.Index(access, have.Value) < slices.Index(access, want.Value):
		return have.Name + " is " + strings.Replace(have.Value, Readable, "not writable", 1)
	case (have.Kind == User || have.Kind == Group) && have.Value == Missing:
		return fmt.Sprintf("%s %s does not exist", have.Kind, have.Name)
	case (have.Kind == User || have.Kind == Group) && want.Value != Missing && have.Value != "" && want.Value != "":
		return fmt.Sprintf("%s %s has ID %s instead of %s, which matters on shared storage", have.Kind, have.Name, have.Value, want.Value)
	}
	return ""
}
