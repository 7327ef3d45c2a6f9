package replica

import (
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
)

// When a two_node cluster splits, both nodes have quorum until one fences the other, and the loser's
// changes are then superseded. A client must not rely on a change before that: pgsql ends synchronous
// replication once it has marked its standby as outdated, and that standby may be about to win.

// RaceLimit is how long responses are held after the split. If no fence device works, the operator
// must be able to repair one.
const RaceLimit = 30 * time.Second

func (r *Replica) beginRace(now time.Duration, in Install) {
	switch {
	case !in.Rival || len(in.View.Members) > 1:
		r.raceEnds = 0
	case in.Parted, r.phase == alone && r.cfg.SameBoot: // the previous daemon may have been in a race
		r.raceEnds = now + RaceLimit
	}
}

// IsRacing reports whether the lost peer may be about to fence this node.
func (r *Replica) IsRacing() bool {
	return r.raceEnds != 0 && r.anyLost() && option.FencingEnabled.Get(cib.OptionsAsWritten(r.root))
}

// awaitsRace exempts the changes that promise no durability, such as the forced revocation of an
// expired ticket.
func (r *Replica) awaitsRace(w wait) bool {
	return w.kept && !w.force && w.storage != NoDisk && r.IsRacing()
}

// Wake returns when Expire is due, or 0.
func (r *Replica) Wake() time.Duration { return r.raceEnds }

// ProlongRace holds the responses for another RaceLimit if they are due. It is for a node that its watchdog
// will reset unless the race ends: the peer then takes over without the changes.
func (r *Replica) ProlongRace(now time.Duration) {
	if r.raceEnds != 0 && now >= r.raceEnds {
		r.raceEnds = now + RaceLimit
	}
}

// Expire releases the responses that have waited for RaceLimit.
func (r *Replica) Expire(now time.Duration) []Effect {
	if r.raceEnds == 0 || now < r.raceEnds {
		return nil
	}
	r.raceEnds = 0
	return r.answer(nil)
}
