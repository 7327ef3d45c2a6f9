package incident

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// shortDelay lets a quick recovery finish, so that one message describes all of it.
	shortDelay = 10 * time.Second
	// longDelay is for problems that are not urgent, or that routine work causes for a moment.
	longDelay = time.Minute
	// EventWindow is how far back a survey reads records. It exceeds the longest damping, so that
	// a new sender finds the events that its predecessor was holding back.
	EventWindow = time.Hour
	// flapWindow is how long an incident counts as a repetition.
	flapWindow = 2 * time.Hour
	// maxSkew is how far in the future a record may be before its time is ignored.
	maxSkew = time.Minute
)

// history is the incidents of one key.
type history []*Incident

// covers reports whether a problem is part of a known incident.
func (h history) covers(now time.Time, p Problem) bool {
	return slices.ContainsFunc(h, func(x *Incident) bool {
		if x.stage() == begun {
			return true
		}
		if !p.Event && p.At.IsZero() {
			return false
		}
		if x.Event && x.Place != p.Place && p.At.After(x.At) && now.Sub(x.Ended) < longDelay {
			return false // the resource was moving while its previous failure was reported
		}
		return x.At.Equal(p.At) || !x.Ended.Before(p.At) && x.Ended.Sub(now) < maxSkew
	})
}

// measureDamping returns the pause that recent repetitions call for, and when the last one ended.
func (h history) measureDamping(now time.Time, p Problem) (pause time.Duration, last time.Time) {
	count := 0
	for _, x := range h {
		if age := now.Sub(x.Ended); x.Event == p.Event && x.Place == p.Place && age < flapWindow && age > -maxSkew {
			count++
			last = x.Ended
		}
	}
	pauses := []time.Duration{shortDelay, shortDelay, 5 * time.Minute, 30 * time.Minute}
	return pauses[min(count, len(pauses)-1)], last
}

// candidate is a problem that is not an incident yet.
type candidate struct {
	Problem
	since, due time.Time
}

// tracker is what only the sender knows. Its successor starts the delays again.
type tracker struct {
	candidates []candidate
	goneSince  map[string]time.Time // by the ID of an open incident
}

// IsDue reports whether an observation could now begin or end an incident, even if nothing has changed.
func (m *Machine) IsDue(now time.Time) bool {
	return m.tracker.hasDueCandidate(now) || m.hasDueEnd(now)
}

func (t *tracker) hasDueCandidate(now time.Time) bool {
	return slices.ContainsFunc(t.candidates, func(c candidate) bool { return !now.Before(c.due) })
}

func (m *Machine) hasDueEnd(now time.Time) bool {
	return slices.ContainsFunc(m.ledger.list, func(x *Incident) bool {
		since, gone := m.tracker.goneSince[x.ID]
		return gone && now.Sub(since) >= x.Quiet
	})
}

// Observe begins and ends incidents.
func (m *Machine) Observe(now time.Time, o Observation) {
	if !m.IsSender(now) {
		return
	}
	known := m.ledger.groupByKey()
	m.updateCandidates(now, o, known)
	m.updateOpen(now, o)
	if !m.IsDue(now) {
		return
	}
	soon := now.Add(shortDelay / 2) // what is nearly due goes into the same message
	for _, x := range m.ledger.list {
		if since, gone := m.tracker.goneSince[x.ID]; gone && soon.Sub(since) >= x.Quiet {
			x.Ended, x.Resolution, x.Overview = since.UTC(), o.describeEnd(x.Key), o.Overview
			m.ledger.markChanged(x)
			delete(m.tracker.goneSince, x.ID)
		}
	}
	m.tracker.candidates = slices.DeleteFunc(m.tracker.candidates, func(c candidate) bool {
		if soon.Before(c.due) {
			return false
		}
		if !known[c.Key].covers(now, c.Problem) {
			known[c.Key] = append(known[c.Key], m.begin(now, c, o.Overview, known[c.Key]))
		}
		return true
	})
}

// updateCandidates lists lasting problems before events, because their incidents cover those.
func (m *Machine) updateCandidates(now time.Time, o Observation, known map[Key]history) {
	type identity struct {
		Key
		event bool
	}
	since, problems := map[identity]time.Time{}, slices.Clone(o.Problems)
	for _, c := range m.tracker.candidates {
		since[identity{c.Key, c.Event}] = c.since
		if c.Event { // a cleanup may have erased its record
			problems = append(problems, c.Problem)
		}
	}
	due := map[identity]time.Time{}
	m.tracker.candidates = nil
	for _, event := range []bool{false, true} {
		for _, p := range problems {
			id := identity{p.Key, event}
			if p.Event != event || !due[id].IsZero() || known[p.Key].covers(now, p) || m.predatesReceivers(p) {
				continue
			}
			c := candidate{Problem: p, since: cmp.Or(since[id], now)}
			c.due = c.since.Add(p.Delay)
			if event {
				pause, last := known[p.Key].measureDamping(now, p)
				c.due = slices.MaxFunc(
					[]time.Time{c.due, last.Add(pause), due[identity{p.Key, false}]}, time.Time.Compare)
			}
			due[id] = c.due
			m.tracker.candidates = append(m.tracker.candidates, c)
		}
	}
}

func (m *Machine) predatesReceivers(p Problem) bool {
	return !p.At.IsZero() && !slices.ContainsFunc(m.outboxes, func(b *outbox) bool {
		return !p.At.Before(b.Added.Truncate(time.Second)) // the CIB records whole seconds
	})
}

// updateOpen notes which incidents have lost their problem, and queues the others for new receivers.
func (m *Machine) updateOpen(now time.Time, o Observation) {
	lasting, gone := map[Key]bool{}, map[string]time.Time{}
	for _, p := range o.Problems {
		lasting[p.Key] = lasting[p.Key] || !p.Event
	}
	for _, x := range m.ledger.list {
		switch {
		case x.stage() == ended:
		case lasting[x.Key]:
			m.enqueue(x)
		case !o.isUnknown(x.Problem):
			gone[x.ID] = cmp.Or(m.tracker.goneSince[x.ID], now)
		}
	}
	m.tracker.goneSince = gone
}

func (m *Machine) begin(now time.Time, c candidate, overview string, earlier history) *Incident {
	x := Incident{ID: fmt.Sprintf("%d-%d-%d", now.UnixMilli(), m.self, len(m.ledger.list)), Problem: c.Problem,
		Began: cmp.Or(c.At, c.since).UTC(), Overview: overview}
	pause, _ := earlier.measureDamping(now, c.Problem)
	note := "This keeps happening, so repetitions are reported less often."
	if c.Event {
		x.Ended = now.UTC()
	} else {
		x.Quiet = pause
		note = fmt.Sprintf("This keeps happening, so its end is reported after %.0f quiet minutes.", pause.Minutes())
	}
	if pause > shortDelay {
		x.Details = append(slices.Clone(x.Details), note)
	}
	stored := m.ledger.merge(x)
	m.enqueue(stored)
	return stored
}
