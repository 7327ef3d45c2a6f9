package resources

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/intent"
	"mainstay/internal/api/failure"
	"mainstay/internal/pure/evidence"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/workflow"
	"mainstay/internal/workflow/change"
	"mainstay/internal/workflow/settle"
	"mainstay/sched"
	"mainstay/shell/pcs"
)

// Deletion removes resources in two steps. Deleted resources have no constraints and no timeouts, so the
// cluster would stop them in any order: a file system while its database still writes.
type Deletion struct {
	Stop        []cib.Edit // to be submitted first, if Active is not empty
	Active      []string   // what must stop before Edits are submitted
	Edits       []cib.Edit
	Resources   []string // that Edits delete, including members and emptied parents
	Constraints []string
	Warnings    []string
}

// PrepareDeletion plans a deletion, and refuses one that would leave a resource running unsupervised.
// If offline is set, root is a file, in which nothing runs.
func PrepareDeletion(root *cib.Elem, ids []string, now time.Time, offline bool) (*Deletion, error) {
	for _, id := range ids {
		p, err := needExactly(root, id)
		if err != nil {
			return nil, err
		}
		if bundle := intent.Parent(p); bundle != nil && bundle.Elem.Name() == "bundle" {
			return nil, failure.Newf(failure.Usage, "%s is part of a bundle", id).
				WithRemedy("delete %s", bundle.Elem.ID())
		}
	}
	after := pcs.WithoutResources(root, ids)
	if err := checkFencingLevels(root, after); err != nil {
		return nil, err
	}
	d := &Deletion{Edits: Diff(root, after), Resources: ListDeleted(root, after)}
	for _, c := range root.Path("configuration", "constraints").Kids() {
		if c.ID() != "" && after.Path("configuration", "constraints").ChildID(c.Name(), c.ID()) == nil {
			d.Constraints = append(d.Constraints, c.ID())
		}
	}
	old, remaining := resolve.New(root, now), resolve.New(after, now)
	if err := d.checkDependents(old, remaining); err != nil {
		return nil, err
	}
	d.warnOfLeftovers(old, remaining)
	if offline {
		return d, nil
	}
	if d.Active = ListActive(root, d.Resources, now); len(d.Active) == 0 {
		return d, nil
	}
	return d, d.prepareStop(root, ids, now)
}

// checkFencingLevels keeps a level from losing one of its devices. With one of two power supplies left,
// fencing would succeed while the node runs on.
func checkFencingLevels(before, after *cib.Elem) error {
	for level := range after.Path("configuration", "fencing-topology").Named("fencing-level") {
		old := before.Path("configuration", "fencing-topology").ChildID(level.Name(), level.ID())
		if !old.Equal(level) {
			return failure.Newf(failure.Unsafe, "fencing level %s needs all of %s", old.ID(), old.Get("devices")).
				WithRemedy("delete these devices together, or first change the level with \"mainstay configure edit\"")
		}
	}
	return nil
}

func (d *Deletion) warn(format string, args ...any) {
	d.Warnings = append(d.Warnings, fmt.Sprintf(format, args...))
}

// checkDependents keeps a service from restarting on the empty directory below its file system.
func (d *Deletion) checkDependents(before, after *resolve.Config) error {
	old, remaining := before.Prerequisites(), after.Prerequisites()
	for _, r := range after.Resources() {
		if kind := r.Elem().Name(); kind != "primitive" && kind != "bundle" {
			continue
		}
		kept := listPrerequisites(remaining, r.ID)
		lost := slices.DeleteFunc(listPrerequisites(old, r.ID), func(id string) bool {
			return slices.Contains(kept, id)
		})
		for _, id := range lost {
			if before.Resource(id).Elem().Get("type") == "Filesystem" && !r.Disabled() {
				return failure.Newf(failure.Unsafe, "%s would start again without the data in %s", r.ID, id).
					WithRemedy("delete them together, or first run \"mainstay resource stop %s\"", r.ID)
			}
		}
		if len(lost) > 0 {
			d.warn("%s depends on %s; that dependency ends", r.ID, strings.Join(lost, ", "))
		}
	}
	return nil
}

// listPrerequisites follows direct dependencies to their end.
func listPrerequisites(direct func(id string) []*resolve.Resource, id string) []string {
	all := []string{id}
	for i := 0; i < len(all); i++ {
		for _, needed := range direct(all[i]) {
			if !slices.Contains(all, needed.ID) {
				all = append(all, needed.ID)
			}
		}
	}
	return all[1:]
}

func (d *Deletion) warnOfLeftovers(before, after *resolve.Config) {
	if before.HasFenceDevice() && !after.HasFenceDevice() {
		d.warn("this deletes the last fence device; a failed node's resources are recovered only after fencing")
	}
	for _, id := range d.Resources {
		for set := range before.Resource(id).Elem().Named(string(intent.Params)) {
			for _, pair := range set.Kids() {
				if pair.Get("value") == storedSecret {
					d.warn("the secret %s of %s stays on the nodes' disks", pair.Get("name"), id)
				}
			}
		}
	}
}

func (d *Deletion) prepareStop(root *cib.Elem, ids []string, now time.Time) (err error) {
	if d.Stop, err = change.SetMeta(root, ids, "target-role", "Stopped"); err != nil {
		return err
	}
	outcome, err := forecast.After(root, now, forecast.Edits(d.Stop))
	if err != nil {
		return fmt.Errorf("cannot plan the stop of %s: %w", strings.Join(ids, ", "), err)
	}
	if left := ListActive(outcome.CIB, d.Resources, now); len(left) > 0 {
		return failure.Newf(failure.Unsafe, "the cluster cannot stop %s, so nothing was deleted",
			strings.Join(left, ", ")).
			WithRemedy("look in \"mainstay status\" at it and its dependents: end maintenance mode, " +
				"run \"mainstay resource manage\" if one is unmanaged, " +
				"or \"mainstay resource cleanup\" if a stop failed")
	}
	if stopped := ListInterrupted(outcome); len(stopped) > 0 {
		d.warn("this stops %s", strings.Join(stopped, ", "))
	}
	return nil
}

// ListInterrupted returns the primitives that are stopped or demoted on the way to an outcome, apart from
// fence devices.
func ListInterrupted(outcome *forecast.Outcome) (ids []string) {
	for _, a := range outcome.Work() {
		if a.Rsc != nil && a.Rsc.Class != "stonith" && (a.Task == "stop" || a.Task == "demote") {
			ids = append(ids, forecast.BaseID(a.Rsc.ID))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Diff returns the edits that lead from one CIB to another.
func Diff(before, after *cib.Elem) []cib.Edit {
	if patch := cib.DiffUnversioned(before, after); patch != nil {
		return []cib.Edit{{Op: cib.OpPatch, Elem: patch}}
	}
	return nil
}

// ListDeleted returns the resources that only the first CIB has.
func ListDeleted(before, after *cib.Elem) []string {
	remaining := resolve.AsWritten(after)
	return slices.DeleteFunc(intent.Resources(before), func(id string) bool { return remaining.Resource(id) != nil })
}

// ListActive selects the resources that may be active, also on an absent node, or that are about to be
// started or probed.
func ListActive(root *cib.Elem, ids []string, now time.Time) []string {
	next := forecast.Next(root, now)
	status := sched.Unpack(sched.Input{CIB: root, Now: now})
	possible := map[string]bool{}
	for state := range root.Child("status").Named("node_state") {
		if evidence.IsDown(state) { // it left in maintenance mode
			for _, id := range evidence.Active(state) {
				possible[forecast.BaseID(id)] = true
			}
		}
	}
	for _, a := range next.Graph.Work() {
		if a.Kind == graph.Resource && (a.Task == "start" || strings.HasSuffix(a.Key, "_monitor_0")) {
			possible[forecast.BaseID(a.Rsc.ID)] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		return !possible[id] && len(status.Active(id, "")) == 0
	})
}

// AwaitStop waits until resources that are to be deleted have stopped, and returns the CIB that shows it.
func AwaitStop(ctx context.Context, env workflow.Env, ids []string, limit time.Duration) (last *cib.Elem, _ error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	active := ids
	err := settle.Follow(ctx, env, func(root *cib.Elem) bool {
		last, active = root, ListActive(root, ids, env.Now())
		return len(active) == 0 || len(forecast.Next(root, env.Now()).Graph.Work()) == 0
	})
	if len(active) == 0 {
		return last, err
	}
	kind, cause := failure.Failed, ""
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		kind, cause = failure.TimedOut, " within "+limit.String()
	case err != nil:
		kind, cause = failure.KindOf(err), " ("+failure.From(err).Err.Error()+")"
	}
	return nil, failure.Newf(kind, "%s did not stop%s; nothing was deleted, and the target-role remains Stopped",
		active[0], cause).WithRemedy("see \"mainstay explain %s\"; then repeat this command, "+
		"or undo it with \"mainstay resource start\"", active[0])
}
