package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/replica"
)

// A member that was cut off and not fenced returns with its records of remote connections, which the
// others may have taken over. The scheduler would see each as failed or as active twice, and would fence
// the remote node or restart its resources. The member therefore forgets these records, and the DC
// ignores them until it has. That is safe because a remote node obeys only one member at a time.

// ListOverruledConnections returns those records. overruled are the members whose CIB gave way.
func ListOverruledConnections(root *cib.Elem, overruled []string) (records []replica.Erasure) {
	if len(overruled) == 0 {
		return nil
	}
	others := root.Put(root.Child("status").Drop(func(ns *cib.Elem) bool {
		return slices.Contains(overruled, ns.Get("uname"))
	}))
	for _, member := range overruled {
		for _, history := range cib.NodeState(root, member).Path("lrm", "lrm_resources").Kids() {
			node := history.ID()
			if history.Get("type") == "remote" && !isCleanlyStopped(history) && hasWorkingConnection(others, node) {
				records = append(records, replica.Erasure{Node: member, Rsc: node})
			}
		}
	}
	return records
}

func isCleanlyStopped(history *cib.Elem) bool {
	return !replica.Holds(history) && history.ChildID("lrm_rsc_op", history.ID()+"_last_failure_0") == nil
}

// hasWorkingConnection reports whether a member has a working connection to a remote node that is no guest.
func hasWorkingConnection(root *cib.Elem, node string) bool {
	if cib.NodeMaker(root.Path("configuration", "resources"), node).ID() != node {
		return false
	}
	member := holder(root, node, "")
	return member != "" && reached(historyOf(root, member, node))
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
