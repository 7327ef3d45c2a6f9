package hang

import (
	"slices"
	"strings"
)

// Finding is the condition of a service that is not well, or was killed a moment ago.
type Finding struct {
	Name      string
	Resources []string
	Dependent bool
	Condition Condition
	Outcome   string // what was done about a hang
}

// String returns the finding as the status shows it.
func (f Finding) String() string {
	if f.Outcome == "" {
		return f.Name + " " + string(f.Condition)
	}
	return f.Name + " " + string(f.Condition) + " (" + f.Outcome + ")"
}

// Report has the findings of one node.
type Report []Finding

// findCulprit returns a finding that explains the silence of another service.
func (r Report) findCulprit(victim Finding) (Finding, bool) {
	i := slices.IndexFunc(r, func(f Finding) bool { return !f.Dependent })
	if i < 0 || !victim.Dependent || victim.Condition != Silent {
		return Finding{}, false
	}
	return r[i], true
}

// String names the culprits, and omits their victims.
func (r Report) String() string {
	var parts []string
	for _, f := range r {
		if _, isVictim := r.findCulprit(f); !isVictim {
			parts = append(parts, f.String())
		}
	}
	return strings.Join(parts, "; ")
}

// Excuse says why a restart would not help a resource that does not respond, or returns "".
func (r Report) Excuse(resource string) string {
	for _, f := range r {
		switch culprit, isVictim := r.findCulprit(f); {
		case !slices.Contains(f.Resources, resource):
		case isVictim:
			return culprit.String()
		case f.Condition.IsDelayed():
			return f.String()
		}
	}
	return ""
}
