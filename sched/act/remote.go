package act

import (
	"mainstay/graph"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/status"
)

// Actions on a remote or guest node go through the connection that a member holds to it, so
// they are ordered with that connection's start and stop; on a guest, also with the
// resource that the guest is.

// connection is how a remote node's connection stands.
type connection int

const (
	connected connection = iota // and will be
	resting                     // will be made again, elsewhere
	unknownConnection
	disconnected // stopped, as it should be
	broken       // failed, and cannot be made again
)

// OrderRemote orders what happens on remote nodes with their connections.
func (p *Maker) OrderRemote() {
	if !p.HaveRemote {
		return
	}
	acts := append([]*model.Action(nil), p.agenda.Acts...)
	for i := len(acts) - 1; i >= 0; i-- { // the newest first
		a := acts[i]
		if a.Rsc == nil {
			continue
		}
		if a.Rsc.RemoteNode != nil && a.Task == "clear_failcount" {
			p.agenda.Add(model.Ordering{FirstRsc: a.Rsc, First: a, ThenRsc: a.Rsc, ThenTask: "start", Kind: model.OrdOptional})
			continue
		}
		if a.Node == nil || !a.Node.IsRemote() || a.Pseudo || a.Node.RemoteRsc == nil || a.Task == "cancel" && a.Node.IsGuest() {
			continue // what is cancelled runs there already
		}
		if a.Task == "start" {
			p.stopAfterConnection(a)
		}
		if a.Task == "migrate_from" {
			p.migrateAfterConnection(a)
		}
		if a.Node.RemoteRsc.Container != nil {
			p.orderOnGuest(a)
		} else {
			p.orderOnRemote(a)
		}
	}
}

// stopAfterConnection: what moves to a remote node leaves its old place only
// once the new one can be reached.
func (p *Maker) stopAfterConnection(a *model.Action) {
	if p.AtOnce {
		return
	}
	c := a.Node.RemoteRsc
	for _, s := range a.Rsc.Named("stop", 0).Listed() {
		if s.Node != a.Node {
			p.agenda.Add(model.Ordering{FirstRsc: c, FirstTask: "start", ThenRsc: a.Rsc, Then: s, Kind: model.OrdOptional})
		}
	}
}

// migrateAfterConnection: a resource is not sent alive to a node that cannot be reached yet.
// Pacemaker sends it, and then cannot ask whether it has arrived.
func (p *Maker) migrateAfterConnection(from *model.Action) {
	c := from.Node.RemoteRsc
	anew := c.Failed || from.Node.Unclean || c.Container != nil && c.Container.Failed
	if c.Current() != nil && !c.StartPending && !anew {
		return
	}
	p.afterStart(c, from, 0)
	for _, to := range from.Rsc.Named("migrate_to", 0).Listed() {
		p.afterStart(c, to, 0)
	}
}

// afterStart orders an action after a resource's start.
func (p *Maker) afterStart(c *model.Resource, a *model.Action, extra model.OrderKind) {
	p.agenda.Add(model.Ordering{FirstRsc: c, FirstTask: "start", ThenRsc: a.Rsc, Then: a, Kind: model.OrdGuest | model.OrdUnrunnable | extra})
}

// beforeStop orders an action before a resource's stop.
func (p *Maker) beforeStop(a *model.Action, c *model.Resource, extra model.OrderKind) {
	p.agenda.Add(model.Ordering{FirstRsc: a.Rsc, First: a, ThenRsc: c, ThenTask: "stop", Kind: model.OrdGuest | extra})
}

// orderOnGuest orders an action on a guest node.
func (p *Maker) orderOnGuest(a *model.Action) {
	c := a.Node.RemoteRsc
	guest := c.Container
	if guest.Failed {
		p.agenda.Condemn(a.Node, report.Peril{Kind: report.DangerContainer}, false)
	}
	switch a.Task {
	case "start", "promote":
		p.afterStart(guest, a, model.OrdImpliesThen)
		p.afterStart(c, a, 0)
	case "stop", "demote", "migrate_to", "migrate_from":
		if !guest.Failed { // else the end of the guest is the end of this
			p.beforeStop(a, c, 0)
		}
	default:
		switch {
		case a.Interval > 0:
			p.afterStart(c, a, model.OrdImpliesThen)
		case p.AtOnce && a.Task == "monitor" && a.Node.Online && connectionOf(a.Node) == connected && !c.Failed && !guest.Failed:
			p.beforeStop(a, c, 0) // stops that need the connection as it is may wait for this probe
		default:
			p.afterStart(c, a, 0)
		}
	}
}

// orderOnRemote orders an action on a remote node.
func (p *Maker) orderOnRemote(a *model.Action) {
	c := a.Node.RemoteRsc
	state := connectionOf(a.Node)
	if p.AtOnce && state == connected && c.AssignedTo != c.Current() {
		state = resting
	}
	switch a.Task {
	case "start", "promote":
		extra := model.OrderKind(0)
		if state == broken {
			extra = model.OrdImpliesThen
		}
		p.afterStart(c, a, extra)
	case "stop", "migrate_to", "migrate_from": // they go through the connection as it is
		switch {
		case state == connected:
			p.beforeStop(a, c, model.OrdImpliesFirst)
		case state == broken:
			p.agenda.Condemn(a.Node, report.Peril{Kind: report.DangerStranded}, false)
		case c.NextRole == model.RoleStopped:
			p.beforeStop(a, c, model.OrdImpliesFirst)
		default:
			p.afterStart(c, a, 0)
		}
	case "demote":
		if state == resting || state == unknownConnection {
			p.afterStart(c, a, 0)
		}
	default:
		p.orderOtherOnRemote(a, c, state)
	}
}

// orderOtherOnRemote orders monitors and the like.
func (p *Maker) orderOtherOnRemote(a *model.Action, c *model.Resource, state connection) {
	if a.Interval > 0 {
		p.afterStart(c, a, model.OrdImpliesThen)
		return
	}
	if a.Task == "monitor" && state == broken {
		p.agenda.Condemn(a.Node, report.Peril{Kind: report.DangerStrandedState}, false)
	}
	if len(c.RunningOn) > 0 && state == disconnected {
		p.beforeStop(a, c, model.OrdUnrunnable)
		return
	}
	p.afterStart(c, a, 0)
}

// connectionOf tells how a remote node's connection stands.
func connectionOf(n *model.Node) connection {
	c := n.RemoteRsc
	cur := c.Current()
	if c.NextRole == model.RoleStopped || c.AssignedTo == nil {
		switch {
		case cur != nil && cur.Unclean:
			return broken
		case !c.Failed:
			return disconnected
		case c.NextRole == model.RoleStopped && c.RemoteSecs > 0 && n.RemoteFenced && !n.AsksToLeave():
			return unknownConnection
		}
		return broken
	}
	switch {
	case cur == nil:
		return unknownConnection
	case cur.Unclean, !cur.Online && cur.Kind == status.Member:
		return resting
	case len(c.RunningOn) > 1 && c.PartialFrom != nil && c.PartialTo != nil:
		return resting
	}
	return connected
}

// TellMaintenance makes the milestone that tells the hosts of the connections which
// remote and guest nodes enter or leave maintenance.
func (p *Maker) TellMaintenance() {
	for _, n := range p.Nodes {
		if n.Maintenance == n.ToldMaintenance || !n.IsRemote() {
			continue
		}
		p.agenda.ClusterMilestone("maintenance_nodes").Optional = false
		p.Maintained = append(p.Maintained, graph.Maintenance{NodeID: n.ID, Enters: n.Maintenance})
	}
}
