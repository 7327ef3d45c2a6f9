package daemoncmd

import (
	"errors"
	"testing"

	"mainstay/internal/host/systemd"
	"mainstay/internal/workflow/upgrade"
)

func TestBrokenRemoteUnitDoesNotStopReplacement(t *testing.T) {
	for _, x := range []struct {
		remote, node error
		found, fails bool
	}{
		{upgrade.ErrCrashed, nil, true, false},
		{errors.New("the unit is activating"), nil, true, true},
		{upgrade.ErrCrashed, upgrade.ErrNotRunning, false, true},
		{upgrade.ErrNotRunning, upgrade.ErrNotRunning, false, false},
		{upgrade.ErrNotBack, nil, false, true},
	} {
		results := map[string]error{systemd.RemoteUnit.Name: x.remote, systemd.NodeUnit.Name: x.node}
		found, err := replaceUnits([]systemd.Unit{systemd.RemoteUnit, systemd.NodeUnit}, t.Logf, func(unit string) error { return results[unit] })
		if found != x.found || (err != nil) != x.fails {
			t.Errorf("%+v: got %v, %v", x, found, err)
		}
	}
}
