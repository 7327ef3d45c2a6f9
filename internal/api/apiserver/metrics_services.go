package apiserver

import (
	"maps"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/status"
)

// serviceMetrics tells of each service that should run whether it does. A service is what
// users notice: a primitive, or a clone or a bundle as a whole. There is no sample of what
// somebody stopped or took into his own hands, nor of what waits for a ticket.
func serviceMetrics(root *cib.Elem, c *status.Cluster) string {
	w := services{here: map[string]bool{}, closed: withoutTicket(root, c.Tickets), running: map[string]bool{}}
	for _, n := range c.Nodes {
		w.here[n.Name] = n.Online && !n.Unclean
	}
	if !c.StopAll && !c.Maintenance {
		w.walk(c.Resources)
	}
	var b samples
	b.family("service_running", "gauge", "Whether a resource that should be running is running on an online node.")
	for _, id := range slices.Sorted(maps.Keys(w.running)) {
		up := w.running[id]
		b.sample("service_running", truth(up), "service", id)
	}
	return b.String()
}

type services struct {
	here    map[string]bool // nodes on which something counts as running
	closed  map[string]bool // resources that lack a ticket
	running map[string]bool
}

func (w *services) walk(list []*status.Resource) {
	for _, r := range list {
		switch {
		case w.closed[r.BaseID] || w.closed[r.ID]:
		case r.Kind == status.Group:
			w.walk(r.Children)
		case r.Disabled || r.Orphan || left(r) || strings.HasPrefix(r.Agent, "stonith:"):
		case r.Kind != status.Primitive && !slices.ContainsFunc(r.Children, wanted):
		default:
			w.running[r.BaseID] = w.runs(r, r.Promotable)
		}
	}
}

// wanted tells whether the cluster is to run an instance of something.
func wanted(r *status.Resource) bool {
	if len(r.Children) > 0 {
		return slices.ContainsFunc(r.Children, wanted)
	}
	return !r.Disabled && !left(r)
}

// left tells whether the cluster was told to leave something alone. A service that it does not dare
// to touch after a failure still should run.
func left(r *status.Resource) bool { return r.Maintenance || !r.Managed && !r.Blocked }

// runs tells whether something is active, promoted if that is what it is for.
func (w *services) runs(r *status.Resource, promoted bool) bool {
	for _, p := range r.Places {
		if w.here[p.Node] && (!promoted || p.Role == status.Promoted) && len(r.Children) == 0 {
			return true
		}
	}
	return slices.ContainsFunc(r.Children, func(k *status.Resource) bool { return w.runs(k, promoted) })
}

// withoutTicket lists the resources whose ticket another site has.
func withoutTicket(root *cib.Elem, tickets []status.Ticket) map[string]bool {
	out := map[string]bool{}
	for _, d := range resolve.AsWritten(root).TicketDependencies() {
		if slices.ContainsFunc(tickets, func(t status.Ticket) bool { return t.ID == d.Ticket && t.Granted && !t.Standby }) {
			continue
		}
		out[d.Resource] = true
	}
	return out
}
