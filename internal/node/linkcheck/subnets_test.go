package linkcheck

import (
	"net/netip"
	"testing"

	"mainstay/member"
)

func TestCrossedAddresses(t *testing.T) {
	subnets := []netip.Prefix{netip.MustParsePrefix("10.0.0.1/24"), netip.MustParsePrefix("10.1.0.1/24")}
	one, two := []string{"10.0.0.1:5405", "10.1.0.1:5406"}, []string{"10.0.0.2:5405", "10.1.0.2:5406"}
	swapped := []string{"10.1.0.2:5405", "10.0.0.2:5406"}
	for name, x := range map[string]struct {
		next Table
		want int
	}{
		"swapped":              {Table{1: one, 2: swapped}, 2},
		"both in one subnet":   {Table{1: one, 2: {two[0], "10.0.0.22:5406"}}, 1},
		"renumbered":           {Table{1: one, 2: {"10.0.0.22:5405", "10.1.0.22:5406"}}, 0},
		"routed":               {Table{1: one, 2: {"10.8.0.2:5405", "10.9.0.2:5406"}}, 0},
		"swapped on all nodes": {Table{1: {"10.1.0.1:5405", "10.0.0.1:5406"}, 2: swapped}, 0},
		"link removed":         {Table{1: {one[0], ""}, 2: {two[0]}}, 0},
	} {
		if got := CrossedAddresses(Table{1: one, 2: two}, x.next, subnets, member.NodeID.String); len(got) != x.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
