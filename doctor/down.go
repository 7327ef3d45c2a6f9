package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/pure/ownership"
	"mainstay/sched"
	"mainstay/status"
)

// electionTime is how long an agent may take to set a promotion score, besides its monitor interval.
const electionTime = time.Minute

// checkDown reports resources that should run, do not, and are not about to. Other findings cover
// a cluster that cannot act at all.
func (d *diagnosis) checkDown() {
	if !d.canAct() {
		return
	}
	var plan *sched.Result
	var notes []status.Note
	var busy bool
	var standby map[string]bool
	for _, top := range d.cluster.Resources {
		down, unpromoted := d.findDown(top), d.lacksPrimary(top)
		if down == nil && !unpromoted {
			continue
		}
		if plan == nil {
			in := d.in
			in.CIB, in.Options.Reasons = forecast.Prepare(d.state.CIB), true
			plan = sched.Schedule(in)
			notes, busy, standby = sched.WhyNot(plan), d.isBusy(plan), d.standingBy()
		}
		fix := fmt.Sprintf(`"mainstay explain %s" shows the cause and the fix.`, cmp.Or(down, top).BaseID)
		switch failure := d.lastFailure(down); {
		case standby[cmp.Or(down, top).BaseID]:
		case down == nil:
			if !busy && d.in.Now.Sub(d.lastActivation(top)) > electionTime+d.longestMonitorInterval(top) {
				d.report(ResourceDown, top.BaseID, top.BaseID+" has no promoted instance, and none can be promoted", "Nothing that needs the promoted role works.", fix)
			}
		case d.willStart(plan, down) || busy && failure == "": // what is under way may yet make room for it
		default:
			why := "no node can run it"
			if i := slices.IndexFunc(notes, func(n status.Note) bool { return baseID(n.About) == down.BaseID }); i >= 0 {
				why = strings.TrimPrefix(notes[i].Text, "not running: ")
			} else if failure != "" {
				why = failure
			}
			d.report(ResourceDown, top.BaseID, down.BaseID+" should be running, but cannot: "+why, "The resource is down now, and so is everything that depends on it.", fix)
		}
	}
}

// canAct reports whether the cluster may start resources.
func (d *diagnosis) canAct() bool {
	return d.state.Quorum.Quorate && !d.cluster.Maintenance && !d.cluster.StopAll &&
		!slices.ContainsFunc(d.cluster.Nodes, func(n status.Node) bool { return n.Unclean })
}

// primitivesOf lists the primitives of a resource, with all their instances.
func primitivesOf(r *status.Resource) (out []*status.Resource) {
	if r.Kind == status.Primitive {
		return []*status.Resource{r}
	}
	for _, child := range r.Children {
		out = append(out, primitivesOf(child)...)
	}
	return out
}

// findDown returns the first primitive of a resource that is wanted and has no working instance.
func (d *diagnosis) findDown(top *status.Resource) *status.Resource {
	return d.findWithout(top, isActive)
}

func isActive(r *status.Resource) bool { return len(r.Places) > 0 && (!r.Failed || r.FailIgnored) }

// findWithout returns the first primitive of a resource that is wanted and has no instance that counts.
func (d *diagnosis) findWithout(top *status.Resource, counts func(*status.Resource) bool) *status.Resource {
	all, works := primitivesOf(top), map[string]bool{}
	name := func(r *status.Resource) string { return cmp.Or(string(r.Part), r.BaseID) } // the parts of a bundle's replicas are numbered
	for _, r := range all {
		works[name(r)] = works[name(r)] || counts(r)
	}
	for _, r := range all {
		configured := cmp.Or(d.config.Resource(r.BaseID), d.config.Resource(top.BaseID))
		if works[name(r)] || r.Orphan || configured == nil || configured.Disabled() || configured.IsFenceDevice() {
			continue
		}
		if option.IsManaged.Get(configured.Meta()) && !r.Maintenance && (top.Kind != status.Clone || top.Max > 0) {
			return r
		}
	}
	return nil
}

// lacksPrimary reports whether a promotable resource runs, but only in the unpromoted role.
func (d *diagnosis) lacksPrimary(top *status.Resource) bool {
	r := d.config.Resource(top.BaseID)
	if !top.Promotable || top.Disabled || !top.Managed || r == nil || option.PromotedMax.Get(r.Meta()) == 0 {
		return false
	}
	all := primitivesOf(top)
	hasRole := func(role status.Role) bool {
		return slices.ContainsFunc(all, func(x *status.Resource) bool { return x.Role == role })
	}
	return hasRole(status.Unpromoted) && !hasRole(status.Promoted) && !slices.ContainsFunc(all, func(x *status.Resource) bool { return x.Disabled })
}

// isBusy reports whether a transition is due or under way.
func (d *diagnosis) isBusy(plan *sched.Result) (busy bool) {
	d.cluster.Each(func(r *status.Resource) { busy = busy || r.Pending != "" && r.Pending != "Monitoring" })
	busy = busy || slices.ContainsFunc(d.cluster.Nodes, func(n status.Node) bool { return n.Pending || n.Online && n.Shutdown })
	return busy || slices.ContainsFunc(plan.Graph.Actions, func(a *graph.Action) bool {
		return a.Kind == graph.Resource && len(a.Inputs) == 0
	})
}

// willStart does not count another attempt on a node where the start has already failed.
func (d *diagnosis) willStart(plan *sched.Result, r *status.Resource) bool {
	return slices.ContainsFunc(plan.Summary, func(l sched.SummaryLine) bool {
		if baseID(l.Resource) != r.BaseID || l.Leave || l.Blocked || l.Verb == "Stop" || l.ToRole == status.Stopped {
			return false
		}
		return !r.Failed || !slices.ContainsFunc(d.cluster.Failures, func(f status.Failure) bool {
			return baseID(f.Resource) == r.BaseID && f.Task == "start" && f.Node == cmp.Or(l.To, l.From)
		})
	})
}

// lastFailure describes the latest failed operation of a primitive, which may be nil.
func (d *diagnosis) lastFailure(r *status.Resource) (text string) {
	var latest int64
	for _, f := range d.cluster.Failures {
		if r != nil && baseID(f.Resource) == r.BaseID && f.LastChange >= latest {
			latest, text = f.LastChange, fmt.Sprintf("%s failed on %s: %s", f.Task, f.Node, cmp.Or(f.ExitReason, f.RCText))
		}
	}
	return text
}

// standingBy is the set of the resources that are meant to be inactive here and now: those that
// wait for a ticket or a date, and those that depend on them.
func (d *diagnosis) standingBy() map[string]bool {
	out := map[string]bool{}
	mark := func(id string) {
		out[id] = true
		d.cluster.Within(id, func(r *status.Resource) { out[r.BaseID] = true })
	}
	for _, t := range d.config.TicketDependencies() {
		if !slices.ContainsFunc(d.cluster.Tickets, func(x status.Ticket) bool { return x.ID == t.Ticket && x.Granted && !x.Standby }) {
			mark(t.Resource)
		}
	}
	for c := range d.in.CIB.Path("configuration", "constraints").Named("rsc_location") {
		barsReplica := strings.HasPrefix(c.ID(), ownership.ProcedureID+"-ban.")
		if !strings.HasPrefix(c.ID(), "cli-") && !barsReplica && hasDateRule(c) {
			for _, id := range d.config.Expand(c.Get("rsc")) {
				mark(id)
			}
		}
	}
	d.addDependents(out, d.isInactive)
	return out
}

// addDependents extends a set of resources by all that depend on a member for which counts is true.
func (d *diagnosis) addDependents(set map[string]bool, counts func(id string) bool) {
	prerequisites := d.config.Prerequisites()
	for grown := len(set) > 0; grown; {
		grown = false
		for _, r := range d.config.Resources() {
			if !set[r.ID] && slices.ContainsFunc(prerequisites(r.ID), func(x *resolve.Resource) bool { return set[x.ID] && counts(x.ID) }) {
				set[r.ID], grown = true, true
			}
		}
	}
}

// isInactive reports whether a resource is stopped, or is promotable and not promoted.
func (d *diagnosis) isInactive(id string) bool {
	return len(d.cluster.Active(id, status.Started))+len(d.cluster.Active(id, status.Promoted)) == 0
}

func hasDateRule(constraint *cib.Elem) (found bool) {
	constraint.Walk(func(e *cib.Elem) bool {
		found = found || e.Name() == "date_expression"
		return !found
	})
	return found
}

// lastActivation returns when an instance of a resource last started or changed its role.
func (d *diagnosis) lastActivation(top *status.Resource) (last time.Time) {
	parts := primitivesOf(top)
	for state := range d.in.CIB.Child("status").Named("node_state") {
		for history := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
			if !slices.ContainsFunc(parts, func(r *status.Resource) bool { return r.BaseID == baseID(history.ID()) }) {
				continue
			}
			for _, op := range readHistory(history) {
				if ended := time.Unix(op.ended, 0); !op.recurs && ended.After(last) {
					last = ended
				}
			}
		}
	}
	return last
}

func (d *diagnosis) longestMonitorInterval(top *status.Resource) (longest time.Duration) {
	for _, part := range primitivesOf(top) {
		if r := d.config.Resource(part.BaseID); r != nil {
			for _, op := range r.Operations() {
				longest = max(longest, op.Interval)
			}
		}
	}
	return longest
}
