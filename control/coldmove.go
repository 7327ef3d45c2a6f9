package control

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/graph"
	"mainstay/sched"
)

// listMigrating returns the primitives whose live migration waits for a pending instance, directly or not.
func (d deferral) listMigrating(root *cib.Elem, g *graph.Graph) (ids []string) {
	delayed := deferral{activations: d.activations, migrations: d.migrations}.findDelayed(g)
	for _, a := range g.Actions {
		if delayed[a.ID] && beginsMigration(root, a) {
			ids = append(ids, primitiveID(a.Rsc.ID))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// listBlockingMigrations returns the primitives whose waiting migration delays a promotion, the stop of a
// failed resource or of one without its ticket, or a shutdown that has waited for maxShutdownDelay.
// Another resource's start is not worth the interruption.
func (p peerStops) listBlockingMigrations(d deferral, plan *graph.Graph) []string {
	hasYielded := func(i *pendingInstance) bool { return i.hasYielded(p.now.Mono) }
	isOverdue := slices.ContainsFunc(d.instances, hasYielded)
	isRecovery, sources := p.findRecoveries(), map[string]bool{}
	for _, a := range plan.Actions {
		if beginsMigration(p.root, a) && slices.Contains(d.migrating, primitiveID(a.Rsc.ID)) {
			sources[a.Node] = true
		}
	}
	isUrgent := p.findUrgency(d.instances, plan, withoutDistantInstances(isRecovery, sources))
	waitsAnyway := findFollowers(plan, func(a *graph.Action) bool {
		id, isStart := strings.CutSuffix(a.Key, "_start_0") // a migration ends with a pseudo-action
		return isStart && slices.Contains(d.migrating, primitiveID(id)) || activates(a) && d.covers(a)
	})
	needed := findNeededStops(plan, func(a *graph.Action) bool {
		switch a.Task {
		case "do_shutdown":
			return isOverdue
		case "promote", "demote", "stop":
			return !waitsAnyway[a.ID] && isUrgent(a, "")
		}
		return false
	})
	return slices.DeleteFunc(slices.Clone(d.migrating), func(id string) bool { return !needed[id] })
}

// listStoppingMigrations returns the primitives that a plan would migrate although they are being stopped.
func listStoppingMigrations(root *cib.Elem, plan *graph.Graph) (ids []string) {
	for _, a := range plan.Actions {
		if !beginsMigration(root, a) {
			continue
		}
		if last := lastOperation(root, operationOf(a)); pending(last) && last.Get("operation") == "stop" {
			ids = append(ids, primitiveID(a.Rsc.ID))
		}
	}
	return ids
}

// replanWithoutMigrations repeats a job whose plan has blocking or impossible migrations, and reports whether
// it did. Their resources then stop and start.
func (c *Control) replanWithoutMigrations(j job, res *sched.Result, restarts int) bool {
	before, ids := j.root, listStoppingMigrations(j.input, res.Graph)
	if deferred := c.findDeferral(c.awaited, res); len(deferred.migrating) > 0 {
		stops := peerStops{root: c.root, now: c.now, cluster: res.Status}
		ids = append(ids, stops.listBlockingMigrations(deferred, res.Graph)...)
	}
	for _, id := range ids {
		j.root = forbidMigration(j.root, id)
	}
	if j.root == before {
		return false
	}
	c.restarts = restarts // planning is not over yet
	j.foreseen = false
	c.submit(&j)
	return true
}

// forbidMigration overrides allow-migrate for a primitive. It does so in the CIB, so that the saved input
// reproduces the plan. It returns root itself if there is nothing to change.
func forbidMigration(root *cib.Elem, id string) *cib.Elem {
	config, setID := root.Child("configuration"), id+"-cold-move"
	if cib.Finder(config)(setID) != nil {
		return root
	}
	var rewrite func(e *cib.Elem) *cib.Elem
	rewrite = func(e *cib.Elem) *cib.Elem {
		if e.Name() == "primitive" && e.ID() == id {
			return overrideMeta(e, setID, string(option.AllowMigrate), "false")
		}
		for i, kid := range e.Kids() {
			if changed := rewrite(kid); changed != kid {
				return e.WithKids(slices.Replace(slices.Clone(e.Kids()), i, i+1, changed))
			}
		}
		return e
	}
	if changed := rewrite(config); changed != config {
		return root.Put(changed)
	}
	return root
}

// overrideMeta appends a set with one meta-attribute to a resource. The last of the highest-scored sets wins.
func overrideMeta(resource *cib.Elem, setID, name, value string) *cib.Elem {
	pair := cib.New("nvpair").With("id", setID+"-"+name).With("name", name).With("value", value)
	return resource.Append(cib.New("meta_attributes").With("id", setID).With("score", "INFINITY").Append(pair))
}
