package sched

import (
	"cmp"
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
)

// Unreached is the CIB as a live cluster plans with it: a virtual machine is a resource like
// others where nothing in it has ever answered as a guest node. Pacemaker starts such a
// machine anew, on one node after the other, because the connection into it cannot be made.
// After a move from Pacemaker that would befall all machines with pacemaker_remoted. Once
// somebody has cleaned up the failure, the connection is tried again. Remote nodes that may
// be dead get no services: see benched.
func Unreached(root *cib.Elem) *cib.Elem {
	root = benched(root)
	var mute []string
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if e.Name() == "nvpair" && e.Get("name") == remoteNode && unanswered(root, e.Get("value")) {
			mute = append(mute, e.Get("value"))
		}
		return true
	})
	if len(mute) == 0 {
		return root
	}
	return unreached(root, mute)
}

// benched has remote nodes in standby and without probes until they are connected, if they were
// fenced or have never answered. Pacemaker places services there with each try to connect, and
// they stay down while it lasts: with reconnect_interval, for as long as the node is dead.
func benched(root *cib.Elem) *cib.Elem {
	status := root.Child("status")
	known := map[string]bool{}
	for n := range root.Path("configuration", "nodes").Named("node") {
		known[n.Get("uname")] = true
	}
	for ns := range status.Named("node_state") {
		if at := ns.Get("node_fenced"); at != "" && at != "0" && known[ns.Get("uname")] {
			status = status.Put(bench(ns))
		}
	}
	for r := range root.Path("configuration", "resources").Named("primitive") {
		if id := r.ID(); model.IsRemoteAgent(r) && !known[id] && unanswered(root, id) {
			status = status.Append(bench(cib.RemoteState(id)))
		}
	}
	if status == root.Child("status") {
		return root
	}
	return root.Put(status)
}

func bench(state *cib.Elem) *cib.Elem {
	id := cib.Attr{Name: "id", Value: state.ID()}
	pair := func(name, value string) *cib.Elem {
		return cib.New("nvpair", cib.Attr{Name: "name", Value: name}, cib.Attr{Name: "value", Value: value})
	}
	attributes := cmp.Or(state.Child("transient_attributes"), cib.New("transient_attributes", id))
	return state.Put(attributes.Append(cib.New("instance_attributes", id).Append(pair("standby", "true"), pair("resource-discovery-enabled", "false"))))
}

// remoteNode is the meta attribute that makes a resource a guest node.
const remoteNode = "remote-node"

// unanswered tells whether the connection to a node failed, and there was never one.
func unanswered(root *cib.Elem, guest string) bool {
	failed := false
	for ns := range root.Child("status").Named("node_state") {
		if ns.Get("uname") == guest {
			return false
		}
		for op := range ns.Path("lrm", "lrm_resources").ChildID("lrm_resource", guest).Named("lrm_rsc_op") {
			failed = failed || op.Get("operation") == "start" && op.Get("op-status") != "-1" && op.Get("rc-code") != "0"
		}
	}
	return failed
}

// unreached leaves out what makes guest nodes, and what was done to connect them.
func unreached(e *cib.Elem, mute []string) *cib.Elem {
	kids := slices.Clone(e.Kids())
	kept, same := kids[:0], true
	for _, k := range kids {
		if k.Name() == "nvpair" && k.Get("name") == remoteNode && slices.Contains(mute, k.Get("value")) ||
			k.Name() == "lrm_resource" && slices.Contains(mute, k.ID()) {
			same = false
			continue
		}
		now := unreached(k, mute)
		same = same && now == k
		kept = append(kept, now)
	}
	if same {
		return e
	}
	return e.WithKids(kept)
}
