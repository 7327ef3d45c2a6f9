package crmshell

import (
	"context"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/workflow/settle"
	"mainstay/sched"
	"mainstay/shell/crm"
	"mainstay/status"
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

// checkStopped refuses to delete or rename a running resource, as crmsh does. Groups, whose members
// stay, and unmanaged resources are exempt. A preview shows the effect instead.
func (s *Shell) checkStopped(ctx context.Context, verb, line string) error {
	trial := *s.pending
	if s.CIBFile() != "" || s.Node != nil || cib.HasErrors(trial.Run(line).Problems) {
		return nil
	}
	root := s.pending.Root()
	removed := slices.DeleteFunc(intent.Resources(root), func(id string) bool {
		return intent.Resource(trial.Root(), id) != nil || intent.Resource(root, id).Elem.Name() == "group"
	})
	id, stopping, err := s.findRunning(ctx, removed)
	if stopping { // scripts omit -w after "resource stop", and get away with it because crmsh starts slowly
		if _, err := settle.Await(ctx, s.Workflow(), session.DefaultTimeout); err != nil {
			return err
		}
		id, _, err = s.findRunning(ctx, removed)
	}
	if id == "" {
		return err
	}
	return face.Failf(face.Error, "resource %s is running, can't %s it\n"+
		"  remedy: stop it with \"crm -w resource stop %[1]s\", or use \"crm --force\"", id, verb)
}

// findRunning returns the first of some resources that is active and managed, or "", and whether
// it has been told to stop.
func (s *Shell) findRunning(ctx context.Context, ids []string) (found string, stopping bool, err error) {
	if len(ids) == 0 {
		return "", false, nil
	}
	live, err := s.CIB(ctx)
	if err != nil {
		return "", false, err
	}
	cluster := sched.Unpack(sched.Input{CIB: live, Now: s.Now()})
	for _, id := range ids {
		cluster.Within(id, func(r *status.Resource) {
			if found == "" && r.Kind == status.Primitive && r.Managed && len(r.Places) > 0 {
				found, stopping = id, r.Disabled
			}
		})
	}
	return found, stopping, nil
}

// deleteObjects carries out "delete". As in crmsh, "crm -F" makes it idempotent.
func (s *Shell) deleteObjects(ctx context.Context, args []string) error {
	isOption := func(a string) bool { return a == "--force" || a == "-f" }
	names := slices.DeleteFunc(slices.Clone(args), isOption)
	if s.force && len(names) > 0 {
		if names = slices.DeleteFunc(names, s.warnIfMissing); len(names) == 0 {
			return nil
		}
	}
	line := "delete " + quoted(names)
	var err error
	if s.force || slices.ContainsFunc(args, isOption) {
		err = s.stopBeforeDelete(ctx, line)
	} else {
		err = s.checkStopped(ctx, "delete", line)
	}
	if err != nil {
		return err
	}
	return s.handleReply(ctx, s.pending.Run(line))
}

func (s *Shell) warnIfMissing(name string) bool {
	missing := !strings.HasPrefix(name, "-") && cib.HasErrors(s.pending.Run("show "+crm.Quote(name)).Problems)
	s.pending.Root().Child("configuration").Walk(func(e *cib.Elem) bool {
		missing = missing && e.ID() != name
		return missing
	})
	if missing {
		s.WarnTolerated("object %s not found", name)
	}
	return missing
}
