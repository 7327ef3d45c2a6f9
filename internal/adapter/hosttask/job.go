package hosttask

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/internal/host/hostfs"
	"mainstay/procedure"
)

// A job is a directory. Its supervisor is a shell, so that it does not depend on the daemon or on
// the program file, both of which the command may replace. The exit code is stored only after
// what the command has written, so that a power failure cannot leave a success without its effect.
const supervisor = `cd "$1" && mkdir started || exit
echo $$ >pid.new && mv pid.new pid
(cd / && exec /bin/sh "$1/command") >output 2>&1 </dev/null
code=$?
sync -f . / /usr /etc /var /boot 2>/dev/null
echo $code >exit.new && sync exit.new && mv exit.new exit && sync .
rm command
`

const (
	// startLimit is how long a supervisor may take to record its process ID.
	startLimit = 30 * time.Second
	// outputTail is how much output is returned, in bytes.
	outputTail = 4 << 10
	// jobLifetime is how long the output is kept.
	jobLifetime = 90 * 24 * time.Hour
	searchPath  = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
)

func (e *Executor) findJob(id string) (string, error) {
	if !filepath.IsLocal(id) || strings.ContainsAny(id, "/$% ") {
		return "", fmt.Errorf("invalid job ID %q", id)
	}
	return filepath.Join(e.cfg.Dir, id), nil
}

// run starts a job unless it has been started before, and reports its state.
func (e *Executor) run(ctx context.Context, t procedure.Task) (procedure.Result, error) {
	dir, err := e.findJob(t.ID)
	if err != nil {
		return procedure.Result{}, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if _, err = os.Stat(filepath.Join(dir, "boot")); errors.Is(err, fs.ErrNotExist) {
		e.removeOldJobs()
		if err = e.checkNoneRunning(); err == nil {
			err = e.start(ctx, dir, t)
		}
	}
	if err != nil {
		return procedure.Result{}, fmt.Errorf("start the command: %w", err)
	}
	r := procedure.Result{Job: procedure.JobRunning, LogFile: filepath.Join(dir, "output")}
	alive, err := e.isAlive(dir) // first, because the supervisor ends after it has stored the code
	if err != nil {
		return r, fmt.Errorf("find the command's process: %w", err)
	}
	switch text, err := os.ReadFile(filepath.Join(dir, "exit")); {
	case err == nil:
		r.Job = procedure.JobExited
		r.ExitCode, err = strconv.Atoi(strings.TrimSpace(string(text)))
		return r, err
	case !errors.Is(err, fs.ErrNotExist):
		return r, err
	case !alive:
		r.Job = procedure.JobInterrupted
		_ = os.Remove(filepath.Join(dir, "command")) // it may contain secrets; an earlier call has removed it
	}
	return r, nil
}

func (e *Executor) start(ctx context.Context, dir string, t procedure.Task) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for _, f := range [][2]string{{"command", t.Command + "\n"}, {"supervisor", supervisor}, {"boot", e.cfg.Boot}} {
		if err := hostfs.WriteFile(filepath.Join(dir, f[0]), []byte(f[1]), 0o600); err != nil {
			return err
		}
	}
	env, args := []string{searchPath, "HOME=/root", "MAINSTAY_NODE=" + t.Node}, []string{"/bin/sh", filepath.Join(dir, "supervisor"), dir}
	if !e.systemd {
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Env, cmd.SysProcAttr = env, &syscall.SysProcAttr{Setsid: true}
		if err := e.cfg.Fork(cmd.Start); err != nil {
			return err
		}
		go cmd.Wait() // the result is in the directory
		return nil
	}
	// In a unit of its own, the command inherits none of the daemon's privileges in memory and
	// scheduling. Its background processes survive it, and tools that restart services after an
	// upgrade cannot restart it.
	options := []string{"--quiet", "--collect", "--unit=" + unitOf(t.ID),
		"--property=KillMode=process", "--property=RefuseManualStop=yes"}
	for _, v := range env {
		options = append(options, "--setenv="+v)
	}
	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, "systemd-run", append(options, args...)...)
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := e.execute(cmd); err != nil {
		return fmt.Errorf("systemd-run: %w: %s", err, bytes.TrimSpace(output.Bytes()))
	}
	return nil
}

// isAlive reports whether a job's supervisor or command runs, or may be about to.
func (e *Executor) isAlive(dir string) (bool, error) {
	boot, err := os.ReadFile(filepath.Join(dir, "boot"))
	if err != nil || string(boot) != e.cfg.Boot {
		return false, err
	}
	pid, err := os.ReadFile(filepath.Join(dir, "pid"))
	if errors.Is(err, fs.ErrNotExist) {
		info, err := os.Stat(filepath.Join(dir, "boot"))
		return err == nil && time.Since(info.ModTime()) < startLimit, err
	} else if err != nil {
		return false, err
	}
	command, err := os.ReadFile("/proc/" + strings.TrimSpace(string(pid)) + "/cmdline")
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ESRCH) {
		return false, err
	}
	return bytes.Contains(command, []byte(dir+"\x00")) || isCommandRunning(dir), nil
}

// isCommandRunning finds a command that has outlived its supervisor, so that a retry does not overlap it.
func isCommandRunning(dir string) bool {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is valid
	return slices.ContainsFunc(files, func(file string) bool {
		command, _ := os.ReadFile(file) // the process may have exited
		return string(command) == "/bin/sh\x00"+filepath.Join(dir, "command")+"\x00"
	})
}

// removeOldJobs ignores errors, because they only cost space.
func (e *Executor) removeOldJobs() {
	entries, _ := os.ReadDir(e.cfg.Dir)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > jobLifetime {
			_ = os.RemoveAll(filepath.Join(e.cfg.Dir, entry.Name()))
		}
	}
}

func (e *Executor) readOutput(t procedure.Task) (procedure.Result, error) {
	dir, err := e.findJob(t.ID)
	if err != nil {
		return procedure.Result{}, err
	}
	f, err := os.Open(filepath.Join(dir, "output"))
	if err != nil {
		return procedure.Result{}, err
	}
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return procedure.Result{}, err
	}
	text, err := io.ReadAll(io.NewSectionReader(f, max(0, size-outputTail), outputTail))
	if _, rest, found := bytes.Cut(text, []byte("\n")); found && size > outputTail {
		text = rest
	}
	return procedure.Result{Output: strings.ToValidUTF8(string(text), "?")}, err
}
