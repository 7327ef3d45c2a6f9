package whatif

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/sched/report"
	"mainstay/status"
)

// wishes are roles and management that somebody set on a resource.
func (q *question) wishes(of relation) []Obstacle {
	id := of.id
	var out []Obstacle
	owner := named(q.in.CIB, id)
	if owner == nil {
		return nil
	}
	for _, w := range []struct{ name, good, text, cure string }{
		{"target-role", "Started", "%s is told to be stopped (target-role=%s)", "mainstay resource start "},
		{"is-managed", "true", "%s is not managed: the cluster neither starts nor stops it (is-managed=%s)", "mainstay resource manage "},
		{"maintenance", "false", "%s is in maintenance: the cluster neither starts nor stops it (maintenance=%s)", "mainstay resource manage "},
	} {
		all := settings(q.in.CIB, owner, w.name)
		i := slices.IndexFunc(all, func(s setting) bool {
			on, err := cib.ParseBool(s.value)
			return !strings.EqualFold(s.value, w.good) && s.value != string(status.Promoted) && (err != nil || fmt.Sprint(on) != w.good)
		})
		if i < 0 {
			continue
		}
		value := all[i].value
		text, good, cure := w.text, w.good, w.cure+id
		if role := strings.ToLower(value); role == "unpromoted" || role == "slave" {
			text, good, cure = "%s is told not to be promoted (target-role=%s)", string(status.Promoted), "mainstay resource promote "+id
		}
		o := Obstacle{Text: fmt.Sprintf(text, id, value+all[i].origin), Command: cure, Harm: Wish, Object: id,
			remove: func(root *cib.Elem) *cib.Elem { return withMeta(root, id, w.name, good) }}
		if all[i].ruled {
			o.First = "wait until that is over; or, if the rule is no longer wanted"
		}
		out = append(out, o)
	}
	return out
}

// setting is one value of a meta attribute.
type setting struct {
	value  string
	origin string // where it stands and when it holds, if not with the resource and always
	ruled  bool
}

// settings lists the values of a meta attribute that may hold for a resource: its own, those of
// its template, the defaults for all.
func settings(root, owner *cib.Elem, name string) []setting {
	var out []setting
	template := root.Path("configuration", "resources").ChildID("template", owner.Get("template"))
	for _, from := range []struct {
		elem   *cib.Elem
		origin string
	}{{owner, ""}, {template, " in template " + template.ID()}, {root.Path("configuration", "rsc_defaults"), " in rsc_defaults"}} {
		for set := range from.elem.Named("meta_attributes") {
			origin, rule := from.origin, set.Child("rule")
			if rule != nil {
				origin += " while " + Condition(rule)
			}
			for nv := range set.Named("nvpair") {
				if nv.Get("name") == name && nv.Get("value") != "" {
					out = append(out, setting{nv.Get("value"), origin, rule != nil})
				}
			}
		}
	}
	return out
}

// metaOf is the first value of a meta attribute, "" if it has none.
func metaOf(root, owner *cib.Elem, name string) string {
	if all := settings(root, owner, name); len(all) > 0 {
		return all[0].value
	}
	return ""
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
	for _, c := range q.in.CIB.Path("configuration", "constraints").Kids() {
		ticket := c.Get("ticket")
		granted, standby := ticketState(q.in.CIB, ticket)
		if c.Name() != "rsc_ticket" || granted && !standby || !slices.ContainsFunc(Resources(c), func(name string) bool { return q.standsFor(name, id) }) {
			continue
		}
		o := Obstacle{Text: fmt.Sprintf("%s needs ticket %s, which this site does not have [%s]", id, ticket, c.ID()),
			First:   "if booth manages it: mainstay ticket grant " + ticket + "; else, once no other site uses it",
			Command: "crm_ticket --ticket " + ticket + " --grant --force", Harm: Outside,
			remove: func(root *cib.Elem) *cib.Elem { return grant(root, ticket) }}
		if granted {
			o.Text = fmt.Sprintf("%s needs ticket %s, which is in standby [%s]", id, ticket, c.ID())
			o.First, o.Command, o.Harm = "", "crm_ticket --ticket "+ticket+" --activate", Wish
		}
		out = append(out, o)
	}
	return out
}

// standsFor tells whether a name in a constraint means a resource: as its id, its template or its tag.
func (q *question) standsFor(name, id string) bool {
	return name == id || name == named(q.in.CIB, id).Get("template") ||
		q.in.CIB.Path("configuration", "tags").ChildID("tag", name).ChildID("obj_ref", id) != nil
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
		out = append(out, Obstacle{Text: fmt.Sprintf("%s waits for %s, where it ran, to come back (shutdown-lock)", id, where),
			First: "start " + where + "; or, to let it run elsewhere", Command: "mainstay resource refresh " + id + " --node " + where, Harm: Wish,
			remove: func(root *cib.Elem) *cib.Elem { return withProperty(root, "shutdown-lock", "false") }})
	}
	return out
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
	return []Obstacle{{Text: id + " is no longer configured", First: "configure it again", Harm: Wish, remove: func(root *cib.Elem) *cib.Elem { return root }}}
}
