package control

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/pure/evidence"
	"mainstay/replica"
)

// noteStartup sets the end of a new cluster's wait for its nodes. The wait outlasts a view that
// already had quorum: otherwise the next node to join would get the remaining ones fenced.
func (c *Control) noteStartup(in Synced) {
	switch {
	case len(in.View.Members) >= c.cfg.Nodes, in.New && c.resumesAlone(in.CIB):
		c.startup = 0
	case in.New:
		c.startup = c.now.Mono + option.DCDeadtime.Get(cib.Options(in.CIB, c.now.Wall))
	case c.now.Mono >= c.startup || c.root.Get("have-quorum") != "1": // it may have joined a running cluster
		c.startup = 0
	}
	c.beginBackoff(in)
}

// resumesAlone reports whether a restarted daemon has resources to monitor, and knows that all absent
// nodes are down. A node without resources still waits, so that it finds a peer that has started since.
// So does one without quorum, which would stop its resources before its quorum device has voted.
func (c *Control) resumesAlone(root *cib.Elem) bool {
	if root.Get("have-quorum") != "1" || evidence.Active(cib.NodeState(root, c.cfg.Name)) == nil {
		return false
	}
	nodes := root.Path("configuration", "nodes").Drop(func(n *cib.Elem) bool { return !cib.IsMember(n) }).Kids()
	return len(nodes) >= c.cfg.Nodes && !slices.ContainsFunc(nodes, func(n *cib.Elem) bool {
		state := root.Child("status").ChildID("node_state", n.ID())
		return evidence.IsAbsent(root, state) && !evidence.IsDown(state)
	})
}

// reviewStartup ends the wait if that vote has come, or if a backoff cannot go on.
func (c *Control) reviewStartup() {
	mustStop := c.needsBackoff() && c.needsPlanNow(c.root)
	if c.settle != 0 && c.settle == c.startup && (mustStop || c.resumesAlone(c.root)) {
		c.startup = 0
		c.patience()
	}
}

// minProlongation lets a node that was just admitted join the membership, whatever dc-deadtime is.
const minProlongation = 2 * time.Second

// prolongStartup restarts the wait for the other nodes. They are alive if they refuse this one,
// which would fence them under no-quorum-policy=ignore.
func (c *Control) prolongStartup() {
	if c.waitsWithoutResources() {
		c.startup = c.now.Mono + max(option.DCDeadtime.Get(cib.Options(c.root, c.now.Wall)), minProlongation)
		c.settle = c.startup
	}
}

// waitsWithoutResources reports whether the startup wait may go on. A node with active resources
// may have to stop them.
func (c *Control) waitsWithoutResources() bool {
	return c.settle != 0 && c.settle == c.startup &&
		!slices.ContainsFunc(cib.NodeState(c.root, c.cfg.Name).Path("lrm", "lrm_resources").Kids(), replica.Holds)
}

// AwaitsAdmission reports whether this node runs nothing, and makes no plan until the others admit it.
func (c *Control) AwaitsAdmission() bool { return c.excluded && c.waitsWithoutResources() }

// patience ends the wait for a new cluster's nodes, or for those that are still heard.
func (c *Control) patience() {
	c.settle, c.patient = 0, false
	c.become(Idle)
}
