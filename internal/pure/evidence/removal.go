package evidence

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/ops"
)

// CheckRemoval returns a problem of kind ops.Unsafe if something may be active on an absent node. The
// cluster would never fence a node that it has forgotten, and would start its resources elsewhere.
func CheckRemoval(root *cib.Elem, node string) error {
	doubt := describeDoubt(root, node)
	if doubt == "" {
		return nil
	}
	return &ops.Problem{Kind: ops.Unsafe, Msg: fmt.Sprintf("cannot remove node %s: %s", node, doubt),
		Remedy: fmt.Sprintf(`run "mainstay fence %[1]s", or power it off and run "mainstay fence confirm %[1]s"; `+
			"then repeat this command", node)}
}

// IsInUse reports whether a node is a connected remote or guest node that still has resources. Its
// state must stay until they have stopped.
func IsInUse(root *cib.Elem, node string) bool {
	state := cib.NodeState(root, node)
	return isRemote(state) && !IsAbsent(root, state) && Active(state) != nil
}

// CheckEdit applies CheckRemoval to the cluster nodes that a change deletes from the configuration.
func CheckEdit(before, after *cib.Elem) error {
	remaining := after.Path("configuration", "nodes").Kids()
	for n := range before.Path("configuration", "nodes").Named("node") {
		isSame := func(m *cib.Elem) bool { return m.ID() == n.ID() || m.Get("uname") == n.Get("uname") }
		if !cib.IsMember(n) || slices.ContainsFunc(remaining, isSame) {
			continue
		}
		if err := CheckRemoval(before, n.Get("uname")); err != nil {
			return err
		}
	}
	return nil
}

// describeDoubt returns why something may be active on an absent node, or "".
func describeDoubt(root *cib.Elem, node string) string {
	options, state := cib.OptionsAsWritten(root), cib.NodeState(root, node)
	isEntry := func(n *cib.Elem) bool { return n.Get("uname") == node && cib.IsMember(n) }
	entries := root.Path("configuration", "nodes").Kids()
	entry := slices.IndexFunc(entries, isEntry)
	if entry >= 0 { // the state of a node that was fenced without being seen has no name
		state = root.Child("status").ChildID("node_state", entries[entry].ID())
	}
	switch active := Active(state); {
	case !option.FencingEnabled.Get(options) || !IsAbsent(root, state):
	case active != nil:
		return "these resources may still be active there: " + strings.Join(active, ", ")
	case entry < 0 || IsDown(state):
	case state != nil:
		return "it was lost and has not been fenced, so resources may be active there"
	case option.StartupFencing.Get(options):
		return "it has not been seen since the cluster started, so resources may be active there"
	}
	return ""
}
