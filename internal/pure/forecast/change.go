package forecast

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"mainstay/cib"
)

// Change is an event or a request whose outcome can be predicted.
type Change interface {
	apply(root *cib.Elem) (*cib.Elem, error)
}

// Edits change the CIB as a request would.
type Edits []cib.Edit

func (e Edits) apply(root *cib.Elem) (*cib.Elem, error) { return cib.Apply(root, e) }

// Assumption is a Change that cannot fail. Calling it returns the changed CIB.
type Assumption func(root *cib.Elem) *cib.Elem

func (a Assumption) apply(root *cib.Elem) (*cib.Elem, error) { return a(root), nil }

// Apply returns the CIB with the changes, before the cluster reacts to them.
func Apply(root *cib.Elem, changes ...Change) (*cib.Elem, error) {
	for _, c := range changes {
		var err error
		if root, err = c.apply(root); err != nil {
			return nil, err
		}
	}
	return root, nil
}

// Standby puts a node in standby.
func Standby(node string) Assumption { return overrideStandby(node, "on") }

// Online ends the standby of a node.
func Online(node string) Assumption { return overrideStandby(node, "off") }

// overrideStandby uses a transient attribute, which takes precedence over a permanent one.
func overrideStandby(node, value string) Assumption {
	return ChangeState(node, func(state *cib.Elem) *cib.Elem {
		id := "assumed-" + state.ID()
		set := cib.New("instance_attributes").With("id", id).With("score", "INFINITY").
			Append(cib.New("nvpair").With("id", id+"-standby").With("name", "standby").With("value", value))
		attributes := cmp.Or(state.Child("transient_attributes"), cib.New("transient_attributes").With("id", state.ID()))
		return state.Put(attributes.Put(set))
	})
}

// NodeLoss makes a node leave the membership unexpectedly. The CIB has no votes, so the caller
// adds QuorumLoss if that follows.
func NodeLoss(node string) Assumption {
	return ChangeState(node, func(state *cib.Elem) *cib.Elem { return markAbsent(state).With("expected", "member") })
}

// NodeOff confirms that a node is off.
func NodeOff(node string) Assumption {
	return ChangeState(node, func(state *cib.Elem) *cib.Elem {
		return clearState(markAbsent(state).With("expected", "down"))
	})
}

// NodeReturn makes a node join with nothing running on it.
func NodeReturn(node string) Assumption {
	return ChangeState(node, func(state *cib.Elem) *cib.Elem {
		return clearState(state).With("in_ccm", "true").With("crmd", "online").
			With("join", "member").With("expected", "member")
	})
}

// QuorumLoss takes quorum from the partition.
func QuorumLoss() Assumption {
	return func(root *cib.Elem) *cib.Elem { return root.With("have-quorum", "0") }
}

// Ban keeps resources off a node.
func Ban(node string, resources ...string) Assumption {
	return func(root *cib.Elem) *cib.Elem {
		config := findOrCreate(root, "configuration")
		section := findOrCreate(config, "constraints")
		constraints := slices.Clone(section.Kids())
		for _, id := range resources {
			ban := cib.New("rsc_location").With("id", fmt.Sprintf("assumed-ban-%d", len(constraints)))
			constraints = append(constraints, ban.With("rsc", id).With("node", node).With("score", "-INFINITY"))
		}
		return root.Put(config.Put(section.WithKids(constraints)))
	}
}

// Ticket grants or revokes a ticket.
func Ticket(id string, granted bool) Assumption {
	return func(root *cib.Elem) *cib.Elem {
		section := findOrCreate(root, "status")
		tickets := findOrCreate(section, "tickets")
		state := cmp.Or(tickets.ChildID("ticket_state", id), cib.New("ticket_state").With("id", id))
		return root.Put(section.Put(tickets.Put(state.With("granted", strconv.FormatBool(granted)))))
	}
}

func findOrCreate(parent *cib.Elem, name string) *cib.Elem {
	return cmp.Or(parent.Child(name), cib.New(name))
}

func markAbsent(state *cib.Elem) *cib.Elem {
	return state.With("in_ccm", "false").With("crmd", "offline").With("join", "down")
}

func clearState(state *cib.Elem) *cib.Elem {
	return state.Drop(func(k *cib.Elem) bool { return k.Name() == "lrm" || k.Name() == "transient_attributes" })
}

// ChangeState changes the <node_state> of a node. A name that the CIB lacks changes nothing.
func ChangeState(node string, change func(state *cib.Elem) *cib.Elem) Assumption {
	return func(root *cib.Elem) *cib.Elem {
		section := findOrCreate(root, "status")
		states := slices.Clone(section.Kids())
		for i, e := range states {
			if e.Name() == "node_state" && e.Get("uname") == node {
				states[i] = change(e)
				return root.Put(section.WithKids(states))
			}
		}
		for n := range root.Path("configuration", "nodes").Named("node") { // it was never seen
			if n.Get("uname") == node {
				states = append(states, change(cib.New("node_state").With("id", n.ID()).With("uname", node)))
			}
		}
		return root.Put(section.WithKids(states))
	}
}
