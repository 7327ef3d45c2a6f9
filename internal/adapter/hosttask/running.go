package hosttask

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/internal/host/hostfs"
)

// killGrace is how long a command has to exit after each signal.
const killGrace = 5 * time.Second

// ListRunning returns the IDs of the jobs whose commands have not ended.
func (e *Executor) ListRunning() (ids []string, err error) {
	entries, err := os.ReadDir(e.cfg.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the commands: %w", err)
	}
	for _, entry := range entries {
		dir := filepath.Join(e.cfg.Dir, entry.Name())
		if !entry.IsDir() || hostfs.Exists(filepath.Join(dir, "exit")) {
			continue
		}
		if alive, err := e.isAlive(dir); alive {
			ids = append(ids, entry.Name())
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("find the process of %s: %w", dir, err)
		}
	}
	return ids, nil
}

// checkNoneRunning keeps two commands, such as two package managers, from overlapping.
func (e *Executor) checkNoneRunning() error {
	ids, err := e.ListRunning()
	if len(ids) > 0 {
		return fmt.Errorf("the command of job %s is still running", ids[0])
	}
	return err
}

// killAll ends the running commands with their children, and returns the IDs of their jobs.
func (e *Executor) killAll(ctx context.Context) ([]string, error) {
	ids, err := e.ListRunning()
	for _, id := range ids {
		err = errors.Join(err, e.kill(ctx, id))
	}
	if err == nil {
		err = e.checkNoneRunning()
	}
	return ids, err
}

func (e *Executor) kill(ctx context.Context, id string) error {
	dir := filepath.Join(e.cfg.Dir, id)
	text, _ := os.ReadFile(filepath.Join(dir, "pid")) // checked below
	group, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil || group <= 1 {
		return fmt.Errorf("job %s is still starting; try again", id)
	}
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		// Errors only say that the processes are gone. The unit also has those that have left the group.
		if e.systemd {
			_ = e.execute(exec.CommandContext(ctx, "systemctl", "kill", fmt.Sprintf("--signal=%d", signal), unitOf(id)))
		}
		_ = syscall.Kill(-group, signal)
		for began := time.Now(); syscall.Kill(-group, 0) == nil && time.Since(began) < killGrace; {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(testInterval):
			}
		}
	}
	_ = os.Remove(filepath.Join(dir, "command")) // it may contain secrets; the supervisor may have removed it
	return nil
}

func unitOf(id string) string { return "mainstay-job-" + id + ".service" }
