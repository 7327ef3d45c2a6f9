package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/replica"
)

// input is the CIB as it is planned with.
func (c *Control) input() *cib.Elem { return c.inputWith(c.queued) }

func (c *Control) inputWith(queued []queuedOrder) *cib.Elem {
	root := withQueued(c.unfenced(), queued)
	u := listCorrections(c.root, root)
	u.Erasures = slices.Concat(c.astray(), c.listUnforgottenConnections(), u.Erasures)
	root, err := replica.Applied(root, u)
	if err != nil {
		panic("control: cannot delete an existing attribute: " + err.Error())
	}
	if !c.unproven && root.Get("have-quorum") == "0" { // for no-quorum-policy=fence: quorum was had, and lost
		root = c.spared(root.With("no-quorum-panic", "1"))
	}
	return BanFormerPrimaries(c.markHeld(root))
}

// Corrections returns what every DC changes in its copy of the status section before it schedules.
func Corrections(root *cib.Elem) replica.Update { return listCorrections(root, root) }

// listCorrections takes the CIB as it is stored, and with what only this DC knows.
func listCorrections(stored, known *cib.Elem) replica.Update {
	attributes := slices.Concat(vanished(stored), maskTerminate(stored), lateJoiners(stored),
		listInterruptedDrains(known))
	return replica.Update{Attributes: attributes,
		Erasures: slices.Concat(recovered(known), findSuperseded(known), reduceLeftBehind(known))}
}

// spared exempts those from the end of a partition who came when its quorum was lost already. The
// coordinator is fenced last, and would go on fencing every node that comes back.
func (c *Control) spared(root *cib.Elem) *cib.Elem {
	status := root.Child("status")
	for _, id := range c.newcomers {
		if ns := status.ChildID("node_state", id.String()); ns != nil {
			status = status.Put(ns.With("no-quorum-panic", "0"))
		}
	}
	return root.Put(status)
}

// noteQuorum: all members of a view that has quorum have had it.
func (c *Control) noteQuorum(root *cib.Elem) {
	if root.Get("have-quorum") == "1" {
		c.unproven, c.newcomers = false, nil
	}
}

// vanished takes back the shutdown of nodes that were asked to leave and vanished instead.
// The scheduler, as Pacemaker's, fences nobody who is shutting down, and would start
// elsewhere what may still run there; a node that left in order is no member any more
// (expected is "down").
func vanished(root *cib.Elem) []replica.Attribute {
	var out []replica.Attribute
	for ns := range root.Child("status").Named("node_state") {
		name := ns.Get("uname")
		if hasVanished(ns) && transient(root, name, "shutdown") != "" {
			out = append(out, replica.Attribute{Node: name, Name: "shutdown", Delete: true})
		}
	}
	return out
}

// maskTerminate overrides the terminate attribute of nodes that have vanished. The scheduler, as
// Pacemaker's does, assumes that such a node has been fenced, although it may only be partitioned.
func maskTerminate(root *cib.Elem) []replica.Attribute {
	var out []replica.Attribute
	for ns := range root.Child("status").Named("node_state") {
		if !hasVanished(ns) {
			continue
		}
		mask := func(set string) {
			out = append(out, replica.Attribute{Node: ns.Get("uname"), Set: set, Name: "terminate", Value: "false"})
		}
		// A needless override is harmless, so rules and references are not resolved.
		if mentionsTerminate(root.Path("configuration", "nodes")) {
			mask("")
		}
		for set := range ns.Child("transient_attributes").Named("instance_attributes") {
			if mentionsTerminate(set) {
				mask(set.ID())
			}
		}
	}
	return out
}

func mentionsTerminate(top *cib.Elem) bool {
	isOther := func(e *cib.Elem) bool { return e.Name() != "nvpair" || e.Get("name") != "terminate" }
	return !top.Walk(isOther)
}

// hasVanished reports whether a <node_state> is that of a member that left without shutting down.
func hasVanished(ns *cib.Elem) bool {
	return ns.Get("in_ccm") == "false" && ns.Get("expected") == "member"
}
