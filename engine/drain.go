package engine

import (
	"slices"
	"strconv"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/replica"
	"mainstay/sched"
	"mainstay/status"
)

// A remote node that asks to leave gets the attribute "shutdown", for which the scheduler
// moves its services away and stops its connection. The attribute stays while the node is
// away, so no start of the connection fails and no service waits for one. The coordinator
// knocks at the node's address meanwhile, and deletes the attribute when it answers.

// RemoteLeaves says that a remote node asks to leave; Addr is where it will be back.
type RemoteLeaves struct{ Node, Addr string }

func (RemoteLeaves) input() {}

// knockEvery is the pause between two knocks at a node.
const knockEvery = 2 * time.Second

// knocks are the coordinator's looks for remote nodes that left.
type knocks struct {
	next time.Duration     // 0: no node is away
	last uint64            // the tag of the last one
	at   map[uint64]string // those under way: tag → node
}

// drain begins to let a remote node leave. The node asks until it may.
func (e *Engine) drain(in RemoteLeaves) {
	_, known := e.present(in.Node, "", cib.LeftAt)
	switch {
	case !e.replica.Synced() || !e.connected[in.Node]:
	case !known:
		e.submit(replica.Update{Attributes: []replica.Attribute{
			{Node: in.Node, Name: "shutdown", Value: strconv.FormatInt(e.wall(), 10)}, {Node: in.Node, Name: cib.LeftAt, Value: in.Addr}}})
	case !e.dismissing[in.Node]:
		e.dismissIfUnmanaged(in.Node)
	}
}

// dismissIfUnmanaged lets a remote node go if nobody will stop its connection.
func (e *Engine) dismissIfUnmanaged(node string) {
	in := sched.Input{CIB: e.replica.Root(), Now: e.now.Wall}
	e.dismissing[node] = true
	compute(e, func() bool { return unmanaged(in, node) }, func(dismiss bool) {
		delete(e.dismissing, node)
		if dismiss && e.connected[node] && e.facts().HasConfigurationOf(in.CIB) {
			e.emit(Run{ofKnock, agent.Call{Name: agent.Connection(), Rsc: node, Op: agent.Dismiss}})
		}
	})
}

// unmanaged tells whether the cluster keeps its hands off a connection.
func unmanaged(in sched.Input, id string) bool {
	var is func(*status.Resource) bool
	is = func(r *status.Resource) bool { return r.ID == id && !r.Managed || slices.ContainsFunc(r.Children, is) }
	return slices.ContainsFunc(sched.Unpack(in).Resources, is)
}

// expectBack has the coordinator knock after a change by which a remote node may be away.
func (e *Engine) expectBack(u *replica.Update) {
	if e.knocks.next == 0 && e.replica.Coordinator() == e.cfg.Self &&
		(u == nil || slices.ContainsFunc(u.Attributes, func(a replica.Attribute) bool { return a.Name == cib.LeftAt })) {
		e.knocks.next = e.now.Mono + knockEvery
	}
}

// knock looks for the remote nodes that are away, when it is time.
func (e *Engine) knock() {
	if e.knocks.next == 0 || e.now.Mono < e.knocks.next {
		return
	}
	if e.knocks.next = 0; e.replica.Coordinator() != e.cfg.Self {
		return
	}
	for ns := range e.replica.Root().Child("status").Named("node_state") {
		if addr, away := cib.Transient(ns, "", cib.LeftAt); away {
			e.knocks.last++
			e.knocks.at[e.knocks.last], e.knocks.next = ns.Get("uname"), e.now.Mono+knockEvery
			e.emit(Run{ofKnock | e.knocks.last, agent.Call{Name: agent.Connection(), Rsc: ns.Get("uname"), Op: agent.Knock,
				Params: []cib.Attr{{Name: "at", Value: addr}}}})
		}
	}
}

// knocked takes the end of a knock.
func (e *Engine) knocked(tag uint64, res agent.Result) {
	node, ok := e.knocks.at[tag]
	delete(e.knocks.at, tag)
	if ok && res.RC == agent.OK {
		e.readmit(node)
	}
}

// readmit has the connection to a remote node that left started again.
func (e *Engine) readmit(node string) {
	if _, away := e.present(node, "", cib.LeftAt); away {
		e.submit(replica.Update{Attributes: []replica.Attribute{
			{Node: node, Name: "shutdown", Delete: true}, {Node: node, Name: cib.LeftAt, Delete: true}}})
	}
}
