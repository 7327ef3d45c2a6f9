package lrm

import (
	"maps"
	"slices"

	"mainstay/agent"
)

// Saved is what the next process must know of one resource.
type Saved struct {
	Rsc     string
	History string  `json:",omitempty"` // the <lrm_resource>
	Running *Order  `json:",omitempty"` // see Machine.Running
	Active  *Active `json:",omitempty"`
	Coming  string  `json:",omitempty"` // the source of a live migration to this node
	Ran     bool    `json:",omitempty"` // see Ran
	// Monitors are the recurring operations that the DC would not order again; see seemsToRecur.
	Monitors []Monitor `json:",omitempty"`
	// StartDigest is set if the parameters of the running instance are lost; see Recall.
	StartDigest string `json:",omitempty"`
}

// Active is an operation whose agent may have been started, and whose result is not recorded.
type Active struct {
	Order
	RunID string
	Stale bool `json:",omitempty"` // it was ordered by an earlier transition
}

// TakeChanged returns the resources whose Saved may have changed since the last call, sorted.
func (m *Machine) TakeChanged() []string {
	if len(m.changed) == 0 {
		return nil
	}
	ids := slices.Sorted(maps.Keys(m.changed))
	m.changed = map[string]bool{}
	return ids
}

// Saved returns the state of a resource, or false if a probe would tell as much.
func (m *Machine) Saved(rsc string) (Saved, bool) {
	s := Saved{Rsc: rsc, Ran: m.ran[rsc]}
	r := m.rscs[rsc]
	if r == nil {
		return s, s.Ran
	}
	if s.Active = r.active(); EndsWithDaemon(r.agent) || s.Active == nil && !s.Ran && r.unremarkable() {
		return Saved{Rsc: rsc}, false
	}
	s.Running, s.Coming, s.StartDigest = r.running, r.coming, r.startDigest
	history := r.told()
	if history != nil {
		s.History = string(history.AppendXML(nil, false))
	}
	for _, j := range r.recurring {
		if op := history.ChildID("lrm_rsc_op", opKey(j.Rsc, j.Op, j.Interval)); j.seen && op != nil && seemsToRecur(op, history) {
			s.Monitors = append(s.Monitors, Monitor{Order: j.Order, RC: j.rc, Status: j.status})
		}
	}
	return s, true
}

// EndsWithDaemon reports whether an agent's resources exist only inside the daemon.
func EndsWithDaemon(n agent.Name) bool { return n.Class == "stonith" || n == agent.Connection() }

// unremarkable reports whether a resource is inactive, with no failure, lock or migration on record.
func (r *resource) unremarkable() bool {
	return r.lock == "" && !slices.ContainsFunc(r.history, func(h record) bool {
		switch {
		case h.interval > 0:
			return !h.asWanted() && !h.underWay()
		case h.id != recordID(r.id, "stop", 0):
			return true
		case h.underWay():
			return h.op != "monitor" || h.before != nil
		}
		return !r.stopped()
	})
}

func (r *resource) active() *Active {
	if j := r.busy; j != nil && j.runID != "" {
		return &Active{Order: j.Order, RunID: j.runID, Stale: j.stale}
	}
	return nil
}

// outlivesProcess reports whether a job has effects, so that its result must survive this process.
func (j *job) outlivesProcess() bool {
	return j.once() && (changesState(j.Op) || j.Op == "notify") && !EndsWithDaemon(j.Agent)
}
