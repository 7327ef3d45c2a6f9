package engine

import (
	"maps"
	"slices"
	"time"

	"mainstay/member"
	"mainstay/ring"
	"mainstay/takeover"
)

// Absence describes a member that does not respond, or a node that was lost.
type Absence struct {
	Node   string
	Since  time.Time     // the last contact
	Lag    time.Duration // if the last contact is not known: how much earlier than Since it may have been
	HostUp bool          // its host has answered that the daemon is not running
}

// Claim is an address that a node holds on suspicion.
type Claim struct {
	Resource, Node string
	Since          time.Time
}

// claimLifetime is how long a claim is shown after its last advertisement.
const claimLifetime = time.Second

// liveness is what this node knows about outages that the CIB does not show. No decision depends on it.
type liveness struct {
	lost    map[member.NodeID]Absence
	claims  map[string]advertisedClaim // by resource
	stalled time.Time                  // start of the last stall that was long enough to lose this node
}

type advertisedClaim struct {
	Claim
	last time.Duration
}

// noteLost remembers the last contact with the nodes that a new membership lacks.
func (e *Engine) noteLost(x ring.Install) {
	for _, id := range x.Left {
		if !slices.Contains(x.Goodbye, id) {
			e.liveness.lost[id] = e.describeAbsence(id)
		}
	}
	maps.DeleteFunc(e.liveness.lost, func(id member.NodeID, _ Absence) bool { return x.View.Has(id) })
}

func (e *Engine) describeAbsence(id member.NodeID) Absence {
	_, refused := e.restarts[id]
	a := Absence{Node: e.nameOf(id), Since: e.now.Wall, HostUp: refused || e.suspicion.suspects[id].hostUp}
	heard, known := e.measures.silent[id]
	if !known && e.cfg.LastHeard != nil { // another member noticed first
		heard, known = e.cfg.LastHeard(id)
	}
	if known {
		a.Since = e.now.Wall.Add(heard - e.now.Mono)
	} else {
		a.Lag = e.cfg.Conf.LossTimeout()
	}
	return a
}

func (e *Engine) listAbsences() []Absence {
	var out []Absence
	for _, n := range e.cfg.Conf.Nodes {
		_, silent := e.measures.silent[n.ID]
		if a, lost := e.liveness.lost[n.ID]; lost {
			out = append(out, a)
		} else if silent && e.view.Has(n.ID) {
			out = append(out, e.describeAbsence(n.ID))
		}
	}
	return out
}

// noteClaim takes an advertisement of this node or another.
func (e *Engine) noteClaim(node string, a takeover.Advertisement) {
	if a.State != takeover.Claiming && a.State != takeover.Offering {
		return
	}
	c := e.liveness.claims[a.Rsc]
	if c.Node != node || e.now.Mono-c.last > claimLifetime {
		c.Claim, e.dirty = Claim{a.Rsc, node, e.now.Wall}, true
	}
	c.last = e.now.Mono
	e.liveness.claims[a.Rsc] = c
}

func (e *Engine) listClaims() []Claim {
	if len(e.liveness.claims) == 0 {
		return nil
	}
	var out []Claim
	for _, id := range slices.Sorted(maps.Keys(e.liveness.claims)) {
		if c := e.liveness.claims[id]; e.now.Mono-c.last <= claimLifetime {
			out = append(out, c.Claim)
		}
	}
	return out
}

// noteStall remembers a pause during which the other members may have gone on without this node.
func (e *Engine) noteStall(length time.Duration) {
	if length >= max(e.StallTolerance(), e.cfg.Conf.Totem.Token) {
		e.liveness.stalled, e.dirty = e.now.Wall.Add(-length), true
	}
}
