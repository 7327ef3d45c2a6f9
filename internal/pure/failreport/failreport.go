// Package failreport records a resource failure that was found by something other than its monitor.
package failreport

import (
	"strconv"
	"time"

	"mainstay/cib"
	"mainstay/intent"
)

// Edits adds a failure to the history (lrm_resource) of a resource on a node. The record and the fail
// count are one change, so that the recovery heeds migration-threshold.
func Edits(root *cib.Elem, node *cib.Place, history *cib.Elem, reason string, now time.Time) ([]cib.Edit, error) {
	op, when := history.ID()+"#asyncmon_0", strconv.FormatInt(now.Unix(), 10)
	at, _ := intent.OfTransient(root, node)
	had, _ := at.Get("fail-count-" + op)
	n, _ := cib.ParseScore(had.Value) // none is 0
	edits := at.Set("fail-count-"+op, strconv.Itoa(cib.AddScores(n, 1))).Edits
	root, err := cib.Apply(root, edits) // which may create the set of attributes
	if err != nil {
		return nil, err
	}
	at, _ = intent.OfTransient(root, node)
	edits = append(edits, at.Set("last-failure-"+op, when).Edits...)
	return append(edits, addRecord(node.Elem, history, reason, when)), nil
}

func addRecord(node, history *cib.Elem, reason, when string) cib.Edit {
	call, id := 0, history.ID()
	for op := range history.Named("lrm_rsc_op") {
		n, _ := strconv.Atoi(op.Get("call-id")) // none is 0
		call = max(call, n)
	}
	const key = "-1:-1:0:00000000-0000-0000-0000-000000000000"
	op := cib.New("lrm_rsc_op").With("id", id+"_last_failure_0").With("operation_key", id+"_asyncmon_0").
		With("operation", "asyncmon").With("crm-debug-origin", "crm_resource").With("crm_feature_set", cib.FeatureSet).
		With("transition-key", key).With("transition-magic", "0:1;"+key).With("exit-reason", reason).
		With("on_node", node.Get("uname")).With("call-id", strconv.Itoa(call+1)).With("rc-code", "1").
		With("op-status", "0").With("interval", "0").With("last-rc-change", when).
		With("exec-time", "0").With("queue-time", "0")
	return cib.Edit{Op: cib.OpModify, Elem: history.WithKids([]*cib.Elem{op}),
		XPath: "/cib/status/node_state[@id='" + node.ID() + "']/lrm/lrm_resources/lrm_resource[@id='" + id + "']"}
}
