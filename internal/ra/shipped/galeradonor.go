package shipped

import (
	"context"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/galera"
)

// spareWriter returns the option that keeps a generated cloud's writer from becoming the donor, whose
// sessions the load balancers end. From a list, Galera would choose the donor of an incremental
// transfer by its cache. The final comma allows any other donor if this one is down.
func (d *database) spareWriter(ctx context.Context, me string) []string {
	table, err := d.askBalancer(ctx, "show table "+blueprint.DatabaseProxy)
	if err != nil { // no load balancer of a generated cloud runs here
		return nil
	}
	states, _ := d.Cluster.Said(ctx, d.attribute()) // without them, the configured donors apply
	if donor := chooseDonor(table, me, strings.Fields(d.param("members")), states); donor != "" {
		return []string{"--wsrep-sst-donor=" + donor + ","}
	}
	return nil
}

// chooseDonor returns the last serving member besides the writer that HAProxy's table names. It
// returns "" if there is none, or if the writer is unknown.
func chooseDonor(table, me string, members []string, states map[string]string) (donor string) {
	writerKnown := false
	for _, m := range members {
		switch {
		case m == me || states[m] != galera.Serving:
		case slices.Contains(strings.Fields(table), "server_key="+m):
			writerKnown = true
		default:
			donor = m
		}
	}
	if !writerKnown {
		return ""
	}
	return donor
}
