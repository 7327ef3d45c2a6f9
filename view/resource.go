package view

import (
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/status"
)

// line describes a primitive instance. name is what it is called, at the node
// to show ("" if it is nowhere or in several places).
func (s *screen) line(r *status.Resource, name, at string, withNode bool) string {
	var b strings.Builder
	b.WriteString(name + "\t(" + r.Agent + "):\t")
	if r.Orphan {
		b.WriteString(" ORPHANED")
	}
	b.WriteString(" " + condition(r))
	if at != "" && withNode {
		b.WriteString(" " + at)
	}
	if text := s.probeFailure(r, at); text != "" && r.Role == status.Stopped {
		b.WriteString(" (" + text + ") ")
	}
	if f := s.flags(r, at, withNode); len(f) > 0 {
		b.WriteString(" (" + strings.Join(f, ", ") + ")")
	}
	return b.String() + s.description(r)
}

// description returns a resource's description in parentheses, if descriptions are shown.
func (s *screen) description(r *status.Resource) string {
	if !s.opt.Descriptions || r.Description == "" {
		return ""
	}
	return " (" + r.Description + ")"
}

// condition is FAILED, with the role if that is promoted, or the role or the
// change of role under way.
func condition(r *status.Resource) string {
	if r.Hidden {
		return hiddenState
	}
	if r.Failed {
		if r.Role == status.Promoted {
			return "FAILED " + string(r.Role)
		}
		return "FAILED"
	}
	if changing(r.Pending) {
		return r.Pending
	}
	return string(r.Role)
}

// changing tells whether a task under way takes the place of the role.
func changing(pending string) bool {
	switch pending {
	case "Starting", "Stopping", "Migrating", "Promoting", "Demoting":
		return true
	}
	return false
}

// flags are the remarks in brackets behind an instance.
func (s *screen) flags(r *status.Resource, at string, withNode bool) []string {
	var f []string
	if n := s.where[at]; n != nil && !n.Online && n.Unclean && withNode {
		f = append(f, "UNCLEAN")
	}
	if at != "" && at == r.LockedTo {
		f = append(f, "LOCKED")
	}
	if r.Pending != "" && !changing(r.Pending) {
		f = append(f, r.Pending)
	}
	switch {
	case r.TargetRole == status.Stopped:
		f = append(f, "disabled")
	case r.TargetRole == status.Unpromoted && r.Disabled:
		f = append(f, "target-role:"+s.target(r))
	}
	if s.broken(r) {
		f = append(f, "FAILED")
	}
	switch {
	case r.Blocked:
		f = append(f, "blocked")
	default:
		f = append(f, s.unmanaged(r)...)
	}
	if r.FailIgnored {
		f = append(f, "failure ignored")
	}
	if s.missing(r) && len(f) == 0 && !strings.Contains(r.ID, ":") { // a clone tells of all its instances
		f = append(f, shouldRun)
	}
	return f
}

// leftAlone are the remarks on a collection that the cluster does not manage or start. Pacemaker 3
// tells the latter first.
func (s *screen) leftAlone(r *status.Resource) []string {
	f := s.unmanaged(r)
	switch {
	case !r.Disabled:
		return f
	case s.simulated():
		return append([]string{"disabled"}, f...)
	}
	return append(f, "disabled")
}

// unmanaged is the remark on what the cluster leaves alone.
func (s *screen) unmanaged(r *status.Resource) []string {
	switch {
	case r.Maintenance && s.simulated():
		return []string{"maintenance"}
	case r.Maintenance, !r.Managed:
		return []string{"unmanaged"}
	}
	return nil
}

// shouldRun tells a resource that is stopped against the will of its owner from one that
// is disabled.
const shouldRun = "should run"

// missing tells whether a resource runs nowhere although nobody has switched it off.
// Only displays with notes say so: crm_mon does not.
func (s *screen) missing(r *status.Resource) bool {
	return s.opt.has(Notes) && !s.c.Maintenance && !s.c.StopAll && !r.Hidden &&
		!anyOf(r, func(k *status.Resource) bool {
			return len(k.Places) > 0 || k.Pending != "" || k.Disabled || k.TargetRole == status.Stopped || k.Orphan
		})
}

// probeFailure is "Not installed" if a probe of the resource on a node ("" = on
// any) found no agent to ask, else "".
func (s *screen) probeFailure(r *status.Resource, node string) string {
	if !s.simulated() && s.deep[r] {
		return ""
	}
	for i := range s.c.Failures {
		f := &s.c.Failures[i]
		if n := s.where[f.Node]; !unfit(f) || node != "" && f.Node != node || n != nil && !n.Online && !s.opt.has(Notes) {
			continue
		}
		if f.Resource == r.ID || f.Resource == r.BaseID {
			if s.simulated() {
				return capital(f.RCText)
			}
			return f.RCText
		}
	}
	return ""
}

// unfit tells whether a failure is a probe that found that the resource cannot run on the node.
func unfit(f *status.Failure) bool {
	return f.Task == "monitor" && f.IntervalMS == 0 && (agent.Code(f.RC).Unfit() || f.Status == 7)
}

// capital raises the first letter.
func capital(s string) string {
	if s == "" {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// spot returns the one node that an instance is shown at: where it is active,
// or where a task for it is under way; "" if there is none or several.
func spot(r *status.Resource) string {
	if len(r.Places) == 1 {
		return r.Places[0].Node
	}
	if len(r.Places) == 0 {
		if r.LockedTo != "" {
			return r.LockedTo
		}
		return r.PendingNode
	}
	return ""
}

// several is " [ a b ]" for an instance that is active in more than one place.
func several(r *status.Resource) string {
	if len(r.Places) < 2 {
		return ""
	}
	var list []string
	for _, p := range r.Places {
		list = append(list, p.Node)
	}
	return " " + names(list)
}

// resource writes a resource of any kind.
func (s *screen) resource(r *status.Resource) {
	switch r.Kind {
	case status.Group:
		s.group(r)
	case status.Clone:
		s.clone(r)
	case status.Bundle:
		s.bundle(r)
	default:
		s.primitive(r)
	}
}

// primitive writes one line about an instance.
func (s *screen) primitive(r *status.Resource) {
	if s.opt.NoPlaces {
		s.out.classed(s.look(r), s.line(r, s.called(r), spot(r), false))
		return
	}
	s.out.classed(s.look(r), s.line(r, s.called(r), spot(r), true)+several(r))
}

// called is an instance's name in lines of its own: anonymous clone instances
// go by the configured id.
func (s *screen) called(r *status.Resource) string { return r.ID }

// group writes the members of a group below its name.
func (s *screen) group(r *status.Resource) {
	title := "Resource Group: " + r.ID
	var f []string
	if n := s.idleMembers(r); n > 0 && s.active(r) && !s.opt.Inactive && !s.simulated() {
		f = append(f, plural(n, "member")+" inactive")
	}
	s.out.open(title + bracketed(append(f, s.leftAlone(r)...)) + s.description(r))
	defer s.out.close()
	members := slices.DeleteFunc(slices.Clone(r.Children), func(k *status.Resource) bool { return !s.whole(k) && !s.instanceOf(r) })
	if s.opt.Brief {
		s.briefLines(members, true)
		return
	}
	for _, k := range members {
		asked := s.only != nil && s.only.ids[k.ID] && (!s.instanceOf(r) || k.ID != k.BaseID) // an anonymous instance has no name to ask by
		if s.opt.Inactive || asked || s.active(k) {
			s.resource(k)
		}
	}
}

// instanceOf tells whether a group is an instance of a clone: of such a one all is shown or nothing.
func (s *screen) instanceOf(r *status.Resource) bool {
	return strings.Contains(r.ID, ":") && !s.simulated()
}

// idleMembers counts the members of a group that run nowhere.
func (s *screen) idleMembers(r *status.Resource) int {
	n := 0
	for _, k := range r.Children {
		if !s.active(k) {
			n++
		}
	}
	return n
}

// bracketed is " (a, b)", or nothing.
func bracketed(f []string) string {
	if len(f) == 0 {
		return ""
	}
	return " (" + strings.Join(f, ", ") + ")"
}

// active tells whether anything of the resource runs somewhere. Instances of a managed
// resource on a node that is off, and known to be, are gone.
func (s *screen) active(r *status.Resource) bool {
	for _, p := range r.Places {
		if n := s.where[p.Node]; n == nil || n.Unclean || n.Online || !r.Managed {
			return true
		}
	}
	for _, k := range r.Children {
		if s.active(k) {
			return true
		}
	}
	return false
}

// fullyActive tells whether everything of the resource runs somewhere.
func (s *screen) fullyActive(r *status.Resource) bool {
	if len(r.Children) == 0 {
		return s.active(r)
	}
	for _, k := range r.Children {
		if !s.fullyActive(k) {
			return false
		}
	}
	return true
}

// anyOf tells whether a condition holds for the resource or anything below it.
func anyOf(r *status.Resource, is func(*status.Resource) bool) bool {
	if is(r) {
		return true
	}
	for _, k := range r.Children {
		if anyOf(k, is) {
			return true
		}
	}
	return false
}
