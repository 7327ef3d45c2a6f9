// Package availability measures when resources were up and down.
//
// [Observe] reduces a CIB to what matters for availability. A [Recorder] turns a sequence of
// observations into a [Log] of spans for each resource, and reports on any period. Each node runs
// its own recorder, so a change of the DC loses nothing. A node fills the gaps in its log from the
// logs of the others.
package availability

import (
	"cmp"
	"maps"
	"slices"
	"sort"
)

// State is what is known about a resource. The zero value means that this node did not observe it.
type State string

// The states.
const (
	Up   State = "up"
	Down State = "down"
	// Unknown means that the cluster was running and could not tell. Unlike a gap, it is never
	// replaced by another node's record.
	Unknown State = "unknown"
)

// Cause is why a resource is down.
type Cause string

// The causes of unplanned downtime.
const (
	NodeLost    Cause = "node-lost"
	Failed      Cause = "failure"
	Dependency  Cause = "dependency"  // stopped during the recovery from another failure
	Rescheduled Cause = "rescheduled" // stopped without a failure or an operator's change
	Ticket      Cause = "ticket"      // not started yet after this site received its ticket
	// FoundStopped means that the start of the outage was not observed. In a report it continues
	// the incident before it, if there is one.
	FoundStopped Cause = "found-stopped"
)

// The causes of planned downtime.
const (
	Disabled      Cause = "disabled"
	Standby       Cause = "standby"
	Shutdown      Cause = "shutdown"
	Configuration Cause = "configuration"
)

// Planned reports whether an operator asked for the downtime.
func (c Cause) Planned() bool {
	return c == Disabled || c == Standby || c == Shutdown || c == Configuration
}

// The phases of the recovery from a lost node.
const (
	phaseDetection = "detection"
	phaseFencing   = "fencing"
	phaseStart     = "start"
)

// Interval is a range of Unix milliseconds that excludes To.
type Interval struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// Condition is a state with its explanation.
type Condition struct {
	State  State  `json:"state"`
	Cause  Cause  `json:"cause,omitempty"`
	Node   string `json:"node,omitempty"`
	Detail string `json:"detail,omitempty"`
	Phase  string `json:"phase,omitempty"`
}

// Span is an interval in which a resource's condition did not change.
type Span struct {
	Interval
	Condition
}

// Log has the spans of each resource, in order and without overlap.
type Log map[string][]Span

// The limits of a log. An incident takes two to five spans.
const (
	maxSpansPerResource = 2000
	maxEndedSpans       = 20000
	maxGaps             = 64
)

// paint sets a resource's condition in an interval. The zero condition erases it.
func (l Log) paint(id string, from, to int64, c Condition) {
	list := l[id]
	if from >= to {
		return
	}
	if n := len(list); n > 0 && list[n-1].To == from && list[n-1].Condition == c {
		list[n-1].To = to
		return
	}
	i := sort.Search(len(list), func(i int) bool { return list[i].To >= from })
	j := sort.Search(len(list), func(j int) bool { return list[j].From > to })
	var pieces []Span
	add := func(from, to int64, c Condition) {
		switch n := len(pieces); {
		case from >= to || c.State == "":
		case n > 0 && pieces[n-1].To == from && pieces[n-1].Condition == c:
			pieces[n-1].To = to
		default:
			pieces = append(pieces, Span{Interval{from, to}, c})
		}
	}
	if i < j {
		add(list[i].From, min(list[i].To, from), list[i].Condition)
	}
	add(from, to, c)
	if i < j {
		add(max(list[j-1].From, to), list[j-1].To, list[j-1].Condition)
	}
	if l[id] = slices.Replace(list, i, j, pieces...); len(l[id]) == 0 {
		delete(l, id)
	}
}

// overlapping returns the spans that have time in common with an interval.
func overlapping(list []Span, in Interval) []Span {
	i := sort.Search(len(list), func(i int) bool { return list[i].To > in.From })
	j := sort.Search(len(list), func(j int) bool { return list[j].From >= in.To })
	return list[i:max(i, j)]
}

// uncovered returns the parts of an interval outside of some spans, which are sorted by their start.
func uncovered(list []Span, in Interval) []Interval {
	var out []Interval
	for _, s := range list {
		if end := min(s.From, in.To); end > in.From {
			out = append(out, Interval{in.From, end})
		}
		in.From = max(in.From, s.To)
	}
	if in.From < in.To {
		out = append(out, in)
	}
	return out
}

// fill copies another log into the gaps of this one, and reports whether that added anything.
func (l Log) fill(other Log) bool {
	added := false
	for _, id := range other.ids() {
		for _, s := range other[id] {
			if s.State != Up && s.State != Down && s.State != Unknown {
				continue
			}
			for _, gap := range uncovered(overlapping(l[id], s.Interval), s.Interval) {
				l.paint(id, gap.From, gap.To, s.Condition)
				added = true
			}
		}
	}
	return added
}

// gaps returns the newest parts of an interval in which the log has nothing, or a resource's record
// is interrupted.
func (l Log) gaps(in Interval) []Interval {
	var all []Span
	var holes []Interval
	for _, id := range l.ids() {
		list := l[id]
		all = append(all, list...)
		holes = append(holes, uncovered(list, Interval{max(list[0].From, in.From), list[len(list)-1].To})...)
	}
	slices.SortFunc(all, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	holes = append(holes, uncovered(all, in)...)
	slices.SortFunc(holes, func(a, b Interval) int { return cmp.Compare(a.From, b.From) })
	var out []Interval
	for _, h := range holes {
		if n := len(out); n > 0 && h.From <= out[n-1].To {
			out[n-1].To = max(out[n-1].To, h.To)
		} else {
			out = append(out, h)
		}
	}
	return out[max(0, len(out)-maxGaps):]
}

// extract returns a copy of what the log has in some sorted intervals.
func (l Log) extract(intervals []Interval) Log {
	out := Log{}
	for _, id := range l.ids() {
		for _, in := range intervals {
			for _, s := range overlapping(l[id], in) {
				out.paint(id, max(s.From, in.From), min(s.To, in.To), s.Condition)
			}
		}
	}
	return out
}

// trim drops the oldest spans beyond the limits. Spans that end at now are exempt. It returns the
// time up to which spans of all resources were dropped, or 0.
func (l Log) trim(now int64) int64 {
	var ends []int64
	for _, id := range l.ids() {
		l[id] = slices.Delete(l[id], 0, max(0, len(l[id])-maxSpansPerResource))
		for _, s := range l[id] {
			if s.To != now {
				ends = append(ends, s.To)
			}
		}
	}
	if len(ends) <= maxEndedSpans {
		return 0
	}
	slices.Sort(ends)
	floor := ends[len(ends)-maxEndedSpans-1]
	for _, id := range l.ids() {
		if l[id] = slices.DeleteFunc(l[id], func(s Span) bool { return s.To <= floor && s.To != now }); len(l[id]) == 0 {
			delete(l, id)
		}
	}
	return floor
}

// Split divides a log into parts of at most size spans.
func (l Log) Split(size int) []Log {
	var parts []Log
	count := 0
	for _, id := range l.ids() {
		for _, s := range l[id] {
			if count%size == 0 {
				parts = append(parts, Log{})
			}
			count++
			part := parts[len(parts)-1]
			part[id] = append(part[id], s)
		}
	}
	return parts
}

// Len returns the number of spans.
func (l Log) Len() int {
	n := 0
	for _, list := range l { //order: a sum
		n += len(list)
	}
	return n
}

func (l Log) ids() []string { return slices.Sorted(maps.Keys(l)) }
