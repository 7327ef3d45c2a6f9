package whatif

import (
	"fmt"
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/sched/report"
)

// wishes are roles and management that somebody set on a resource.
func (q *question) wishes(of relation) []Obstacle {
	id := of.id
	var out []Obstacle
	r := q.config().Resource(id)
	if r == nil {
		return nil
	}
	for _, w := range []struct {
		spec                     option.Spec
		bad, good, text, command string
	}{
		{option.SpecOf(option.TargetRole), option.Stopped, option.Started, "%s is disabled (target-role=%s)", "resource start %s"},
		{option.SpecOf(option.TargetRole), option.Unpromoted, option.Promoted, "%s is configured to stay unpromoted (target-role=%s)", "resource promote %s"},
		{option.SpecOf(option.IsManaged), "false", "true", "%s is unmanaged, so the cluster does not start or stop it (is-managed=%s)", "resource manage %s"},
		{option.SpecOf(option.Maintenance), "true", "false", "%s is in maintenance mode, so the cluster does not start or stop it (maintenance=%s)", "crm resource maintenance %s off"},
	} {
		s, _ := r.Setting(w.spec) // the empty value is invalid
		if value, err := w.spec.Normalize(s.Value); err != nil || value != w.bad {
			continue
		}
		o := Obstacle{Text: fmt.Sprintf(w.text, id, s.Value+describeOrigin(s)), Command: "mainstay " + fmt.Sprintf(w.command, id), Harm: Wish, Object: id,
			remove: func(root *cib.Elem) *cib.Elem { return withMeta(root, id, w.spec.Name, w.good) }}
		if nv := pairIn(s.Set, s.Name); nv != nil {
			o.Source = nv.ID()
			if s.Owner.ID() == id { // a template or a default affects other resources too
				o.fallbacks = []string{cibadminCommand("delete", nv)}
			}
		}
		if s.Set.Child("rule") != nil {
			o.First = "wait until the rule no longer applies or, if the rule is no longer needed"
		}
		out = append(out, o)
	}
	return out
}

// describeOrigin says where a value is set and when it applies, unless the resource itself
// sets it unconditionally.
func describeOrigin(s resolve.Setting) string {
	origin := ""
	switch s.Owner.Name() {
	case "template":
		origin = " in template " + s.Owner.ID()
	case "rsc_defaults":
		origin = " in rsc_defaults"
	}
	if rule := s.Set.Child("rule"); rule != nil {
		origin += " while " + Condition(rule)
	}
	return origin
}

// withMeta sets a meta attribute of a resource, before all others.
func withMeta(root *cib.Elem, id, name, value string) *cib.Elem {
	set := cib.New("meta_attributes", cib.Attr{Name: "id", Value: id + "-why-" + name}, cib.Attr{Name: "score", Value: "INFINITY"}).Append(
		cib.New("nvpair", cib.Attr{Name: "id", Value: id + "-why-" + name + "-value"}, cib.Attr{Name: "name", Value: name}, cib.Attr{Name: "value", Value: value}))
	return rewrite(root, func(x *cib.Elem) *cib.Elem {
		if x.Name() == "status" || x.ID() != id || x.Name() == "nvpair" {
			return x
		}
		return x.WithKids(append([]*cib.Elem{set}, drop(x, name).Kids()...))
	})
}

// tickets are those that a resource needs and this site does not have.
func (q *question) tickets(of relation) []Obstacle {
	id := of.id
	var out []Obstacle
	for _, d := range q.config().TicketDependencies() {
		ticket := d.Ticket
		granted, standby := ticketState(q.in.CIB, ticket)
		if d.Resource != id || granted && !standby {
			continue
		}
		o := Obstacle{Text: fmt.Sprintf("%s requires ticket %s, which is not granted to this site [%s]", id, ticket, d.Constraint),
			First:   "if booth manages the ticket, run \"mainstay ticket grant " + ticket + "\"; otherwise, make sure that no other site holds it and run",
			Command: "crm_ticket --ticket " + ticket + " --grant --force", Harm: Outside,
			remove: func(root *cib.Elem) *cib.Elem { return grant(root, ticket) }}
		if granted {
			o.Text = fmt.Sprintf("%s requires ticket %s, which is in standby [%s]", id, ticket, d.Constraint)
			o.First, o.Command, o.Harm = "", "crm_ticket --ticket "+ticket+" --activate", Wish
		}
		out = append(out, o)
	}
	return out
}

func ticketState(root *cib.Elem, ticket string) (granted, standby bool) {
	for t := range root.Path("status", "tickets").Named("ticket_state") {
		if t.ID() == ticket {
			granted, _ = cib.ParseBool(t.Get("granted")) // not a boolean: it is not granted
			standby, _ = cib.ParseBool(t.Get("standby")) // not a boolean: it is not in standby
		}
	}
	return granted, standby
}

func grant(root *cib.Elem, ticket string) *cib.Elem {
	state := root.Child("status")
	if state == nil {
		state = cib.New("status")
	}
	tickets := state.Child("tickets")
	if tickets == nil {
		tickets = cib.New("tickets")
	}
	kept := slices.DeleteFunc(slices.Clone(tickets.Kids()), func(t *cib.Elem) bool { return t.ID() == ticket })
	tickets = tickets.WithKids(append(kept, cib.New("ticket_state", cib.Attr{Name: "id", Value: ticket}, cib.Attr{Name: "granted", Value: "true"})))
	return root.Put(state.Put(tickets))
}

// locks hold a resource to the node on which it ran when that was shut down.
func (q *question) locks(of relation) []Obstacle {
	id := of.id
	var out []Obstacle
	for _, r := range q.base.Reasons {
		if r.Kind != report.CauseLock || base(r.Resource) != id || out != nil {
			continue
		}
		where := q.lockedTo(id)
		out = append(out, Obstacle{Text: fmt.Sprintf("%s is locked to %s until that node rejoins (shutdown-lock)", id, where),
			First: "start " + where + " or, to let the resource run elsewhere", Command: "mainstay resource refresh " + id + " --node " + where, Harm: Wish,
			remove: func(root *cib.Elem) *cib.Elem { return Unlock(root, id, where) }})
	}
	return out
}

// Unlock removes the shutdown lock of a resource, or of all, on a node, or on all.
func Unlock(root *cib.Elem, id, node string) *cib.Elem {
	return rewrite(root, func(e *cib.Elem) *cib.Elem {
		if e.Name() != "node_state" || node != "" && e.Get("uname") != node {
			return e
		}
		return below(e, func(x *cib.Elem) *cib.Elem {
			if x.Name() == "lrm_resource" && x.Get("shutdown-lock") != "" && (id == "" || base(x.ID()) == id) {
				return x.Without("shutdown-lock")
			}
			return x
		})
	})
}

// lockedTo is the one node from which a lock does not keep a resource.
func (q *question) lockedTo(id string) string {
	for _, n := range q.base.Status.Nodes {
		if !slices.ContainsFunc(q.base.Reasons, func(r report.Reason) bool {
			return r.Kind == report.CauseLock && base(r.Resource) == id && r.Node == n.Name
		}) {
			return n.Name
		}
	}
	return "its node"
}

// removed are resources that run and are not configured.
func (q *question) removed(of relation) []Obstacle {
	id := of.id
	if named(q.in.CIB, id) != nil || !slices.ContainsFunc(q.base.Reasons, func(r report.Reason) bool { return r.Kind == report.CauseRemoved && base(r.Resource) == id }) {
		return nil
	}
	return []Obstacle{{Text: id + " is no longer configured", First: "add it to the configuration again", Harm: Wish, remove: func(root *cib.Elem) *cib.Elem { return root }}}
}
