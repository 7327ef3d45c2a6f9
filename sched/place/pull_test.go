package place

import (
	"math"
	"testing"
)

// The product is just short of half a point. A fused multiply-add, as on arm64, rounds it toward zero.
func TestWeightedRoundsAlikeOnAllArchitectures(t *testing.T) {
	if got := weighted(-25, math.Nextafter(0.02, 0)); got != -1 {
		t.Errorf("the weighted score is %d, want -1", got)
	}
}
