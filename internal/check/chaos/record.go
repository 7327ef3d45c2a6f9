package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Record is what was seen of one round from outside the cluster.
type Record struct {
	Setup
	Round    Round
	Begin    time.Time
	Actions  []Action
	Samples  []Sample // in order, and only those that differ from the one before
	Fencings []Fencing
	Writes   []Write // those of earlier rounds too, in order

	// These are read when the cluster has recovered, and are empty if it has not.
	Stored map[int]bool
	CIB    string
}

// Action is a step that was executed on one node.
type Action struct {
	Step
	Node       string
	Begin, End time.Time
	// Settled is when the cluster was idle again. It is zero unless the cluster was also idle before.
	Settled time.Time
	Code    int // the exit code; -1 if there is none
	Output  string
}

// Sample is the state of all nodes that have power.
type Sample struct {
	At    time.Time
	Nodes map[string]Instances
}

// Instances maps each resource that is active on a node to a value that changes when it restarts.
type Instances map[string]string

// Daemon is present in Instances while the node's daemon runs.
const Daemon = "daemon"

// Fencing is an entry in the log of the power switch.
type Fencing struct {
	Node string
	At   time.Time
}

// Write is a client's attempt to store a number.
type Write struct {
	ID           int
	At           time.Time // when it ended
	Acknowledged bool
}

// Locate returns the nodes on which a resource is active.
func (s Sample) Locate(resource string) []string {
	return slices.DeleteFunc(sortedKeys(s.Nodes), func(n string) bool { return s.Nodes[n][resource] == "" })
}

// FindDoubles returns the resources that are active on more nodes than they may be.
func (s Setup) FindDoubles(now Sample) []string {
	return slices.DeleteFunc(s.ListSingles(), func(id string) bool { return len(now.Locate(id)) < 2 })
}

// during returns the samples that were current at some time in an interval.
func (r *Record) during(from, to time.Time) (samples []Sample) {
	for i, s := range r.Samples {
		if !s.At.After(to) && (i+1 == len(r.Samples) || r.Samples[i+1].At.After(from)) {
			samples = append(samples, s)
		}
	}
	return samples
}

// listFaults returns the faults of at least some effect that began before a time.
func (r *Record) listFaults(least Effect, before time.Time) []Action {
	return slices.DeleteFunc(slices.Clone(r.Actions), func(a Action) bool {
		return a.effect() < least || a.Begin.After(before)
	})
}

const clock = "15:04:05.000"

// FormatTimeline lists the actions, fencings, placements and outages in the order of time.
func (r *Record) FormatTimeline() string {
	type entry struct {
		at   time.Time
		text string
	}
	var entries []entry
	for _, a := range r.Actions {
		text := fmt.Sprintf("%s# %s [exit %d, %.1f s]\n", a.Node, a.Command, a.Code, a.End.Sub(a.Begin).Seconds())
		text = strings.ReplaceAll(strings.TrimSpace(text+a.Output), "\n", "\n    | ")
		entries = append(entries, entry{a.Begin, text})
	}
	for _, f := range r.Fencings {
		entries = append(entries, entry{f.At, f.Node + " is fenced"})
	}
	for _, s := range r.Samples {
		text := "active:"
		for _, n := range sortedKeys(s.Nodes) {
			text += fmt.Sprint(" ", n, sortedKeys(s.Nodes[n]))
		}
		entries = append(entries, entry{s.At, text})
	}
	for i, w := range r.Writes {
		if i > 0 && w.At.After(r.Begin) && w.Acknowledged != r.Writes[i-1].Acknowledged {
			entries = append(entries, entry{w.At, fmt.Sprintf("write %d: acknowledged=%v", w.ID, w.Acknowledged)})
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return a.at.Compare(b.at) })
	var b strings.Builder
	for _, e := range entries {
		fmt.Fprintln(&b, e.at.Format(clock), e.text)
	}
	return b.String()
}
