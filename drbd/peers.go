package drbd

import (
	"fmt"
	"slices"
	"strings"
)

// Pair reports whether the resource has at most two nodes, as every resource of DRBD 8 has.
func (m Mirror) Pair() bool {
	return len(m.Sides) <= 2 && !slices.ContainsFunc(m.Sides, func(s Side) bool { return s.Peers > 1 })
}

// ManualRepair describes how to resolve a split brain among more than two nodes.
func (m Mirror) ManualRepair() string {
	return fmt.Sprintf("on each node whose changes are to be discarded, demote the resource and run \"drbdadm disconnect %[1]s; drbdadm connect --discard-my-data %[1]s\"; "+
		"then run \"drbdadm connect %[1]s\" on the other nodes", m.Name)
}

// nodes lists the nodes whose side matches.
func (m Mirror) nodes(matches func(Side) bool) (names []string) {
	for _, s := range m.Sides {
		if matches(s) {
			names = append(names, s.Node)
		}
	}
	return names
}

func (m Mirror) divergedFrom(s Side) []string {
	return m.nodes(func(other Side) bool { return other.Node != s.Node && diverged(s.State, other.State) })
}

// splitParties names the two sides of a split brain, unless the resource has no other nodes.
func (m Mirror) splitParties() string {
	for _, s := range m.Sides {
		if others := m.divergedFrom(s); others != nil && !m.Pair() {
			alike := m.nodes(func(o Side) bool { return slices.Equal(m.divergedFrom(o), others) })
			return fmt.Sprintf(" (%s against %s)", listNames(alike), listNames(others))
		}
	}
	return ""
}

// replicates reports whether two up-to-date disks are connected.
func (m Mirror) replicates() bool {
	// A side without a count has one peer, or runs a release that does not count.
	uncounted := m.nodes(func(s Side) bool { return s.Peers == 0 && s.Disk == upToDate && s.Connection == connected })
	return len(uncounted) > 1 || slices.ContainsFunc(m.Sides, func(s Side) bool { return s.Disk == upToDate && s.Copies > 0 || s.Copies > 1 })
}

// gaps lists the connections and disks that a resource lacks although it replicates.
func (m Mirror) gaps() string {
	var gaps []string
	stale := m.nodes(func(s Side) bool { return s.Disk != upToDate && !s.Client })
	for _, s := range m.Sides {
		if s.Stale != "" {
			stale = append(stale, strings.Split(s.Stale, ",")...)
		}
		if s.Connection == connected {
			continue
		}
		alike := m.nodes(func(o Side) bool { return o.Connection != connected && o.Apart == s.Apart })
		peers := "all peers"
		if s.Apart != "" {
			peers = listNames(strings.Split(s.Apart, ","))
		}
		if alike[0] == s.Node {
			gaps = append(gaps, fmt.Sprintf("%s not connected to %s", subject(alike), peers))
		}
	}
	if slices.Sort(stale); stale != nil {
		gaps = append(gaps, subject(slices.Compact(stale))+" not up to date")
	}
	if idle := m.nodes(func(s Side) bool { return s.Connection == standAlone }); idle != nil {
		return fmt.Sprintf("%s: run drbdadm connect %s on %s", strings.Join(gaps, ", and "), m.Name, listNames(idle))
	}
	return strings.Join(gaps, ", and ")
}

// subject is a list of names with "is" or "are".
func subject(names []string) string {
	if len(names) == 1 {
		return names[0] + " is"
	}
	return listNames(names) + " are"
}

func listNames(names []string) string {
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}
