package hostcheck

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/internal/host/hostfs"
	"mainstay/ops"
)

const (
	// unitDir is where a switch writes its units.
	unitDir    = "/usr/local/lib/systemd/system"
	trialUnit  = "[Service]\nType=oneshot\nExecStart=/bin/true\n"
	unitRemedy = "make " + unitDir + " writable by root and readable by systemd; with SELinux, " +
		`run "restorecon -R /usr/local/lib" and "systemctl daemon-reload"`
)

// tryNewUnit has systemd load Mainstay's unit, and one that is written as a switch writes them.
func (c Checker) tryNewUnit(ctx context.Context) []ops.HostProblem {
	if err := c.loadTrialUnit(ctx); err != nil {
		return newProblem(ops.HostUnits, fmt.Sprintf("cannot install a unit in %s: %v", unitDir, err), unitRemedy)
	}
	own := c.Host.MainstayUnit().Name
	if state, err := c.load(ctx, own); err != nil && state != "not-found" { // the switch installs a missing one
		return newProblem(ops.HostUnits, err.Error(), `unmask or correct it; see "systemctl status `+own+`"`)
	}
	return nil
}

func (c Checker) loadTrialUnit(ctx context.Context) (err error) {
	dir, name := c.Host.Root+unitDir, "mainstay-trial-"+rand.Text()+".service"
	var created []string
	for d := dir; !hostfs.Exists(d); d = filepath.Dir(d) {
		created = append(created, d)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	defer func() {
		for _, d := range created {
			_ = os.Remove(d) // another program may have begun to use it
		}
	}()
	if err := hostfs.WriteFileMode(filepath.Join(dir, name), []byte(trialUnit), 0o644); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.Remove(filepath.Join(dir, name))) }()
	if state, err := c.load(ctx, name); state != "not-found" {
		return err
	}
	// Older versions search only the directories that existed at their last reload.
	if _, err := c.run(ctx, "systemctl", "daemon-reload"); err != nil {
		return err
	}
	_, err = c.load(ctx, name)
	return err
}

// load fails unless systemd loads a unit. It also returns the unit's load state.
func (c Checker) load(ctx context.Context, unit string) (state string, err error) {
	state, err = c.run(ctx, "systemctl", "show", "--property=LoadState", "--value", unit)
	if err == nil && state != "loaded" {
		err = fmt.Errorf("systemd reports %s as %s", unit, state)
	}
	return state, err
}

// listSwitchedUnits returns the paths of the units that a switch has written.
func (c Checker) listSwitchedUnits() []string {
	paths, _ := filepath.Glob(c.Host.Root + unitDir + "/*.service") // the pattern is valid
	return slices.DeleteFunc(paths, func(path string) bool {
		text, err := os.ReadFile(path)
		return err != nil || !strings.HasPrefix(string(text), `# Written by "mainstay`)
	})
}

func (c Checker) trySwitchedUnits(ctx context.Context) []ops.HostProblem {
	for _, path := range c.listSwitchedUnits() {
		// The removal of a package masks its unit, which does not keep Mainstay from starting.
		if state, err := c.load(ctx, filepath.Base(path)); err != nil && state != "masked" {
			return newProblem(ops.HostUnits, err.Error(), unitRemedy)
		}
	}
	return nil
}
