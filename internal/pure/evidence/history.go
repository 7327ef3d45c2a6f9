// Package evidence decides what may be active on a node, or why nothing is.
//
// The knowledge is stored in the status section of the CIB, in the same form for members, remote nodes
// and guests. Code that would discard a part of it asks this package what has to remain.
//
// Invariants:
//
//   - A resource that may be active on a node stays on record until a probe or a stop completes there,
//     the node is fenced, or an operator confirms that it is off. A cleanup only reduces the record to
//     its last known state ([Reduce]).
//   - A node on which something may be active does not leave the configuration ([CheckRemoval]).
//   - A restarted daemon knows as much about absent nodes as its predecessor did ([Absences]).
package evidence

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
)

// LastKnown is the attribute of an <lrm_rsc_op> that stands for a history which was cleaned up.
// The pending record of the probe that will replace it has the attribute too.
const LastKnown = "last-known"

// State is a value of LastKnown.
type State string

// The states.
const (
	Verified State = ""         // the history consists of real results
	Started  State = "started"  // the resource was healthy
	Promoted State = "promoted" // likewise, in the promoted role
	Possible State = "possible" // it had failed, or an operation was changing its state
)

// noTransition is the transition key of a record that no DC has ordered. It expects "not running",
// as a first probe does, so every release reads the record as a resource that was found active.
const noTransition = "0:0:7:00000000-0000-0000-0000-000000000000"

// MayBeActive reports whether an <lrm_resource> ends with the resource active or in an unknown state.
// A fence device is only a registration, so it never is.
func MayBeActive(history *cib.Elem) bool {
	return MayBeActiveLegacy(history) || len(history.Kids()) > 1 && MayBeActiveLegacy(withoutCopiedFailure(history))
}

// MayBeActiveLegacy is MayBeActive for results that must match those of members before message version 13.
// It can overlook that a monitor has found the resource running again after a failure.
func MayBeActiveLegacy(history *cib.Elem) bool {
	if history.Get("class") == "stonith" {
		return false
	}
	last, active := -2, false
	for op := range history.Named("lrm_rsc_op") {
		if isPending(op) && (op.Get("operation") != "monitor" || op.Get(LastKnown) != "") {
			return true
		}
		call, err := strconv.Atoi(op.Get("call-id"))
		if err != nil || call < last || op.Get("op-status") == "1" || isPending(op) {
			continue
		}
		last = call
		switch task, rc := op.Get("operation"), op.Get("rc-code"); {
		case task == "notify" || task == "meta-data":
		case task == "stop":
			active = rc != "0"
		case task == "monitor" && op.Get("interval") == "0":
			active = rc != "7" && rc != "5" && rc != "2"
		default:
			active = rc != "7"
		}
	}
	return active
}

func isPending(op *cib.Elem) bool { return op.Get("op-status") == "-1" }

// StateOf returns the last known state of an <lrm_resource> that awaits a probe, or else Verified.
// A new failure ends the wait, because it calls for a recovery.
func StateOf(history *cib.Elem) State {
	for _, op := range history.Kids() {
		if s := op.Get(LastKnown); s != "" && history.ChildID("lrm_rsc_op", history.ID()+"_last_failure_0") == nil {
			return State(s)
		}
	}
	return Verified
}

// Reduce returns what a cleanup leaves of an <lrm_resource>: one record of the last known state, or nil if
// the resource is inactive. The record has no digests, so the probe adopts changed parameters. Nothing
// is left of a connection, which would make its node count as online.
//
// All members compute this, so its result must not change within a message version.
func Reduce(history *cib.Elem) *cib.Elem {
	name := agent.Name{Class: history.Get("class"), Provider: history.Get("provider"), Type: history.Get("type")}
	current := withoutCopiedFailure(history)
	if !MayBeActive(current) || name == agent.Connection() {
		return nil
	}
	if len(history.Kids()) == 1 && StateOf(history) != Verified {
		return history
	}
	return history.WithKids([]*cib.Elem{Summarize(history.ID(), findLatest(current))})
}

// findLatest returns the most recent record of a history that is not empty.
func findLatest(history *cib.Elem) *cib.Elem {
	return slices.MaxFunc(history.Kids(), func(a, b *cib.Elem) int { return cmp.Compare(rank(a), rank(b)) })
}

// withoutCopiedFailure drops the record of the last failure if the same call has a record of its own.
// A monitor that has recovered by itself keeps its call ID, so only that record is current.
func withoutCopiedFailure(history *cib.Elem) *cib.Elem {
	failure := history.ChildID("lrm_rsc_op", history.ID()+"_last_failure_0")
	isOriginal := func(op *cib.Elem) bool {
		return op != failure && !isPending(op) && op.Get("call-id") == failure.Get("call-id")
	}
	if failure == nil || !slices.ContainsFunc(history.Kids(), isOriginal) {
		return history
	}
	return history.Drop(func(op *cib.Elem) bool { return op == failure })
}

// rank orders records by how recent their knowledge is.
func rank(op *cib.Elem) int {
	call, _ := strconv.Atoi(op.Get("call-id")) // a record without one is the oldest
	switch {
	case op.Get(LastKnown) != "":
		return 0
	case call < 0 && op.Get("operation") != "monitor": // pending, or never answered
		return math.MaxInt32
	}
	return call
}

// Summarize returns the last-known record of a resource that may be active after an operation.
func Summarize(rsc string, op *cib.Elem) *cib.Elem {
	state, rc := stateAfter(op), "0"
	if state == Promoted || state == Possible && mayBePromoted(op) {
		rc = "8"
	}
	record := cib.New("lrm_rsc_op")
	for pair := range slices.Chunk([]string{
		"id", rsc + "_last_0", "operation_key", rsc + "_monitor_0", "operation", "monitor",
		"crm-debug-origin", "cleanup", "crm_feature_set", cib.HistoryFeatureSet,
		"transition-key", noTransition, "transition-magic", "0:" + rc + ";" + noTransition,
		"on_node", op.Get("on_node"), "call-id", "0", "rc-code", rc, "op-status", "0", "interval", "0",
		"last-rc-change", op.Get("last-rc-change"), LastKnown, string(state),
	}, 2) {
		record = record.With(pair[0], pair[1])
	}
	return record
}

func stateAfter(op *cib.Elem) State {
	switch task, rc := op.Get("operation"), op.Get("rc-code"); {
	case op.Get(LastKnown) != "":
		return State(op.Get(LastKnown))
	case op.Get("op-status") != "0" || task == "migrate_to":
		return Possible
	case task == "promote" && rc == "0", task == "monitor" && (rc == "8" || rc == "191"):
		return Promoted
	case rc == "0", task == "monitor" && rc == "190":
		return Started
	}
	return Possible
}

func mayBePromoted(op *cib.Elem) bool {
	task, rc := op.Get("operation"), op.Get("rc-code")
	return task == "promote" || task == "demote" || rc == "8" || rc == "9"
}
