package crmshell

import (
	"context"

	"mainstay/intent"
	"mainstay/internal/face"
)

// checkErase refuses to erase the configuration of a cluster that runs resources, as crmsh does.
// They would stop in no particular order, and without fencing.
func (s *Shell) checkErase(ctx context.Context) error {
	if s.force || s.CIBFile() != "" {
		return nil
	}
	live, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	for _, id := range intent.Resources(s.pending.Root()) {
		if len(s.ActiveOn(live, id)) > 0 {
			return face.Failf(face.Error, "resource %s is running; nothing was erased\n"+
				"  remedy: stop all resources first, or use \"crm --force\"", id)
		}
	}
	return nil
}
