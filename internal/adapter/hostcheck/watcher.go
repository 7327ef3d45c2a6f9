package hostcheck

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"

	"mainstay/internal/adapter/handover"
	"mainstay/internal/host/hostfs"
	"mainstay/ops"
)

// Watcher repeats the checks on a host that has been switched. It is not safe for concurrent use.
type Watcher struct {
	units, pcs trial
}

// Check changes nothing, and runs no program while the host stays as it was when it passed.
func (w *Watcher) Check(ctx context.Context, c Checker) []ops.HostProblem {
	root := c.Host.Root
	// The commands that need the record of the switch report it if it is damaged.
	if state, _ := c.Host.State(); state == handover.Original {
		return nil
	}
	problems := c.findForeignTools(true)
	// pcs needs a second of CPU time, so it is tried only where it may have managed the cluster.
	if hostfs.Exists(root + handover.Dir + "/cib.xml") {
		problems = append(problems, w.pcs.repeat([]string{root + pcsProgram, root + resultSchema}, pcsRetry,
			func() []ops.HostProblem { return c.tryPCS(ctx, true) })...)
	}
	if !hostfs.Exists(root + "/run/systemd/system") {
		return problems
	}
	return slices.Concat(problems,
		w.units.repeat(c.listSwitchedUnits(), 0, func() []ops.HostProblem { return c.trySwitchedUnits(ctx) }))
}

// pcsRetry keeps a failing pcs from running after every change of the configuration.
const pcsRetry = time.Minute

// trial remembers a result, and the state of the files on which it depends.
type trial struct {
	state    string
	problems []ops.HostProblem
	at       time.Time
}

func (t *trial) repeat(files []string, retry time.Duration, try func() []ops.HostProblem) []ops.HostProblem {
	state := ""
	for _, path := range files {
		var st syscall.Stat_t
		err := syscall.Stat(path, &st)
		state += fmt.Sprintln(path, st.Ino, st.Ctim, err) // a new SELinux label changes Ctim too
	}
	if state != t.state || len(t.problems) > 0 && time.Since(t.at) >= retry {
		*t = trial{state, try(), time.Now()}
	}
	return t.problems
}
