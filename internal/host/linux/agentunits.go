package linux

import (
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/coreos/go-systemd/v22/dbus"
)

// Units runs units of systemd for an agent, with the same drop-in and the same care
// for jobs as the daemon does for its own.
type Units struct{ u *units }

// NewUnits makes Units; ok is false on a machine that systemd does not run.
func NewUnits(log *slog.Logger) (u *Units, ok bool) {
	if _, err := os.Stat(runtimeUnits); err != nil {
		return nil, false
	}
	return &Units{&units{dir: runtimeUnits, own: daemonUnit, log: log, sharesReloads: true}}, true
}

// Act carries out "start", "stop" or "status" and returns what systemd says: of a
// status the unit's ActiveState, or "not-found".
func (a *Units) Act(ctx context.Context, unit, action string) (string, error) {
	state, _, err := a.u.act(ctx, unit, action)
	return state, err
}

// Processes lists the processes of a service, those that it began included.
func (a *Units) Processes(ctx context.Context, unit string) ([]int, error) {
	m := &manager{life: ctx}
	defer m.close()
	var group string
	err := m.ask(ctx, func(ctx context.Context, conn *dbus.Conn) error {
		p, err := conn.GetServicePropertyContext(ctx, unit+".service", "ControlGroup")
		if err == nil {
			group, _ = p.Value.Value().(string)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("control group of %s: %w", unit, err)
	}
	if group == "" { // it does not run
		return nil, nil
	}
	return groupProcesses(groupDirectory(group)), nil
}

// groupDirectory locates a control group of systemd.
func groupDirectory(group string) string {
	root := "/sys/fs/cgroup"
	if _, err := os.Stat(root + "/systemd"); err == nil { // version 1, or both
		root += "/systemd"
	}
	return root + group
}

// groupProcesses lists the processes of a control group and of those inside it.
func groupProcesses(dir string) []int {
	var pids []int
	// A group that ends meanwhile has no processes.
	_ = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.Name() != "cgroup.procs" {
			return nil
		}
		text, _ := os.ReadFile(path)
		for _, word := range strings.Fields(string(text)) {
			if pid, err := strconv.Atoi(word); err == nil && pid > 0 { // 0 has been reaped, or is in another namespace
				pids = append(pids, pid)
			}
		}
		return nil
	})
	return pids
}
