package resources

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/api/failure"
)

// recommendOperations returns the agent's timeouts and its basic monitor for each role.
func recommendOperations(d Definition) (out []*cib.Elem) {
	m := cmp.Or(d.Metadata, &agent.Metadata{})
	names := []string{"start", "stop", "reload", "reload-agent", "migrate_to", "migrate_from"}
	monitors := []agent.Action{findMonitor(m, "")}
	if d.Top() != d.ID {
		names = append(names, "notify")
	}
	if d.Promotable {
		names = append(names, "promote", "demote")
		monitors = []agent.Action{findMonitor(m, "Promoted"), findMonitor(m, "Unpromoted")}
		if monitors[0].Interval == monitors[1].Interval { // the interval identifies an operation
			monitors[1].Interval += time.Second
		}
	}
	for _, a := range monitors {
		out = append(out, convertAction(a))
	}
	for _, name := range names {
		if a := m.Action(name); a != nil && a.Timeout > 0 {
			out = append(out, convertAction(agent.Action{Name: name, Timeout: a.Timeout}))
		}
	}
	return out
}

func findMonitor(m *agent.Metadata, role string) agent.Action {
	for _, declared := range []string{role, "", "Started", "Unpromoted"} {
		for _, a := range m.Actions {
			if a.Name == "monitor" && cib.ModernRole(a.Role) == declared && cmp.Or(a.Depth, "0") == "0" {
				a.Role, a.Interval = role, cmp.Or(a.Interval, time.Minute)
				return a
			}
		}
	}
	return agent.Action{Name: "monitor", Role: role, Interval: time.Minute}
}

func convertAction(a agent.Action) *cib.Elem {
	format := func(d time.Duration) string { return fmt.Sprintf("%ds", (d+time.Second-1)/time.Second) }
	op := cib.New("op").With("name", a.Name).With("interval", format(a.Interval))
	if a.Timeout > 0 {
		op = op.With("timeout", format(a.Timeout))
	}
	if a.StartDelay > 0 {
		op = op.With("start-delay", format(a.StartDelay))
	}
	if a.Role != "" {
		op = op.With("role", a.Role)
	}
	return op
}

func (ids idSet) addOperations(e *cib.Elem, list []*cib.Elem) *cib.Elem {
	all := cmp.Or(e.Child("operations"), cib.New("operations"))
	for _, op := range list {
		all = all.Append(op.With("id", ids.generate(e.ID()+"-"+op.Get("name")+"-"+op.Get("interval"))))
	}
	return e.Put(all)
}

// setOperations changes the given options of a primitive's operations, and adds the operations that it lacks.
func (ids idSet) setOperations(e *cib.Elem, changes []Operation) (*cib.Elem, error) {
	for _, o := range changes {
		switch found := o.findIn(e); {
		case e.Child("operations").Get("id-ref") != "":
			return nil, needEditor(e.ID(), "%s shares the operations of another resource", e.ID())
		case len(found) > 1:
			return nil, failure.Newf(failure.Usage, "%s has %d %s operations", e.ID(), len(found), o.Name).
				WithRemedy("select one with role=Promoted or role=Unpromoted, or with its current interval")
		case len(found) == 1:
			e = e.Put(e.Child("operations").Put(o.applyTo(found[0])))
		case o.Name == "monitor":
			e = ids.addOperations(e, []*cib.Elem{o.applyTo(convertAction(findMonitor(&agent.Metadata{}, "")))})
		default:
			e = ids.addOperations(e, []*cib.Elem{o.applyTo(convertAction(agent.Action{Name: o.Name}))})
		}
	}
	return e, nil
}

// findIn returns the operations that o may mean. A probe is never confused with a recurring monitor.
func (o Operation) findIn(e *cib.Elem) (found []*cib.Elem) {
	wanted := o.applyTo(cib.New("op"))
	interval, invalid := cib.ParseDuration(wanted.Get("interval"))
	hasInterval := invalid == nil && wanted.Get("interval") != ""
	var exact []*cib.Elem
	for op := range e.Child("operations").Named("op") {
		current, _ := cib.ParseDuration(op.Get("interval")) // validation reports an invalid one
		roles := []string{"", cib.ModernRole(op.Get("role"))}
		if op.Get("role") == "" {
			roles = append(roles, "Started", "Unpromoted")
		}
		if op.Get("name") != o.Name || !slices.Contains(roles, cib.ModernRole(wanted.Get("role"))) ||
			o.Name == "monitor" && (current == 0) != (hasInterval && interval == 0) {
			continue
		}
		if found = append(found, op); hasInterval && current == interval {
			exact = append(exact, op)
		}
	}
	if len(exact) > 0 {
		return exact
	}
	return found
}

func (o Operation) applyTo(op *cib.Elem) *cib.Elem {
	for _, p := range o.Options {
		if op = op.With(p.Name, p.Value); p.Value == "" {
			op = op.Without(p.Name)
		}
	}
	return op
}
