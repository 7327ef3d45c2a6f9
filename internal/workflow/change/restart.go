package change

import (
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/api/failure"
	"mainstay/sched"
	"mainstay/status"
)

// CheckRestart refuses to restart what the cluster must leave alone, and to stop what could
// not start again: while a node is still to be fenced, nothing starts.
func CheckRestart(root *cib.Elem, now time.Time, rsc string) error {
	r := sched.Schedule(sched.Input{CIB: root, Now: now})
	for _, a := range r.Graph.Work() {
		if a.Task == "stonith" {
			return failure.Newf(failure.Unsafe, "nothing can start until %s is fenced, so %s would stay stopped", a.Node, rsc)
		}
	}
	left := ""
	r.Status.Within(rsc, func(x *status.Resource) {
		if x.Kind == status.Primitive && len(x.Places) > 0 && (!x.Managed || x.Blocked) {
			left = x.ID
		}
	})
	if left != "" {
		return failure.Newf(failure.Unsafe, "cannot restart %s: it is unmanaged or failed to stop", left).
			WithRemedy("run \"mainstay explain %s\" for details", left)
	}
	return nil
}

// RestartScope returns what a restart of a resource stops. A clone or bundle stands for the resource
// that it replicates. A group's member stands for itself, also in a cloned group, because the members
// before it do not depend on it.
func RestartScope(p *cib.Place) *cib.Place {
	if parent := intent.Parent(p); parent != nil && parent.Elem.Name() != "group" {
		return parent
	}
	return p
}
