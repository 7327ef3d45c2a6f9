package control

import (
	"testing"

	"mainstay/replica"
)

// planning is a stage whose asynchronous control is computing the recovery of db.
func planning(t *testing.T) *stage {
	t.Helper()
	s := running(t, "", "")
	s.c.cfg.Async = true
	if s.monitorFails(s.owner()); s.c.State() != Planning || count[Compute](s) != 1 {
		t.Fatalf("state %s, effects %v", s.c.State(), s.out)
	}
	return s
}

func (s *stage) setAttribute(name, value string) {
	s.update(replica.Update{Attributes: []replica.Attribute{{Node: "n1", Name: name, Value: value}}})
}

func TestOutdatedResultIsDropped(t *testing.T) {
	for name, change := range map[string]func(*stage){
		"attribute":  func(s *stage) { s.setAttribute("load", "1") },
		"membership": func(s *stage) { s.sync(false, 1, 2) },
		"clock":      func(s *stage) { s.step(Jumped{}) },
	} {
		s := planning(t)
		old := Compute{s.c.job}
		change(s)
		if s.step(old.Run(nil)); count[Cancel](s) != 1 || count[Order](s) > 0 {
			t.Errorf("%s: effects %v", name, s.out)
		}
		if s.step(Compute{s.c.job}.Run(nil)); count[Order](s) == 0 {
			t.Errorf("%s: the new plan is not executed", name)
		}
	}
}

func TestProtectedPlanIsValidated(t *testing.T) {
	for attribute, executed := range map[string]bool{"load": true, "master-other": true, "master-db": false, "maintenance": false} {
		s := planning(t)
		s.setAttribute("a", "1")
		s.setAttribute("b", "1")
		protected := Compute{s.c.job}
		s.setAttribute(attribute, "1")
		if s.step(protected.Run(nil)); count[Cancel](s) != freeRestarts || count[Order](s) > 0 != executed {
			t.Errorf("%s: effects %v", attribute, s.out)
		}
	}
}

func TestProtectionEnds(t *testing.T) {
	s := planning(t)
	for _, name := range []string{"a", "b", "c"} {
		s.setAttribute(name, "1")
	}
	if wait := s.c.Wake() - s.now; wait != firstProtection {
		t.Fatalf("it wakes in %v", wait)
	}
	if s.wait(firstProtection); count[Cancel](s) != freeRestarts+1 || s.c.job.protectedUntil != s.now+2*firstProtection {
		t.Errorf("effects %v", s.out)
	}
}
