package model

import (
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/fenceloop"
	"mainstay/sched/report"
	"mainstay/sched/value"
	"mainstay/status"
)

// Node is one node. Its fields stand by the phase that finds them out, as with resources.
type Node struct {
	Idx       int
	ID, Name  string
	Kind      status.NodeKind
	Elem      *cib.Elem
	Attrs     map[string]string // permanent ones, then transient ones, too
	Base      int               // score that every resource starts with
	RemoteRsc *Resource         // the connection of a remote or guest node
	Bundled   bool              // guest: inside of a bundle's container
	BundleAt  int               // resources unpacked before it was known to be

	NodeState
	NodeLoad
}

// NodeState is what the status says of a node (package state).
type NodeState struct {
	State                    *cib.Elem
	Online, Unclean, Pending bool
	Standby, StandbyOnFail   bool
	Maintenance, Shutdown    bool
	ExpectedUp, Unseen       bool
	Unpacked                 bool         // its history was read
	Peril                    report.Peril // why it is to be fenced
	NoProbes                 bool         // resource-discovery-enabled=false
	ResetNeeded              bool         // remote: the connection failed and must be made anew
	HistoryLost              bool         // see cib.HistoryLost
	FencingPending           bool         // a fence device may be about to take it down
	RemoteFenced             bool
	ToldMaintenance          bool // remote: its host was told that it is in maintenance
	FeatureSet               string
	Running                  []*Resource
	Priority                 int                 // sum of the priorities of what runs here
	Fails                    map[string][]string // names of attributes about failures, by resource; nil: not looked up yet
	HasFailures              bool
	Unknown                  string // what a probe here is for, once somebody asked

	FenceLoops []fenceloop.Record
	StaysOff   bool // its fencing is not a reboot

	Unverified map[string]LastKnown // by Resource.Name
}

// LastKnown is a resource that may be active on a node, and has not been probed there since a cleanup.
type LastKnown struct {
	Resource *Resource
	Promoted bool
}

// NodeLoad is what a node is given to run (package place).
type NodeLoad struct {
	Util     map[string]int // capacity left
	Assigned []*Resource
	Load     int // how many they are, with those that sleep
}

// IsRemote tells whether a node is a remote or a guest node: no member.
func (n *Node) IsRemote() bool { return n.Kind != status.Member }

// IsGuest tells whether a node is itself a resource: a virtual machine or a container.
func (n *Node) IsGuest() bool { return n.Kind == status.Guest }

// Available tells whether the node can run resources at all.
func (n *Node) Available() bool {
	return n != nil && n.Online && !n.Shutdown && !n.Unclean && !n.Standby && !n.Maintenance
}

// AsksToLeave tells whether a remote or guest node itself asks for its shutdown.
// Besides, it counts as shut down while its connection is to be down.
func (n *Node) AsksToLeave() bool {
	v := n.Attrs["shutdown"]
	return v != "" && v != "0"
}

// FailuresOf lists the attributes in which a node remembers failures of a
// resource, among them those of other instances.
func (n *Node) FailuresOf(name string) []string {
	if n.Fails == nil {
		n.Fails = map[string][]string{}
		for _, k := range value.Names(n.Attrs, "fail-count-", "last-failure-") {
			id, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(k, "fail-count-"), "last-failure-"), "#")
			n.Fails[value.Base(id)] = append(n.Fails[value.Base(id)], k)
		}
	}
	if len(n.Fails) == 0 {
		return nil
	}
	return n.Fails[value.Base(name)]
}

// AttrOf tells whether what follows the resource name in a failure attribute
// still belongs to that resource: an operation, or the number of an instance.
func AttrOf(rest string, unique bool) bool {
	if rest == "" || rest[0] == '#' {
		return true
	}
	if unique || rest[0] != ':' {
		return false
	}
	i := 1
	for i < len(rest) && rest[i] >= '0' && rest[i] <= '9' {
		i++
	}
	return i > 1 && (i == len(rest) || rest[i] == '#')
}

// NodeName is the name of a node, "" of none.
func NodeName(n *Node) string {
	if n == nil {
		return ""
	}
	return n.Name
}
