package availability

import "slices"

// Durations in milliseconds.
const (
	// maxHiccup is how long a resource may be in doubt, between two observations of it running on
	// the same node, and count as up. A late heartbeat must not fill the log.
	maxHiccup = 1000
	// probeTime is how long a resource that was not seen running is given to be found by a probe.
	probeTime = 60_000
)

// track is what a Recorder remembers of a resource during a run of observations.
type track struct {
	Condition
	nodes     []string // on which it last ran
	failure   string   // Failure.ID at the last observation
	noTicket  bool     // its ticket was missing since it last ran
	firstSeen int64
	upSince   int64 // nothing is backdated beyond this
	doubted   int64 // when Unknown replaced Up; 0 if it replaced something else
	requested int64 // when the current planned downtime was last asked for
	presumed  int64 // when planned downtime was attributed to another failure; 0 once that is final
}

func (t *track) hasNewFailure(r Resource) bool {
	return r.Failure.ID != "" && r.Failure.ID != t.failure
}

// step applies one observation to one resource.
type step struct {
	r     *Recorder
	t     *track
	res   Resource
	nodes map[string]Node
	now   int64
	fault bool // something in the cluster has just failed
}

func (s step) run() {
	live := slices.DeleteFunc(slices.Clone(s.res.Nodes), func(name string) bool { return !s.nodes[name].responds() })
	switch claim := s.res.Claim; {
	case s.res.Maintenance:
		s.doubt(s.now)
	case len(live) > 0:
		s.markUp(live, s.now)
	case claim.Node != "" && s.nodes[claim.Node].responds():
		s.markUp([]string{claim.Node}, min(claim.Since.UnixMilli(), s.now))
	case s.res.NoTicket:
		s.doubt(s.now)
		s.t.nodes, s.t.noTicket = nil, true
	case s.t.State == Down:
		s.continueOutage()
	case s.t.State == "":
		s.classifyFirstSight()
	default:
		s.beginOutage()
	}
}

// backdate corrects the record from an earlier time up to now.
func (s step) backdate(from int64, c Condition) {
	s.r.log.paint(s.res.ID, max(from, s.t.upSince), s.now, c)
}

// doubt records that the state has been unknown since some time.
func (s step) doubt(since int64) {
	if s.t.State == Up {
		s.t.doubted = since
		s.backdate(since, Condition{State: Unknown})
	}
	s.t.Condition = Condition{State: Unknown}
}

func (s step) markUp(nodes []string, since int64) {
	t, up := s.t, Condition{State: Up}
	name, lost := s.findLostNode()
	n := s.nodes[name]
	switch {
	case t.State != Down && lost && !n.Silent.IsZero() && !n.HostUp: // it moved before the loss was agreed
		s.backdate(n.Silent.UnixMilli(), Condition{State: Down, Cause: NodeLost, Node: name, Phase: phaseDetection})
		s.backdate(since, up)
		s.r.revision++
		t.upSince = since
	case t.State == Up:
	case t.State == Unknown && s.now-t.doubted <= maxHiccup && containsAny(nodes, t.nodes):
		s.backdate(t.doubted, up)
	case t.State == Down: // an instant of uptime must remain, or the next incident would join this one
		t.upSince = s.now + 1
	default:
		t.upSince = s.now
	}
	t.Condition, t.nodes, t.doubted, t.presumed, t.noTicket = up, nodes, 0, 0, false
}

// findLostNode returns the last to fail of the nodes that ran the resource, if all of them failed.
func (s step) findLostNode() (last string, lost bool) {
	for _, name := range s.t.nodes {
		n := s.nodes[name]
		leftCleanly := n.Silent.IsZero() && !n.Unclean && !slices.Contains(s.res.Nodes, name)
		if n.responds() || leftCleanly {
			return "", false
		}
		if last == "" || n.Silent.After(s.nodes[last].Silent) {
			last = name
		}
	}
	return last, last != ""
}

// beginOutage handles a resource that was up or in doubt, and is not seen running.
func (s step) beginOutage() {
	t, res := s.t, s.res
	switch name, lost := s.findLostNode(); {
	case lost:
		s.loseNode(name)
	case res.Failed || t.hasNewFailure(res):
		s.doubt(s.now - res.Failure.Window.Milliseconds())
		s.markFailed()
	case !res.Busy && !res.Disabled && containsAny(res.Unprobed, t.nodes): // after a cleanup or a daemon restart
		s.doubt(s.now)
	default:
		t.Condition, t.requested = s.explainStop(), s.now
	}
	if t.State == Down {
		t.doubted = 0
	}
}

func (s step) loseNode(name string) {
	n, since := s.nodes[name], s.now
	if !n.Silent.IsZero() {
		since = n.Silent.UnixMilli()
	}
	s.doubt(since - n.Lag.Milliseconds())
	// Resources outlive their node's daemon, and an offline node's until it is fenced.
	mayRun := slices.Contains(s.res.Nodes, name) && (n.HostUp || n.Silent.IsZero() && !n.Unclean)
	if n.Online || mayRun {
		return
	}
	c := Condition{State: Down, Cause: NodeLost, Node: name, Phase: phaseDetection}
	if !n.HostUp {
		s.backdate(since, c)
	}
	c.Phase = n.recoveryPhase()
	s.t.Condition = c
}

func (s step) markFailed() {
	s.t.Condition = Condition{State: Down, Cause: Failed, Node: s.res.Failure.Node, Detail: s.res.Failure.Text}
}

// explainStop finds the cause of an outage that is no failure of the resource or its node.
func (s step) explainStop() Condition {
	if s.res.Disabled {
		return Condition{State: Down, Cause: Disabled}
	}
	for _, name := range s.t.nodes {
		if why := s.nodes[name].Leaving; why != "" {
			return Condition{State: Down, Cause: why, Node: name}
		}
	}
	switch trigger := s.r.trigger; {
	case trigger.Cause.Planned():
		return trigger.Condition
	case s.t.noTicket:
		return Condition{State: Down, Cause: Ticket}
	case s.t.State == Unknown:
		return Condition{State: Down, Cause: FoundStopped}
	case trigger.State != "":
		return trigger.Condition
	}
	return Condition{State: Down, Cause: Rescheduled}
}

// continueOutage lets planned downtime become unplanned, and the reverse.
func (s step) continueOutage() {
	switch t := s.t; {
	case s.res.Disabled:
		t.Condition, t.requested = Condition{State: Down, Cause: Disabled}, s.now
	case t.Cause == NodeLost:
		t.Phase = s.nodes[t.Node].recoveryPhase()
	case t.hasNewFailure(s.res) && (t.Cause.Planned() || t.Cause == FoundStopped):
		s.markFailed()
	case s.fault && t.Cause.Planned() && t.requested >= s.r.trigger.began:
		t.Condition, t.presumed = s.r.trigger.Condition, s.now
	case t.Cause == Dependency && t.presumed != 0 && t.hasNewFailure(s.res): // the other was merely reported first
		s.markFailed()
		s.backdate(t.presumed, t.Condition)
	case !s.res.Busy && s.now-t.presumed > recoveryTime: // it does wait for the other
		t.presumed = 0
	}
}

// classifyFirstSight handles a resource that has not been seen running in this run of observations.
// While in doubt it records nothing, so that another node's record can fill the gap.
func (s step) classifyFirstSight() {
	t, res, past := s.t, s.res, s.r.log[s.res.ID]
	mayBeFound := len(res.Nodes) > 0 || len(res.Unprobed) > 0
	for _, n := range s.nodes { //order: any one suffices
		mayBeFound = mayBeFound || n.Unclean
	}
	t.upSince = s.now
	switch {
	case res.Failed && !res.Disabled:
		s.markFailed()
	case len(past) == 0: // its record begins when it first runs
	case res.Disabled:
		t.Condition, t.requested = Condition{State: Down, Cause: Disabled}, s.now
	case past[len(past)-1].Phase == phaseFencing && slices.Contains(res.Nodes, past[len(past)-1].Node):
		t.Condition = past[len(past)-1].Condition
	case res.Busy || !mayBeFound || s.now-t.firstSeen > probeTime:
		t.Condition = Condition{State: Down, Cause: FoundStopped}
	}
}

func containsAny(list, wanted []string) bool {
	return slices.ContainsFunc(wanted, func(name string) bool { return slices.Contains(list, name) })
}
