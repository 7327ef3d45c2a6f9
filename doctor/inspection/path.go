package inspection

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// comparePaths lists the ways in which a node is connected worse than the one that has a virtual IP.
func comparePaths(own, reference Result) (out []string) {
	for _, want := range reference.Traits {
		if want.Kind != Neighbor && want.Kind != MTU && want.Kind != Routes {
			continue
		}
		switch have, known := own.find(want); {
		case !known:
		case have.Kind == Neighbor && have.Value == Inaccessible:
			out = append(out, "that node's address "+have.Name+" does not answer ARP on the service network")
		case have.Kind == MTU && parseNumber(have.Value) < parseNumber(want.Value):
			out = append(out, fmt.Sprintf("the MTU is %s instead of %s", have.Value, want.Value))
		case have.Kind == Routes:
			out = append(out, compareRoutes(strings.Fields(have.Value), strings.Fields(want.Value))...)
		}
	}
	return out
}

func parseNumber(text string) int {
	n, _ := strconv.Atoi(text) // an inspector has written it
	return n
}

func compareRoutes(have, want []string) (out []string) {
	for _, text := range want {
		destination, err := netip.ParsePrefix(text)
		covers := func(route string) bool {
			p, err := netip.ParsePrefix(route)
			return err == nil && p.Bits() <= destination.Bits() && p.Contains(destination.Addr())
		}
		if err == nil && !slices.ContainsFunc(have, covers) {
			out = append(out, "there is no route to "+text+" through the service network")
		}
	}
	for _, text := range have {
		if destination, isDiscarded := strings.CutPrefix(text, "!"); isDiscarded && !slices.Contains(want, text) {
			out = append(out, "a route discards the traffic to "+destination)
		}
	}
	return out
}
