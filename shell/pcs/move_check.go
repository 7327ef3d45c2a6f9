package pcs

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
)

// Predictor is implemented by a Cluster that can simulate a transition.
type Predictor interface {
	// PredictState returns a CIB with the status that it would have once the cluster is idle.
	PredictState(root *cib.Elem) (*cib.Elem, error)
}

// checkMove returns the node that the constraint of a move names: the target or, if that is
// empty, the node that the resource leaves. Bans from other nodes outlast the move.
func (s *shell) checkMove(id, target string) (node string, err error) {
	how := intent.Placing{Promoted: s.opt.has("promoted") || s.opt.has("master")}
	if _, ok := s.c.(Predictor); !ok && target != "" {
		return target, nil
	}
	sources, err := s.findSources(id, how.Promoted)
	if err == nil && target == "" && len(sources) != 1 { // crm_resource then takes the only or the promoted instance
		sources, err = s.findSources(id, !how.Promoted)
	}
	switch {
	case err != nil:
		return "", err
	case target == "" && len(sources) == 1:
		return sources[0], s.simulateMove(id, sources[0], intent.Ban(id, sources[0], how))
	case target == "" && s.isReplicated(id):
		return "", s.refuse("cannot move one of several instances of '%s'; use 'pcs resource ban' with a node", id)
	case len(sources) == 1 && sources[0] != target:
		return target, s.simulateMove(id, target, intent.Prefer(id, target, how))
	}
	return target, nil // crm_resource decides whether such a move makes sense
}

// isReplicated reports whether a resource is inside a clone or bundle.
func (s *shell) isReplicated(id string) bool {
	top := intent.Outermost(s.exact(id)).Elem
	return top.ID() != id && top.Name() != "group"
}

// simulateMove refuses a move that would not happen or, without --force, would be undone as soon as
// its constraint is removed. With --strict, it also refuses one that affects other resources.
func (s *shell) simulateMove(id, node string, constraint cib.Edit) error {
	predictor, ok := s.c.(Predictor)
	if !ok {
		return nil
	}
	unpin := func(root *cib.Elem) (*cib.Elem, error) {
		edits, _ := intent.Clear(root, id, node)
		return cib.Apply(root, edits)
	}
	moving, err := unpin(s.root)
	if err == nil {
		moving, err = cib.Apply(moving, []cib.Edit{intent.Put(moving, constraint)})
	}
	if err != nil {
		return err
	}
	plan, err := s.c.Foresee(moving, false)
	if err != nil {
		return err
	}
	if !s.arrives(plan.Steps, id) {
		return fmt.Errorf("Unable to move resource '%s' using a location constraint. Current location of the resource may be affected by some other constraint", id)
	}
	if others := s.disturbed(plan.Steps, []string{id}); s.opt.has("strict") && len(others) > 0 {
		return fmt.Errorf("Moving resource '%s' affects resources: %s", id, quote(others))
	}
	cleared, err := unpin(moving)
	// A clone's instance starts again on the node that it has left, and its agent decides on the roles.
	isClone := slices.Contains([]string{"clone", "master"}, s.exact(id).Elem.Name())
	if err != nil || s.opt.has("force") || isClone && !s.opt.has("strict") {
		return err
	}
	moved, err := predictor.PredictState(moving)
	if err == nil {
		plan, err = s.c.Foresee(cleared.Put(moved.Child("status")), false)
	}
	if err == nil && s.arrives(plan.Steps, id) {
		return fmt.Errorf("Unable to ensure that moved resource '%s' will stay on the same node after a constraint used for moving it is removed. "+
			"Set resource-stickiness, or use 'pcs resource move-with-constraint'", id)
	}
	return err
}

// findSources returns the nodes on which a resource is active, or promoted.
func (s *shell) findSources(id string, promoted bool) ([]string, error) {
	found, err := s.readInstances(id)
	var nodes []string
	var visit func([]*instance)
	visit = func(list []*instance) {
		for _, r := range list {
			if visit(r.members); !promoted || cib.ModernRole(r.Get("role")) == "Promoted" {
				nodes = append(nodes, r.nodes...)
			}
		}
	}
	visit(found)
	slices.Sort(nodes)
	return slices.Compact(nodes), err
}

// arrives tells whether a plan starts or promotes a resource or one of its members.
func (s *shell) arrives(steps []Step, id string) bool {
	own := slices.Concat(idsOf(slices.Values(primitives(s.exact(id).Elem))), []string{id}, resolve.AsWritten(s.root).Resource(id).Implied())
	return slices.ContainsFunc(steps, func(step Step) bool {
		name, _, _ := strings.Cut(step.Resource, ":")
		return slices.Contains([]string{"start", "migrate_from", "promote"}, step.Task) && slices.Contains(own, name)
	})
}
