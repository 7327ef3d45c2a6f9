package replica

import (
	"maps"
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/evidence"
	"mainstay/member"
)

// stranger is the crm-debug-origin of the state of a node that is in the document and
// in no member's nodelist.
const stranger = "not-in-nodelist"

// Node is an entry of a member's nodelist.
type Node struct {
	ID   member.NodeID
	Name string
}

// nodelist is what this node's configuration file says of nodes, for its Head.
func (r *Replica) nodelist() []Node {
	out := make([]Node, 0, len(r.cfg.Names))
	for _, id := range slices.Sorted(maps.Keys(r.cfg.Names)) {
		out = append(out, Node{id, r.cfg.Names[id]})
	}
	return out
}

// agreeNames takes the view's nodes from the heads: a member has the name that it
// gives itself, another node the one that the first member that lists it knows.
func (r *Replica) agreeNames() {
	r.listed = nil
	if !r.caps.Mandates {
		return
	}
	names := map[member.NodeID]string{}
	for _, m := range r.view.Members {
		for _, n := range r.heads[m].Nodes {
			if names[n.ID] == "" {
				names[n.ID] = n.Name
			}
		}
	}
	for _, m := range r.view.Members {
		names[m] = r.heads[m].Name
	}
	for _, id := range slices.Sorted(maps.Keys(names)) {
		r.listed = append(r.listed, cib.ListedNode{ID: id.String(), Name: names[id]})
	}
}

// ours keeps what belongs to the cluster, whatever document was put in the place of the
// present one: its word on quorum and coordinator, and who its nodes are.
func (r *Replica) ours(root *cib.Elem, config bool) *cib.Elem {
	if !r.caps.Mandates || root == r.root {
		return root
	}
	for _, name := range []string{"have-quorum", "dc-uuid"} {
		if v, ok := r.root.Lookup(name); ok {
			root = set(root, name, v)
		} else {
			root = root.Without(name)
		}
	}
	if !config {
		return root
	}
	return r.ownMembers(r.atHome(r.ownRemotes(r.ownProperties(root))))
}

// ownMembers restores the entries of members. Without one, the scheduler would overlook the node's
// resources, and would not fence it.
func (r *Replica) ownMembers(root *cib.Elem) *cib.Elem {
	if !r.caps.KeptHistory || len(r.view.Members) == 0 {
		return root
	}
	return change(root, "configuration", "", r.withMembers)
}

// withMembers returns a <configuration> that has an entry for each member.
func (r *Replica) withMembers(conf *cib.Elem) *cib.Elem {
	return change(conf, "nodes", "", func(nodes *cib.Elem) *cib.Elem {
		for _, m := range r.view.Members {
			if r.heads[m] == nil { // expectProofs tries an update out before the members are in sync
				continue
			}
			name := r.heads[m].Name
			nodes = change(nodes, "node", m.String(), func(n *cib.Elem) *cib.Elem { return set(n, "uname", name) })
		}
		return nodes
	})
}

// ownRemotes keeps the entries of remote nodes that still have their resource. After all
// members were off, only the entry says that services may run there. It also keeps those of
// nodes with active resources, whose history the scheduler would ignore otherwise.
func (r *Replica) ownRemotes(root *cib.Elem) *cib.Elem {
	conf := root.Child("configuration")
	before, nodes := r.root.Path("configuration", "nodes"), conf.Child("nodes")
	if !r.caps.ListedRemotes || nodes == nil || nodes == before {
		return root
	}
	named := map[string]bool{}
	for n := range nodes.Named("node") {
		named[n.ID()], named[n.Get("uname")] = true, true
	}
	for n := range before.Named("node") {
		if n.Get("type") != "remote" || named[n.ID()] {
			continue
		}
		mayBeActive := r.caps.RemoteLosses && len(evidence.Active(cib.NodeState(root, n.ID()))) > 0
		if mayBeActive || cib.NodeMaker(conf.Child("resources"), n.ID()).Get("type") == "remote" {
			nodes = nodes.Append(n.WithKids(nil))
		}
	}
	return root.Put(conf.Put(nodes))
}

// ownProperties keeps what the cluster says of itself: a loaded document may come from
// another one, or from Pacemaker.
func (r *Replica) ownProperties(root *cib.Elem) *cib.Elem {
	for _, name := range []string{"dc-version", "cluster-infrastructure", "cluster-name"} {
		own := cib.StoredProperty(r.root, name, "")
		if loaded := cib.StoredProperty(root, name, own); own == "" || loaded == own {
			continue
		}
		root = change(root, "configuration", "", func(conf *cib.Elem) *cib.Elem {
			return change(conf, "crm_config", "", func(cc *cib.Elem) *cib.Elem { return property(cc, name, own) })
		})
	}
	return root
}

// atHome has the document's <node> entries speak of this cluster's nodes, and keeps
// those of others harmless: a node that no member lists never ran anything here, so
// it is down and need not be fenced.
func (r *Replica) atHome(root *cib.Elem) *cib.Elem {
	if len(r.listed) == 0 {
		return root
	}
	root, _ = cib.MatchNodes(root, r.listed)
	nodes := root.Path("configuration", "nodes")
	for n := range nodes.Named("node") {
		if cib.IsMember(n) && !r.lists(n.ID()) && root.Child("status").ChildID("node_state", n.ID()) == nil {
			root = nodeState(root, n.ID(), func(ns *cib.Elem) *cib.Elem {
				return set(gone(set(ns, "uname", n.Get("uname"))), "crm-debug-origin", stranger)
			})
		}
	}
	for ns := range root.Child("status").Named("node_state") {
		if ns.Get("crm-debug-origin") == stranger && (r.lists(ns.ID()) || nodes.ChildID("node", ns.ID()) == nil) {
			root = nodeState(root, ns.ID(), func(*cib.Elem) *cib.Elem { return nil })
		}
	}
	return root
}

func (r *Replica) lists(id string) bool {
	return slices.ContainsFunc(r.listed, func(l cib.ListedNode) bool { return l.ID == id })
}
