package cib

import (
	"fmt"
	"slices"
)

// ListedNode is a node as the cluster's own nodelist has it.
type ListedNode struct {
	ID   string
	Name string // "" while it is not known
}

// MatchNodes makes the <node> entries of a document speak of the nodes of this
// cluster, whatever cluster they were written for. An entry with the name of a listed
// node is about that node and gets its id; one with the id alone keeps the id and gets
// the name. Other entries, and those of remote nodes, stay as they are. The notes tell
// an operator what was changed.
func MatchNodes(root *Elem, listed []ListedNode) (*Elem, []string) {
	nodes := root.Path("configuration", "nodes")
	listed = slices.DeleteFunc(slices.Clone(listed), func(l ListedNode) bool { return l.Name == "" })
	if nodes == nil || len(listed) == 0 || matched(nodes, listed) {
		return root, nil
	}
	var notes []string
	named := map[string]bool{} // ids that an entry has by its name
	for n := range nodes.Named("node") {
		if l, ok := listedBy(listed, func(l ListedNode) bool { return l.Name == n.Get("uname") }); ok && IsMember(n) {
			named[l.ID] = true
		}
	}
	var kids []*Elem
	taken := map[string]bool{}
	for _, n := range nodes.Kids() {
		if n.Name() != "node" || !IsMember(n) {
			kids = append(kids, n)
			continue
		}
		id, name := n.ID(), n.Get("uname")
		byName, ok := listedBy(listed, func(l ListedNode) bool { return l.Name == name })
		byID, known := listedBy(listed, func(l ListedNode) bool { return l.ID == id })
		switch {
		case ok && byName.ID != id:
			n = n.With("id", byName.ID)
			notes = append(notes, fmt.Sprintf("node %s has id %s in this cluster; replacing id %s", name, byName.ID, id))
		case !ok && known && named[id]:
			notes = append(notes, fmt.Sprintf("ignoring node %s: its id %s belongs to %s, which has its own entry", name, id, byID.Name))
			continue
		case !ok && known:
			n = n.With("uname", byID.Name)
			notes = append(notes, fmt.Sprintf("node %s is named %s in this cluster; replacing the name %s", id, byID.Name, name))
		}
		if taken[n.ID()] {
			notes = append(notes, fmt.Sprintf("ignoring a duplicate entry for node %s", n.Get("uname")))
			continue
		}
		taken[n.ID()] = true
		kids = append(kids, n)
	}
	return root.Put(root.Child("configuration").Put(nodes.WithKids(kids))), notes
}

// matched tells whether all entries with the id or name of a listed node have both.
func matched(nodes *Elem, listed []ListedNode) bool {
	seen := map[string]bool{}
	for n := range nodes.Named("node") {
		if !IsMember(n) {
			continue
		}
		for _, l := range listed {
			if (l.ID == n.ID()) != (l.Name == n.Get("uname")) {
				return false
			}
		}
		if seen[n.ID()] {
			return false
		}
		seen[n.ID()] = true
	}
	return true
}

func listedBy(listed []ListedNode, is func(ListedNode) bool) (ListedNode, bool) {
	if i := slices.IndexFunc(listed, is); i >= 0 {
		return listed[i], true
	}
	return ListedNode{}, false
}

// IsMember tells whether a <node> entry is of a full node, not of a remote one.
func IsMember(node *Elem) bool {
	t := node.Get("type")
	return t == "" || t == "member" || t == "normal"
}
