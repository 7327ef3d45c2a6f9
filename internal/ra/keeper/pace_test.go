package keeper

import (
	"testing"
	"time"
)

func TestPace(t *testing.T) {
	const ms = time.Millisecond
	var p pace
	for i, look := range []struct{ took, rest time.Duration }{{2 * ms, 0}, {2 * ms, 4 * ms}, {950 * ms, 4 * ms}, {300 * ms, 600 * ms}, {700 * ms, 600 * ms}, {700 * ms, time.Second}} {
		if got := p.rest(look.took); got != look.rest {
			t.Errorf("after look %d, of %v: %v", i, look.took, got)
		}
	}
}
