package daemon

import (
	"context"
	"os"
	"path/filepath"

	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/host/systemd"
	"mainstay/internal/node/sbdwatch"
	"mainstay/sbd"
)

// awaitSBDDelay reads the SBD settings and waits for SBD_DELAY_START.
func awaitSBDDelay(ctx context.Context, cfg Config) (sbd.Settings, error) {
	s, err := disks.LoadSettings(os.Getenv, disks.Files())
	if err != nil {
		return s, err
	}
	for _, w := range s.Warnings {
		cfg.Log.Warn("SBD settings", "problem", w)
	}
	if len(s.Devices) == 0 && s.OnTimeout.Message != sbd.Reset {
		cfg.Log.Warn("SBD settings", "problem", "SBD_TIMEOUT_ACTION has no effect without disks: the watchdog resets the node")
	}
	if s.Delay.Wanted {
		defer systemd.ExtendStart(cfg.Log, "waiting for SBD_DELAY_START")()
	}
	_, err = os.Stat(filepath.Join(cfg.RunDir, booted))
	return s, sbdwatch.Delay(ctx, cfg.Log, s, cfg.RunDir, err == nil)
}

// startSBDWatcher starts the watcher, which may wait for its disks longer than systemd would.
func startSBDWatcher(ctx context.Context, cfg Config, s sbd.Settings, node string) (*sbdwatch.Watcher, error) {
	if len(s.Devices) > 0 {
		defer systemd.ExtendStart(cfg.Log, "waiting for the SBD disks")()
	}
	return sbdwatch.Start(ctx, cfg.Log, s, cfg.Socket, node)
}

// stopSBDWatcher ends the watcher of a node that left cleanly, whose next start is then delayed again.
func stopSBDWatcher(cfg Config, w *sbdwatch.Watcher, clean bool) {
	if w.Stop(clean); !clean {
		return
	}
	if err := sbdwatch.MarkLeft(cfg.RunDir); err != nil {
		cfg.Log.Warn("cannot record the clean shutdown; the next start ignores SBD_DELAY_START", "error", err)
	}
}

// unlessStopped drops the error of a wait that a stop request interrupted.
func unlessStopped(ctx context.Context, cfg Config, err error) error {
	if ctx.Err() == nil {
		return err
	}
	cfg.Log.Info("daemon stopped", "event", "end", "why", "stopped before it joined the cluster")
	return nil
}
