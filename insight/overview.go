package insight

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/sched/whatif"
	"mainstay/status"
)

// Sight is what an overview is made of.
type Sight struct {
	CIB     *cib.Elem       // what the asker may read of it
	Cluster *status.Cluster // as unpacked, with the notes on what does not run
	Node    *ops.State      // of the node that answers
	Now     time.Time
}

// See unpacks a document, and finds out why something does not run if something does not.
func See(p *sched.Planner, in sched.Input, node *ops.State) Sight {
	out := Sight{CIB: in.CIB, Cluster: p.Unpack(in), Node: node, Now: in.Now}
	if sched.Idle(out.Cluster.Resources) {
		in.CIB, in.Options.Reasons = forecast.Prepare(in.CIB), true
		r := p.Schedule(in)
		out.Cluster.Notes = append(out.Cluster.Notes, waits(in, r, sched.WhyNot(r))...)
	}
	return out
}

// Of how many services, in clusters of how many, the true cause is looked for when an
// overview is made: each costs some plans.
const (
	causesSought = 5
	causesWithin = 200
)

// waits tells of services that nothing of their own keeps from running what they wait for:
// the obstacle behind the chain of constraints.
func waits(in sched.Input, r *sched.Result, notes []status.Note) []status.Note {
	list := primitives(r.Status.Resources)
	if len(list) > causesWithin {
		return notes
	}
	sought := 0
	for _, x := range list {
		if len(x.Places) > 0 || x.Disabled || x.Orphan || sought == causesSought {
			continue
		}
		at := slices.IndexFunc(notes, func(n status.Note) bool { return n.About == x.ID })
		if at >= 0 && !depends(r.Reasons, x.ID) {
			continue
		}
		sought++
		why := whatif.Why(in, whatif.Ask{Resource: x.ID})
		if len(why.Either) == 0 {
			continue
		}
		n := status.Note{About: x.ID, Text: "not running: " + why.Either[0].Text}
		if at < 0 {
			notes = append(notes, n)
		} else {
			notes[at] = n
		}
	}
	return notes
}

// depends tells whether a resource is kept from running by another one.
func depends(reasons []sched.Reason, id string) bool {
	return slices.ContainsFunc(reasons, func(r sched.Reason) bool { return r.Resource == id && r.With != "" && r.Amount <= -cib.Infinity })
}

func primitives(list []*status.Resource) []*status.Resource {
	var out []*status.Resource
	for _, r := range list {
		if r.Kind == status.Primitive {
			out = append(out, r)
		}
		out = append(out, primitives(r.Children)...)
	}
	return out
}

// Overview tells the state of the cluster as the first screen shows it.
func (s Sight) Overview() ops.Overview {
	c, n := s.Cluster, s.Node
	l := readLog(s.CIB)
	out := ops.Overview{At: s.Now, Version: cib.VersionOf(s.CIB).String(), Cluster: n.Cluster, Self: n.Self, Build: n.Build, Coordinator: n.Coordinator,
		Maintenance: c.Maintenance, Fencing: c.FencingEnabled, Quorum: quorumOf(n), Nodes: s.nodes(), Resources: s.resources(c.Resources, l),
		Failures: s.failures(), Running: l.running(s.CIB), Errands: []ops.ErrandShown{}, Fencings: fencings(n.Fencing), Links: []ops.LinkShown{},
		Alarms: []ops.AlarmShown{}, Tickets: []ops.TicketShown{}, Mirrors: mirrors(s.CIB), Notes: []ops.NoteShown{}, Addresses: map[string]string{}}
	for _, e := range errand.List(s.CIB) {
		text := e.String()
		if e.Kind == errand.Roll {
			text += ": " + e.Rolling.Progress()
		}
		out.Errands = append(out.Errands, ops.ErrandShown{Resource: e.Resource, Text: text, Until: e.Until})
	}
	for _, k := range n.Links {
		out.Links = append(out.Links, ops.LinkShown{Node: k.Node, Link: k.Link, Addr: k.Addr, Up: k.Up, RTT: float64(k.RTT.Microseconds()) / 1000, Loss: k.Loss})
	}
	for _, a := range n.Alarms {
		out.Alarms = append(out.Alarms, ops.AlarmShown{Kind: a.Kind, Source: a.Source, Text: a.Text, Since: a.Since, Count: a.Count})
	}
	for _, t := range c.Tickets {
		out.Tickets = append(out.Tickets, ops.TicketShown{ID: t.ID, Granted: t.Granted, Standby: t.Standby})
	}
	for _, x := range c.Notes {
		out.Notes = append(out.Notes, ops.NoteShown{About: x.About, Text: x.Text})
	}
	standby := excuse(out.Resources, s.leasedElsewhere(), false)
	conclude(&out)
	if n.Hidden != nil && out.Level != ops.LevelDown {
		out.Level, out.Sentence = ops.LevelUnknown, "part of the cluster's state is hidden by ACLs"
	}
	if standby {
		out.Sentence = strings.Replace(out.Sentence, "resources are running", "resources are running, except those whose ticket is not granted to this site", 1)
	}
	return out
}

// Moment tells the state of a past moment, and for how long services were away that the
// cluster dealt with then; pace is what was recorded since.
func (s Sight) Moment(pace *Pace) ops.Moment {
	return ops.Moment{Outages: pace.Past(sched.Input{CIB: s.CIB, Now: s.Now}),
		Version: cib.VersionOf(s.CIB).String(), Nodes: s.nodes(), Resources: s.resources(s.Cluster.Resources, readLog(s.CIB)), Failures: s.failures()}
}

func quorumOf(n *ops.State) ops.QuorumShown {
	q := ops.QuorumShown{Quorate: n.Quorum.Quorate, Votes: n.Quorum.Votes, Expected: n.Quorum.Expected, Needed: n.Quorum.Needed, WhyNot: n.Quorum.WhyNot,
		Missing: []string{}, Device: n.Quorum.Device}
	for _, p := range n.Peers {
		if !p.Member {
			q.Missing = append(q.Missing, p.Name)
		}
	}
	return q
}

func (s Sight) nodes() []ops.NodeShown {
	out := []ops.NodeShown{}
	for _, n := range s.Cluster.Nodes {
		x := ops.NodeShown{Name: n.Name, ID: n.ID, Kind: string(n.Kind), State: NodeState(n), Online: n.Online, Pending: n.Pending,
			Standby: n.Standby || n.StandbyOnFail, Maintenance: n.Maintenance, Unclean: n.Unclean, Coordinator: n.IsDC, Health: n.Health, Running: n.Running}
		if x.Health == "" {
			x.Health = "green"
		}
		switch {
		case n.Hidden:
			x.Level = ops.LevelUnknown
		case n.Unclean || !n.Online && !n.Pending:
			x.Level = ops.LevelDown
		case n.Pending || n.Shutdown:
			x.Level = ops.LevelBusy
		case x.Standby || n.Maintenance || x.Health != "green":
			x.Level = ops.LevelWarn
		default:
			x.Level = ops.LevelOK
		}
		out = append(out, x)
	}
	slices.SortFunc(out, func(a, b ops.NodeShown) int { return strings.Compare(a.Name, b.Name) })
	return out
}

func placesOf(r *status.Resource) []ops.PlaceShown {
	out := []ops.PlaceShown{}
	for _, p := range r.Places {
		out = append(out, ops.PlaceShown{Node: p.Node, Role: string(p.Role)})
	}
	return out
}

// ownMaintenance reports whether only its meta-attribute puts a resource in maintenance mode.
func (s Sight) ownMaintenance(r *status.Resource) bool {
	return r.Maintenance && !s.Cluster.Maintenance && !slices.ContainsFunc(s.Cluster.Nodes, func(n status.Node) bool {
		return n.Maintenance && slices.Contains(s.Cluster.Active(r.ID, ""), n.Name)
	})
}

func (s Sight) resources(list []*status.Resource, l runLog) []ops.ResourceShown {
	out := []ops.ResourceShown{}
	for _, r := range list {
		x := ops.ResourceShown{ID: r.ID, Configured: r.BaseID, Kind: string(r.Kind), Agent: r.Agent, Role: string(r.Role), Target: string(r.TargetRole),
			Places: placesOf(r), Managed: r.Managed, Disabled: r.Disabled, Blocked: r.Blocked, Failed: r.Failed && !r.FailIgnored, Orphan: r.Orphan,
			Maintenance: s.ownMaintenance(r), Promotable: r.Promotable, Pending: r.Pending, Members: s.resources(r.Children, l)}
		if r.Kind != status.Primitive {
			x.Places = together(x.Members)
			x.Role = highest(x.Places)
		}
		if r.Kind == status.Clone || r.Kind == status.Bundle {
			spare(&x)
		}
		for _, n := range s.Cluster.Notes {
			if n.About == r.ID {
				x.Why = briefly(strings.TrimPrefix(n.Text, "not running: "))
			}
		}
		if x.Level = levelOf(x); s.isOnUncleanNode(x) {
			x.Level = worse(x.Level, ops.LevelUnknown)
		}
		if r.Hidden {
			x.Level, x.Role, x.Why = ops.LevelUnknown, string(status.Unknown), "its state is hidden by ACLs"
		} else if len(x.Places) == 0 {
			x.DownSince = l.ended(r.BaseID)
		}
		out = append(out, x)
	}
	return out
}

// isOnUncleanNode reports whether the CIB records a resource as active on a node that awaits
// fencing. Nobody knows whether it still runs there.
func (s Sight) isOnUncleanNode(r ops.ResourceShown) bool {
	return slices.ContainsFunc(s.Cluster.Nodes, func(n status.Node) bool {
		return n.Unclean && slices.ContainsFunc(r.Places, func(p ops.PlaceShown) bool { return p.Node == n.Name })
	})
}

// together are the places of the parts of something, each node once, in the highest role.
func together(parts []ops.ResourceShown) []ops.PlaceShown {
	out := []ops.PlaceShown{}
	for _, k := range parts {
		for _, p := range k.Places {
			at := slices.IndexFunc(out, func(o ops.PlaceShown) bool { return o.Node == p.Node })
			switch {
			case at < 0:
				out = append(out, p)
			case p.Role == string(status.Promoted):
				out[at] = p
			}
		}
	}
	slices.SortFunc(out, func(a, b ops.PlaceShown) int { return strings.Compare(a.Node, b.Node) })
	return out
}

// highest is the role in which something is active, the promoted one before others.
func highest(places []ops.PlaceShown) string {
	role := status.Stopped
	for _, p := range places {
		if role == status.Stopped || p.Role == string(status.Promoted) {
			role = status.Role(p.Role)
		}
	}
	return string(role)
}

// levelOf grades a resource: what should run and does not is down.
func levelOf(r ops.ResourceShown) ops.Level {
	worst := ops.LevelOK
	for _, k := range r.Members {
		worst = worse(worst, k.Level)
	}
	switch {
	case r.Failed || r.Blocked || r.Orphan:
		worst = worse(worst, ops.LevelWarn)
	case r.Pending != "":
		worst = worse(worst, ops.LevelBusy)
	}
	if abandoned(r) || len(r.Places) == 0 && !r.Disabled && !r.Orphan && r.Kind != string(status.Group) {
		worst = worse(worst, ops.LevelDown)
	}
	return worst
}

// spare marks the instances that a clone has to spare: those that run nowhere while others do.
func spare(r *ops.ResourceShown) {
	for i := range r.Members {
		if k := &r.Members[i]; len(r.Places) > 0 && len(k.Places) == 0 && k.Level == ops.LevelDown {
			k.Level = ops.LevelOK
		}
	}
}

// worse is the more urgent of two levels.
func worse(a, b ops.Level) ops.Level {
	order := []ops.Level{ops.LevelOK, ops.LevelBusy, ops.LevelUnknown, ops.LevelWarn, ops.LevelDown}
	return order[max(slices.Index(order, a), slices.Index(order, b))]
}

func fencings(list []ops.Fencing) []ops.FencingShown {
	out := []ops.FencingShown{}
	for _, f := range list {
		x := ops.FencingShown{Node: f.Node, Action: f.Action, State: "pending", Device: f.Device, By: f.Agent, Origin: f.Origin, Client: f.Client,
			Started: f.Started, Output: f.Output}
		if f.Done {
			if x.State = "failed"; f.OK {
				x.State = "done"
			}
			if !f.Ended.IsZero() {
				x.Ended = &f.Ended
			}
		}
		out = append(out, x)
	}
	return out
}

// QuickSurvival tells whether Survival has something to say, and takes so little time that it
// can be added unasked.
func QuickSurvival(c *status.Cluster) bool {
	running := 0
	for _, n := range c.Nodes {
		running += n.Running
	}
	return running > 0 && running*len(c.Nodes) <= 1000
}
