package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/replica"
)

// An isolated member that was not fenced returns with its records of remote connections, which the
// others may have taken over. The scheduler would see each as failed or as active twice, and would fence
// the remote node or restart its resources. The member therefore forgets these records, and the DC
// ignores them until it has. That is safe because a remote node obeys only one member at a time: if
// that was the returning one, the other learns it too, and the DC reconnects.

// ListOverruledConnections returns those records. overruled are the members whose CIB was superseded.
func ListOverruledConnections(root *cib.Elem, overruled []string) (records []replica.Erasure) {
	for _, member := range overruled {
		for _, history := range cib.NodeState(root, member).Path("lrm", "lrm_resources").Kids() {
			node := history.ID()
			isSuccessor := func(ns *cib.Elem) bool {
				other := ns.Get("uname")
				return ns.Get("in_ccm") == "true" && !slices.Contains(overruled, other) &&
					keepsConnection(historyOf(root, other, node))
			}
			if history.Get("type") == "remote" && !isCleanlyStopped(history) && !isGuest(root, node) &&
				slices.ContainsFunc(root.Child("status").Kids(), isSuccessor) {
				records = append(records, replica.Erasure{Node: member, Rsc: node})
			}
		}
	}
	return records
}

func isCleanlyStopped(history *cib.Elem) bool {
	return !replica.Holds(history) && history.ChildID("lrm_rsc_op", history.ID()+"_last_failure_0") == nil
}

// keepsConnection reports whether a member has or is making a connection, and is not giving it up.
func keepsConnection(history *cib.Elem) bool {
	last := history.ChildID("lrm_rsc_op", history.ID()+"_last_0")
	if pending(last) {
		return last.Get("operation") == "start"
	}
	endsIt := func(op *cib.Elem) bool {
		return atoi(op.Get("call-id")) >= atoi(last.Get("call-id")) &&
			(op.Get("operation") == "migrate_to" || !pending(op) && op.Get("rc-code") != "0")
	}
	return reached(history) && !slices.ContainsFunc(history.Kids(), endsIt)
}

func isGuest(root *cib.Elem, node string) bool {
	return cib.NodeMaker(root.Path("configuration", "resources"), node).ID() != node
}

// overruledConnection is such a record, with the transition key of its last operation.
type overruledConnection struct {
	replica.Erasure
	key string
}

func (c *Control) noteOverruledConnections(overruled []string) {
	c.overruled = nil
	for _, e := range ListOverruledConnections(c.root, overruled) {
		c.overruled = append(c.overruled, overruledConnection{e, c.lastKey(e.Node, e.Rsc)})
	}
}

// listUnforgottenConnections returns the overruled records that the CIB still has.
func (c *Control) listUnforgottenConnections() (erasures []replica.Erasure) {
	for _, o := range c.overruled {
		if c.lastKey(o.Node, o.Rsc) == o.key {
			erasures = append(erasures, o.Erasure)
		}
	}
	return erasures
}
