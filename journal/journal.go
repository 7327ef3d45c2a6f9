// Package journal lets a node's operation history outlive its daemon.
//
// A probe cannot replace that history. It does not see a half-finished or failed stop, it looks for
// the instance that the current parameters name, and some resources are never probed. The daemon
// therefore journals each operation before its agent starts, and again with its result. The journal
// lasts for one boot, like the resources themselves.
//
// A new daemon is in one of these states:
//
//	Complete    It is the first of this boot, or has restored an intact journal.
//	Inherited   Its predecessor is a release without a journal. It asks the other nodes.
//	Lost        The journal is missing or damaged. It asks the other nodes.
//	Unverified  It was Lost, and they have answered. They may have missed the last operations.
//
// Inherited becomes Complete, and Lost becomes Unverified, in the first membership with quorum that
// has another node. In the states Lost and Unverified, the node is probed for every resource.
// If the other nodes have no record of it, it stays Lost and is fenced.
//
// Invariants:
//   - The Write that records an operation precedes the start of its agent.
//   - An operation that has begun is either collected with its real result, or has failed.
//   - A probe never replaces a restored or recalled record that may mean "active".
//   - The state is itself journaled, so another restart does not turn unknown into stopped.
package journal

import (
	"errors"
	"maps"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/lrm"
	"mainstay/replica"
)

// State says how far a node's history can be trusted.
type State byte

// The states. Their values are part of the file format.
const (
	Complete   State = 'c'
	Inherited  State = 'i'
	Lost       State = 'l'
	Unverified State = 'u'
)

// AsksPeers reports whether the cluster's record of the node is to be merged into its history.
func (s State) AsksPeers() bool { return s == Inherited || s == Lost }

// NeedsProbes reports whether the node must be probed whatever the configuration says.
func (s State) NeedsProbes() bool { return s == Lost || s == Unverified }

// Answered is the state after the other nodes have told what they recorded.
func (s State) Answered() State {
	if s.NeedsProbes() {
		return Unverified
	}
	return Complete
}

// Previous is what the previous daemon of this boot has left.
type Previous struct {
	File  []byte // its journal, nil if there is none
	Final bool   // it has ended with a Final write, so File may have been deleted
	// Legacy says that it is a release without a journal. History is the <lrm> that a planned
	// upgrade took from it, nil if it was killed without one.
	Legacy  bool
	History *cib.Elem
	// Started are the orders of the resources that a legacy daemon noted as possibly running.
	Started []lrm.Order
}

// Journal follows one executor.
type Journal struct {
	boot     string
	executor *lrm.Machine
	state    State
	problem  error
	file     layout
	stale    bool // the file has to be replaced
	closed   bool // by Reset or Leave
}

// Open restores a new executor from what the previous daemon left. previous is nil for the first
// daemon of a boot.
func Open(boot string, previous *Previous, executor *lrm.Machine, now time.Duration, wall int64) *Journal {
	j := &Journal{boot: boot, executor: executor, state: Complete, stale: true}
	switch {
	case previous == nil:
	case previous.Legacy:
		j.upgrade(previous, now, wall)
	default:
		j.replay(previous, now)
	}
	return j
}

// replay restores all of a journal or nothing: in a damaged one, any entry may be outdated.
func (j *Journal) replay(previous *Previous, now time.Duration) {
	state, entries, err := decode(previous.File, j.boot)
	for _, s := range entries {
		err = errors.Join(err, j.executor.Restore(now, s))
	}
	switch {
	case err == nil:
		j.state = state
	case !previous.Final:
		j.state, j.problem = Lost, err
	}
}

func (j *Journal) upgrade(previous *Previous, now time.Duration, wall int64) {
	if previous.History == nil {
		j.state = Inherited
	}
	started := map[string]*lrm.Order{}
	for _, o := range previous.Started {
		started[o.Rsc] = &o
	}
	for history := range previous.History.Child("lrm_resources").Named("lrm_resource") {
		id, holds := history.ID(), replica.Holds(history)
		if lrm.EndsWithDaemon(agentOf(history)) || !holds && (started[id] != nil || !hasFailure(history)) {
			continue
		}
		s := lrm.Saved{Rsc: id, History: string(lrm.Close(history).AppendXML(nil, false)), Running: started[id], Ran: holds}
		if delete(started, id); j.executor.Restore(now, s) != nil {
			j.state = Inherited
		}
	}
	for _, id := range slices.Sorted(maps.Keys(started)) {
		j.assumeRunning(*started[id], now, wall)
	}
}

// assumeRunning records a resource as active, so that it is monitored or stopped with the parameters
// of its start. The role of a promotable instance is not known, and is left to a probe.
func (j *Journal) assumeRunning(o lrm.Order, now time.Duration, wall int64) {
	_ = j.executor.Restore(now, lrm.Saved{Rsc: o.Rsc, Running: &o, Ran: true}) // only a history can be invalid
	if !slices.ContainsFunc(o.Params, func(p cib.Attr) bool { return p.Name == "CRM_meta_promoted_max" || p.Name == "CRM_meta_master_max" }) {
		j.executor.Assume(o, wall)
	}
}

// State returns the current state.
func (j *Journal) State() State { return j.state }

// Problem returns why the previous daemon's journal could not be restored, or nil.
func (j *Journal) Problem() error { return j.problem }

// Recall compares the executor's history with this node's <lrm_resources> in the CIB, and returns what
// the executor has to take over. final says that no later membership can know more.
func (j *Journal) Recall(recorded *cib.Elem, config Config, final bool) lrm.Recall {
	if !j.state.AsksPeers() {
		return lrm.Recall{}
	}
	in := Recall(j.executor.History(), recorded, j.state, config)
	if final {
		j.state, j.stale = j.state.Answered(), true
	}
	return in
}

// Sync returns the write that brings the file up to date, or false if it is. The write must be
// complete before any effect of the executor's last step is carried out.
func (j *Journal) Sync() (Write, bool) {
	if j.closed {
		return Write{}, false
	}
	changed := j.executor.TakeChanged()
	offset := j.file.size
	if j.stale || j.file.wasteful() {
		changed = append(changed, slices.Sorted(maps.Keys(j.file.entries))...)
		slices.Sort(changed)
		changed = slices.Compact(changed)
		j.file, offset = newLayout(), 0
	}
	var data []byte
	for _, id := range changed {
		s, needed := j.executor.Saved(id)
		data = j.file.append(data, s, needed)
	}
	if j.stale = false; offset > 0 && data == nil {
		return Write{}, false
	}
	return Write{Header: encodeHeader(j.boot, j.state, j.file.size), Data: data, Replace: offset == 0}, true
}

// Reset returns the last write of a node that was fenced. The next daemon probes as after a boot,
// because a failed stop on record would get the node fenced again.
func (j *Journal) Reset() Write { return j.close(nil) }

// Leave returns the last write of a node that has shut down cleanly. The operator may change what
// still runs, so the next daemon probes. Only active resources that it would not probe are kept.
func (j *Journal) Leave(config Config) Write {
	unprobed := config.unprobed()
	return j.close(slices.DeleteFunc(slices.Sorted(maps.Keys(j.file.entries)), func(id string) bool { return j.executor.Stopped(id) || !unprobed(id) }))
}

func (j *Journal) close(kept []string) Write {
	j.file, j.state, j.closed = newLayout(), Complete, true
	var data []byte
	for _, id := range kept {
		s, needed := j.executor.Saved(id)
		data = j.file.append(data, s, needed)
	}
	return Write{Header: encodeHeader(j.boot, j.state, j.file.size), Data: data, Replace: true, Final: true}
}
