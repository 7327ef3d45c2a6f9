package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/graph"
	"mainstay/sched"
)

// replanWithoutMigrations repeats a job in which a deferred live migration keeps a node from leaving for
// longer than maxShutdownDelay, and reports whether it did. The resource then stops, and only its start waits.
func (c *Control) replanWithoutMigrations(j job, res *sched.Result, restarts int) bool {
	isOverdue := func(op awaitedOperation) bool {
		return op.join != nil && op.join.hasYielded(c.now.Mono) && c.stillAwaited(op)
	}
	if !slices.ContainsFunc(c.awaited, isOverdue) {
		return false
	}
	needed := findNeededStops(res.Graph, func(a *graph.Action) bool { return a.Task == "do_shutdown" })
	before := j.root
	for _, id := range c.findDeferral(c.awaited, res).listMigrating() {
		if needed[id] {
			j.root = forbidMigration(j.root, id)
		}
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
	config, setID := root.Child("configuration"), id+"-shutdown-overdue"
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
