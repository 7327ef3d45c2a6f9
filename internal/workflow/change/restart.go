package change

import (
	"fmt"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/intent"
	"mainstay/internal/api/failure"
	"mainstay/internal/pure/forecast"
	"mainstay/status"
)

// CheckRestart refuses to restart what the cluster must leave alone, and to stop what could
// not start again: while a node is still to be fenced, nothing starts.
func CheckRestart(root *cib.Elem, now time.Time, rsc string) error {
	r := forecast.Next(root, now)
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
	return checkStoppable(root, now, rsc)
}

// checkStoppable refuses a restart whose stop would wait for a dependent resource that cannot stop.
func checkStoppable(root *cib.Elem, now time.Time, rsc string) error {
	p := intent.Resource(root, rsc)
	if p == nil { // an instance of a clone
		return nil
	}
	after, err := forecast.After(root, now, forecast.Edits(errand.RestartEdits(RestartScope(p), now.Add(time.Hour))))
	if err != nil {
		return fmt.Errorf("cannot plan the restart of %s: %w", rsc, err)
	}
	after.Status.Within(rsc, func(x *status.Resource) {
		if x.Kind == status.Primitive && len(x.Places) > 0 {
			err = failure.Newf(failure.Unsafe, "cannot restart %s: the cluster cannot stop %s", rsc, x.BaseID).
				WithRemedy(`look in "mainstay status" for a dependent resource that is unmanaged or blocked`)
		}
	})
	return err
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
