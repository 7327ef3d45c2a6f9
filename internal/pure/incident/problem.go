package incident

import (
	"slices"
	"strings"
	"time"

	"mainstay/ops"
)

// The kinds of problem.
const (
	kindQuorum    = "quorum"
	kindNode      = "node"
	kindResource  = "resource"
	kindProcedure = "procedure"
	kindFinding   = "finding"
	kindAlarm     = "alarm"
	kindDRBD      = "drbd"
)

// Key identifies a problem across observations.
type Key struct {
	Kind    string `json:"kind"`
	Subject string `json:"subject,omitempty"`
}

// Problem is something that an operator should know.
type Problem struct {
	Key
	Severity ops.Severity `json:"severity"`
	Summary  string       `json:"summary"`
	Details  []string     `json:"details,omitempty"`
	Remedy   string       `json:"remedy,omitempty"`
	// Event says that the problem is already over, as after a failover. It has no end to report.
	Event bool `json:"event,omitempty"`
	// At is set if the problem was read from a record of that time, which outlasts its incident.
	At time.Time `json:"at,omitzero"`
	// Place is where a resource runs after an event. An event with a new place is no repetition.
	Place string `json:"place,omitempty"`
	// Delay is how long the problem must last to become an incident.
	Delay time.Duration `json:"delay_ns,omitempty"`
	// Observer is set if only that node can tell whether the problem has ended.
	Observer string `json:"observer,omitempty"`
}

// Observation is the result of a survey.
type Observation struct {
	Overview string // the console's sentence
	Problems []Problem
	// Ends has a sentence for some of the subjects that are in order.
	Ends map[Key]string
	// Unknown has the subjects whose state is not known. An empty subject stands for all of its
	// kind, and the name of a check for all its findings.
	Unknown map[Key]bool
	Offline []string // nodes
}

func (o Observation) isUnknown(p Problem) bool {
	check, _, _ := strings.Cut(p.Subject, ":")
	return o.Unknown[p.Key] || o.Unknown[Key{p.Kind, ""}] || o.Unknown[Key{p.Kind, check}] ||
		slices.Contains(o.Offline, p.Observer)
}

// describeEnd says why a problem is over, or returns "".
func (o Observation) describeEnd(key Key) string {
	if key.Kind == kindNode && o.Ends[key] == "" { // every node of the cluster has an end, or is unknown
		return key.Subject + " was removed from the cluster"
	}
	return o.Ends[key]
}
