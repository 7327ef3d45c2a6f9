package cib

// PromoteCall is the attribute in which the record of a demotion keeps the call-id of the promotion
// whose record it replaces. Nothing else shows that the resource has recovered from an older
// failure, and it would be restarted after a planned switchover.
const PromoteCall = "promote-call-id"

// Replacing is an lrm_rsc_op as it is stored in the place of an older one, which may be nil.
func Replacing(op, old *Elem) *Elem {
	if op.Get("operation") == "demote" && old.Get("operation") == "promote" && old.Get("rc-code") == "0" && old.Get("op-status") == "0" {
		return op.With(PromoteCall, old.Get("call-id"))
	}
	return op
}
