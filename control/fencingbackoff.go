package control

import (
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/fence"
	"mainstay/graph"
)

// The last member of a pair keeps its quorum when its daemon restarts. If each daemon crashes before
// it has the result of a fencing, the next one resets the peer again while that boots. Only the peer
// can end this loop, so it gets more and more time to join.

const (
	firstFencingBackoff = time.Minute
	maxBackoffDoublings = 4
)

// UnfinishedFencings counts the requests without a result that the daemons of this boot have made in
// a row while they were alone. It must be stored before a Fence is carried out.
func (c *Control) UnfinishedFencings() int { return c.cfg.UnfinishedFencings }

func (c *Control) countFencing(a *graph.Action) {
	if c.cfg.Nodes == 2 && len(c.view.Members) == 1 && c.isPeer(a.Node) {
		c.cfg.UnfinishedFencings++
	}
}

func (c *Control) isPeer(name string) bool {
	for n := range c.root.Path("configuration", "nodes").Named("node") {
		if n.Get("uname") == name {
			return name != c.cfg.Name && cib.IsMember(n)
		}
	}
	return false
}

func (c *Control) needsBackoff() bool { return c.cfg.UnfinishedFencings > 1 }

// needsPlanNow reports whether this node has to stop its resources, or to connect to a remote node
// before the watchdog resets that.
func (c *Control) needsPlanNow(root *cib.Elem) bool {
	shutdown, _ := cib.Transient(cib.NodeState(root, c.cfg.Name), "", "shutdown")
	if root.Get("have-quorum") != "1" || atoi(shutdown) != 0 {
		return true
	}
	setup := fence.FromCIB(root)
	return slices.ContainsFunc(root.Path("configuration", "nodes").Kids(), func(n *cib.Elem) bool {
		return setup.Watchdog != 0 && !cib.IsMember(n) && setup.NeedsWatchdog(n.Get("uname"))
	})
}

// beginBackoff extends the startup wait.
func (c *Control) beginBackoff(in Synced) {
	if len(in.View.Members) > 1 {
		c.cfg.UnfinishedFencings = 0
	}
	if !in.New || c.startup == 0 || !c.needsBackoff() || c.needsPlanNow(in.CIB) {
		return
	}
	wait := firstFencingBackoff << min(c.cfg.UnfinishedFencings-2, maxBackoffDoublings)
	c.startup += wait
	c.emit(Note{"warning", fmt.Sprintf("the daemon has ended %d times while it was fencing another node; "+
		"waiting %v longer for that node to boot", c.cfg.UnfinishedFencings, wait)})
}

// noteFencingResult ends the series, and the wait if an operator has fenced the peer or confirmed that it is off.
func (c *Control) noteFencingResult(in Fenced) {
	if !c.isPeer(in.Target) {
		return
	}
	if c.needsBackoff() && c.settle != 0 && c.settle == c.startup {
		c.startup = 0
		c.patience()
	}
	c.cfg.UnfinishedFencings = 0
}
