package availability

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"
)

// SampleInterval is how often a Recorder needs an observation while nothing changes.
const SampleInterval = 30 * time.Second

// Durations in milliseconds.
const (
	// maxSampleGap is the longest time between two observations for which the first one holds. A
	// longer one means that this node was suspended, or that its clock was set.
	maxSampleGap = int64(3 * SampleInterval / time.Millisecond)
	// quietTime is how long after the last action a stop is still attributed to the same trigger.
	quietTime = 30_000
	// recoveryTime is how long after the last action a failure outranks a configuration change.
	// Agents change the configuration during a recovery, too.
	recoveryTime = 5_000
)

// Recorder is the state machine that keeps one node's log. Make it with Restore.
type Recorder struct {
	log      Log
	floor    int64 // older spans were dropped
	revision int

	// The current run of observations. last is 0 if there is none.
	last    int64
	tracks  map[string]*track
	nodes   map[string]Node
	config  string
	trigger trigger
}

// trigger is the event that explains the cluster's current actions.
type trigger struct {
	Condition
	began, active int64
	recovered     int64 // when everything first ran again after a failure, or 0
	busy          bool  // at the last observation
}

// isRecovering reports whether a failure still outranks a configuration change. Actions after the
// recovery do not prolong it, or a series of an operator's changes would all count as unplanned.
func (t *trigger) isRecovering(now int64) bool {
	return t.Cause == Dependency && now-cmp.Or(t.recovered, t.active) <= recoveryTime
}

// Saved is what a Recorder keeps across a restart.
type Saved struct {
	Log   Log   `json:"log"`
	Floor int64 `json:"floor,omitempty"`
	// Open has the conditions at the time At. A Checkpoint says for how long they held.
	At   int64                `json:"at,omitempty"`
	Open map[string]Condition `json:"open,omitempty"`
}

// Checkpoint extends the Saved with the same At, so that an idle node need not rewrite its log.
type Checkpoint struct {
	At    int64 `json:"at"`
	Until int64 `json:"until"`
}

// Restore returns a Recorder that has observed nothing since it was saved. Both values may be zero.
func Restore(s Saved, c Checkpoint) *Recorder {
	r := &Recorder{log: Log{}, floor: s.Floor}
	r.log.fill(s.Log)
	if c.At == s.At {
		for _, id := range slices.Sorted(maps.Keys(s.Open)) {
			r.log.paint(id, s.At, c.Until, s.Open[id])
		}
	}
	return r
}

// Save returns a copy of the state to store. It leaves out the time since a member fell silent: if
// this node is the one that is partitioned, it may be fenced before it can correct the record.
func (r *Recorder) Save() Saved {
	s := Saved{Log: r.log.extract([]Interval{{math.MinInt64, math.MaxInt64}}), Floor: r.floor}
	if certain := r.certainUntil(r.nodes); certain < r.last {
		r.eraseSince(s.Log, certain)
		return s
	}
	s.At, s.Open = r.last, map[string]Condition{}
	for _, id := range slices.Sorted(maps.Keys(r.tracks)) {
		if t := r.tracks[id]; t.State != "" {
			s.Open[id] = t.Condition
		}
	}
	return s
}

// Revision changes whenever a Checkpoint no longer suffices to bring the last Saved up to date.
func (r *Recorder) Revision() int { return r.revision }

// Last returns the time of the last observation in Unix milliseconds, or 0 after an interruption.
func (r *Recorder) Last() int64 { return r.last }

// Record takes an observation of a node that has quorum.
func (r *Recorder) Record(o Observation) {
	now, before := o.At.UnixMilli(), r.revision
	if now < r.last || now-r.last > maxSampleGap {
		r.Interrupt(time.Time{}, nil)
	}
	if r.last == 0 {
		r.nodes, r.config = o.Nodes, o.Config
		r.revision++
	}
	if (r.certainUntil(r.nodes) < r.last) != (r.certainUntil(o.Nodes) < r.last) {
		r.revision++
	}
	fault := r.updateTrigger(o, now)
	tracks := make(map[string]*track, len(o.Resources))
	for _, res := range o.Resources {
		t := r.tracks[res.ID]
		if t == nil {
			t = &track{firstSeen: now, failure: res.Failure.ID}
		} else if t.State != "" {
			r.log.paint(res.ID, r.last, now, t.Condition)
		}
		was := t.Condition
		step{r, t, res, o.Nodes, now, fault}.run()
		if t.Condition != was {
			r.revision++
		}
		t.failure, tracks[res.ID] = res.Failure.ID, t
		delete(r.tracks, res.ID)
	}
	r.revision += len(r.tracks) // deleted resources
	r.last, r.tracks, r.nodes, r.config = now, tracks, o.Nodes, o.Config
	if r.revision != before {
		r.floor = max(r.floor, r.log.trim(now))
	}
}

// Interrupt ends the run of observations, because this node lost quorum or stalled. The record is
// withdrawn from the time since, unless that is zero, and from the last contact with any member that
// is now silent: the other partition may have acted meanwhile.
func (r *Recorder) Interrupt(since time.Time, silent map[string]Node) {
	if r.last == 0 {
		return
	}
	certain := min(r.certainUntil(r.nodes), r.certainUntil(silent))
	if !since.IsZero() {
		certain = min(certain, since.UnixMilli())
	}
	r.eraseSince(r.log, certain)
	r.last, r.tracks, r.nodes, r.trigger = 0, nil, nil, trigger{}
	r.revision++
}

// certainUntil returns the time up to which all nodes that were online at the last observation responded.
func (r *Recorder) certainUntil(nodes map[string]Node) int64 {
	until := r.last
	for name, n := range nodes { //order: the earliest is sought
		if r.nodes[name].Online && !n.Silent.IsZero() {
			until = min(until, n.Silent.Add(-n.Lag).UnixMilli())
		}
	}
	return until
}

func (r *Recorder) eraseSince(l Log, from int64) {
	for _, id := range slices.Sorted(maps.Keys(r.tracks)) {
		l.paint(id, max(from, r.tracks[id].firstSeen), r.last, Condition{})
	}
}

// updateTrigger notes failures and operators' changes. It reports whether something has just failed.
func (r *Recorder) updateTrigger(o Observation, now int64) bool {
	var fault, change Condition
	busy, down := false, false
	if o.Config != r.config {
		change = Condition{State: Down, Cause: Configuration, Detail: o.ChangedBy}
	}
	for _, name := range slices.Sorted(maps.Keys(o.Nodes)) {
		n, was := o.Nodes[name], r.nodes[name]
		busy = busy || n.Unclean
		if was.Online && !n.Online && (n.Unclean || !n.Silent.IsZero()) {
			fault = Condition{State: Down, Cause: Dependency, Node: name, Detail: "node " + name + " was lost"}
		} else if n.Leaving != "" && was.Leaving != n.Leaving && n.Online {
			change = Condition{State: Down, Cause: n.Leaving, Node: name}
		}
	}
	for _, res := range o.Resources {
		busy = busy || res.Busy
		down = down || res.Failed || len(res.Nodes) == 0 && !res.Disabled && !res.NoTicket
		if t := r.tracks[res.ID]; t != nil && t.hasNewFailure(res) {
			fault = Condition{State: Down, Cause: Dependency, Node: res.Failure.Node, Detail: "resource " + res.ID + " failed on " + res.Failure.Node}
		}
	}
	t := &r.trigger
	if t.busy {
		t.active = now
	}
	if now-t.active > quietTime {
		*t = trigger{began: now}
	}
	switch {
	case fault.State != "":
		t.Condition, t.active, t.recovered = fault, now, 0
	case change.State != "" && !t.isRecovering(now):
		t.Condition, t.active = change, now
	case t.recovered == 0 && !busy && !down:
		t.recovered = now
	}
	t.busy = busy && t.State != ""
	return fault.State != ""
}

// Gaps returns the intervals before now for which another node may have records that this one lacks.
func (r *Recorder) Gaps(now time.Time) []Interval {
	return r.log.gaps(Interval{r.floor, now.UnixMilli()})
}

// Extract returns the records for another node's Gaps.
func (r *Recorder) Extract(gaps []Interval) Log { return r.log.extract(gaps) }

// Fill adds another node's records where this one has none.
func (r *Recorder) Fill(other Log) {
	if r.log.fill(other) {
		r.floor = max(r.floor, r.log.trim(r.last))
		r.revision++
	}
}

// Len returns the number of spans in the log.
func (r *Recorder) Len() int { return r.log.Len() }
