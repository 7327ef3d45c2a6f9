package inspection

import (
	"fmt"
	"strings"
	"testing"
)

func TestComparePaths(t *testing.T) {
	for _, c := range []struct {
		kind                  TraitKind
		standby, active, want string
	}{
		{Neighbor, "", "", ""},
		{Neighbor, Inaccessible, "", "does not answer ARP"},
		{MTU, "9000", "1500", ""},
		{MTU, "900", "1500", "900 instead of 1500"},
		{Routes, "0.0.0.0/0", "192.0.2.0/24 !198.51.100.0/24", ""},
		{Routes, "192.0.2.0/24", "0.0.0.0/0", "no route to 0.0.0.0/0"},
		{Routes, "!192.0.2.0/24", "!192.0.2.0/24", ""},
		{Routes, "!192.0.2.0/24", "", "discards the traffic to 192.0.2.0/24"},
	} {
		with := func(value string) Result { return Result{Traits: []Trait{{Kind: c.kind, Value: value}}} }
		got := Compare("vip", with(c.standby), with(c.active), "n1")
		if len(got) != min(len(c.want), 1) || !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("%s %q against %q: got %v, want %q", c.kind, c.standby, c.active, got, c.want)
		}
	}
}
