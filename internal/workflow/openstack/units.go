package openstack

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mainstay/internal/api/failure"
)

// queryUnits asks systemd which of the units it starts at boot, and which it does not have.
// Without systemd there is neither.
func queryUnits(ctx context.Context, units []string) (enabled, missing []string, err error) {
	out, err := runCommand(ctx, commandTimeout, "", "systemctl", "list-unit-files", "--type=service", "--no-legend", "--no-pager")
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, nil, failure.Newf(failure.Failed, "systemctl list-unit-files: %v", err).
			WithRemedy("check that systemd responds, and run the command again")
	}
	if err != nil {
		return nil, nil, nil
	}
	state := map[string]string{}
	for l := range strings.Lines(string(out)) {
		if f := strings.Fields(l); len(f) > 1 {
			state[strings.TrimSuffix(f[0], ".service")] = f[1]
		}
	}
	for _, u := range units {
		switch state[u] {
		case "enabled":
			enabled = append(enabled, u)
		case "":
			missing = append(missing, u)
		}
	}
	return enabled, missing, nil
}

// disableUnits leaves the start of services to the cluster. Where it does not run them yet, they
// stop: they run on settings that no other node has.
func (dep *Deployer) disableUnits(ctx context.Context, s *site) error {
	return dep.releaseUnits(ctx, s.enabled, !s.runs("vip"))
}

// releaseUnits disables units at boot, and stops them if stop is set.
func (dep *Deployer) releaseUnits(ctx context.Context, units []string, stop bool) error {
	if len(units) == 0 {
		return nil
	}
	args := []string{"disable"}
	if stop {
		args = append(args, "--now")
	}
	if out, err := runCommand(ctx, stopTimeout, "", slices.Concat([]string{"systemctl"}, args, units)...); err != nil {
		return failure.Newf(failure.Failed, "systemctl %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	dep.Infof("disabled at boot, because the cluster now manages them: %s", strings.Join(units, ", "))
	return nil
}
