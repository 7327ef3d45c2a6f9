package model

import (
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched/value"
)

// Resource is a resource: a primitive instance or a collection. Its fields stand by the
// phase that finds them out; internal/check/lint knows which others may change them.
type Resource struct {
	Idx    int
	ID     string // with instance number
	Name   string // as in the history: without it for anonymous clones
	Kind   Kind
	Parent *Resource
	Kids   []*Resource

	Configured
	Found
	Preferred
	Placed
	Doing

	Source *cib.Elem // at the top: its element in the document
	Turn   int       // at the top: 1 + its turn, if turns are noted
}

// Configured is what the configuration says of a resource (package unpack).
type Configured struct {
	Elem                   *cib.Elem // with its template's parts merged in
	Ops                    *cib.Elem
	Meta                   map[string]string
	Class, Provider, Agent string
	Params                 []ParamSet // instance attributes, by node if they differ
	NodeParams             bool
	Plain                  bool // parameters and operations follow from the element alone

	Notify, Unique, Promotable                          bool
	Critical, Migratable                                bool
	NeedsQuorum, NeedsFencing                           bool
	NeedsUnfencing, FenceDevice                         bool
	StopOnMultiple, MultipleUnexpected, BlockOnMultiple bool

	Target      Role // target-role
	Stickiness  int
	Threshold   int            // migration-threshold
	FailTimeout int64          // ms
	Util        map[string]int // what it takes of a node's capacity

	Group  GroupData
	Clone  CloneData
	Bundle *BundleData

	Container        *Resource   // it runs inside of this one
	Fillers          []*Resource // guest nodes: the connection runs inside of this container
	RemoteNode       *Node       // the node behind a remote connection
	RemoteSecs       int64       // remote-reconnect interval, ms
	BundleAddr       bool        // a bundle's connection that goes by its host's name
	ReplicaContainer bool
	Nesting          bool // may run on remote nodes although it makes one
}

// GroupData is what only groups have.
type GroupData struct{ Ordered, Colocated bool }

// CloneData is what only clones have.
type CloneData struct {
	Child                                      *cib.Elem
	Max, NodeMax, PromotedMax, PromotedNodeMax int
	Interleave, Ordered                        bool
}

// Found is what the status says of a resource (package state).
type Found struct {
	SeenAs                 string // the name in the history, if it was met there under another than ID
	Role                   Role
	RunningOn              []*Node
	KnownOn                NodeSet
	Removed                bool // it is not configured, or an instance too many
	Managed, Block         bool
	Maintenance            bool
	Failed, FailureIgnored bool
	StopIfFailed           bool
	Presumed               bool // it counts as active only because a probe failed
	RoleInDoubt            bool // a probe, demotion or stop has failed, so it may be promoted whatever Role says

	StartPending           bool
	PendingTask            string
	PendingNode            *Node
	PartialFrom, PartialTo *Node
	Dangling               []*Node // active there by an unfinished migration

	LockNode *Node // it waits for this one, which was shut down cleanly
	LockTime int64
	Restart  []RestartKey
}

// Preferred is what draws a resource to which nodes (package preference).
type Preferred struct {
	Allowed   Table
	Locs      []*Location
	Exclusive bool // resource-discovery=exclusive somewhere
	Tickets   []*TicketBond

	Colocs                     []*Colocation // of this with others
	ColocsWith                 []*Colocation // of others with this
	ThisWithAll, WithThisAll   []*Colocation // with those of the collections around it
	ThisWithDone, WithThisDone bool
}

// Placed is where a resource will be, and in which role (package place). Earlier phases may
// have limited the role.
type Placed struct {
	AssignedTo  *Node
	NextRole    Role
	PlacedScore int // the score with which it was assigned
	Unassigned  bool
	Priority    int // of a promotable instance: its wish to be promoted
	Prio0       int // the configured priority

	Assigning, Merging              bool
	SortIndex                       int
	Sorted                          []*Resource // clones: the instances in the order in which they were placed
	PromotionAdded, PromotionSorted bool
	Choosing                        bool           // clones: the roles are being chosen, or have been
	Planned, Present                *InstanceTable // clones: where the instances will be, and are
}

// Doing is what will be done with a resource (package act).
type Doing struct {
	Acts           ActionTable
	Copied         *Action // its newest probe, if those on further members are copies of it
	Restarting     bool    // what is being scheduled leads down and up again
	StopUnexpected bool    // it is active where it should not be, and stops only there
	Reload         bool
	Shown          *graph.Rsc // how its actions in the graph name it
}

// IsCollection tells whether there are others inside of a resource.
func (r *Resource) IsCollection() bool { return r.Kind != Primitive }

// Uber returns the outermost collection around r; with inBundle false, bundles do not count.
func (r *Resource) Uber(inBundle bool) *Resource {
	for r.Parent != nil && (inBundle || r.Parent.Kind != Bundle) {
		r = r.Parent
	}
	return r
}

// CloneAround returns the clone (or bundle) of which r is, or is in, an instance.
func (r *Resource) CloneAround() *Resource {
	for p := r.Parent; p != nil; p = p.Parent {
		if p.Kind >= Clone {
			return p
		}
	}
	return nil
}

// Anonymous tells whether r is or is in an instance of a clone that is not globally unique.
func (r *Resource) Anonymous() bool {
	p := r.Uber(false)
	return p.Kind == Clone && !p.Unique
}

// AnonymousClone returns the clone of an anonymous instance, else r itself.
func (r *Resource) AnonymousClone() *Resource {
	if r.Anonymous() {
		return r.Uber(false)
	}
	return r
}

// Each calls f for r and everything below it, outer first.
func (r *Resource) Each(f func(*Resource)) {
	f(r)
	for _, k := range r.Kids {
		k.Each(f)
	}
}

// Prims appends every primitive at or below r.
func (r *Resource) Prims(dst []*Resource) []*Resource {
	if r.Kind == Primitive {
		return append(dst, r)
	}
	for _, k := range r.Kids {
		dst = k.Prims(dst)
	}
	return dst
}

// RestartKey names a record whose failure expired.
type RestartKey struct {
	Node *Node
	ID   string
}

// ParamSet is a resource's instance attributes on one node, or on all (node nil).
type ParamSet struct {
	Node  *Node
	Value map[string]string
}

// Candidate is what a resource makes of one node.
type Candidate struct {
	Score    int
	Count    int32 // clones: instances (then promoted instances) placed here
	Discover Discovery
	OK       bool // known to the resource: a row of its score table
}

// Discovery says where a resource may be looked for.
type Discovery int8

// Where a resource may be looked for.
const (
	DiscoverAlways Discovery = iota
	DiscoverNever
	DiscoverExclusive
)

// InstanceTable is which instance of a clone is first on each node, by Node.Idx.
type InstanceTable struct {
	Turn int // how often anything was placed when it was made
	On   []*Resource
}

// IsRemoteAgent tells whether a primitive is the connection to a remote node.
func IsRemoteAgent(e *cib.Elem) bool {
	return e.Get("class") == "ocf" && e.Get("provider") == "pacemaker" && e.Get("type") == "remote"
}

// IsWithin tells whether r is up, or inside of it.
func (r *Resource) IsWithin(up *Resource) bool {
	for x := r; x != nil; x = x.Parent {
		if x == up {
			return true
		}
	}
	return false
}

// Member finds the primitive of an instance by its configured id.
func (r *Resource) Member(id string) *Resource {
	if r.Kind == Primitive {
		if r.Elem.ID() == id {
			return r
		}
		return nil
	}
	for _, k := range r.Kids {
		if m := k.Member(id); m != nil {
			return m
		}
	}
	return nil
}

// Number is the number of an instance.
func (r *Resource) Number() int {
	i := len(r.ID) - 1
	for i >= 0 && r.ID[i] != ':' {
		i--
	}
	return value.Int(r.ID[i+1:], 0)
}
