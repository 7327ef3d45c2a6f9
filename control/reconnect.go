package control

import (
	"maps"
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/fence"
	"mainstay/graph"
	"mainstay/replica"
	"mainstay/sched"
	"mainstay/status"
)

// A remote node that relies on its watchdog resets itself when no member is
// connected. The scheduler does not recover an unmanaged connection, so in maintenance mode the loss
// of one member would reset healthy remote nodes. Such a connection is therefore started on another
// member anyway. That needs no fencing, because a remote node obeys only one member at a time.

// withReconnections adds these starts to the plan for an input.
func withReconnections(in sched.Input, res *sched.Result) *sched.Result {
	if res == nil { // cancelled
		return nil
	}
	stranded := findStranded(in.CIB, res)
	if len(stranded) == 0 {
		return res
	}
	in.CIB = isolateConnections(in, stranded)
	extended, plan, lastID := *res, *res.Graph, 0
	for _, a := range slices.Concat(plan.Actions, plan.Never) {
		lastID = max(lastID, a.ID)
	}
	extended.Graph, plan.Actions = &plan, slices.Clip(plan.Actions)
	for _, a := range sched.Schedule(in).Graph.Actions {
		if a.Kind == graph.Resource && a.Task == "start" {
			lastID++
			a.ID, a.Inputs, a.Reason = lastID, nil, "the watchdog would reset the remote node without a connection"
			plan.Actions = append(plan.Actions, a)
		}
	}
	return &extended
}

// findStranded returns the unmanaged connections whose remote nodes are about to reset themselves.
func findStranded(root *cib.Elem, res *sched.Result) (connections []*cib.Elem) {
	states := root.Child("status").Kids()
	for _, ns := range states {
		node := ns.Get("uname")
		isConnected := func(member *cib.Elem) bool {
			if member.Get("in_ccm") != "true" {
				return false
			}
			history := member.Path("lrm", "lrm_resources").ChildID("lrm_resource", node)
			return reached(history) || pending(history.ChildID("lrm_rsc_op", node+"_last_0"))
		}
		if ns.Get("remote_node") != "true" || ns.Get("in_ccm") != "true" || slices.ContainsFunc(states, isConnected) {
			continue
		}
		_, hasLeft := cib.Transient(ns, "", cib.LeftAt)
		if hasLeft || ns.Get(cib.ConnectionLost) != "" || !isUnmanaged(res.Status.Resources, node) {
			continue
		}
		if maker := cib.NodeMaker(root.Path("configuration", "resources"), node); maker.ID() == node { // not a guest
			connections = append(connections, maker)
		}
	}
	if len(connections) == 0 {
		return nil
	}
	setup := fence.FromCIB(root)
	return slices.DeleteFunc(connections, func(c *cib.Elem) bool { return setup.Watchdog == 0 || !setup.NeedsWatchdog(c.ID()) })
}

func isUnmanaged(resources []*status.Resource, id string) bool {
	return slices.ContainsFunc(resources, func(r *status.Resource) bool { return r.ID == id && !r.Managed || isUnmanaged(r.Children, id) })
}

// isolateConnections returns a CIB whose only resources are some connections, managed and stopped.
// Quorum, location constraints and standby still decide where they may start.
func isolateConnections(in sched.Input, connections []*cib.Elem) *cib.Elem {
	config := in.CIB.Child("configuration")
	resources := config.Child("resources").Drop(func(e *cib.Elem) bool { return e.Name() != "template" })
	for _, c := range connections {
		managed := map[string]string{string(option.IsManaged): "true", string(option.Maintenance): "false"}
		resources = resources.Append(c.Append(newValueSet("meta_attributes", c.ID()+"-reconnect", managed)))
	}
	options := maps.Clone(resolve.New(in.CIB, in.Now).Options())
	options[string(option.MaintenanceMode)], options[string(option.FencingEnabled)] = "false", "false"
	config = config.Put(resources).Put(cib.New("crm_config").Append(newValueSet("cluster_property_set", "reconnect", options))).
		Put(cib.New("constraints").Append(listLocations(in.CIB, connections)...))

	members := cib.New("status")
	for ns := range in.CIB.Child("status").Named("node_state") {
		if ns.Get("remote_node") != "true" {
			members = members.Append(ns.Drop(func(e *cib.Elem) bool { return e.Name() == "lrm" }))
		}
	}
	return in.CIB.Put(config).Put(members)
}

// listLocations returns the location constraints, with those of a group applied to the connections
// in it, and with bans from the members that have failed to connect.
func listLocations(root *cib.Elem, connections []*cib.Elem) (locations []*cib.Elem) {
	config := root.Child("configuration")
	for l := range config.Child("constraints").Named("rsc_location") {
		locations = append(locations, l)
		for _, c := range connections {
			if config.Child("resources").ChildID("group", l.Get("rsc")).ChildID("primitive", c.ID()) != nil {
				locations = append(locations, l.With("id", l.ID()+"-"+c.ID()).With("rsc", c.ID()))
			}
		}
	}
	for ns := range root.Child("status").Named("node_state") {
		for _, c := range connections {
			if member := ns.Get("uname"); hasFailedToStart(historyOf(root, member, c.ID())) {
				locations = append(locations, cib.New("rsc_location").With("id", c.ID()+"-failed-on-"+member).
					With("rsc", c.ID()).With("node", member).With("score", "-INFINITY"))
			}
		}
	}
	return locations
}

func hasFailedToStart(history *cib.Elem) bool {
	last := history.ChildID("lrm_rsc_op", history.ID()+"_last_0")
	return last.Get("operation") == "start" && !pending(last) && last.Get("rc-code") != "0"
}

// newValueSet returns a set of name/value pairs that overrides other sets.
func newValueSet(kind, id string, values map[string]string) *cib.Elem {
	set := cib.New(kind).With("id", id).With("score", "INFINITY")
	for _, name := range slices.Sorted(maps.Keys(values)) {
		set = set.Append(cib.New("nvpair").With("id", id+"-"+name).With("name", name).With("value", values[name]))
	}
	return set
}

// findSuperseded leaves outdated records of a connection out of a plan's input, once another member
// has that connection. With a lost member's record, each plan would move the connection again until
// that member is fenced. With a failed start that was never stopped, the remote node would be fenced.
func findSuperseded(root *cib.Elem) (erasures []replica.Erasure) {
	for ns := range root.Child("status").Named("node_state") {
		if ns.Get("remote_node") == "true" {
			continue
		}
		for _, history := range ns.Path("lrm", "lrm_resources").Kids() {
			node := history.ID()
			if history.Get("type") != "remote" || ns.Get("in_ccm") == "true" && !hasFailedToStart(history) {
				continue
			}
			member := holder(root, node, "")
			if member != "" && !isGuest(root, node) && reached(historyOf(root, member, node)) {
				erasures = append(erasures, replica.Erasure{Node: ns.Get("uname"), Rsc: node})
			}
		}
	}
	return erasures
}
