package loops

import (
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/member"
	"mainstay/ring"
)

// A daemon that crashes while it joins breaks every membership, so the members cannot even agree to
// fence it. Each of them therefore keeps it out of the ring by itself, which makes its node a lost one.

const (
	exclusionTime = 30 * time.Second
	// pairExclusionTime is for a node that has quorum alone. It is enough to request its fencing, and
	// ends before that node would fence this one.
	pairExclusionTime = 3 * time.Second
)

// IsExcluded reports whether the ring must not hear a peer.
func (m *Machine) IsExcluded(id member.NodeID) bool {
	d := m.daemons[id]
	return d != nil && d.excludedUntil != 0
}

// NoteMessage records that a member's message was delivered, which shows that it can join.
func (m *Machine) NoteMessage(from member.NodeID) {
	if d := m.daemons[from]; d != nil && d.synced {
		d.failedJoins.count = 0
	}
}

// admit passes a peer that the links have heard on to the ring, unless it has failed to join too often.
func (m *Machine) admit(f cluster.Facts, id member.NodeID) effect.List {
	d := m.daemonOf(f, id)
	switch {
	case d.excludedUntil != 0:
		return nil
	case !d.failedJoins.isLoop() || !m.mayExclude(f, id):
		return effect.List{effect.Ring{In: ring.Heard{Node: id}}}
	case f.Conf.Quorum.TwoNode && !f.IsDown(id):
		d.excludedUntil = f.Now + pairExclusionTime
	default:
		d.excludedUntil = f.Now + exclusionTime
	}
	m.reviewAt = f.Now + reviewInterval
	return effect.List{
		effect.NewLog(effect.Warning, "excluding a node whose daemon keeps crashing while it joins", "node", f.NameOf(id)),
		effect.Ring{In: ring.Unreachable{Node: id}},
	}
}

// mayExclude requires that the remaining members have quorum and can fence the node. They must also
// have seen all its restarts, because the ring might drop a member that decides differently.
func (m *Machine) mayExclude(f cluster.Facts, id member.NodeID) bool {
	remaining := 0
	for _, n := range f.Conf.Nodes {
		if n.ID == id || !f.View.Has(n.ID) {
			continue
		}
		if remaining += n.Votes; n.ID != f.Self && !m.daemonOf(f, n.ID).isStable(f) {
			return false
		}
	}
	return m.allExclude && remaining >= f.Votes.Quorum && !m.othersCrash(f, id) &&
		option.FencingEnabled.Get(cib.Options(f.CIB, f.Wall))
}

func (m *Machine) reviewExclusions(f cluster.Facts) (out effect.List) {
	for _, n := range f.Conf.Nodes {
		switch d := m.daemons[n.ID]; {
		case !m.IsExcluded(n.ID):
		case f.Now < d.excludedUntil:
			m.reviewAt = f.Now + reviewInterval
		default:
			if d.excludedUntil = 0; d.heard {
				out.Add(effect.Ring{In: ring.Heard{Node: n.ID}})
			}
		}
	}
	return out
}
