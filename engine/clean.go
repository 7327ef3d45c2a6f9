package engine

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/engine/internal/message"
	"mainstay/engine/internal/remotes"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/replica"
)

// forget has all members forget the history of what an operator names. It is kept by
// primitives: a group, a clone or a bundle stands for those in it.
func (e *Engine) forget(c message.Cleanup) {
	if !e.replica.Capabilities().OperationCleanup {
		c.Failure = replica.Failure{}
	}
	root := e.replica.Root()
	e.apply(remotes.Readmit(e.facts(), c.Rsc)) // it may be back at another address
	config := resolve.AsWritten(root)
	bearers, names := bearersOf(root, config), historiesOf(config, c.Rsc)
	if c.Rsc == "" && len(bearers) > 0 {
		names = recorded(root)
	}
	for _, rsc := range names {
		if slices.Contains(bearers, rsc) {
			e.forgetFailures(c, rsc)
			continue
		}
		one := c
		one.Rsc = rsc
		e.multicast(message.Message{Cleanup: &one})
	}
}

// forgetFailures forgets the failures of a resource that bears a node, and not that it runs:
// the node would be taken for lost, and its services be started elsewhere.
func (e *Engine) forgetFailures(c message.Cleanup, rsc string) {
	var u replica.Update
	for ns := range e.replica.Root().Child("status").Named("node_state") {
		if node := ns.Get("uname"); c.Node == "" || c.Node == node {
			u.Erasures = append(u.Erasures, replica.Erasure{Node: node, Rsc: rsc, Ops: []string{rsc + "_last_failure_0"}, FailCounts: true, Failure: c.Failure})
		}
	}
	e.submit(u)
}

// bearersOf lists the connections to remote nodes and the machines and containers that
// guests are.
func bearersOf(root *cib.Elem, config *resolve.Config) []string {
	var out []string
	for ns := range root.Child("status").Named("node_state") {
		if ns.Get("remote_node") != "true" {
			continue
		}
		out = append(out, ns.Get("uname"))
		if maker := cib.NodeMaker(root.Path("configuration", "resources"), ns.Get("uname")); maker != nil && !slices.Contains(out, maker.ID()) {
			out = append(append(out, maker.ID()), config.Resource(maker.ID()).Implied()...)
		}
	}
	return out
}

// recorded lists the resources of which some node may have a history, or count failures.
func recorded(root *cib.Elem) []string {
	var out []string
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if e.Name() == "primitive" {
			out = append(out, e.ID())
		}
		return true
	})
	for ns := range root.Child("status").Named("node_state") {
		for r := range ns.Path("lrm", "lrm_resources").Named("lrm_resource") {
			out = append(out, r.ID())
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// historiesOf lists the IDs under which the history of a resource and its members is kept.
func historiesOf(config *resolve.Config, rsc string) []string {
	var out []string
	for _, r := range config.Resources() {
		if !isWithin(r, rsc) {
			continue
		}
		out = append(out, r.Implied()...)
		if r.Elem().Name() == "primitive" {
			out = append(out, r.ID)
		}
		if guest := option.RemoteNode.Get(config.OwnMeta(r.Elem())); guest != "" { // its connection has this ID
			out = append(out, guest)
		}
	}
	if out == nil {
		return []string{rsc} // all, or what is not configured any more
	}
	return out
}

// isWithin reports whether a resource, or a collection that contains it, has an ID.
func isWithin(r *resolve.Resource, id string) bool {
	return r != nil && (r.ID == id || isWithin(r.Parent, id))
}

// clean forgets history everywhere at the same place of the order, so that the
// coordinator probes anew.
func (e *Engine) clean(from member.NodeID, c message.Cleanup) {
	if !e.replica.Synced() {
		if from == e.cfg.Self && !slices.Contains(e.missed.cleans, c) {
			e.missed = missed{append(e.missed.cleans, c), e.now.Mono + cleanAgainAfter}
		}
		return
	}
	if c.Node == "" || c.Node == e.name {
		for _, rsc := range cleaned(c, e.lrm.History()) {
			e.lrmIn(lrm.Forget{Rsc: rsc, Wall: e.wall()})
		}
	}
	for ns := range e.replica.Root().Child("status").Named("node_state") {
		if ns.Get("remote_node") == "true" && (c.Node == "" || c.Node == ns.Get("uname")) {
			for _, rsc := range cleaned(c, ns.Child("lrm")) {
				e.emit(Remote{ns.Get("uname"), lrm.Forget{Rsc: rsc, Wall: e.wall()}})
			}
		}
	}
	e.replicaIn(replica.Agreed{Update: replica.Update{Erasures: []replica.Erasure{
		{Node: c.Node, Rsc: c.Rsc, FailuresOnly: c.FailuresOnly, FailCounts: true, Failure: c.Failure}}}})
}

// missed are this node's cleanups that were delivered before their view had agreed on a CIB.
// No member carried them out, so this one sends them again.
type missed struct {
	cleans []message.Cleanup
	due    time.Duration // 0 if there are none
}

// cleanAgainAfter gives the recovery from the loss of a member a head start: a cleanup aborts it.
const cleanAgainAfter = time.Second

func (e *Engine) cleanAgain() {
	if m := e.missed; m.due <= e.now.Mono {
		e.missed = missed{}
		for _, c := range m.cleans {
			e.forget(c)
		}
	}
}

// cleaned lists the entries of a node's history that a clean is about.
func cleaned(c message.Cleanup, history *cib.Elem) []string {
	var out []string
	for r := range history.Child("lrm_resources").Named("lrm_resource") {
		if c.Rsc != "" && r.ID() != c.Rsc && !strings.HasPrefix(r.ID(), c.Rsc+":") {
			continue
		}
		if c.FailuresOnly && !c.Failure.In(r) {
			continue
		}
		out = append(out, r.ID())
	}
	return out
}
