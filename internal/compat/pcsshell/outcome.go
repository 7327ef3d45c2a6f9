package pcsshell

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/compat/crmsimulate"
	"mainstay/internal/face"
	"mainstay/shell/pcs"
)

var _ pcs.Predictor = (*shell)(nil)

// PredictState implements pcs.Predictor.
func (s *shell) PredictState(root *cib.Elem) (*cib.Elem, error) { return crmsimulate.Play(s.Env, root) }

// isActive tells whether a resource runs on any node.
func (s *shell) isActive(id string) (bool, error) {
	r := s.Call("crm_resource", "--quiet", "--locate", "--resource", id)
	if r.Code != 0 {
		return false, fmt.Errorf("cannot locate resource '%s': %s", id, strings.TrimSpace(r.Err))
	}
	return strings.TrimSpace(r.Out) != "", nil
}

// selectActive returns the resources that run in the live cluster. Nothing runs in a file or
// in the copy on which a command is previewed.
func (s *shell) selectActive(ids []string) []string {
	if s.CIBFile() != "" || s.Node != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		active, err := s.isActive(id)
		return !active && err == nil
	})
}

// stopAndRepeat stops resources, and then evaluates the command that deletes them again.
func (s *shell) stopAndRepeat(ids, args []string) (r pcs.Reply, edits []cib.Edit, err error) {
	s.Errorf("Stopping %s before deleting\n", strings.Join(ids, ", "))
	disable := pcs.Run(s, append([]string{"resource", "disable", "--"}, ids...))
	if disable.Code != 0 {
		return disable, nil, nil
	}
	if disable.Root != nil {
		if edits, err = difference(disable.Base, disable.Root); err == nil {
			err = s.Edit(s.ctx, disable.Base, edits)
		}
	}
	if err != nil {
		return r, nil, err
	}
	s.Timeout = time.Hour
	if err := s.AwaitIdle(s.ctx); err != nil {
		return r, nil, err
	}
	if active := s.selectActive(ids); len(active) > 0 {
		return r, nil, face.Failf(face.Error, "Cannot stop %s before deleting; it is now disabled. Use --force to delete it without stopping it", strings.Join(active, ", "))
	}
	if r = pcs.Run(s, args); r.Code != 0 {
		return r, nil, nil
	}
	edits, err = difference(r.Base, r.Root)
	return r, edits, err
}

// checkOutcome fails if a resource is not in the state that --wait waited for.
func (s *shell) checkOutcome(w *pcs.Wait) error {
	for _, id := range w.Tell {
		switch active, err := s.isActive(id); {
		case s.Node != nil: // a preview starts and stops nothing
		case err != nil:
			return err
		case w.Running && !active:
			return fmt.Errorf("resource '%s' did not start; \"mainstay explain %[1]s\" shows why", id)
		case w.Stopped && active:
			return fmt.Errorf("resource '%s' did not stop; \"mainstay explain %[1]s\" shows why", id)
		}
	}
	return nil
}
