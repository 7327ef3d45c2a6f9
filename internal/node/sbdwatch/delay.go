package sbdwatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	disks "mainstay/internal/adapter/sbd"
	"mainstay/sbd"
)

// leftFile, in the runtime directory, says that the previous daemon of this boot stopped all resources.
const leftFile = "left-cleanly"

// MarkLeft records that this node has left the cluster and runs no resources.
func MarkLeft(runDir string) error { return os.WriteFile(filepath.Join(runDir, leftFile), nil, 0o644) }

// Delay waits for SBD_DELAY_START, before any watchdog is armed. It does not wait after a daemon
// that died or left resources running: the others would fence this node meanwhile.
func Delay(ctx context.Context, log *slog.Logger, s sbd.Settings, runDir string, sameBoot bool) error {
	left := filepath.Join(runDir, leftFile)
	if _, err := os.Stat(left); s.Delay.Wanted && (!sameBoot || err == nil) {
		delay, err := delayOf(ctx, s)
		if err != nil {
			return err
		}
		log.Info(fmt.Sprintf("waiting %v before joining the cluster, as SBD_DELAY_START requires", delay), "event", "start")
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(delay):
		}
	}
	if err := os.Remove(left); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// delayOf resolves "yes": msgwait with disks, which may appear late in the boot, and otherwise
// twice the watchdog timeout.
func delayOf(ctx context.Context, s sbd.Settings) (time.Duration, error) {
	if s.Delay.Time > 0 || len(s.Devices) == 0 {
		return s.Delay.Of(2 * cmp.Or(s.Timeout, sbd.DefaultTimeouts().Watchdog)), nil
	}
	for begin := time.Now(); ; {
		t, err := disks.Common(s.Devices, diskPatience)
		if err == nil {
			return t.Msgwait, nil
		}
		if time.Since(begin) >= s.Wait {
			return 0, fmt.Errorf("cannot join the cluster: SBD_DELAY_START needs msgwait from the SBD disks: %w", err)
		}
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-time.After(time.Second):
		}
	}
}
