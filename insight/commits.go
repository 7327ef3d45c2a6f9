package insight

import (
	"cmp"
	"slices"
	"time"

	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/status"
)

// WithReplicas returns a Pace whose outages include the time in which a primary's commits wait for
// synchronous standbys.
func (p *Pace) WithReplicas(replicas []ops.Replica) *Pace {
	out := *p
	out.replicas = replicas
	return &out
}

// commitTimeline follows whether a synchronously replicated database can commit while plans run.
type commitTimeline struct {
	service  *service
	replicas []ops.Replica
	primary  string
	active   []string

	now      time.Duration
	blocked  time.Duration // for how long it has had a primary with too few standbys
	wasAlive bool          // it could commit at the beginning
}

// roleChange is the moment at which an operation takes effect for clients.
type roleChange struct {
	at         time.Duration
	node, task string
}

// beginTimelines returns a timeline for each synchronous database that has a primary.
func (p *Pace) beginTimelines(before *status.Cluster, all []*service) (out []*commitTimeline) {
	synchronous := forecast.ListSynchronous(p.replicas)
	for _, s := range all {
		if s.promoted && slices.Contains(synchronous, s.id) {
			t := &commitTimeline{service: s, replicas: p.replicas}
			t.primary, t.active = forecast.Locate(before, s.id)
			t.wasAlive = !t.isBlocked()
			out = append(out, t)
		}
	}
	return out
}

func (t *commitTimeline) isBlocked() bool {
	return t.primary != "" && ops.MissingStandbys(t.replicas, t.service.id, t.primary, t.active) > 0
}

// follow applies one transition, which begins at an offset with the nodes in the given states.
func (t *commitTimeline) follow(course map[deed]span, nodes []status.Node, offset time.Duration) {
	var changes []roleChange
	for _, n := range nodes {
		if !n.Online || n.Unclean {
			changes = append(changes, roleChange{t.now, n.Name, "stop"})
		}
		for _, task := range []string{"demote", "stop", "start", "promote"} {
			for _, part := range t.service.parts {
				s, ok := course[deed{part, n.Name, task}]
				if ok && (task == "demote" || task == "stop") {
					changes = append(changes, roleChange{offset + s.from, n.Name, task})
				} else if ok {
					changes = append(changes, roleChange{offset + s.to, n.Name, task})
				}
			}
		}
	}
	slices.SortStableFunc(changes, func(a, b roleChange) int { return cmp.Compare(a.at, b.at) })
	for _, c := range changes {
		t.apply(c)
	}
}

func (t *commitTimeline) apply(c roleChange) {
	if t.isBlocked() {
		t.blocked += c.at - t.now
	}
	t.now = c.at
	if c.task == "promote" {
		t.primary = c.node
	} else if c.node == t.primary {
		t.primary = ""
	}
	t.active = slices.DeleteFunc(t.active, func(node string) bool { return node == c.node })
	if c.task != "stop" {
		t.active = append(t.active, c.node)
	}
}

// addTo counts the blocked commits in a list of outages.
func (t *commitTimeline) addTo(outages []ops.Outage) []ops.Outage {
	if t.blocked == 0 && !t.isBlocked() {
		return outages
	}
	blank := ops.Outage{Service: t.service.id, Assumed: []string{}, Phases: []ops.Phase{}}
	i := slices.IndexFunc(outages, func(o ops.Outage) bool { return o.Service == blank.Service })
	if i < 0 && !t.wasAlive { // the plans are not the cause
		return outages
	} else if i < 0 {
		i, outages = len(outages), append(outages, blank)
	}
	switch o := &outages[i]; {
	case o.ForGood:
	case t.isBlocked():
		*o = blank
		o.ForGood, o.Why = true, forecast.CommitsBlock
	default:
		o.Seconds = inSeconds(time.Duration(o.Seconds*float64(time.Second)) + t.blocked)
		if len(o.Phases) == 0 {
			o.Phases = []ops.Phase{{Name: "start"}}
		}
		o.Phases[len(o.Phases)-1].Seconds += inSeconds(t.blocked) // it waits for the standby's start
		o.Measured, o.Assumed = false, append(o.Assumed, "return of a synchronous standby of "+o.Service)
	}
	return outages
}

// describeBlockedCommits returns a clause for each database that keeps running and cannot commit.
func describeBlockedCommits(outages []ops.Outage) (clauses []string) {
	for _, o := range outages {
		if o.Why == forecast.CommitsBlock {
			clauses = append(clauses, "the commits of "+o.Service+" block")
		}
	}
	return clauses
}
