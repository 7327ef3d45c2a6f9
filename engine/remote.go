package engine

import (
	"encoding/json"
	"fmt"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/engine/internal/remotes"
	"mainstay/fence"
	"mainstay/journal"
	"mainstay/lrm"
	"mainstay/sched"
)

// The inputs and effects of the connections to remote nodes.
type (
	// Remote is an input for the executor of a remote node, if this member has its connection.
	// An empty Node stands for all such nodes.
	Remote struct {
		Node string
		In   lrm.Input
	}
	// RemoteUp says that a connection is up, and what has run on the node. Again says that the node
	// repeats this for a new membership, so later orders are still on their way to it.
	RemoteUp struct {
		Node    string
		LRM     *cib.Elem
		Again   bool
		Arming  fence.Arming
		Journal journal.State // 0: the node runs an earlier release
		Leaving bool          // it is shutting down
	}
	// RemoteNews is an lrm.Record, lrm.Erase or lrm.Answer of a remote node's executor.
	RemoteNews struct {
		Node string
		What lrm.Effect
	}
	// RemoteLeaves says that a remote node asks to leave; Addr is where it will return.
	RemoteLeaves struct{ Node, Addr string }
	// RemoteOverdue says that a remote node has been unreachable for the stall tolerance. RemoteDown
	// follows shortly, unless the connection is restored or begins to migrate.
	RemoteOverdue struct{ Node string }
	// RemoteDown says that a connection was lost or, with Moved, that another member has it.
	RemoteDown struct {
		Node, Reason string
		Moved        bool
		Addr         string // where the node may return
	}
)

func (Remote) effect()       {}
func (RemoteUp) input()      {}
func (RemoteNews) input()    {}
func (RemoteLeaves) input()  {}
func (RemoteOverdue) input() {}
func (RemoteDown) input()    {}

// GuestFile lists the guests to which this node is connected, for the next daemon of this boot.
const GuestFile = remotes.GuestFile

// Guest is an entry of GuestFile.
type Guest struct {
	Start  agent.Call // the operation that made the connection
	Record string     // this node's history of the connection, as XML
}

// DecodeGuests reads GuestFile.
func DecodeGuests(file []byte) ([]Guest, error) {
	var out []Guest
	if len(file) == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(file, &out); err != nil {
		return nil, fmt.Errorf("list of connected guests: %w", err)
	}
	return out, nil
}

// Term is the number of the present ring, or the last one that an earlier daemon can have been in.
// Of two members that were told to connect to a remote node, the one with the higher term wins.
func (e *Engine) Term() uint64 { return max(e.view.Ring.Seq, e.cfg.RingSeq) }

// inheritGuests restores the connections of the previous daemon. The first Tick makes them again.
func (e *Engine) inheritGuests() {
	if !e.cfg.SameBoot {
		return
	}
	var previous []remotes.Guest
	for _, g := range e.cfg.Guests {
		previous = append(previous, remotes.Guest(g))
	}
	e.lrm.Step(e.now.Mono, lrm.Inherit{LRM: e.remotes.Inherit(previous)})
}

// remoteIn routes what the connections report.
func (e *Engine) remoteIn(in Input) {
	f := e.facts()
	switch in := in.(type) {
	case RemoteUp:
		e.apply(e.remotes.Connected(f, remotes.Up{Node: in.Node, LRM: in.LRM, Again: in.Again, Arming: in.Arming,
			Journal: in.Journal, Leaving: in.Leaving, Inherited: e.replica.InheritedAttributes()}))
	case RemoteNews:
		e.apply(e.remotes.Reported(f, in.Node, in.What))
	case RemoteLeaves:
		e.apply(e.remotes.Leaves(f, in.Node, in.Addr))
	case RemoteOverdue:
		e.apply(e.remotes.Overdue(f, in.Node, e.links.anyUp()))
	case RemoteDown:
		if in.Moved {
			e.apply(e.remotes.TakenOver(f, in.Node))
		} else {
			e.apply(e.remotes.Lost(f, in.Node, in.Addr, in.Reason))
		}
	}
}

// execute routes an input to the executor of this node or of a remote one.
func (e *Engine) execute(node string, in lrm.Input) {
	if node == e.name || node == "" {
		e.lrmIn(in)
		return
	}
	e.emit(Remote{node, in})
}

// checkManaged answers an effect.CheckManaged outside the event loop.
func (e *Engine) checkManaged(node string) {
	in := sched.Input{CIB: e.replica.Root(), Now: e.now.Wall}
	compute(e, func() bool { return remotes.IsUnmanaged(in, node) }, func(unmanaged bool) {
		f := e.facts()
		e.apply(e.remotes.ManagedChecked(f, node, in.CIB, unmanaged, e.selfFence.RecordedDisarm(f, node)))
	})
}

// listRemotes adds connected nodes to the configuration, and reports whether there were any.
func (e *Engine) listRemotes() bool {
	effects := e.remotes.ListNodes(e.facts(), e.replica.NextSeq)
	e.apply(effects)
	return len(effects) > 0
}
