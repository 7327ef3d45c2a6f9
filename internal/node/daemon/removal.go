package daemon

import (
	"context"
	"fmt"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/pure/evidence"
	"mainstay/ops"
)

// checkQuorumForRemoval refuses a removal that the other partitions would not learn of.
func checkQuorumForRemoval(state *engine.State, node string, force bool) error {
	if force || state.Quorum.Quorate || option.NoQuorumPolicy.Get(cib.OptionsAsWritten(state.CIB)) == "ignore" {
		return nil
	}
	return &ops.Problem{Kind: ops.NoQuorum, Msg: "cannot remove node " + node + ": this partition has no quorum",
		Remedy: "remove it on a node that has quorum; if this is the only surviving partition, run " +
			`"mainstay node remove --force ` + node + `"`}
}

// checkDroppedNodes treats each node that a new configuration file lacks as a removal.
func checkDroppedNodes(state *engine.State, current, next *conf.Config, force bool) error {
	for _, n := range current.Nodes {
		if _, stays := next.Node(n.ID); stays || state.View.Has(n.ID) {
			continue
		}
		if err := checkQuorumForRemoval(state, n.Name, force); err != nil {
			return err
		}
		if err := evidence.CheckRemoval(state.CIB, n.Name); err != nil {
			return err
		}
	}
	return nil
}

// confirmationTimeout is how long the members may take to record that a node is off.
const confirmationTimeout = 30 * time.Second

// admitRemoval returns when a node may be forgotten. An operator's confirmation takes the same path as
// "fence confirm", so that it ends the node's fencing and appears in the history.
func admitRemoval(ctx context.Context, r ops.RemoveNode, state func() *engine.State, confirm func() error) error {
	if err := checkQuorumForRemoval(state(), r.Node, r.Force); err != nil {
		return err
	}
	if err := evidence.CheckRemoval(state().CIB, r.Node); err == nil || !r.ConfirmOff {
		return err
	}
	if err := confirm(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, confirmationTimeout)
	defer cancel()
	for evidence.CheckRemoval(state().CIB, r.Node) != nil {
		select {
		case <-ctx.Done():
			return fmt.Errorf("the confirmation for node %s was not recorded; repeat the removal: %w", r.Node, ctx.Err())
		case <-time.After(20 * time.Millisecond):
		}
	}
	return nil
}

// refuseIfConfigured answers the removal of a remote node that runs resources. pcs requests it right
// after deleting the connection; the cluster then removes the node by itself, once it is drained.
func refuseIfConfigured(root *cib.Elem, node string) error {
	if cib.NodeMaker(root.Path("configuration", "resources"), node) == nil {
		return nil
	}
	return &ops.Problem{Kind: ops.Invalid, Msg: "cannot remove node " + node + " while it is connected",
		Remedy: "delete its connection from the configuration, which moves its resources and removes the node"}
}
