package peers

import (
	"slices"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/member"
	"mainstay/ring"
)

// Absence describes a silent member or a lost node to the operator; see engine.Absence.
type Absence struct {
	Node   string
	Since  time.Time
	Lag    time.Duration
	HostUp bool
}

// Install records the last contact with the nodes that a new membership has lost.
func (t *Tracker) Install(f cluster.Facts, x ring.Install) {
	for _, id := range x.Left {
		if !slices.Contains(x.Goodbye, id) {
			t.update(id, func(p *peer) { p.loss = t.describe(f, id) })
		}
	}
	for _, id := range x.View.Members {
		t.update(id, func(p *peer) { p.loss, p.silent = nil, false })
	}
}

func (t *Tracker) describe(f cluster.Facts, id member.NodeID) *Absence {
	a := &Absence{Node: f.NameOf(id), Since: f.Wall, HostUp: t.peers[id].isHostUp()}
	heard, known := t.SilentSince(id)
	if !known && t.lastHeard != nil { // another member noticed first
		heard, known = t.lastHeard(id)
	}
	if known {
		a.Since = f.Wall.Add(heard - f.Now)
	} else {
		a.Lag = f.Conf.LossTimeout()
	}
	return a
}

// SilentSince returns when a silent peer was last heard.
func (t *Tracker) SilentSince(id member.NodeID) (at time.Duration, silent bool) {
	return t.peers[id].silentSince, t.peers[id].silent
}

// LostSince returns the last contact with a node, if this daemon saw it being lost.
func (t *Tracker) LostSince(id member.NodeID) (time.Time, bool) {
	if loss := t.peers[id].loss; loss != nil {
		return loss.Since, true
	}
	return time.Time{}, false
}

// Absences lists the lost nodes and the silent members.
func (t *Tracker) Absences(f cluster.Facts) (out []Absence) {
	for _, n := range f.Conf.Nodes {
		if p := t.peers[n.ID]; p.loss != nil {
			out = append(out, *p.loss)
		} else if p.silent && f.View.Has(n.ID) {
			out = append(out, *t.describe(f, n.ID))
		}
	}
	return out
}

// Paused records a stall of this node, if the others may have gone on without it meanwhile.
func (t *Tracker) Paused(f cluster.Facts, length time.Duration) {
	if length >= max(f.Tolerance, f.Conf.Totem.Token) {
		t.stalled = f.Wall.Add(-length)
	}
}

// LastStall is the start of the last such stall.
func (t *Tracker) LastStall() time.Time { return t.stalled }
