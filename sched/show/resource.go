package show

import (
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/model"
	"mainstay/status"
)

// RscStatus is a resource's part of the status, with what is inside of it.
func (p *Display) RscStatus(r *model.Resource) *status.Resource {
	s := &status.Resource{ID: r.ID, BaseID: r.Elem.ID(), Role: shownRole(r).Status(), Managed: r.Managed, Maintenance: r.Maintenance, Blocked: r.Block,
		Failed: r.Failed, FailIgnored: r.FailureIgnored, Orphan: r.Removed, Disabled: disabled(r), Unique: r.Unique, Promotable: r.Promotable,
		Description: r.Elem.Get("description"), Threshold: r.Threshold % cib.Infinity, Priority: r.Prio0}
	if r.Kind == model.Primitive {
		s.Kind = status.Primitive
		s.Agent = agent.Name{Class: r.Class, Provider: r.Provider, Type: r.Agent}.String()
		if r.Anonymous() {
			s.ID = s.BaseID
		}
	}
	if t := r.Target; t != model.RoleUnknown {
		s.TargetRole = t.Status()
	}
	if r.PendingTask != "" {
		s.Pending = pendingText(r.PendingTask)
		s.PendingNode = model.NodeName(r.PendingNode)
	}
	for _, n := range r.RunningOn {
		s.Places = append(s.Places, status.Place{Node: n.Name, NodeID: n.ID, Role: s.Role})
	}
	s.NodesRunning = len(r.RunningOn)
	if r.LockNode != nil {
		s.LockedTo = r.LockNode.Name
	}
	switch r.Kind {
	case model.Group:
		s.Kind = status.Group
	case model.Clone:
		s.Kind = status.Clone
		s.Max = r.Clone.Max
		s.Allowed = p.allowedNames(r)
	case model.Bundle:
		p.bundleStatus(r, s)
		return s
	}
	for _, k := range r.Kids {
		s.Children = append(s.Children, p.RscStatus(k))
	}
	if r.Kind == model.Clone && option.TargetRole.Get(r.Meta) == "" && len(s.Children) > 0 {
		s.TargetRole = s.Children[0].TargetRole // what is inside of it says
	}
	return s
}

func disabled(r *model.Resource) bool {
	switch r.Target {
	case model.RoleStopped:
		return true
	case model.RoleUnpromoted:
		return r.Uber(false).Promotable
	}
	return false
}

// pendingText names a task under way.
func pendingText(task string) string {
	return map[string]string{"start": "Starting", "stop": "Stopping", "migrate_to": "Migrating", "migrate_from": "Migrating",
		"promote": "Promoting", "demote": "Demoting", "monitor": "Monitoring"}[task]
}

// shownRole is the role in the words of displays: what was never seen is
// stopped, and what is started in a promotable clone is unpromoted.
func shownRole(r *model.Resource) model.Role {
	switch {
	case r.Role == model.RoleUnknown:
		return model.RoleStopped
	case r.Role == model.RoleStarted && r.Kind == model.Primitive && r.CloneAround() != nil && r.CloneAround().Promotable:
		return model.RoleUnpromoted
	}
	return r.Role
}

// allowedNames lists the nodes of a clone's table; if it is empty before there
// are constraints, those on which the clone was looked for.
func (p *Display) allowedNames(r *model.Resource) []string {
	var out, known []string
	for i, n := range p.Nodes {
		if r.Allowed.At(i).OK {
			out = append(slices.Grow(out, len(p.Nodes)-i), n.Name)
		}
		if out == nil && r.KnownAnywhere(n) {
			known = append(known, n.Name)
		}
	}
	if out == nil {
		out = known
	}
	slices.Sort(out)
	return out
}

// bundleStatus tells a bundle's replicas and their parts.
func (p *Display) bundleStatus(r *model.Resource, s *status.Resource) {
	s.Kind, s.Image, s.BundleType = status.Bundle, r.Bundle.Image, r.Bundle.Launcher
	for _, rep := range r.Bundle.Replicas {
		k := &status.Resource{ID: r.ID + "-" + strconv.Itoa(rep.Number), BaseID: r.ID, Kind: status.Replica, IP: rep.Addr, Managed: r.Managed}
		for _, x := range []struct {
			r *model.Resource
			p status.Part
		}{{rep.IP, status.PartIP}, {rep.Child, status.PartInner}, {rep.Container, status.PartContainer}, {rep.Remote, status.PartRemote}} {
			if x.r != nil {
				part := p.RscStatus(x.r)
				part.Part = x.p
				k.Children = append(k.Children, part)
			}
		}
		s.Children = append(s.Children, k)
	}
}
