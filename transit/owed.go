package transit

import (
	"slices"

	"mainstay/graph"
)

// Owed is a notification that no abort would cancel, and the operations that it waits for.
type Owed struct {
	Notify *graph.Action
	After  []*graph.Action // dispatched, without a result yet
}

// Owed returns the notifications that the active graph will send if the operations in progress
// succeed, even after an abort. A caller that abandons the graph has to send them itself.
func (m *Machine) Owed() []Owed {
	if m.run == nil {
		return nil
	}
	var owed []Owed
	for i, a := range m.run.g.Actions {
		if a.Task != "notify" || a.Kind != graph.Resource || a.Priority < Infinity || m.run.steps[i].state != waiting {
			continue
		}
		if after, ok := m.run.collectAwaited(a, map[int]bool{}); ok {
			owed = append(owed, Owed{a, after})
		}
	}
	return owed
}

// collectAwaited returns the resource operations in progress that an action waits for. It fails
// if the action also waits for anything that an abort would cancel.
func (r *run) collectAwaited(a *graph.Action, seen map[int]bool) (after []*graph.Action, ok bool) {
	for _, id := range a.Inputs {
		i, exists := r.byID[id]
		if !exists {
			return nil, false
		}
		if seen[i] {
			continue
		}
		seen[i] = true
		switch input, state := r.g.Actions[i], r.steps[i].state; {
		case state == done:
		case state == underway && slices.Contains([]string{"start", "stop", "promote", "demote"}, input.Task):
			after = append(after, input)
		case state == waiting && input.Kind == graph.Pseudo:
			more, ok := r.collectAwaited(input, seen)
			if !ok {
				return nil, false
			}
			after = append(after, more...)
		default:
			return nil, false
		}
	}
	return after, true
}

// Dependents returns the actions of the active graph that wait for an action, directly or not.
func (m *Machine) Dependents(a *graph.Action) []*graph.Action {
	if m.run == nil {
		return nil
	}
	from, ok := m.run.byID[a.ID]
	if !ok {
		return nil
	}
	var dependents []*graph.Action
	reached := m.run.reached(from)
	for i, b := range m.run.g.Actions {
		if i != from && reached[i] {
			dependents = append(dependents, b)
		}
	}
	return dependents
}
