// Package cluster describes what a node knows about its cluster at one instant.
//
// The engine takes a [Facts] for each call of one of its state machines. The machines therefore keep
// no copy of the membership, the votes or the CIB, and a test can put one in any situation by
// setting fields.
package cluster

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/conf"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
	"mainstay/quorum"
)

// Facts is a read-only snapshot. A machine must not keep it beyond the call.
type Facts struct {
	Now  time.Duration // monotonic
	Wall time.Time

	Self member.NodeID
	Name string
	Conf *conf.Config

	View        member.View
	Operational bool // the provider is not forming another membership
	Votes       quorum.State
	Caps        protocol.Capabilities
	// Tolerance is how long the cluster waits for a silent member. It is 0 if there is no suspicion
	// phase, or if Corosync does the waiting.
	Tolerance time.Duration

	CIB    *cib.Elem
	Synced bool // the members of View have agreed on CIB
	DC     member.NodeID
}

// Unix is the wall clock in seconds, as messages and the CIB carry it.
func (f Facts) Unix() int64 { return f.Wall.Unix() }

// IsDC reports whether this node is the DC.
func (f Facts) IsDC() bool { return f.DC == f.Self }

// NameOf returns the name of a cluster node, also of one that is not configured here.
func NameOf(c *conf.Config, id member.NodeID) string {
	if n, ok := c.Node(id); ok {
		return n.Name
	}
	return "node " + id.String()
}

// NameOf returns the name of a cluster node.
func (f Facts) NameOf(id member.NodeID) string { return NameOf(f.Conf, id) }

// Names lists nodes for a message to the operator.
func (f Facts) Names(ids []member.NodeID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = f.NameOf(id)
	}
	return strings.Join(names, " ")
}

// IsMember reports whether a node is in the membership.
func (f Facts) IsMember(name string) bool {
	return slices.ContainsFunc(f.View.Members, func(id member.NodeID) bool { return f.NameOf(id) == name })
}

// IsLost reports whether a node is outside the membership, and has neither shut down nor been fenced.
func (f Facts) IsLost(id member.NodeID) bool { return !f.View.Has(id) && f.expected(id) == "member" }

// AnyLost reports whether any cluster node is lost.
func (f Facts) AnyLost() bool {
	return slices.ContainsFunc(f.Conf.Nodes, func(n conf.Node) bool { return f.IsLost(n.ID) })
}

// OtherPartitionMayAct reports whether nodes outside the membership may be managing resources.
// Nodes that are down cannot: if they return in another partition, they fence these members first,
// unless startup fencing is disabled.
func (f Facts) OtherPartitionMayAct() bool {
	if f.Votes.Quorate && !f.Conf.Quorum.TwoNode && option.NoQuorumPolicy.Get(cib.Options(f.CIB, f.Wall)) != "ignore" {
		return false
	}
	return slices.ContainsFunc(f.Conf.Nodes, func(n conf.Node) bool { return !f.View.Has(n.ID) && !f.IsDown(n.ID) })
}

// IsDown reports whether a node has shut down cleanly or was fenced.
func (f Facts) IsDown(id member.NodeID) bool { return f.expected(id) == "down" }

func (f Facts) expected(id member.NodeID) string {
	return f.CIB.Child("status").ChildID("node_state", id.String()).Get("expected")
}

// CIBHasQuorum is have-quorum, by which the scheduler acts. It follows Votes with a delay.
func (f Facts) CIBHasQuorum() bool { return f.CIB.Get("have-quorum") == "1" }

// FencesWithoutQuorum reports whether a partition that loses quorum fences its own nodes.
func (f Facts) FencesWithoutQuorum() bool {
	return option.NoQuorumPolicy.Get(cib.Options(f.CIB, f.Wall)) == "fence"
}

// HasConfigurationOf reports whether the configuration is still that of an earlier CIB.
func (f Facts) HasConfigurationOf(earlier *cib.Elem) bool {
	return earlier.Child("configuration") == f.CIB.Child("configuration")
}

// RemoteState returns the node_state of a remote or guest node, or nil.
func (f Facts) RemoteState(node string) *cib.Elem {
	state := f.CIB.Child("status").ChildID("node_state", node)
	if state.Get("remote_node") != "true" {
		return nil
	}
	return state
}

// CheckNode returns an error unless the cluster has a node of any kind with a name.
func (f Facts) CheckNode(name string) error {
	if f.RemoteState(name) != nil { // a guest is not listed in the configuration
		return nil
	}
	for n := range f.CIB.Path("configuration", "nodes").Named("node") {
		if n.Get("uname") == name {
			return nil
		}
	}
	return ops.Problemf(ops.NotFound, "node %q not found in this cluster", name)
}

// Attribute looks up a transient attribute of a node.
func (f Facts) Attribute(node, name string) (string, bool) {
	return cib.Transient(cib.NodeState(f.CIB, node), "", name)
}

// FormationTime is how long the provider may take to exclude a silent node, apart from the stall
// tolerance: the token timeout plus the consensus timeout.
func (f Facts) FormationTime() time.Duration { return f.Conf.Totem.Token + f.Consensus() }

// Consensus is how long the provider may try to agree on a membership after the token was lost.
func (f Facts) Consensus() time.Duration {
	if t := f.Conf.Totem; t.Consensus > 0 {
		return t.Consensus
	}
	return f.Conf.Totem.Token * 6 / 5 // the default of ring.Config.Consensus
}
