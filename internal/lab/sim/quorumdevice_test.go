package sim

import "testing"

// TestSimStaggeredBoots: with a quorum device, the half that missed changes may boot first after
// a total power failure, and get quorum. The acknowledged changes must stay.
func TestSimStaggeredBoots(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		p := Usual(seed)
		p.QuorumDevice, p.Rolling, p.UpgradeFrom, p.MixedOutage, p.Fencing = true, false, 0, false, ByAnyMethod
		play(t, seed, p)
	})
}
