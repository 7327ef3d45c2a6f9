// Package show tells people what is (the status) and what will be done (the summary).
package show

import (
	"slices"

	"mainstay/cib/option"
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/state"
	"mainstay/status"
)

// Display tells people what is and what will be done.
type Display struct {
	*model.World
	agenda *agenda.Agenda
	judge  *state.Judge
}

// New shows a world.
func New(w *model.World, a *agenda.Agenda, j *state.Judge) *Display {
	return &Display{World: w, agenda: a, judge: j}
}

// Status tells the state in the words of package status, but for the
// resources and the bans.
func (p *Display) Status() *status.Cluster {
	o := &p.Options
	c := &status.Cluster{Name: option.ClusterName.Get(o.Raw), Stack: option.ClusterInfrastructure.Get(o.Raw), DCID: p.Root.Get("dc-uuid"), DCVersion: option.DCVersion.Get(o.Raw),
		Quorate: p.Quorate, LastChange: p.Root.Get("cib-last-written"), LastChangeUser: p.Root.Get("update-user"),
		LastChangeTool: p.Root.Get("update-client"), LastChangeNode: p.Root.Get("update-origin"), Maintenance: o.Maintenance, StopAll: o.StopAll,
		FencingEnabled: o.Fencing, Symmetric: o.Symmetric, NoQuorumPolicy: o.NoQuorum}
	if p.DC != nil {
		c.DC = p.DC.Name
	}
	for _, n := range p.Nodes {
		c.Nodes = append(c.Nodes, p.nodeStatus(n))
		c.NodesConfigured++
	}
	for _, r := range p.Top {
		if r.Container != nil && r.RemoteNode != nil && implied(r) {
			c.Connections = append(c.Connections, p.RscStatus(r))
		}
	}
	p.failureStatus(c)
	p.ticketStatus(c)
	for _, w := range p.Warnings {
		c.Notes = append(c.Notes, status.Note{About: w.ID, Text: w.Text})
	}
	return c
}

// Resources adds what all resources are.
func (p *Display) Resources(c *status.Cluster) {
	for _, r := range p.shownOrder() {
		c.Resources = append(c.Resources, p.RscStatus(r))
	}
	for _, r := range p.Top {
		for _, x := range r.Prims(nil) {
			CountInstance(x, &c.Instances, &c.Disabled, &c.Blocked)
		}
	}
}

// CountInstance counts a primitive for the summary of a status.
func CountInstance(x *model.Resource, instances, disables, blocked *int) {
	if x.Removed && x.Role <= model.RoleStopped {
		return
	}
	*instances++
	if disabled(x) {
		*disables++
	}
	if x.Block {
		*blocked++
	}
}

// shownOrder returns the configured resources by priority, then the others;
// connections that a guest node implies are nobody's business.
func (p *Display) shownOrder() []*model.Resource {
	var configured, removed []*model.Resource
	for _, r := range p.Top {
		switch {
		case r.Removed:
			removed = append(removed, r)
		case r.Container != nil && r.RemoteNode != nil && implied(r):
		default:
			configured = append(configured, r)
		}
	}
	slices.SortStableFunc(configured, func(a, b *model.Resource) int { return b.Prio0 - a.Prio0 })
	return append(configured, removed...)
}

// implied tells whether a resource is not in the configuration, but follows from it.
func implied(r *model.Resource) bool { return r.Meta["internal_rsc"] == "true" }
