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

// checkMove refuses a move that would not happen, or would be undone as soon as its
// constraint is removed. With --strict, it also refuses one that affects other resources.
// An empty node means away from the current one.
func (s *shell) checkMove(id, node string) error {
	predictor, ok := s.c.(Predictor)
	if !ok || s.opt.has("force") {
		return nil
	}
	promoted := s.opt.has("promoted") || s.opt.has("master")
	sources, err := s.findSources(id, promoted)
	if err != nil || len(sources) != 1 || sources[0] == node {
		return err // crm_resource decides whether such a move makes sense
	}
	constraint := intent.Prefer(id, node, intent.Placing{Promoted: promoted})
	if node == "" {
		constraint = intent.Ban(id, sources[0], intent.Placing{Promoted: promoted})
	}
	clearing, _ := intent.Clear(s.root, id, "")
	cleared, err := cib.Apply(s.root, clearing)
	if err != nil {
		return err
	}
	moving, err := cib.Apply(cleared, []cib.Edit{intent.Put(cleared, constraint)})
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
