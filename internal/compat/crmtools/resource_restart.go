package crmtools

import (
	"context"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/sched"
	"mainstay/status"
)

// restart has the cluster stop a resource with what depends on it and start all again,
// which it does also if this program ends; it waits until everything is up that was.
func (o *resourceOptions) restart(ctx context.Context, w *world, p *cib.Place) error {
	outer := p
	if up := intent.Parent(p); up != nil && up.Elem.Name() != "group" {
		outer = up
	}
	all, _ := activeOn(w, o.rsc)
	if len(all) == 0 || o.node != "" && !slices.Contains(all, o.node) {
		name, where := o.rsc, "anywhere"
		if len(all) == 0 {
			name = w.numbered(name)
		}
		if o.node != "" {
			where = "on " + o.node
		}
		o.warnf("%s is not running %s and so cannot be restarted\n", name, where)
		return fail(face.NoSuch)
	}
	if o.env.CIBFile() != "" {
		return refuse(face.Disconnected, "cannot restart a resource in a CIB file; a running cluster is required")
	}
	if err := MayRestart(w.root, o.env.Now(), o.rsc); err != nil {
		return err
	}
	limit := o.waitLimit()
	until := o.env.Now().Add(limit)
	edits := errand.RestartEdits(outer, until)
	if outer.Elem.Name() == "clone" && o.node != "" {
		edits = errand.RestartOnEdits(w.root, outer.Elem.ID(), o.node, until)
	}
	if err := edit(ctx, o.env, edits); err != nil {
		return err
	}
	r, err := Await(ctx, o.env, limit)
	if err != nil {
		return err
	}
	if err := Restarted(r, outer.Elem.ID()); err != nil {
		return err
	}
	if before, now := running(w.c.Resources), running(r.Status.Resources); len(now) < len(before) {
		missing := slices.DeleteFunc(before, func(x string) bool { return slices.Contains(now, x) })
		return refuse(face.Error, "resources did not start again: %s\n  remedy: run \"crm_resource --why --resource %s\"", missing, o.rsc)
	}
	return nil
}

// MayRestart refuses to restart what the cluster must leave alone, and to stop what could
// not start again: while a node is still to be fenced, nothing starts.
func MayRestart(root *cib.Elem, now time.Time, rsc string) error {
	r := sched.Schedule(sched.Input{CIB: root, Now: now})
	for _, a := range r.Graph.Work() {
		if a.Task == "stonith" {
			return face.Failf(face.Unsafe, "nothing can start until %s is fenced, so %s would stay stopped", a.Node, rsc)
		}
	}
	left := ""
	r.Status.Within(rsc, func(x *status.Resource) {
		if x.Kind == status.Primitive && len(x.Places) > 0 && (!x.Managed || x.Blocked) {
			left = x.ID
		}
	})
	if left != "" {
		return face.Failf(face.Unsafe, "cannot restart %s: it is unmanaged or failed to stop\n  remedy: run \"mainstay explain %s\" for details", left, left)
	}
	return nil
}

// Restarted says what did not stop, or does not run again, of what was restarted.
func Restarted(r *sched.Result, rsc string) error {
	var failed []string
	r.Status.Within(rsc, func(x *status.Resource) {
		if x.Blocked && len(x.Places) > 0 {
			failed = append(failed, x.ID+": failed to stop on "+x.Places[0].Node)
		}
	})
	for _, n := range sched.WhyNot(r) {
		if r.Status.Holds(rsc, n.About) {
			failed = append(failed, n.About+": "+n.Text)
		}
	}
	if len(failed) > 0 {
		return face.Failf(face.Error, "%s", strings.Join(failed, "\n"))
	}
	return nil
}

// running lists instances with their nodes, "vip on node1".
func running(list []*status.Resource) []string {
	var out []string
	for _, r := range list {
		if r.Kind == status.Primitive {
			for _, p := range r.Places {
				out = append(out, r.BaseID+" on "+p.Node)
			}
		}
		out = append(out, running(r.Children)...)
	}
	return out
}
