package errand

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/forecast"
	"mainstay/sched"
	"mainstay/status"
)

// Rest tells how far the cluster is with what a document asks for.
type Rest int

// The states of rest.
const (
	Busy Rest = iota // something is being done, or about to be planned
	Held             // only what failed is left, which is tried again later
	Idle             // nothing is left to do
)

// Input is what a decision depends on.
type Input struct {
	CIB  *cib.Elem
	Rest Rest
	Now  time.Time
	// Replicas is the latest completed check, or an empty one. A preview passes nil, which assumes
	// that all replicas are current.
	Replicas *ReplicaCheck
}

// Step is the next step of an errand, which with all of them is the last one.
type Step struct {
	Errand Errand
	Edits  []cib.Edit
	Why    string // "it has stopped, and is started again"
}

// Next lists the steps that are due.
func Next(in Input) []Step { return next(all(in.CIB), in) }

func next(list []Errand, in Input) []Step {
	var out []Step
	var now *status.Cluster
	for _, e := range list {
		over := !in.Now.Before(e.Until)
		// A restart does not wait for rest: what keeps the cluster busy may be waiting for the resource.
		if (in.Rest == Busy && e.Kind == Move || e.isPassive() || e.awaitsHandover(list, in)) && !over {
			continue
		}
		if e.isPassive() {
			out = append(out, Step{Errand: e, Edits: e.end(), Why: "its lifetime has expired"})
			continue
		}
		if now == nil {
			now = sched.Unpack(sched.Input{CIB: in.CIB, Now: in.Now})
		}
		if e.Kind == Roll {
			if s, due := stepRoll(e, in, now); due {
				out = append(out, s)
			}
			continue
		}
		s := Step{Errand: e, Edits: e.end()}
		reached := false
		if e.Kind == Restart {
			reached = s.started(now) && (in.Rest != Busy || over || !probing(in))
		} else {
			reached = s.moved(now, in)
		}
		if !reached && in.Rest != Idle && !over {
			continue
		}
		if over && !reached {
			s.Why = "timed out: " + s.Why
		}
		out = append(out, s)
	}
	return out
}

// end takes away what the document has of the errand.
func (e Errand) end() []cib.Edit {
	edits := make([]cib.Edit, len(e.paths))
	for i, p := range e.paths {
		edits[i] = cib.Edit{Op: cib.OpDelete, XPath: p}
	}
	return edits
}

// started says why a restart goes on, and whether the resource has stopped.
func (s *Step) started(now *status.Cluster) bool {
	on := now.Active(s.Errand.Resource, "")
	if n := s.Errand.Node; n != "" {
		on = slices.DeleteFunc(on, func(x string) bool { return x != n })
	}
	if len(on) > 0 {
		s.Why = "it did not stop on " + strings.Join(on, " ") + " and keeps running"
		return false
	}
	s.Why = "it has stopped and can start again"
	return true
}

// probing tells whether the cluster has yet to look where a resource is active.
func probing(in Input) bool {
	for _, a := range forecast.Next(in.CIB, in.Now).Graph.Actions {
		if strings.HasSuffix(a.Key, "_monitor_0") {
			return true
		}
	}
	return false
}

// moved says why a move ends, and whether the resource is where it should be. The
// constraint stays, as one without an end, if the resource would go back without it.
func (s *Step) moved(now *status.Cluster, in Input) bool {
	e := s.Errand
	on := now.Active(e.Resource, e.role())
	if slices.Contains(on, e.Node) == e.Away || len(on) == 0 {
		s.Why = "it did not move and is running on " + strings.Join(on, " ")
		if len(on) == 0 {
			s.Why = "it did not move and is not running on any node"
		}
		return false
	}
	s.Why = "it is running on " + strings.Join(on, " ") + " now"
	if e.goesBack(in, s.Edits) {
		stay := place(e.Resource, e.Node, e.Away, intent.Placing{Promoted: e.Promoted})
		stay.Op = cib.OpCreate
		s.Edits = append(s.Edits, stay)
		s.Why += "; the constraint is kept because the resource would otherwise move back"
	}
	return true
}

// goesBack tells whether anything would be done with the resource if the errand ended.
func (e Errand) goesBack(in Input, end []cib.Edit) bool {
	after, err := forecast.After(in.CIB, in.Now, forecast.Edits(end))
	if err != nil {
		return true
	}
	for _, l := range after.Summary() {
		p := intent.Resource(after.CIB, l.Resource)
		if p != nil && intent.Outermost(p).Elem.ID() == e.Resource {
			return true
		}
	}
	return false
}

// again is how often is looked at errands although nothing has changed: what a step
// asked for may have been lost with the view in which it was asked.
const again = 10 * time.Second

// glance is how often is looked at them in a busy cluster, whose every result changes the document.
const glance = time.Second

// Machine asks for what is due when there is something new to ask about.
type Machine struct {
	conf, cib *cib.Elem
	rest      Rest
	replicas  *ReplicaCheck
	list      []Errand
	due       time.Time // when time alone makes a difference; zero: never
}

// Due is when Step wants to be asked although nothing has changed; zero if never.
func (m *Machine) Due() time.Time { return m.due }

// Step takes in the present state. It returns the errands that are new, and the steps
// that are due.
func (m *Machine) Step(in Input) (begun []Errand, steps []Step) {
	begun, check := m.Poll(in)
	if check {
		steps = next(m.list, in)
	}
	return begun, steps
}

// Poll is Step without the scheduler: check tells the caller to get the steps from Next.
func (m *Machine) Poll(in Input) (begun []Errand, check bool) {
	if conf := in.CIB.Child("configuration"); conf != m.conf {
		list := all(in.CIB)
		begun, m.conf, m.list, m.due = without(operations(list), m.list), conf, list, time.Time{}
	}
	if len(m.list) == 0 {
		m.due = time.Time{}
		return begun, false
	}
	if (in.CIB == m.cib || in.Rest == Busy) && in.Rest == m.rest && in.Replicas == m.replicas && in.Now.Before(m.due) {
		return begun, false
	}
	m.cib, m.rest, m.replicas, m.due = in.CIB, in.Rest, in.Replicas, time.Time{}
	for _, e := range m.list {
		due := in.Now.Add(again)
		if in.Rest == Busy {
			due = in.Now.Add(glance)
		}
		if e.Until.After(in.Now) && (e.isPassive() || e.Until.Before(due)) {
			due = e.Until
		}
		if m.due.IsZero() || due.Before(m.due) {
			m.due = due
		}
	}
	return begun, true
}

// without lists the errands that are not among the known ones.
func without(list, known []Errand) []Errand {
	return slices.DeleteFunc(slices.Clone(list), func(e Errand) bool {
		return slices.ContainsFunc(known, func(k Errand) bool {
			if k.Kind == Roll && e.Kind == Roll {
				return k.Rolling.ID == e.Rolling.ID
			}
			return k.String() == e.String() && k.Until.Equal(e.Until)
		})
	})
}
