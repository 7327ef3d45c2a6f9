package engine

import (
	"maps"
	"slices"
	"time"

	"mainstay/takeover"
)

// Claim is an address that a node holds on suspicion.
type Claim struct {
	Resource, Node string
	Since          time.Time
}

// claimLifetime is how long a claim is shown after its last advertisement.
const claimLifetime = time.Second

// claims are the advertised claims of all nodes, by resource. They are only displayed.
type claims map[string]advertisedClaim

type advertisedClaim struct {
	Claim
	last time.Duration
}

// record takes an advertisement of any node, and reports whether it is a new claim.
func (cs claims) record(now Time, node string, a takeover.Advertisement) (isNew bool) {
	if a.State != takeover.Claiming && a.State != takeover.Offering {
		return false
	}
	c := cs[a.Rsc]
	if isNew = c.Node != node || now.Mono-c.last > claimLifetime; isNew {
		c.Claim = Claim{a.Rsc, node, now.Wall}
	}
	cs[a.Rsc] = advertisedClaim{c.Claim, now.Mono}
	return isNew
}

func (cs claims) list(now time.Duration) (out []Claim) {
	if len(cs) == 0 {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(cs)) {
		if c := cs[id]; now-c.last <= claimLifetime {
			out = append(out, c.Claim)
		}
	}
	return out
}
