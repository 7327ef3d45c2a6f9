package crmtools

import (
	"context"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/ops"
)

// spellNode returns a node's name as the CIB has it. Pacemaker ignores the case of node names, and
// some agents pass the host name in lower or upper case.
func spellNode(root *cib.Elem, name string) string {
	nodes := intent.Nodes(root)
	at := slices.IndexFunc(nodes, func(n string) bool { return strings.EqualFold(n, name) })
	if at < 0 || slices.Contains(nodes, name) {
		return name
	}
	return nodes[at]
}

// sendAttribute updates a transient attribute. It reads the CIB for spellNode only after a failure,
// because most monitors make this call.
func sendAttribute(ctx context.Context, env *face.Env, change ops.SetAttribute) error {
	err := env.Client().Tell(ctx, change)
	if face.CodeOf(err) != face.NoSuch {
		return err
	}
	root, unreadable := env.Settings(ctx)
	if unreadable != nil || spellNode(root, change.Node) == change.Node {
		return err
	}
	change.Node = spellNode(root, change.Node)
	return env.Client().Tell(ctx, change)
}
