package engine

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/lrm"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/takeover"
)

const (
	// claimNote ends the name of the Note of a claimed address. No resource id has this form.
	claimNote = "#claim"
	// rejoinTime is how long a restarted daemon keeps a claimed address without quorum.
	rejoinTime = 10 * time.Second
)

// takeovers connects the machine that moves stateless addresses.
type takeovers struct {
	machine *takeover.Machine
	planner *takeover.Planner // nil if no address has opted in
	inUse   bool              // an address has opted in since the daemon started
	planned bool              // the membership supports takeovers, so the machine has plans
	root    *cib.Elem         // from which the machine's plans were made
	cluster takeover.Cluster  // as the machine knows it
	claims  claims
	results []takeover.Executed
	exit    string // the reason of an exit that waits for the machine
}

// resumeClaims creates the machine, and returns the notes that are not its own.
func (e *Engine) resumeClaims(notes []Running) (others []Running) {
	e.takeovers.claims = claims{}
	e.takeovers.machine = takeover.New(takeover.Config{Self: e.name, Incarnation: e.cfg.Incarnation})
	for _, n := range notes {
		rsc, claimed := strings.CutSuffix(n.Order.Rsc, claimNote)
		if !claimed {
			others = append(others, n)
			continue
		}
		e.takeovers.inUse = true
		e.takeoverIn(takeover.Resume{Call: agent.Call{Name: n.Order.Agent, Rsc: rsc, Timeout: n.Order.Timeout, Params: n.Order.Params},
			For: e.StallTolerance() + rejoinTime})
	}
	return others
}

func (e *Engine) packetIn(in Packet) {
	if a, ok := takeover.Decode(in.Data); ok {
		e.published.outdated = e.takeovers.claims.record(e.now, e.nameOf(in.From), a) || e.published.outdated
		e.takeoverIn(takeover.Received{From: e.nameOf(in.From), Advertisement: a})
		return
	}
	e.ringIn(ring.Packet{From: in.From, Data: in.Data})
}

// runAgent starts an operation of the executor. Those of all addresses pass through the machine,
// because an address can opt in while it is running.
func (e *Engine) runAgent(x lrm.Run) {
	if n := x.Call.Name; resolve.IsAddressAgent(n.Class, n.Provider, n.Type) && x.Call.Op != "meta-data" {
		e.takeoverIn(takeover.Execute{Tag: x.Tag, Call: x.Call})
		return
	}
	e.emit(Run{ofLRM | x.Tag, x.Call})
}

func (e *Engine) killAgent(x lrm.Kill) {
	if tag, ok := e.takeovers.machine.RunOf(x.Tag); ok {
		e.emit(Kill{ofAddress | tag})
		return
	}
	e.emit(Kill{ofLRM | x.Tag})
}

func (e *Engine) takeoverIn(in takeover.Input) {
	for _, x := range e.takeovers.machine.Step(e.now.Mono, in) {
		switch x := x.(type) {
		case takeover.Run:
			e.emit(Run{ofAddress | x.Tag, x.Call})
		case takeover.Kill:
			e.emit(Kill{ofAddress | x.Tag})
		case takeover.Executed: // the executor may be in the middle of a step
			e.takeovers.results = append(e.takeovers.results, x)
		case takeover.Advertisement:
			e.published.outdated = e.takeovers.claims.record(e.now, e.name, x) || e.published.outdated
			if e.replica.Capabilities().Datagrams {
				e.emit(Send{Data: x.Encode()})
			}
		case takeover.Keep:
			note := Note{Rsc: x.Rsc + claimNote}
			if c := x.Call; c != nil {
				note.Running = &Running{Order: lrm.Order{Rsc: note.Rsc, Agent: c.Name, Timeout: c.Timeout, Params: c.Params}}
			}
			e.emit(note)
		case takeover.Mark:
			e.batch.Attributes = append(e.batch.Attributes, replica.Attribute{
				Node: e.name, Name: resolve.TakeoverAttribute(x.Rsc), Value: strconv.Itoa(x.Term), Delete: x.Term == 0})
		case takeover.Report:
			e.eventAt(Warning, "takeover", x.Text, "resource", x.Rsc, "node", e.name)
		default:
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
}

// syncTakeovers passes on what has changed during a step, and reports whether anything had.
func (e *Engine) syncTakeovers() bool {
	t := &e.takeovers
	results := t.results
	t.results = nil
	for _, x := range results {
		e.lrmIn(lrm.Done{Tag: x.Tag, Result: x.Result, Wall: e.wall()})
	}
	if why := t.exit; why != "" {
		t.exit = ""
		e.exit(why)
	}
	if t.inUse {
		c, old := e.takeoverCluster(), t.cluster
		if c.Quorate != old.Quorate || c.Leaving != old.Leaving || !slices.Equal(c.Members, old.Members) || !maps.Equal(c.Peers, old.Peers) {
			t.cluster, t.root = c, nil // date rules are evaluated again
			e.planTakeovers()
			e.takeoverIn(c)
			return true
		}
	}
	return e.planTakeovers() || len(results) > 0
}

// planTakeovers gives the machine new plans if the agreed CIB has changed.
func (e *Engine) planTakeovers() bool {
	t, root := &e.takeovers, e.replica.Root()
	if root == t.root || !e.replica.Synced() {
		return false
	}
	before, old := t.planner, t.root
	if root.Child("configuration") != t.root.Child("configuration") {
		t.planner = takeover.NewPlanner(e.name, root, e.now.Wall)
	}
	if t.root = root; t.planner == nil && before == nil {
		return false
	}
	t.inUse = true
	planned := t.planned
	t.planned = e.replica.Capabilities().Takeover
	switch {
	case !t.planned:
		e.takeoverIn(takeover.Plans(nil))
	case planned && t.planner == before:
		e.takeoverIn(t.planner.Changes(old, root, e.takeoverCluster().Members))
	default:
		e.takeoverIn(t.planner.Plans(root, e.takeoverCluster().Members))
	}
	return true
}

func (e *Engine) takeoverCluster() takeover.Cluster {
	c := takeover.Cluster{Peers: map[string]takeover.Liveness{}, Leaving: e.shutdown.Requested(),
		Quorate: e.votes.Quorate || e.votes.Pending && e.takeovers.cluster.Quorate}
	for _, n := range e.cfg.Conf.Nodes {
		if e.view.Has(n.ID) {
			c.Members = append(c.Members, n.Name)
		}
		if n.ID != e.cfg.Self {
			c.Peers[n.Name] = e.peers.Liveness(e.view, n.ID)
		}
	}
	return c
}
