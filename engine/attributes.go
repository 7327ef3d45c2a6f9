package engine

import (
	"cmp"
	"fmt"
	"slices"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/engine/internal/message"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
)

// SavedAttributes is what a daemon leaves for the next one of the same boot. As an effect, it
// replaces what is stored.
type SavedAttributes struct {
	Status *cib.Elem // this node's <transient_attributes>, nil if it has none
	Table  attr.Table
}

func (SavedAttributes) effect() {}

// status is nil if nothing was saved, and an empty element if the node had no attributes.
func (s *SavedAttributes) status(self member.NodeID) *cib.Elem {
	if s == nil {
		return nil
	}
	return cmp.Or(s.Status, cib.New("transient_attributes", cib.Attr{Name: "id", Value: self.String()}))
}

// attributeState is the engine's bookkeeping around attr.Machine.
type attributeState struct {
	saved    *SavedAttributes // last stored by this daemon
	revision uint64           // of the machine at that time
	merged   bool             // nodes have joined since the last synced membership
}

func (e *Engine) newAttributeMachine() *attr.Machine {
	cfg := attr.Config{Self: e.name, Present: e.present}
	if e.cfg.Attributes != nil {
		cfg.Saved = e.cfg.Attributes.Table
	}
	return attr.New(cfg)
}

// saveAttributes has the attributes stored if they changed in this step.
func (e *Engine) saveAttributes() {
	own, known := e.replica.OwnAttributes()
	last := e.attributes.saved
	sameStatus := last != nil && last.Status == own
	if !known || sameStatus && e.attributes.revision == e.attr.Revision() {
		return
	}
	next := SavedAttributes{own, e.attr.Snapshot()}
	e.attributes.saved, e.attributes.revision = &next, e.attr.Revision()
	if !sameStatus || !last.Table.Equal(next.Table) {
		e.emit(next)
	}
}

// setAttribute handles a client's request. With Sync the response waits for an update that is
// ordered behind the change.
func (e *Engine) setAttribute(in Request, b ops.SetAttribute) {
	set := attr.Set{Node: cmp.Or(b.Node, e.name), Name: b.Name, Value: b.Value, Delete: b.Delete, SetID: b.Set, User: in.User, Delay: -1}
	set.Private = e.isPrivate(b)
	if set.SetID == "" {
		set.SetID = customSet(cib.NodeState(e.replica.Root(), set.Node), b.Name)
	}
	if b.Delay != nil {
		set.Delay, set.Only = b.Delay.Duration(), attr.Both
	}
	if b.DelayOnly {
		set.Only = attr.Delay
	} else if b.KeepDelay {
		set.Only = attr.Value
	}
	e.submitAttribute(in.ID, set, b.Sync)
}

// submitAttribute applies a change and replies: immediately, or with sync once every member has it.
func (e *Engine) submitAttribute(id uint64, set attr.Set, sync bool) {
	e.attrIn(set)
	if !sync {
		e.emit(Reply{ID: id})
		return
	}
	u := replica.Update{Attributes: e.batch.Attributes}
	e.batch.Attributes = nil
	e.ask(waitingClient{id: id}, u, true)
}

// isPrivate reports whether a request is for a private attribute. The request that creates an
// attribute decides that for all nodes.
func (e *Engine) isPrivate(b ops.SetAttribute) bool {
	if d, ok := e.attr.Definition(b.Name); ok {
		return d.Private
	}
	return b.Private && !slices.ContainsFunc(e.replica.Root().Child("status").Kids(), func(state *cib.Elem) bool {
		_, ok := cib.Transient(state, "", b.Name)
		return ok
	})
}

// customSet returns the id of the set that holds a node's attribute, unless that is the default set.
func customSet(state *cib.Elem, name string) string {
	if _, ok := cib.Transient(state, "status-"+state.ID(), name); ok {
		return ""
	}
	for set := range state.Child("transient_attributes").Named("instance_attributes") {
		if _, ok := cib.Transient(state, set.ID(), name); ok {
			return set.ID()
		}
	}
	return ""
}

// present looks a transient attribute up in the status section.
func (e *Engine) present(node, set, name string) (string, bool) {
	return cib.Transient(cib.NodeState(e.replica.Root(), node), set, name)
}

func (e *Engine) attrIn(in attr.Input) {
	revision := e.attr.Revision()
	for _, x := range e.attr.Step(e.now.Mono, in) {
		switch x := x.(type) {
		case attr.Write:
			if e.known(x.Node) != nil { // removed during the delay; the whole batch would be refused
				continue
			}
			for _, c := range x.Changes {
				e.batch.Attributes = append(e.batch.Attributes, replica.Attribute{
					Node: x.Node, Set: c.SetID, Name: c.Name, Value: c.Value, Delete: c.Delete})
			}
		case attr.Share:
			if x.CommitRing != 0 {
				e.flushBatch()
			}
			e.multicast(message.Message{Attrs: &x})
		default:
			panic(fmt.Sprintf("engine: unknown effect %T", x))
		}
	}
	e.dirty = e.dirty || e.attr.Revision() != revision
}

// attributesShared handles a delivered Share. A commit is ignored if the write before it may
// have been lost with its membership.
func (e *Engine) attributesShared(x attr.Share) {
	if x.CommitRing == 0 || x.CommitRing == e.view.Ring.Seq && !e.replica.Ending() {
		e.attrIn(x)
	}
}

// attributesSynced starts a membership, and discards what its members had before they booted.
func (e *Engine) attributesSynced(x replica.InSync) {
	e.attrIn(attr.Joined{Ring: x.View.Ring.Seq, Writer: x.Coordinator == e.cfg.Self, Merged: e.attributes.merged,
		Replicate: len(x.View.Members) > 1 && e.replica.Capabilities().ReplicatedAttributes})
	e.attributes.merged = false
	for _, m := range x.View.Members {
		if h := x.Heads[m]; !h.SameBoot {
			e.attrIn(attr.Forget{Node: h.Name, BeforeRing: cmp.Or(h.Joined, x.View.Ring.Seq)})
		}
	}
}

// forgetAttributes discards the values of nodes that an update records as fenced or shut down.
// Remote nodes keep private ones: fence_compute sets "evacuate" for the time after the fencing.
func (e *Engine) forgetAttributes(x replica.Changed) {
	for _, node := range slices.Concat(x.Update.Gone, x.Update.Left) {
		if state := cib.NodeState(x.New, node); state.Get("expected") == "down" {
			e.attrIn(attr.Forget{Node: node, KeepPrivate: state.Get("remote_node") == "true"})
		}
	}
}
