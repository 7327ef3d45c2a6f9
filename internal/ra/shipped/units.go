package shipped

import (
	"context"
	"slices"
	"strings"

	"mainstay/agent"
)

// units runs a service by its units of systemd.
type units struct {
	*resource
	names []string // in the order in which they start
}

func (u *units) check(ctx context.Context) error {
	for _, unit := range u.names {
		if state, err := u.Units.Act(ctx, unit, "status"); err != nil {
			return err
		} else if state == "not-found" {
			return failf(agent.NotInstalled, "unit %s.service not found; install its package, or set %s", unit, u.description.called("binary"))
		}
	}
	return nil
}

func (u *units) start(ctx context.Context) error {
	for _, unit := range u.names {
		if _, err := u.Units.Act(ctx, unit, "start"); err != nil {
			return err
		}
	}
	return nil
}

func (u *units) stop(ctx context.Context) error {
	for _, unit := range slices.Backward(u.names) {
		if _, err := u.Units.Act(ctx, unit, "stop"); err != nil {
			return err
		}
	}
	return nil
}

func (u *units) processes(ctx context.Context) ([]int, error) {
	var pids []int
	var down []string
	for _, unit := range u.names {
		state, err := u.Units.Act(ctx, unit, "status")
		if err != nil {
			return nil, err
		}
		switch state {
		case "active", "reloading", "refreshing":
		case "inactive", "failed", "not-found":
			down = append(down, unit+".service is "+state)
			continue
		default: // an activating or deactivating unit has processes
			return nil, failf(agent.GenericError, "%s.service is neither running nor stopped: its state is %q", unit, state)
		}
		more, err := u.Units.Processes(ctx, unit)
		if err != nil {
			return nil, err
		}
		pids = append(pids, more...)
	}
	switch len(down) {
	case 0:
		return pids, nil
	case len(u.names):
		return nil, failf(agent.NotRunning, "")
	}
	return nil, failf(agent.GenericError, "%s is only partly running: %s", u.name, strings.Join(down, ", "))
}
