package engine

import (
	"maps"
	"slices"
	"strconv"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/fence"
	"mainstay/journal"
	"mainstay/lrm"
	"mainstay/replica"
)

// A remote node is no member: the member that holds the connection to it has an executor
// there carry out what is ordered, and says in the CIB what came of it.

type (
	// Remote is something for the executor of a remote node, if the connection to it is
	// here; of all that are, if Node is "".
	Remote struct {
		Node string
		In   lrm.Input
	}
	// RemoteUp says that there is a connection to a remote node, and what ran there. Again says
	// that it answers the beginning of a view: the orders since are still on their way to it.
	RemoteUp struct {
		Node    string
		LRM     *cib.Elem
		Again   bool
		Arming  fence.Arming
		Journal journal.State // 0: the node runs an earlier release
	}
	// remoteStill is what ran on a remote node that was connected all the time.
	remoteStill struct{ RemoteUp }
	// RemoteNews is an lrm.Record, lrm.Erase or lrm.Answer of a remote node's executor.
	RemoteNews struct {
		Node string
		What lrm.Effect
	}
	// RemoteDown says that a connection was lost; Moved, that another member has it.
	RemoteDown struct {
		Node, Reason string
		Moved        bool
	}
)

func (Remote) effect()    {}
func (RemoteUp) input()   {}
func (RemoteNews) input() {}
func (RemoteDown) input() {}

// Term is the number of the present ring, or of the last one that an earlier daemon can have
// been in: of two members that were told to connect to a remote node, the one with the
// higher has the connection.
func (e *Engine) Term() uint64 { return max(e.view.Ring.Seq, e.cfg.RingSeq) }

// remoteIn takes what a remote node says.
func (e *Engine) remoteIn(in Input) {
	switch in := in.(type) {
	case RemoteUp:
		if e.connected[in.Node] {
			e.remoteSaid(remoteStill{in})
			return
		}
		e.connected[in.Node] = true
		e.remoteSaid(in)
	case RemoteNews:
		e.remoteSaid(in)
	case RemoteLeaves:
		e.drain(in)
	case RemoteOverdue:
		e.handOver(in.Node)
	case RemoteDown:
		e.remoteDown(in)
	}
}

// remoteSaid puts it into the CIB that the view agrees on.
func (e *Engine) remoteSaid(in Input) {
	if !e.replica.Synced() {
		e.early = append(e.early, in)
		return
	}
	switch in := in.(type) {
	case RemoteUp:
		e.remoteUp(in, false)
	case remoteStill:
		e.remoteUp(in.RemoteUp, true)
	case RemoteNews:
		e.executed(in.Node, in.What)
	}
}

// remoteEarly takes what remote nodes said before there was a CIB to put it into.
func (e *Engine) remoteEarly() {
	early := e.early
	e.early = nil
	for _, in := range early {
		e.remoteSaid(in)
	}
}

// execute has an input carried out here, or on the remote node that it is for.
func (e *Engine) execute(node string, in lrm.Input) {
	if node == e.name || node == "" {
		e.lrmIn(in)
		return
	}
	e.emit(Remote{node, in})
}

// remoteUp puts a remote node into the CIB as it is: what it has run, and that it need not
// be fenced any more. It may have been up already.
func (e *Engine) remoteUp(in RemoteUp, still bool) {
	config := e.replica.Root().Child("configuration")
	guest := cib.NodeMaker(config.Child("resources"), in.Node).ID() != in.Node
	attrs := e.facts().RemoteState(in.Node).Child("transient_attributes")
	if recorded := e.facts().RemoteState(in.Node).Child("lrm"); in.Journal.AsksPeers() {
		if accountedFor(e.facts().RemoteState(in.Node)) { // otherwise it goes on asking
			e.emit(Remote{in.Node, journal.Recall(in.LRM, recorded.Child("lrm_resources"), in.Journal,
				journal.Config{CIB: e.replica.Root(), Node: in.Node, Now: e.now.Wall})})
		}
		in.LRM = journal.Merge(in.LRM, recorded)
	} else if !still && !in.Journal.NeedsProbes() && len(in.LRM.Child("lrm_resources").Kids()) == 0 {
		attrs = nil // it has just booted: they, and the failures that they count, are of the time before
	}
	if e.facts().RemoteState(in.Node).Child("lrm") == nil {
		in.LRM = e.forgetAbsent(in)
	}
	if in.Again {
		in.LRM = withOrdered(in.LRM, e.facts().RemoteState(in.Node).Child("lrm"))
	}
	in.LRM = replica.KeepLocks(in.LRM, e.facts().RemoteState(in.Node).Child("lrm"))
	state := cib.RemoteState(in.Node).With("in_ccm", "true").With("crmd", "online").With("join", "member").
		With("expected", "member").With("node_fenced", "0").Append(in.LRM)
	state = markHistoryLost(state, e.facts().RemoteState(in.Node), in.Journal)
	if attrs != nil {
		state = state.Append(attrs)
	}
	e.flushBatch() // what it said before is older
	if !sameState(e.facts().RemoteState(in.Node), state) {
		e.editState(state)
	}
	if !guest {
		e.apply(e.selfFence.ReportRemote(in.Node, in.Arming, !still))
		e.listing.add(in.Node, e.now.Mono)
	}
}

// forgetAbsent has a remote node that the CIB knows nothing of forget what it does not run, so that
// it is probed, and returns the rest of its history. Members that have lost their status since
// may have sent a resource there alive.
func (e *Engine) forgetAbsent(in RemoteUp) *cib.Elem {
	resources := in.LRM.Child("lrm_resources")
	if resources == nil {
		return in.LRM
	}
	return in.LRM.Put(resources.Drop(func(r *cib.Elem) bool {
		if replica.Holds(r) {
			return false
		}
		e.emit(Remote{in.Node, lrm.Forget{Rsc: r.ID(), Wall: e.wall()}})
		return true
	}))
}

// withOrdered adds to a history the starts that the CIB has as ordered, of resources that the node
// has not heard of yet. Without them it would seem to have booted, and they would start elsewhere, too.
func withOrdered(told, have *cib.Elem) *cib.Elem {
	resources := told.Child("lrm_resources")
	for r := range have.Child("lrm_resources").Named("lrm_resource") {
		if last := r.ChildID("lrm_rsc_op", r.ID()+"_last_0"); control.IsOrdered(last) && resources.ChildID("lrm_resource", r.ID()) == nil {
			resources = resources.Append(r.WithKids([]*cib.Elem{last}))
		}
	}
	return told.Put(resources)
}

// sameState tells whether a remote node's state says what another one does, in whatever order
// its records came. Most do when a connection moves or a view begins.
func sameState(have, told *cib.Elem) bool {
	if slices.ContainsFunc(told.Attrs(), func(a cib.Attr) bool { return have.Get(a.Name) != a.Value }) || len(have.Kids()) != len(told.Kids()) {
		return false
	}
	records := func(state *cib.Elem) map[[16]byte]bool {
		set := map[[16]byte]bool{}
		for r := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
			for _, op := range r.Kids() {
				set[cib.Hash(op)] = true
			}
		}
		return set
	}
	return maps.Equal(records(have), records(told))
}

// remoteOff notes when a remote node was fenced. The CIB may have no state of it: that of
// members who have just started has none.
func (e *Engine) remoteOff(node string) {
	if e.facts().RemoteState(node) != nil || e.replica.Root().Path("configuration", "nodes").ChildID("node", node).Get("type") == "remote" {
		e.editState(cib.RemoteState(node).With("node_fenced", strconv.FormatInt(e.wall(), 10)))
	}
}

// remoteGone ends what the CIB says of a remote node that no resource makes any more.
func (e *Engine) remoteGone(node string) {
	config := e.replica.Root().Child("configuration")
	if e.facts().RemoteState(node) == nil || cib.NodeMaker(config.Child("resources"), node) != nil {
		return
	}
	edits := []cib.Edit{{Op: cib.OpDelete, Scope: "status", Elem: cib.New("node_state", cib.Attr{Name: "id", Value: node})}}
	if config.Child("nodes").ChildID("node", node) != nil {
		edits = append(edits, cib.Edit{Op: cib.OpDelete, Scope: "nodes", Elem: cib.New("node", cib.Attr{Name: "id", Value: node})})
	}
	e.submit(replica.Update{Edits: replica.WireEdits(edits)})
}

// editState puts the state of a remote node in the place of the present one. Attributes are
// dropped if there are some and the state has none; otherwise they stay as they are, since
// agents may be changing them.
func (e *Engine) editState(state *cib.Elem) {
	const attributes = "transient_attributes"
	at := "/cib/status/node_state[@id='" + state.ID() + "']/"
	edits := []cib.Edit{{Op: cib.OpDelete, XPath: at + "lrm"}}
	if state.Child(attributes) == nil && e.facts().RemoteState(state.ID()).Child(attributes) != nil {
		edits = append(edits, cib.Edit{Op: cib.OpDelete, XPath: at + attributes})
	}
	state = state.Drop(func(k *cib.Elem) bool { return k.Name() == attributes })
	// A state that is given without its section is looked for in every history there.
	edits = append(edits, cib.Edit{Op: cib.OpModify, Scope: "status", Elem: cib.New("status").Append(state)})
	e.submit(replica.Update{Edits: replica.WireEdits(edits)})
}

func (e *Engine) remoteDown(in RemoteDown) {
	delete(e.connected, in.Node)
	if in.Moved {
		e.lrmIn(lrm.Forget{Rsc: in.Node, Wall: e.wall()})
		return
	}
	e.lrmIn(lrm.Fail{Rsc: in.Node, Reason: in.Reason, Wall: e.wall()})
}
