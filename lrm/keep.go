package lrm

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/cib"
)

// Kept is what the next process must know to go on where the one before it ended, as it
// stands in a file.
type Kept struct {
	LRM string // the history, as the cluster knows it
	// Monitors are the operations that recur.
	Monitors []Monitor `json:",omitempty"`
	// Begun are the other operations that had not ended, in their order, and monitors that
	// wait for them. Nobody waits any more for those without a key.
	Begun []Order `json:",omitempty"`
	// Running are the orders that had resources running: a stop takes their parameters.
	Running []Order `json:",omitempty"`
	// Active are those of Begun whose results the next process collects.
	Active []Active `json:",omitempty"`
	// Ran are the resources that were active when last seen.
	Ran []string `json:",omitempty"`
	// StartDigests are those of Saved, by resource.
	StartDigests map[string]string `json:",omitempty"`
}

// Monitor is a recurring operation with what it found last.
type Monitor struct {
	Order
	Owed   bool
	RC     agent.Code
	Status agent.Status
}

// Keep tells what the next process must know.
func (m *Machine) Keep() Kept {
	k := Kept{LRM: string(m.History().AppendXML(nil, false)), Ran: slices.Sorted(maps.Keys(m.ran)), StartDigests: map[string]string{}}
	var begun []*job
	for _, j := range m.timers.All() {
		if j.once() {
			begun = append(begun, j)
		}
	}
	for _, id := range m.ids() {
		r := m.rscs[id]
		if r.running != nil {
			k.Running = append(k.Running, *r.running)
		}
		if r.startDigest != "" {
			k.StartDigests[id] = r.startDigest
		}
		if a := r.active(); a != nil {
			k.Active = append(k.Active, *a)
		}
		for _, j := range r.recurring {
			if j.seen {
				k.Monitors = append(k.Monitors, Monitor{j.Order, j.owed, j.rc, j.status})
			} else {
				begun = append(begun, j)
			}
		}
		if r.busy != nil && r.busy.once() {
			begun = append(begun, r.busy)
		}
		for _, j := range r.queue {
			if j.once() {
				begun = append(begun, j)
			}
		}
	}
	slices.SortFunc(begun, func(a, b *job) int { return a.call - b.call })
	for _, j := range begun {
		o := j.Order
		if j.stale {
			o.Key = ""
		}
		k.Begun = append(k.Begun, o)
	}
	return k
}

// Resume makes a Machine that knows what another one kept. Its monitors are due at once, and it
// collects the results of the active operations. The caller decides whether the Waiting ones may
// still begin, and orders them again.
func Resume(cfg Config, now time.Duration, k Kept) (*Machine, error) {
	m := New(cfg)
	history, err := cib.Parse([]byte(k.LRM))
	if err != nil {
		return nil, fmt.Errorf("saved operation history: %w", err)
	}
	m.inherit(history)
	for _, o := range k.Running {
		m.resource(o).running = &o
	}
	for _, w := range k.Monitors {
		m.meet(now, w.Order)
		m.resumeMonitor(now, now, w)
	}
	for _, a := range k.Active {
		m.resumeActive(now, a)
	}
	for _, id := range k.Ran {
		m.ran[id] = true
	}
	for _, id := range m.ids() {
		m.rscs[id].startDigest = k.StartDigests[id]
		m.closeRecords(m.rscs[id])
	}
	return m, nil
}

// Waiting returns the orders of Begun that are not Active.
func (k Kept) Waiting() []Order {
	return slices.DeleteFunc(slices.Clone(k.Begun), func(o Order) bool {
		return slices.ContainsFunc(k.Active, func(a Active) bool { return a.Rsc == o.Rsc && a.Op == o.Op && (a.Key == o.Key || o.Key == "") })
	})
}

// Running is the order that had a resource running here, or looked whether it runs; nil if none did.
func (m *Machine) Running(rsc string) *Order {
	if r := m.rscs[rsc]; r != nil {
		return r.running
	}
	return nil
}

// adopt records what a probe would find.
func (m *Machine) adopt(in Adopt) {
	m.call++
	j := &job{Order: in.Order, rsc: m.resource(in.Order), call: m.call}
	j.Op, j.Key = "monitor", "0:0:0:"+operatorUUID
	j.rsc.running = &j.Order
	m.result(j, Done{Wall: in.Wall, Result: agent.Result{Status: agent.Done, RC: agent.OK}})
}
