package openstack

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/internal/api/failure"
	"mainstay/internal/text/bounded"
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

// listEnabledInImage returns the units that an image would start outside the cluster.
func (s *site) listEnabledInImage() []string {
	return slices.DeleteFunc(s.cloud.Units(), func(unit string) bool {
		_, err := os.Lstat(s.path("/etc/systemd/system/multi-user.target.wants/" + unit + ".service"))
		return err != nil
	})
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

// detachUnits adds the files that keep units from starting each other. A masked unit stays masked.
func (s *site) detachUnits(units []string) error {
	for _, unit := range units {
		var texts [2]string
		replacement := s.path(blueprint.UnitOverrides + unit + ".service")
		if info, err := os.Lstat(replacement); err == nil && (!info.Mode().IsRegular() || info.Size() == 0) {
			continue
		}
		for i, path := range []string{s.path("/lib/systemd/system/" + unit + ".service"), replacement} {
			text, err := bounded.ReadFile(path)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return failure.Wrap(failure.NoInput, err)
			}
			texts[i] = string(text)
		}
		f, needed := blueprint.DetachUnit(unit, texts[0], texts[1])
		if !needed {
			continue
		}
		if !f.Obsolete {
			f.Summary, s.detached = "the unit, without its dependencies on units that the cluster starts", true
		}
		if err := s.compare([]blueprint.File{f}); err != nil {
			return err
		}
	}
	return nil
}
