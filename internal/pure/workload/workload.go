// Package workload is the catalog of the databases, brokers and other replicated servers that
// Mainstay knows. Each has one file with its record: its agents, units, processes and timings, how
// its replicas and its service to clients are tested, and what its agents keep in the CIB.
//
// An agent without a record gets the cautious answer: it has no checks, and its demotion may leave
// the old primary writable.
package workload

import (
	"path"
	"slices"
	"strings"
	"sync"
	"time"
)

// Kind identifies a workload. Members exchange it, so it never changes.
type Kind string

// Params are the parameters of a resource.
type Params = map[string]string

// Workload is the record of one kind of server.
type Workload struct {
	Kind       Kind
	Agents     []Agent
	Processes  []string // names of the server's programs
	HasPrimary bool     // its replicas are measured against the promoted instance
	// MajorityFrom is the number of members from which most of them must run; 0 if one is enough.
	MajorityFrom int

	// Patterns for the names of what its agents write into the configuration.
	Properties, NodeAttributes, Constraints []string
	// Rankings are the records that say which replica is current. The star stands for a primitive's ID.
	Rankings []string

	// RejoinParam names a parameter that must be true for a former primary to become a replica unattended.
	RejoinParam string

	// LeaseParam names the parameter with the duration of a write lease that only monitors renew.
	LeaseParam string

	// Queries ask for the replication status. They only read, and yield lines with a name and a value.
	// The first that the server accepts counts.
	Queries []string
	// Costly is set if a query takes about a second of CPU time.
	Costly bool

	units     func(Params) []string
	interpret func(fields, Peers) Status
	client    clientTest
}

// Agent is an OCF agent that runs a workload, or a unit with the provider "systemd".
type Agent struct {
	Providers []string
	Type      string
	Timing    Timing // zero if it is not known
	Demotion  Demotion
	Records   Records
	Peers     bool // its instances replicate as equals, even in an ordinary clone
	// Promotable is the workload that it runs in a promotable clone, if that is another one.
	Promotable Kind
	// PermanentScores is set if promotion scores outlast a stop, and so may not return at a start.
	PermanentScores bool
	// PrimaryScore is the permanent score that only a primary gives itself. It is outdated on any other instance.
	PrimaryScore string
	// ProbeClaimsRole is set if a probe that finds a primary records it as the only one, and a replica
	// needs nothing that its probe writes.
	ProbeClaimsRole bool
	// Elects is set if only the primary has a promotion score. Once that is gone, all other instances
	// compare their data, and the most advanced one gets it.
	Elects bool

	check func(Instance) (Check, bool)
	login func(Params) Server // how a client on another node connects
	watch func(param func(string) string) Watch
}

// Timing is the order of magnitude of an agent's operations on an idle machine. It is not measured.
type Timing struct{ Start, Stop, Monitor, Promote time.Duration }

// Demotion says whether a demoted instance has stopped accepting writes.
type Demotion int

// The kinds of demotion.
const (
	DemotionUnproven Demotion = iota
	DemotionReal
	DemotionByNotification // the notification before it does the work
	DemotionNone           // the server remains a primary until it is stopped
)

// Records says when an agent keeps in the configuration which replicas are current.
type Records int

// The conditions for records.
const (
	RecordsIfPromotable Records = iota
	RecordsAlways
	RecordsNever // its attributes are transient
)

// All lists the records. Callers must not modify them.
func All() []Workload { return catalog() }

var catalog = sync.OnceValue(func() []Workload {
	return []Workload{postgreSQL(), mySQL(), galera(), redis(), rabbitMQ(), drbd(), hana(), db2(), ovn(), colo(),
		availabilityGroup(), sapInstance(), conntrackd(), stateful(), nginx()}
})

// Get returns the record of a kind, which is empty if the kind is unknown.
func Get(kind Kind) Workload {
	if i := slices.IndexFunc(All(), func(w Workload) bool { return w.Kind == kind }); i >= 0 {
		return All()[i]
	}
	return Workload{}
}

// Find returns the records for an agent such as ocf:heartbeat:pgsql. They are empty if it is unknown.
func Find(agent string) (Workload, Agent) {
	provider, agentType, _ := strings.Cut(strings.TrimPrefix(agent, "ocf:"), ":")
	return search(agentType, func(providers []string) bool { return slices.Contains(providers, provider) })
}

// FindType is like Find for any provider. It suits what also holds for a site's modified copy of an agent.
func FindType(agentType string) (Workload, Agent) {
	return search(agentType, func([]string) bool { return true })
}

func search(agentType string, accepts func(providers []string) bool) (Workload, Agent) {
	all := All()
	for i := range all {
		for j := range all[i].Agents {
			if a := &all[i].Agents[j]; a.Type == agentType && accepts(a.Providers) {
				return all[i], *a
			}
		}
	}
	return Workload{}, Agent{}
}

// DemotesForReal reports whether an agent is known to end the writes of a primary that it demotes,
// in a clone with or without notifications.
func DemotesForReal(agent string, notify bool) bool {
	_, a := Find(agent)
	return a.Demotion == DemotionReal || a.Demotion == DemotionByNotification && notify
}

// StaysWritable reports whether agents of a type are known to leave a demoted primary as it is.
func StaysWritable(agentType string) bool {
	_, a := FindType(agentType)
	return a.Demotion == DemotionNone
}

// Quorum returns how many members must keep running for the service to work, or 0 if the workload
// has no quorum that an orderly stop can cost.
func Quorum(agent string, promotable bool, members int) int {
	w, a := Find(agent)
	if promotable && a.Promotable != "" {
		w = Get(a.Promotable)
	}
	if w.MajorityFrom == 0 || members < w.MajorityFrom {
		return 0
	}
	return members/2 + 1
}

// Processes lists the names of the programs that an agent runs as its server.
func Processes(agent string) []string {
	w, _ := Find(agent)
	return w.Processes
}

// Units lists the packaged units that would use the data of a resource with these parameters.
func (w Workload) Units(params Params) []string {
	if w.units == nil {
		return nil
	}
	return w.units(params)
}

// Rejoins reports whether the agent turns a former primary into a replica.
func (w Workload) Rejoins(params Params) bool {
	return w.RejoinParam == "" || isTrue(params[w.RejoinParam])
}

// IsRanking reports whether a property or node attribute says which replica of a primitive is current.
func IsRanking(name, primitive string) bool {
	return slices.ContainsFunc(All(), func(w Workload) bool {
		return slices.ContainsFunc(w.Rankings, func(r string) bool { return strings.Replace(r, "*", primitive, 1) == name })
	})
}

// unitsUnlessMoved returns units that apply while a parameter has one of its default paths.
func unitsUnlessMoved(param string, defaults []string, units ...string) func(Params) []string {
	return func(params Params) []string {
		if params[param] == "" || slices.Contains(defaults, path.Clean(params[param])) {
			return slices.Clone(units)
		}
		return nil
	}
}

func from(providers ...string) []string { return providers }

func millis(start, stop, monitor, promote time.Duration) Timing {
	const ms = time.Millisecond
	return Timing{start * ms, stop * ms, monitor * ms, promote * ms}
}

func databaseTiming() Timing { return millis(5000, 3000, 200, 3000) }

// isTrue follows ocf_is_true.
func isTrue(value string) bool {
	return slices.Contains([]string{"yes", "true", "1", "on", "ja"}, strings.ToLower(value))
}
