package evidence

import (
	"slices"

	"mainstay/cib"
)

// RemoteAttributes are the <transient_attributes> of remote and guest nodes. Only the members hold
// them, so a restart of all daemons would lose promotion scores, fail counts, and whatever an agent
// sets when it starts.
type RemoteAttributes []*cib.Elem

// ListRemoteAttributes returns those in a CIB.
func ListRemoteAttributes(root *cib.Elem) (list RemoteAttributes) {
	for state := range root.Child("status").Named("node_state") {
		if attributes := state.Child("transient_attributes"); attributes != nil && isRemote(state) {
			list = append(list, attributes)
		}
	}
	return list
}

// Unrecorded leaves out the nodes for which a CIB knows better: they have reported, or were fenced.
func (list RemoteAttributes) Unrecorded(root *cib.Elem) RemoteAttributes {
	return slices.DeleteFunc(slices.Clone(list), func(attributes *cib.Elem) bool {
		state := cib.NodeState(root, attributes.ID())
		return state.Child("lrm") != nil || IsDown(state) || state.Get("node_fenced") != ""
	})
}

// FindMissing returns the attributes of a node that a CIB lacks, or nil. A request to leave is not
// among them, because it ends with the connection.
func (list RemoteAttributes) FindMissing(root *cib.Elem, node string) *cib.Elem {
	i := slices.IndexFunc(list, func(attributes *cib.Elem) bool { return attributes.ID() == node })
	if i < 0 || len(list[i:i+1].Unrecorded(root)) == 0 {
		return nil
	}
	state := cib.NodeState(root, node)
	var sets []*cib.Elem
	for _, set := range list[i].Kids() {
		sets = append(sets, set.Drop(func(pair *cib.Elem) bool {
			name := pair.Get("name")
			_, hasNewer := cib.Transient(state, "", name)
			return hasNewer || name == "shutdown" || name == cib.LeftAt
		}))
	}
	return list[i].WithKids(sets)
}

// Without leaves out an attribute that has been written or deleted since.
func (list RemoteAttributes) Without(node, name string) RemoteAttributes {
	list = slices.Clone(list)
	for i, attributes := range list {
		if attributes.ID() != node {
			continue
		}
		for _, set := range attributes.Kids() {
			list[i] = list[i].Put(set.Drop(func(pair *cib.Elem) bool { return pair.Get("name") == name }))
		}
	}
	return list
}
