package control

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/graph"
	"mainstay/internal/pure/fenceloop"
	"mainstay/replica"
)

// Key is a transition key: which action of which transition of which
// coordinator's run an operation belongs to, and what result was hoped for
// ("ACTION:TRANSITION:TARGETRC:UUID" in an operation's record).
type Key struct {
	Action, Transition int
	Target             agent.Code
	UUID               string
}

// String writes the key as it stands in a record.
func (k Key) String() string {
	return fmt.Sprintf("%d:%d:%d:%s", k.Action, k.Transition, int(k.Target), k.UUID)
}

// ParseKey reads a transition key.
func ParseKey(s string) (Key, error) {
	w := strings.SplitN(s, ":", 4)
	if len(w) != 4 {
		return Key{}, fmt.Errorf("invalid transition key %q: expected action:transition:target-rc:uuid", s)
	}
	var n [3]int
	for i := range n {
		v, err := strconv.Atoi(w[i])
		if err != nil {
			return Key{}, fmt.Errorf("transition key %q: %w", s, err)
		}
		n[i] = v
	}
	return Key{n[0], n[1], agent.Code(n[2]), w[3]}, nil
}

// result is what an operation's record says.
type result struct {
	node, rsc string
	op        string
	key       string // operation key
	interval  int    // ms
	rc        agent.Code
	status    agent.Status
	from      Key
	known     bool // from could be read
	change    string
}

func readRecord(r replica.Record) (result, error) {
	e, err := cib.ParseDraft(r.Op)
	if err != nil {
		return result{}, fmt.Errorf("operation record of %s on %s: %w", r.Rsc, r.Node, err)
	}
	res := result{
		node: r.Node, rsc: r.Rsc, op: e.Get("operation"), key: e.Get("operation_key"),
		interval: atoi(e.Get("interval")), rc: agent.Code(atoi(e.Get("rc-code"))),
		status: agent.Status(atoi(e.Get("op-status"))), change: e.Get("last-rc-change"),
	}
	if k, err := ParseKey(e.Get("transition-key")); err == nil {
		res.from, res.known = k, true
	}
	return res, nil
}

func atoi(s string) int {
	n, err := strconv.Atoi(s)
	if err != nil {
		return 0
	}
	return n
}

// probe tells whether the operation only looked.
func (r result) probe() bool { return r.op == "monitor" && r.interval == 0 }

// failed tells whether the result is other than hoped for.
func (r result) failed() bool {
	switch r.status {
	case agent.Pending, agent.Cancelled:
		return false
	case agent.Done:
		if degraded(r.rc) && (r.from.Target == agent.OK || r.from.Target == agent.RunningPromoted) {
			return false
		}
		return r.rc != r.from.Target
	}
	return true
}

func degraded(rc agent.Code) bool { return rc == agent.Degraded || rc == agent.DegradedPromoted }

// infinity is a fail count that no migration-threshold exceeds.
const infinity = "INFINITY"

// failCounts are the attributes that a failure changes: the count of its
// operation on its node, and when it was last (Pacemaker Explained, "Failure Counts").
// A failed migration is not counted: the resource is recovered by a stop and a start.
func failCounts(root *cib.Elem, r result, now time.Time) []replica.Attribute {
	if !r.failed() || r.probe() || r.op == "notify" || r.op == "migrate_to" || r.op == "migrate_from" {
		return nil
	}
	if r.interval == fenceloop.WatchInterval && r.from.Target == agent.NotRunning { // it only repeats a probe
		return nil
	}
	name := fmt.Sprintf("%s#%s_%d", r.rsc, r.op, r.interval)
	value := infinity
	fatalStart := option.StartFailureIsFatal.Get(cib.Options(root, now))
	if r.op != "stop" && (r.op != "start" || !fatalStart) {
		value = increment(transient(root, r.node, "fail-count-"+name))
	}
	return []replica.Attribute{
		{Node: r.node, Name: "fail-count-" + name, Value: value},
		{Node: r.node, Name: "last-failure-" + name, Value: strconv.FormatInt(now.Unix(), 10)},
	}
}

func increment(have string) string {
	if have == infinity {
		return infinity
	}
	n := atoi(have) + 1
	if n >= 1000000 {
		return infinity
	}
	return strconv.Itoa(n)
}

// transient reads a transient attribute of a node.
func transient(root *cib.Elem, node, name string) string {
	value, _ := cib.Transient(cib.NodeState(root, node), "", name)
	return value
}

const unanswered = "the node did not answer"

// lost tells whether a record is one of lostRecord.
func lost(op *cib.Elem) bool { return op.Get("exit-reason") == unanswered }

// lostRecord is the record of an operation that a node did not answer.
func lostRecord(a *graph.Action, key Key, wall int64) replica.Record {
	return recordOf(a, "_last_failure_0", key.String(), wall, agent.Result{Status: agent.TimedOut, RC: agent.GenericError, Reason: unanswered})
}

// Ordered is the record of an operation that may have begun. It has no time, so that all
// members make the same one.
func Ordered(a *graph.Action, key string) replica.Record {
	return recordOf(a, "_last_0", key, 0, agent.Result{Status: agent.Pending, RC: agent.Unknown})
}

// IsOrdered tells whether an <lrm_rsc_op> is one of Ordered.
func IsOrdered(op *cib.Elem) bool { return pending(op) && op.Get("crm-debug-origin") == "coordinator" }

// recordOf makes a record in an executor's stead.
func recordOf(a *graph.Action, suffix, key string, wall int64, r agent.Result) replica.Record {
	status, rc := strconv.Itoa(int(r.Status)), strconv.Itoa(int(r.RC))
	var attrs []cib.Attr
	for pair := range slices.Chunk([]string{
		"id", a.Rsc.ID + suffix, "operation_key", a.Key, "operation", a.Task, "crm-debug-origin", "coordinator",
		"crm_feature_set", cib.HistoryFeatureSet, "transition-key", key, "transition-magic", status + ":" + rc + ";" + key,
		"exit-reason", r.Reason, "on_node", a.Node, "call-id", "-1", "rc-code", rc, "op-status", status,
		"interval", cmp.Or(a.Attr("CRM_meta_interval"), "0"), "last-rc-change", strconv.FormatInt(wall, 10), "exec-time", "0", "queue-time", "0",
	}, 2) {
		attrs = append(attrs, cib.Attr{Name: pair[0], Value: pair[1]})
	}
	return replica.Record{Node: a.Node, Rsc: a.Rsc.ID, Op: string(cib.New("lrm_rsc_op", attrs...).AppendXML(nil, false)), Attrs: []cib.Attr{
		{Name: "class", Value: a.Rsc.Class}, {Name: "provider", Value: a.Rsc.Provider}, {Name: "type", Value: a.Rsc.Type}}}
}
