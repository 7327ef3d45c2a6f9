package daemon

import (
	"context"
	"log/slog"
	"os"
	"slices"
	"time"

	"mainstay/engine"
	"mainstay/internal/adapter/corosync"
	"mainstay/internal/adapter/handover"
	"mainstay/internal/adapter/hostcheck"
	"mainstay/internal/host/linux"
	"mainstay/internal/node"
	"mainstay/internal/node/background"
	"mainstay/ops"
)

// hostCheckTimeout limits how long the trials of other programs delay the node's facts.
const hostCheckTimeout = 30 * time.Second

// CheckFirstStart reports why a daemon without saved state would not join with a configuration file.
// It can run beside Pacemaker.
func CheckFirstStart(path string) error {
	cfg := Config{ConfigFile: path, StateDir: node.DefaultStateDir, RunDir: node.DefaultRunDir,
		Log: slog.New(slog.DiscardHandler)}
	if err := checkWritable(cfg.StateDir, cfg.RunDir); err != nil {
		return err
	}
	file, err := loadWith(cfg, nil)
	if err != nil {
		return err
	}
	self, err := FindSelf(file.conf, "")
	if err != nil || !engine.OnCorosync(file.conf) {
		return err
	}
	return corosync.Probe(corosync.Config{Self: self.ID, Log: cfg.Log})
}

// withHostCheck adds the problems of the host to what describe reports.
func withHostCheck(describe func(*ops.NodeFacts), cfg Config, onCorosync func() bool,
	runner *background.Runner) func(*ops.NodeFacts) {
	var watcher hostcheck.Watcher
	program, _ := os.Executable() // without it, the program is recognized by its usual name
	host := &handover.Host{Program: program, Run: handover.RunCommand}
	tools := slices.Concat(cfg.Tools.Pacemaker, cfg.Tools.Corosync, cfg.Tools.SBD)
	return func(f *ops.NodeFacts) {
		describe(f)
		ctx, cancel := context.WithTimeout(context.Background(), hostCheckTimeout)
		defer cancel()
		f.Host = watcher.Check(ctx, hostcheck.Checker{Host: host, Tools: tools, KeepCorosync: onCorosync()})
		// Containers and unprivileged processes are not meant to have it.
		if runner.LacksRealtime() && os.Geteuid() == 0 && !linux.InContainer() {
			f.Host = append(f.Host, ops.HostProblem{Kind: ops.HostPriority,
				Detail: "the kernel refuses the daemon real-time priority",
				Remedy: "check the unit's limits and system.move_to_root_cgroup, and restart the daemon; " +
					"or set system.sched_rr to no"})
		}
	}
}
