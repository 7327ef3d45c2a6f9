package settle

import (
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/evidence"
)

// listRunningOperations names the operations that are changing a resource. A plan need not show them:
// the record of a stop replaces that of the start, whose outdated parameters may have caused it.
func listRunningOperations(root *cib.Elem) (running []string) {
	for state := range root.Child("status").Named("node_state") {
		for _, history := range state.Path("lrm", "lrm_resources").Kids() {
			for _, op := range history.Kids() {
				if isRunning(history, op) && !evidence.IsAbsent(root, state) {
					running = append(running, op.Get("operation_key")+" on "+state.Get("uname"))
				}
			}
		}
	}
	return running
}

func isRunning(history, op *cib.Elem) bool {
	// If the DC gives up on an operation, it records a failure beside the pending record.
	isItsResult := func(other *cib.Elem) bool {
		return other != op && other.Get("transition-key") == op.Get("transition-key")
	}
	return op.Get("op-status") == "-1" && op.Get("operation") != "monitor" &&
		!slices.ContainsFunc(history.Kids(), isItsResult)
}
