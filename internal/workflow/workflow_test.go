package workflow

import (
	"context"
	"testing"

	"mainstay/cib"
	"mainstay/ops"
)

// contendedStore rejects the first edits as stale.
type contendedStore struct {
	Store
	conflicts int
}

func (s *contendedStore) CIB(context.Context) (*cib.Elem, error) { return cib.Empty(), nil }

func (s *contendedStore) Edit(context.Context, *cib.Elem, []cib.Edit) error {
	if s.conflicts == 0 {
		return nil
	}
	s.conflicts--
	return ops.StaleProblem(cib.Version{}, cib.Version{})
}

func TestUpdateStartsOverAfterConflict(t *testing.T) {
	for _, c := range []struct {
		name    string
		needed  int // how many of the CIBs that are read still need the change
		calls   int
		changed bool
	}{
		{"applied at the third attempt", 9, 3, true},
		{"made by the concurrent writer", 1, 2, false},
	} {
		calls := 0
		changed, err := Env{Store: &contendedStore{conflicts: 2}}.Update(t.Context(), func(*cib.Elem) ([]cib.Edit, error) {
			if calls++; calls > c.needed {
				return nil, nil
			}
			return []cib.Edit{{Op: cib.OpPatch}}, nil
		})
		if err != nil || changed != c.changed || calls != c.calls {
			t.Errorf("%s: changed=%t after %d calls: %v", c.name, changed, calls, err)
		}
	}
}
