package whatif

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/sched"
	"mainstay/status"
)

// Remarks lists likely mistakes in the configuration of a resource, whether or not they affect
// its present state. Plan must be the scheduler's result for in.
func (e Explainer) Remarks(in sched.Input, plan *sched.Result, id string) []Obstacle {
	in.Options.Reasons, in.Options.Scores = false, false
	q := &question{in: in, planner: new(sched.Planner), resource: base(id), base: plan, run: e.Run}
	out := q.remarks()
	q.verifyGone(out, (*question).remarks)
	return out
}

func (q *question) remarks() []Obstacle {
	var out []Obstacle
	for _, r := range q.relatives(q.resource) {
		of := relation{id: r.ID}
		for _, o := range slices.Concat(q.typos(of), q.ignoredSettings(r), q.expired(r), q.unmonitored(r), q.rolelessTies(r), q.remoteStorage(r)) {
			if !slices.ContainsFunc(out, func(x Obstacle) bool { return x.Text == o.Text }) {
				out = append(out, o)
			}
		}
	}
	return out
}

// relatives returns a configured resource, its ancestors and its descendants.
func (q *question) relatives(id string) []*resolve.Resource {
	var out []*resolve.Resource
	for _, name := range family(q.base.Status.Resources, id) {
		if r := q.config().Resource(name); r != nil && !slices.Contains(out, r) {
			out = append(out, r)
		}
	}
	return out
}

// endOf returns the time after which a location constraint never applies again.
func endOf(c *cib.Elem, zone *time.Location) (end time.Time, ok bool) {
	rules := slices.Collect(cmp.Or(c.Child("lifetime"), c).Named("rule"))
	if len(rules) != 1 || strings.EqualFold(rules[0].Get("boolean-op"), "or") && len(rules[0].Kids()) > 1 {
		return end, false
	}
	for d := range rules[0].Named("date_expression") {
		if t, err := cib.ParseTime(d.Get("end"), zone); err == nil && d.Get("end") != "" && d.Get("operation") != "gt" && d.Get("operation") != "date_spec" {
			return t, true
		}
	}
	return end, false
}

// Expiry says when a location constraint expired or will expire. It is empty if it never does.
func Expiry(c *cib.Elem, now time.Time) string {
	end, ok := endOf(c, now.Location())
	switch {
	case !ok:
		return ""
	case end.After(now):
		return "expires" + formatTime(end, now)
	}
	return "expired" + formatTime(end, now)
}

// expired reports location constraints whose lifetime is over.
func (q *question) expired(r *resolve.Resource) []Obstacle {
	var out []Obstacle
	for _, l := range r.Locations() {
		c := l.Constraint
		if end, ok := endOf(c, q.in.Now.Location()); !ok || !end.Before(q.in.Now) {
			continue
		}
		what := "location constraint "
		if strings.HasPrefix(c.ID(), "cli-ban-") {
			what = "the ban "
		}
		out = append(out, Obstacle{Text: what + c.ID() + " " + Expiry(c, q.in.Now) + " and no longer affects where " + cmp.Or(c.Get("rsc"), r.ID) + " runs",
			First: "to remove it", Command: "mainstay crm configure delete " + c.ID(), Source: c.ID()})
	}
	return out
}

// promotable reports whether a resource is a promotable clone or is inside one.
func (q *question) promotable(id string) bool {
	ids := family(q.base.Status.Resources, id)
	return len(ids) > 0 && slices.ContainsFunc(q.base.Status.Resources, func(r *status.Resource) bool { return r.ID == ids[0] && r.Promotable })
}

// monitoredRoles returns the roles in which a primitive has a recurring monitor, and the
// intervals of all its monitors. The scheduler ignores monitors that share an interval.
func monitoredRoles(r *resolve.Resource) (promoted, other bool, intervals map[time.Duration]int) {
	intervals = map[time.Duration]int{}
	monitors := slices.DeleteFunc(slices.Collect(r.Elem().Child("operations").Named("op")), func(op *cib.Elem) bool { return op.Get("name") != "monitor" })
	interval := func(op *cib.Elem) time.Duration {
		d, _ := cib.ParseDuration(op.Get("interval")) // an invalid interval does not recur
		return d
	}
	for _, op := range monitors {
		intervals[interval(op)]++
	}
	for _, op := range monitors {
		if on, err := cib.ParseBool(cmp.Or(op.Get("enabled"), "true")); err == nil && !on || interval(op) <= 0 || intervals[interval(op)] > 1 {
			continue
		}
		promoted = promoted || leads(op.Get("role"))
		other = other || !leads(op.Get("role")) && option.ParseRole(op.Get("role")) != option.Stopped
	}
	return promoted, other, intervals
}

// unmonitored reports the roles of a running primitive in which a failure would go unnoticed.
func (q *question) unmonitored(r *resolve.Resource) []Obstacle {
	if r.Elem().Name() != "primitive" || r.IsFenceDevice() || r.Elem().Child("operations").Get("id-ref") != "" || len(q.base.Status.Active(r.ID, "")) == 0 {
		return nil
	}
	promoted, other, intervals := monitoredRoles(r)
	free, clash := 10*time.Second, ""
	for _, n := range intervals {
		if n > 1 {
			clash = " (monitors with the same interval are ignored)"
		}
	}
	add := func(role string) string {
		for intervals[free] > 0 {
			free += time.Second
		}
		intervals[free]++
		return fmt.Sprintf("mainstay crm configure monitor %s%s %.0fs", r.ID, role, free.Seconds())
	}
	var out []Obstacle
	switch {
	case other:
	case q.promotable(r.ID):
		out = append(out, Obstacle{Text: r.ID + " has no monitor for the Unpromoted role" + clash + ", so the cluster cannot detect when an unpromoted instance fails", Command: add(":Unpromoted")})
	default:
		out = append(out, Obstacle{Text: r.ID + " has no enabled monitor operation" + clash + ", so the cluster cannot detect when it fails", Command: add("")})
	}
	if !promoted && q.promotable(r.ID) {
		out = append(out, Obstacle{Text: r.ID + " has no monitor for the Promoted role" + clash + ", so the cluster cannot detect when the promoted instance fails", Command: add(":Promoted")})
	}
	return out
}

// rolelessTies reports a resource that runs apart from the promoted instance that it appears to need.
func (q *question) rolelessTies(r *resolve.Resource) []Obstacle {
	at := Place(q.base, r.ID)
	apart := func(clone string) string {
		lead := q.base.Status.Active(clone, status.Promoted)
		if len(at) != 1 || !q.promotable(clone) || slices.Contains(lead, at[0]) {
			return ""
		}
		if len(lead) == 0 {
			return r.ID + " is on " + at[0] + " although no instance of " + clone + " is promoted"
		}
		return r.ID + " is on " + at[0] + " while " + clone + " is promoted on " + list(lead)
	}
	var out []Obstacle
	constraints := q.in.CIB.Path("configuration", "constraints")
	for c := range constraints.Named("rsc_colocation") {
		role := option.ParseRole(c.Get("with-rsc-role"))
		if c.Get("rsc") != r.ID || !mandatory(c) || role == option.Promoted || role == option.Unpromoted {
			continue
		}
		if state := apart(c.Get("with-rsc")); state != "" {
			out = append(out, Obstacle{Text: state + ": colocation " + c.ID() + " does not specify the Promoted role, so any instance satisfies it", Source: c.ID(),
				First: "if it must follow the promoted instance", Command: cibadminCommand("modify", c, cib.Attr{Name: "with-rsc-role", Value: option.Promoted})})
		}
	}
	for c := range constraints.Named("rsc_order") {
		clone := c.Get("first")
		if c.Get("then") != r.ID || c.Get("first-action") != "promote" || q.colocated(r.ID, clone) {
			continue
		}
		if state := apart(clone); state != "" {
			out = append(out, Obstacle{Text: state + ": order " + c.ID() + " determines only when it starts, and no colocation constraint determines where it runs", Source: c.ID(),
				First: "if it must follow the promoted instance", Command: fmt.Sprintf("mainstay crm configure colocation %s-with-%s inf: %s %s:Promoted", r.ID, clone, r.ID, clone)})
		}
	}
	return out
}

// remoteStorage reports a resource that starts after a file system or volume on another node.
func (q *question) remoteStorage(r *resolve.Resource) []Obstacle {
	var out []Obstacle
	for c := range q.in.CIB.Path("configuration", "constraints").Named("rsc_order") {
		first := c.Get("first")
		kind := q.config().Resource(first).Elem().Get("type")
		if c.Get("then") != r.ID || kind != "Filesystem" && !strings.HasPrefix(kind, "LVM") || q.colocated(r.ID, first) {
			continue
		}
		if at, there := Place(q.base, r.ID), Place(q.base, first); len(at) == 1 && len(there) == 1 && at[0] != there[0] {
			out = append(out, Obstacle{Source: c.ID(),
				Text:  fmt.Sprintf("%s is on %s while %s is on %s: order %s determines only when it starts, and no colocation constraint determines where it runs", r.ID, at[0], first, there[0], c.ID()),
				First: "if it needs " + first + " on its own node", Command: fmt.Sprintf("mainstay crm configure colocation %s-with-%s inf: %s %s", r.ID, first, r.ID, first)})
		}
	}
	return out
}

// colocated reports whether one colocation constraint names both resources or their relatives.
func (q *question) colocated(a, b string) bool {
	names := func(c *cib.Elem, id string) bool {
		return slices.ContainsFunc(family(q.base.Status.Resources, id), func(x string) bool { return slices.Contains(Resources(c), x) })
	}
	for c := range q.in.CIB.Path("configuration", "constraints").Named("rsc_colocation") {
		if names(c, a) && names(c, b) {
			return true
		}
	}
	return false
}
