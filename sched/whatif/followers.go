package whatif

import (
	"slices"

	"mainstay/cib"
	"mainstay/sched/report"
)

// followers lists what has to be with the needed resources and cannot be on the node in
// question. The scheduler places a resource where those can run, too, so their bans and
// failures keep it away as its own do.
func (q *question) followers(needs []relation) []relation {
	if q.node == "" {
		return nil
	}
	banned := map[string]bool{}
	for _, r := range q.base.Reasons {
		if r.Node == q.node && r.Amount < 0 && (r.Kind == report.CauseLocation || r.Kind.Failure()) {
			banned[base(r.Resource)] = true
		}
	}
	behind, seen := q.behind(), map[string]bool{}
	for _, r := range needs {
		seen[r.id] = true
	}
	var out []relation
	for queue := slices.Clone(needs); len(queue) > 0; queue = queue[1:] {
		for _, f := range behind[queue[0].id] {
			if seen[f.id] {
				continue
			}
			seen[f.id] = true
			f.about = slices.Concat(queue[0].about, f.about)
			if queue = append(queue, f); banned[f.id] {
				out = append(out, f)
			}
		}
	}
	return out
}

// behind maps each resource to what follows it directly: by colocation, or as a part of it.
func (q *question) behind() map[string][]relation {
	out := map[string][]relation{}
	follows := func(id, lead, tie string) {
		out[lead] = append(out[lead], relation{id: id, about: []string{lead + " prefers a node where " + id + " can also run" + tie}})
	}
	q.in.CIB.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if e.Name() != "group" {
			return true
		}
		members := slices.Collect(e.Named("primitive"))
		for i, m := range members {
			if i == 0 {
				out[e.ID()] = append(out[e.ID()], relation{id: m.ID()})
			}
			for _, later := range members[i+1:] {
				follows(later.ID(), m.ID(), " (group "+e.ID()+")")
			}
		}
		return true
	})
	for c := range q.in.CIB.Path("configuration", "constraints").Named("rsc_colocation") {
		for _, id := range Resources(c) {
			for _, lead := range constraintNeeds(c, id) {
				follows(id, lead.id, " ["+c.ID()+"]")
			}
		}
	}
	return out
}
