package show

import (
	"cmp"

	"mainstay/sched/model"
	"mainstay/sched/report"
)

// replicaKids lists what a bundle's summary tells of, replica by replica.
func replicaKids(r *model.Resource) []*model.Resource {
	var out []*model.Resource
	for _, rep := range r.Bundle.Replicas {
		for _, x := range []*model.Resource{rep.IP, rep.Container, rep.Remote, rep.Child} {
			if x != nil {
				out = append(out, x)
			}
		}
	}
	return out
}

// NodeLines are the lines of the summary about nodes, with room for those about
// resources.
func (p *Display) NodeLines() []report.SummaryLine {
	out := []report.SummaryLine{}
	for i := len(p.agenda.Acts) - 1; i >= 0; i-- { // the newest first
		a := p.agenda.Acts[i]
		if a.Rsc != nil || a.Optional || !a.Runnable && !a.Pseudo {
			continue
		}
		switch {
		case a.IsStonith:
			out = append(out, report.SummaryLine{Verb: "Fence", Action: a.Meta["stonith_action"], Node: a.Node.Name, Reason: a.Reason, Detail: guestOf(a.Node)})
		case a.Task == "do_shutdown":
			out = append(out, report.SummaryLine{Verb: "Shutdown", Node: a.Node.Name, Leave: true})
		}
	}
	return out
}

// guestOf names the resource that a guest node is.
func guestOf(n *model.Node) string {
	if n.IsGuest() && n.RemoteRsc != nil && n.RemoteRsc.Container != nil {
		return n.RemoteRsc.Container.ID
	}
	return ""
}

// Summarize adds the lines of a resource and what is inside of it.
func (p *Display) Summarize(r *model.Resource, out []report.SummaryLine) []report.SummaryLine {
	if r.Kind != model.Primitive {
		for _, k := range summaryKids(r) {
			out = p.Summarize(k, out)
		}
		return out
	}
	cur := r.Current()
	next := r.AssignedTo
	if cur == nil && next == nil {
		return out
	}
	if r.Removed && !p.Options.StopRemoved && cur == nil {
		return out
	}
	return line(out, r, cur, next)
}

func summaryKids(r *model.Resource) []*model.Resource {
	if r.Kind == model.Bundle {
		return replicaKids(r)
	}
	return r.Kids
}

// actionAt is ActOn, but an action that would have to be done without anybody
// saying where counts as meant for the node in question.
func actionAt(r *model.Resource, task string, n *model.Node) *model.Action {
	if n == nil {
		return nil
	}
	return r.Find(model.OpName{Task: task, Interval: 0}, n)
}

// line adds what happens to one instance.
func line(out []report.SummaryLine, r *model.Resource, cur, next *model.Node) []report.SummaryLine {
	if !r.Managed {
		return out
	}
	start, stop := actionAt(r, "start", next), actionAt(r, "stop", cur)
	promote, demote := actionAt(r, "promote", next), actionAt(r, "demote", cur)
	if stop == nil && r.StopUnexpected { // it stays here and stops elsewhere
		stop = r.FindTask("stop")
	}
	migrate := r.ActOn("migrate_from", next)
	moving := cur != nil && next != nil && cur != next
	required := func(a *model.Action) bool { return a != nil && !a.Optional }
	failed := func(verb string) string {
		if r.Failed {
			return "Recover"
		}
		return verb
	}
	one := func(verb string, from, to *model.Node, why, alt *model.Action) []report.SummaryLine {
		return append(out, summaryLine(r, verb, from, to, why, alt))
	}
	if r.Role == r.NextRole || cur != nil && r.Role == model.RoleStopped && r.NextRole == model.RoleStarted {
		switch {
		case migrate != nil && migrate.Runnable && !(migrate.Optional) && moving:
			return one("Migrate", cur, next, start, nil)
		case r.Reload && required(r.FindTask("reload-agent")):
			return one("Reload", cur, next, nil, nil)
		case !required(start):
			if required(demote) && required(promote) {
				return one("Re-promote", cur, next, promote, demote)
			}
			return append(out, leave(r, cur, next))
		case !start.Runnable:
			why := stop
			if why == nil || why.Reason == "" {
				why = start
			}
			return append(out, stopLine(r, cur, stop, why))
		case moving:
			return one(failed("Move"), cur, next, stop, nil)
		case r.Failed:
			return one("Recover", cur, nil, stop, nil)
		}
		return one("Restart", cur, next, start, nil)
	}
	switch {
	case stop != nil && (r.NextRole == model.RoleStopped || start != nil && !start.Runnable):
		return stopLines(out, r, cmp.Or(start, r.Newest("start", nil)))
	case required(stop) && r.Failed:
		return one("Recover", cur, next, cmp.Or(start, stop), stop)
	case moving:
		return one("Move", cur, next, stop, nil)
	case r.Reload && required(r.FindTask("reload-agent")):
		return one("Reload", cur, next, nil, nil)
	case required(stop):
		return one("Restart", cur, next, start, nil)
	case r.Role == model.RolePromoted:
		return one("Demote", cur, next, demote, nil)
	case r.NextRole == model.RolePromoted:
		if promote == nil { // what it waits for cannot happen
			l := summaryLine(r, "Promote", cur, next, nil, nil)
			l.Blocked = true
			return append(out, l)
		}
		return one("Promote", cur, next, promote, nil)
	case r.Role <= model.RoleStopped && r.NextRole > model.RoleStopped && start != nil:
		return one("Start", cur, next, start, nil)
	}
	return out
}

// leave is the line of a resource to which nothing happens.
func leave(r *model.Resource, cur, next *model.Node) report.SummaryLine {
	return report.SummaryLine{Verb: "Leave", Resource: r.ID, From: model.NodeName(cur), To: model.NodeName(next), Leave: true,
		FromRole: r.Role.Status(), ToRole: r.NextRole.Status(), Detail: model.NodeName(next)}
}

// stopLines adds that the resource is to end, on each node where it is active.
func stopLines(out []report.SummaryLine, r *model.Resource, start *model.Action) []report.SummaryLine {
	for _, n := range r.RunningOn {
		s := r.ActOn("stop", n)
		if s == nil {
			continue
		}
		why := s
		if start != nil && !start.Runnable && s.Reason == "" {
			why = start
		}
		out = append(out, stopLine(r, n, s, why))
	}
	return out
}

func stopLine(r *model.Resource, n *model.Node, stop, why *model.Action) report.SummaryLine {
	l := summaryLine(r, "Stop", n, nil, why, nil)
	if stop != nil {
		l.Blocked = !stop.Runnable
	}
	return l
}

// summaryLine writes one line: places and roles as far as they matter, and why.
func summaryLine(r *model.Resource, verb string, from, to *model.Node, why, act *model.Action) report.SummaryLine {
	l := report.SummaryLine{Verb: verb, Resource: r.ID, From: model.NodeName(from), To: model.NodeName(to), FromRole: r.Role.Status(), ToRole: r.NextRole.Status()}
	roles := r.Role > model.RoleStarted || r.NextRole == model.RolePromoted
	sameRole, sameHost := r.Role == r.NextRole, from != nil && from == to
	if sameHost && r.Role == model.RoleStopped && r.NextRole == model.RoleStarted {
		sameRole = true // what a migration left behind there counts as active
	}
	was, will := string(l.FromRole), string(l.ToRole)
	switch {
	case roles && from == nil:
		l.Detail = was + " -> " + will + " " + l.To
	case from == nil:
		l.Detail = l.To
	case roles && to == nil:
		l.Detail = was + " " + l.From
	case to == nil:
		l.Detail = l.From
	case roles && sameRole && sameHost:
		l.Detail = was + " " + l.From
	case sameRole && sameHost:
		l.Detail = l.From
	case roles && sameRole:
		l.Detail = l.From + " -> " + l.To + " " + was
	case sameRole, !roles && !sameHost:
		l.Detail = l.From + " -> " + l.To
	case sameHost:
		l.Detail = was + " -> " + will + " " + l.From
	default:
		l.Detail = was + " " + l.From + " -> " + will + " " + l.To
	}
	if why != nil {
		l.Reason = why.Reason
		l.Blocked = !why.Runnable
	}
	if act != nil {
		l.Blocked = !act.Runnable
	}
	return l
}
