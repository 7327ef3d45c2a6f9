package insight

import (
	"fmt"
	"strconv"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/sched/whatif"
)

// Forget is the document when failures of a resource were forgotten: of all resources without
// an id, on all nodes without a name.
func Forget(root *cib.Elem, rsc, node string) *cib.Elem {
	from := root.Path("configuration", "resources")
	if p := intent.Resource(root, rsc); p != nil {
		from = p.Elem
	}
	from.Walk(func(e *cib.Elem) bool {
		if e.Name() == "primitive" {
			root = whatif.Forget(root, e.ID(), node)
		}
		return true
	})
	return root
}

// Refresh is like Forget, and also releases shutdown locks, which are part of the history.
func Refresh(root *cib.Elem, rsc, node string) *cib.Elem {
	ids := []string{rsc}
	if p := intent.Resource(root, rsc); p != nil {
		p.Elem.Walk(func(e *cib.Elem) bool {
			if e.Name() == "primitive" {
				ids = append(ids, e.ID())
			}
			return true
		})
	}
	for _, id := range ids {
		root = whatif.Unlock(root, id, node)
	}
	return Forget(root, rsc, node)
}

// Die is the document when the monitor of a primitive has found it dead on a node; without a
// node, where it runs.
func Die(root *cib.Elem, rsc *cib.Elem, node string, now time.Time) (*cib.Elem, error) {
	if rsc.Name() != "primitive" {
		return nil, fmt.Errorf("%s is a %s: specify which of its primitives fails", rsc.ID(), rsc.Name())
	}
	interval := "10000"
	for op := range rsc.Child("operations").Named("op") {
		if d, err := cib.ParseDuration(op.Get("interval")); op.Get("name") == "monitor" && err == nil && d > 0 {
			interval = strconv.FormatInt(d.Milliseconds(), 10)
		}
	}
	section := root.Child("status")
	for _, state := range section.Kids() {
		list := state.Path("lrm", "lrm_resources")
		for r := range list.Named("lrm_resource") {
			if plainID(r.ID()) != rsc.ID() || node != "" && state.Get("uname") != node || !active(r) {
				continue
			}
			key := rsc.ID() + "_monitor_" + interval
			op := cib.New("lrm_rsc_op")
			for _, a := range [][2]string{{"id", rsc.ID() + "_last_failure_0"}, {"operation_key", key}, {"operation", "monitor"}, {"crm_feature_set", root.Get("crm_feature_set")},
				{"transition-key", "0:0:0:supposed"}, {"transition-magic", "0:7;0:0:0:supposed"}, {"exit-reason", "supposed"}, {"on_node", state.Get("uname")},
				{"call-id", strconv.Itoa(lastCall(r) + 1)}, {"rc-code", "7"}, {"op-status", "0"}, {"interval", interval},
				{"last-rc-change", strconv.FormatInt(now.Unix(), 10)}, {"exec-time", "0"}, {"queue-time", "0"}} {
				op = op.With(a[0], a[1])
			}
			lrm := state.Child("lrm")
			return root.Put(section.Put(state.Put(lrm.Put(list.Put(r.Put(op)))))), nil
		}
	}
	return nil, fmt.Errorf("cannot simulate failure: %s is not running on that node", rsc.ID())
}

// lastCall is the number of the latest operation in a history.
func lastCall(history *cib.Elem) int {
	last := 0
	for op := range history.Named("lrm_rsc_op") {
		if n, err := strconv.Atoi(op.Get("call-id")); err == nil {
			last = max(last, n)
		}
	}
	return last
}

// active tells by the latest operation of a history whether the resource runs.
func active(history *cib.Elem) bool {
	last, runs := -1, false
	for op := range history.Named("lrm_rsc_op") {
		if n, err := strconv.Atoi(op.Get("call-id")); err == nil && n >= last && op.Get("op-status") == "0" {
			last, runs = n, op.Get("operation") != "stop" && (op.Get("rc-code") == "0" || op.Get("rc-code") == "8")
		}
	}
	return runs
}
