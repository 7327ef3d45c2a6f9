package availability

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"mainstay/ops"
)

// The states of a timeline.
const (
	periodUp         = "up"
	periodUnplanned  = "unplanned"
	periodPlanned    = "planned"
	periodUnobserved = "unobserved"
)

// Report sums up a period, for all resources or one. The period begins no earlier than the log.
func (r *Recorder) Report(from, to time.Time, resource string) ops.Availability {
	period := Interval{to.UnixMilli(), to.UnixMilli()}
	for _, id := range r.log.ids() {
		period.From = min(period.From, r.log[id][0].From)
	}
	period.From = max(period.From, from.UnixMilli())
	out := ops.Availability{From: toTime(period.From), To: toTime(period.To), Resources: []ops.ResourceAvailability{}, Incidents: []ops.Incident{}}
	for _, id := range r.log.ids() {
		list := r.log[id]
		deleted := r.last != 0 && r.tracks[id] == nil
		if resource != "" && id != resource || list[0].From >= period.To || deleted && list[len(list)-1].To <= period.From {
			continue
		}
		list = inheritCauses(list)
		sum := summarize(id, list, period)
		for _, x := range r.listIncidents(id, list) {
			if !x.End.After(out.From) || !x.Start.Before(out.To) {
				continue
			}
			if out.Incidents = append(out.Incidents, x); x.Planned {
				sum.PlannedIncidents++
			} else {
				sum.UnplannedIncidents++
			}
		}
		out.Resources = append(out.Resources, sum)
	}
	slices.SortStableFunc(out.Incidents, func(a, b ops.Incident) int { return a.Start.Compare(b.Start) })
	return out
}

// inheritCauses returns a copy in which an outage that was found in progress has the cause of the
// one before it, unless the resource was seen running in between.
func inheritCauses(list []Span) []Span {
	list = slices.Clone(list)
	var before Condition
	for i := range list {
		s := &list[i]
		if s.Cause == FoundStopped && before.State == Down {
			s.Cause, s.Node, s.Detail = before.Cause, before.Node, before.Detail
		}
		if s.State != Unknown {
			before = s.Condition
		}
	}
	return list
}

func summarize(id string, list []Span, period Interval) ops.ResourceAvailability {
	out := ops.ResourceAvailability{Resource: id, Timeline: []ops.Period{}}
	total, at := map[string]int64{}, period.From
	extend := func(to int64, state string) {
		if to <= at {
			return
		}
		if n := len(out.Timeline); n > 0 && out.Timeline[n-1].State == state {
			out.Timeline[n-1].To = toTime(to)
		} else {
			out.Timeline = append(out.Timeline, ops.Period{From: toTime(at), To: toTime(to), State: state})
		}
		total[state] += to - at
		at = to
	}
	for _, s := range overlapping(list, period) {
		extend(s.From, periodUnobserved)
		extend(min(s.To, period.To), classify(s.Condition))
	}
	extend(period.To, periodUnobserved)
	up := total[periodUp]
	out.UptimeSeconds, out.UnobservedSeconds = toSeconds(up), toSeconds(total[periodUnobserved])
	out.PlannedSeconds, out.UnplannedSeconds = toSeconds(total[periodPlanned]), toSeconds(total[periodUnplanned])
	out.UptimePercent = toPercent(up, max(period.To-period.From, 1))
	if wanted := up + total[periodUnplanned]; wanted > 0 {
		percent := toPercent(up, wanted)
		out.AvailabilityPercent = &percent
	}
	return out
}

func classify(c Condition) string {
	switch {
	case c.State == Up:
		return periodUp
	case c.State != Down:
		return periodUnobserved
	case c.Cause.Planned():
		return periodPlanned
	}
	return periodUnplanned
}

// listIncidents groups the spans of downtime. An incident ends when the resource is up, or when
// planned downtime becomes unplanned or the reverse.
func (r *Recorder) listIncidents(id string, list []Span) []ops.Incident {
	var out []ops.Incident
	var down []Span
	var earliest, known int64 // known is the end of the last span with a known state
	flush := func(latest int64, recovered bool) {
		if len(down) > 0 {
			x := newIncident(id, down, Interval{earliest, latest})
			x.Recovered = recovered
			out, down = append(out, x), nil
		}
	}
	for _, s := range list {
		switch s.State {
		case Up:
			flush(s.From, true)
		case Down:
			if len(down) > 0 && down[0].Cause.Planned() != s.Cause.Planned() {
				flush(known, false)
			}
			if len(down) == 0 {
				earliest = cmp.Or(known, s.From)
			}
			down = append(down, s)
		default:
			continue
		}
		known = s.To
	}
	if t := r.tracks[id]; len(down) > 0 && t != nil && t.State == Up { // the span of that has no length yet
		flush(max(r.last, known), true)
	} else if len(down) > 0 {
		flush(known, false)
		out[len(out)-1].Ongoing = t != nil && t.State == Down
	}
	return out
}

func newIncident(id string, down []Span, bounds Interval) ops.Incident {
	first := down[0]
	x := ops.Incident{Resource: id, Earliest: toTime(bounds.From), Start: toTime(first.From), End: toTime(down[len(down)-1].To),
		MaxSeconds: toSeconds(bounds.To - bounds.From), Planned: first.Cause.Planned(), Cause: string(first.Cause), Node: first.Node, Detail: first.Detail}
	total, phases := int64(0), map[string]int64{}
	for _, s := range down {
		total += s.To - s.From
		phases[cmp.Or(s.Phase, phaseStart)] += s.To - s.From
	}
	x.Seconds = toSeconds(total)
	for _, name := range []string{phaseDetection, phaseFencing, phaseStart} {
		if first.Cause == NodeLost && phases[name] > 0 {
			x.Phases = append(x.Phases, ops.Phase{Name: name, Seconds: toSeconds(phases[name])})
		}
	}
	return x
}

// sameLoss is how far apart two records of the same loss of a node can begin.
const sameLoss = time.Second

// Failovers returns the longest outage that each node's last failure caused, sorted by node.
func (r *Recorder) Failovers() []ops.Failover {
	longest := map[string]ops.Incident{}
	for _, id := range r.log.ids() {
		if !slices.ContainsFunc(r.log[id], func(s Span) bool { return s.Cause == NodeLost }) {
			continue
		}
		for _, x := range r.listIncidents(id, inheritCauses(r.log[id])) {
			have := longest[x.Node]
			if later := x.Start.Sub(have.Start); x.Cause == string(NodeLost) && (later > sameLoss || later >= -sameLoss && x.Seconds > have.Seconds) {
				longest[x.Node] = x
			}
		}
	}
	var out []ops.Failover
	for _, node := range slices.Sorted(maps.Keys(longest)) {
		phases := map[string]time.Duration{}
		for _, p := range longest[node].Phases {
			phases[p.Name] = time.Duration(math.Round(p.Seconds*1000)) * time.Millisecond
		}
		out = append(out, ops.Failover{Node: node, Lost: longest[node].Start, Detection: phases[phaseDetection], Fencing: phases[phaseFencing], Start: phases[phaseStart]})
	}
	return out
}

// MergeFailovers combines the recorded failovers with those that this daemon timed as the DC. The
// DC contributes the count, the time of its decision, and losses that interrupted no resource.
func MergeFailovers(recorded, timed []ops.Failover) []ops.Failover {
	out := slices.Clone(recorded)
	for _, dc := range timed {
		i := slices.IndexFunc(out, func(f ops.Failover) bool { return f.Node == dc.Node })
		if i < 0 {
			out = append(out, dc)
			continue
		}
		f := &out[i]
		f.Count = dc.Count
		switch later := dc.Lost.Sub(f.Lost); {
		case later > sameLoss:
			*f = dc
		case later >= -sameLoss && f.Fencing > 0:
			f.Decision = min(dc.Decision, f.Fencing)
			f.Fencing -= f.Decision
		case later >= -sameLoss:
			f.Decision = min(dc.Decision, f.Start)
			f.Start -= f.Decision
		}
	}
	slices.SortFunc(out, func(a, b ops.Failover) int { return cmp.Compare(a.Node, b.Node) })
	return out
}

func toTime(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

func toSeconds(ms int64) float64 { return float64(ms) / 1000 }

// toPercent rounds down to three decimals, so that only perfection is 100.
func toPercent(part, whole int64) float64 { return float64(part*100_000/whole) / 1000 }
