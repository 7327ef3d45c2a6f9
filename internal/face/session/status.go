package session

import (
	"context"
	"slices"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// MissingInput returns the error for a transition whose scheduler input is stored on another
// node.
func MissingInput(t *ops.Transition) error {
	return face.Failf(face.NoSuch, "the scheduler input of transition %s is not stored on this node\n"+
		"  remedy: run the command on %s, which was the DC at the time", t.Key, t.Coordinator)
}

// ActiveOn returns the nodes on which a resource is active, sorted.
func (s *Session) ActiveOn(root *cib.Elem, rsc string) []string {
	return sched.Unpack(sched.Input{CIB: root, Now: s.Now()}).Active(rsc, "")
}

// ChooseNodes returns the nodes that a command applies to: those named, all, or the local
// node.
func (s *Session) ChooseNodes(ctx context.Context, root *cib.Elem, named []string, all bool) ([]string, error) {
	switch {
	case all && len(named) > 0:
		return nil, face.Failf(face.Usage, "--all cannot be combined with node names")
	case all:
		return intent.Nodes(root), nil
	case len(named) > 0:
		return slices.Compact(slices.Sorted(slices.Values(named))), nil
	}
	self, err := s.LocalNode(ctx)
	return []string{self}, err
}

// LocalNode returns the name of the node whose daemon answers.
func (s *Session) LocalNode(ctx context.Context) (string, error) {
	state, err := s.Client().Node(ctx)
	if err != nil {
		return "", err
	}
	return state.Self, nil
}

// ClusterStatus returns the state of the cluster as the scheduler sees it.
func (s *Session) ClusterStatus(ctx context.Context) (*status.Cluster, error) {
	root, err := s.CIB(ctx)
	if err != nil {
		return nil, err
	}
	return sched.Unpack(sched.Input{CIB: root, Now: s.Now()}), nil
}
