// Package fenceloop defines what the CIB records about nodes that are fenced repeatedly, and about
// daemons that keep crashing. The engine writes the records, and the scheduler acts on them.
//
// Fencing erases a node's status, including the fail counts that would end a loop. A [Record] is
// therefore a permanent node attribute, which also survives a restart of the whole cluster.
package fenceloop

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"mainstay/agent"
	"mainstay/cib"
)

const (
	// Window is the longest time between two fencings that count as a repetition.
	Window = time.Hour
	// limit is the number of fencings that bans a resource from a node.
	limit = 2
	// WatchInterval, in milliseconds, is that of the monitor of an Assumed resource. Its odd value
	// distinguishes it from the configured monitors.
	WatchInterval = 10007
	// HeldParameter marks the operations of a held resource, whose agent must not change attributes.
	// It also marks a probe that may find a second primary.
	HeldParameter = "CRM_meta_fence_loop"

	attribute = "fence-loop"
)

// State is what follows from a record.
type State string

// The states.
const (
	// Counted has no effect on placement.
	Counted State = "counted"
	// Banned keeps the resource off the node.
	Banned State = "banned"
	// AwaitsReboot also bans it, after a failed probe that [ProvesStopped]. Fencing may have left the node running.
	AwaitsReboot State = "awaits-reboot"
	// Assumed follows once the node has rebooted, or from [Record.Confirm]. The resource counts as
	// stopped for as long as its agent repeats the same error.
	Assumed State = "assumed-stopped"
)

// Key names a node and the cause of its fencing.
type Key struct {
	Node     string
	Resource string // as in the operation history; empty if the node's daemon kept crashing
}

// Record counts the fencings of one node for one cause. Without a State, it stands for no record.
type Record struct {
	Key
	State  State
	Count  int
	Last   int64      // time of the last fencing, in Unix seconds
	Reason string     // the agent's exit reason
	Code   agent.Code // of the failed probe; OK if the cause is another
	Ring   uint64     // sequence of the membership in which that probe got the node fenced
}

// IsHeld reports whether the resource is kept off the node.
func (r Record) IsHeld() bool { return r.State == Banned || r.NeedsProbe() }

// NeedsProbe reports whether the hold outlasts a cleanup, until a probe finds the resource stopped.
func (r Record) NeedsProbe() bool { return r.State == AwaitsReboot || r.State == Assumed }

// Explains reports whether a failed monitor is consistent with the assumption that the resource is stopped.
// Missing programs or data mean "stopped" in any probe, and are usual in the middle of a repair.
func (r Record) Explains(status agent.Status, code agent.Code, reason string) bool {
	return code.Unfit() || status == agent.Done && code == r.Code && IsSameReason(reason, r.Reason)
}

// IsSameReason compares exit reasons without their numbers, which may be times or process IDs.
func IsSameReason(a, b string) bool {
	isIgnored := func(c rune) bool { return unicode.IsDigit(c) || unicode.IsSpace(c) }
	return slices.Equal(strings.FieldsFunc(a, isIgnored), strings.FieldsFunc(b, isIgnored))
}

// Age is the time since the last fencing.
func (r Record) Age(now time.Time) time.Duration { return now.Sub(time.Unix(r.Last, 0)) }

// IsRebootFutile reports whether another fencing for this cause must leave the node off. A resource
// that fails in spite of its ban is started at boot, and a node cannot be held out without its daemon.
func (r Record) IsRebootFutile(now time.Time) bool {
	return r.State != "" && r.Age(now) < Window && (r.Resource == "" || r.Count >= limit)
}

// AddFencing returns the record after another fencing.
func (r Record) AddFencing(now time.Time) Record {
	if r.Age(now) >= Window {
		r.Count = 0
	}
	r.Count, r.Last = r.Count+1, now.Unix()
	if r.IsHeld() {
		return r
	}
	return r.ApplyLimit()
}

// ApplyLimit returns the record with the state that follows from its count alone.
func (r Record) ApplyLimit() Record {
	switch {
	case r.Count == 0:
		return Record{Key: r.Key}
	case r.Count >= limit && r.Resource != "":
		r.State = Banned
	default:
		r.State = Counted
	}
	return r
}

// Primitive is the ID of the resource in the configuration.
func (k Key) Primitive() string {
	id, _, _ := strings.Cut(k.Resource, ":")
	return id
}

func (k Key) attributeName() string {
	if k.Resource == "" {
		return attribute
	}
	return attribute + "-" + k.Resource
}

// List returns the records in a CIB.
func List(root *cib.Elem) (out []Record) {
	for node := range root.Path("configuration", "nodes").Named("node") {
		out = append(out, ListOf(node)...)
	}
	return out
}

// ListOf returns the records in a <node>. An attribute with another format belongs to the operator.
func ListOf(node *cib.Elem) (out []Record) {
	for set := range node.Named("instance_attributes") {
		for pair := range set.Named("nvpair") {
			if r, ok := parse(node.Get("uname"), pair); ok {
				out = append(out, r)
			}
		}
	}
	return out
}

// Find returns the record with a key, which has no State if there is none.
func Find(records []Record, key Key) Record {
	for _, r := range records {
		if r.Key == key {
			return r
		}
	}
	return Record{Key: key}
}

// parse reads a value of the form "STATE COUNT TIME CODE RING [REASON]".
func parse(node string, pair *cib.Elem) (Record, bool) {
	suffix, ok := strings.CutPrefix(pair.Get("name"), attribute)
	if !ok {
		return Record{}, false
	}
	key := Key{node, strings.TrimPrefix(suffix, "-")}
	fields := append(strings.SplitN(pair.Get("value"), " ", 6), "")
	if len(fields) < 6 || key.attributeName() != pair.Get("name") {
		return Record{}, false
	}
	r := Record{Key: key, Reason: fields[5]}
	_, err := fmt.Sscanf(pair.Get("value"), "%s %d %d %d %d", &r.State, &r.Count, &r.Last, &r.Code, &r.Ring)
	return r, err == nil && (r.State == Counted || r.IsHeld() && r.Resource != "")
}

// Edits returns the changes that store the record, or delete it if it has no State.
func (r Record) Edits(root *cib.Elem) (edits []cib.Edit) {
	var node *cib.Elem
	if cib.NodeState(root, r.Node).Get("remote_node") == "true" { // it need not be listed yet
		node = cib.New("node").With("id", r.Node).With("uname", r.Node).With("type", "remote")
	}
	for n := range root.Path("configuration", "nodes").Named("node") {
		if n.Get("uname") == r.Node {
			node = n
		}
	}
	for set := range node.Named("instance_attributes") { // a shell may have changed the IDs
		for pair := range set.Named("nvpair") {
			if pair.Get("name") == r.attributeName() {
				old := cib.New("nvpair").With("id", pair.ID())
				edits = append(edits, cib.Edit{Op: cib.OpDelete, Scope: "nodes", Elem: old})
			}
		}
	}
	if node == nil || r.State == "" {
		return edits
	}
	set := cib.New("instance_attributes").With("id", "nodes-"+node.ID())
	pair := cib.New("nvpair").With("id", set.ID()+"-"+strings.ReplaceAll(r.attributeName(), ":", ".")).
		With("name", r.attributeName()).
		With("value", strings.TrimSpace(fmt.Sprintf("%s %d %d %d %d %s", r.State, r.Count, r.Last, r.Code, r.Ring, r.Reason)))
	nodes := cib.New("nodes").Append(node.WithKids(nil).Append(set.Append(pair)))
	return append(edits, cib.Edit{Op: cib.OpModify, Scope: "nodes", Elem: nodes})
}
