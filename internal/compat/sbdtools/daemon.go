package sbdtools

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"log/syslog"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/api/client"
	"mainstay/internal/host/linux"
	"mainstay/internal/host/logging"
	"mainstay/internal/text/bounded"
)

// ButtonVariable names a file that gets the letter for the kernel in place of the
// kernel's own reset button.
const ButtonVariable = "MAINSTAY_SBD_BUTTON"

// readyFD is where a process in the background says that it watches.
const readyFD = 3

// watch is the daemon; without --foreground it returns when the disks are watched.
func (c *call) watch(ctx context.Context) error {
	w, err := c.configured()
	if err != nil {
		return err
	}
	if err := alone(c.PIDFile); err != nil {
		return err
	}
	if !c.Foreground {
		return c.background()
	}
	ready := os.NewFile(readyFD, "ready")
	if _, err := ready.Stat(); err != nil || os.Getenv(backgroundVariable) == "" {
		ready = nil
	}
	if w.Log, err = c.logger(); err != nil {
		return err
	}
	defer logging.Flush(w.Log, logging.ExitWait)
	w.Button.Log = w.Log
	// Other tools look for a process of this name; it is a label, and no more.
	_ = os.WriteFile("/proc/self/comm", []byte("sbd"), 0)
	if !c.NoRealtime {
		if err := linux.TakeTopPriority(w.Settings.KeepCgroup); err != nil {
			w.Log.Warn("cannot give the SBD watcher real-time priority; heavy load may reset this node", "error", err)
		}
	}
	if c.PIDFile != "" {
		if err := os.WriteFile(c.PIDFile, fmt.Appendf(nil, "%10d\n", os.Getpid()), 0o644); err != nil {
			return err
		}
		defer disks.RemovePIDFile(c.PIDFile)
		paths, err := c.disks()
		if err == nil {
			err = disks.WriteWatchedDisks(c.PIDFile, paths)
		}
		if err != nil {
			return err
		}
		w.Lost = func(lost []string) error { return disks.WriteLostDisks(c.PIDFile, lost) }
	}
	// By SIGUSR1 people have sbd look for lost disks at once, which is done anyway. None of
	// these may end the watch: the watchdog would reset the machine.
	signal.Ignore(syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGHUP, syscall.SIGPIPE)
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	err = w.Run(ctx, func() {
		if ready != nil {
			fmt.Fprintln(ready, "ready")
			ready.Close()
		}
	})
	if err != nil {
		w.Log.Error("SBD watcher exiting", "event", "end", "error", err)
	}
	return err
}

// configured is the watch by settings and options; an option wins.
func (c *call) configured() (*disks.Watch, error) {
	s, err := disks.Load(c.env.Getenv, c.files)
	if err != nil {
		return nil, err
	}
	if err := c.Apply(&s); err != nil {
		return nil, err
	}
	if len(s.Devices) == 0 {
		return nil, fmt.Errorf("no SBD device specified; use -d, or set SBD_DEVICE in %s. "+
			"Diskless SBD does not need this daemon: the node daemon feeds the watchdog when stonith-watchdog-timeout is set", c.files[0])
	}
	w := &disks.Watch{Node: c.Node, Settings: s, Wait: s.Wait, Crash: time.Duration(c.CrashTimeout) * time.Second,
		Button: disks.Button{Path: linux.Button, Dump: c.Trace == 1, Harmless: c.Trace > 1}}
	w.Resume = c.env.Getenv(disks.ResumeVariable) != ""
	if b := c.env.Getenv(ButtonVariable); b != "" {
		w.Button.Path = b
	}
	if c.IOTimeout >= 0 {
		w.Patience = c.limit()
	}
	if s.Cluster {
		w.Vouch = disks.Vouch(client.New(c.Socket, "sbd"))
	}
	return w, nil
}

// alone refuses a second watch beside one that runs.
func alone(pidFile string) error {
	if pid := disks.Running(pidFile); pid != 0 {
		return fmt.Errorf("the SBD watcher is already running as process %d (%s)", pid, pidFile)
	}
	return nil
}

// backgroundVariable tells a process that somebody waits for its word.
const backgroundVariable = "MAINSTAY_SBD_BACKGROUND"

// background starts the watch apart from its caller, and waits until it watches.
func (c *call) background() error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	from, to, err := os.Pipe()
	if err != nil {
		return err
	}
	defer from.Close()
	args := slices.Concat([]string{"sbd", "--foreground"}, os.Args[1:])
	if c.env.Name != "sbd" {
		args = slices.Concat([]string{"sbd", "--foreground"}, os.Args[slices.Index(os.Args, "sbd")+1:])
	}
	if c.LogFile == "" {
		args = slices.Insert(args, 2, "--log", "system")
	}
	said, err := os.CreateTemp("", "sbd")
	if err != nil {
		return err
	}
	defer said.Close()
	defer os.Remove(said.Name())
	cmd := exec.Command(program)
	cmd.Args, cmd.Dir, cmd.Stderr, cmd.ExtraFiles = args, "/", said, []*os.File{to}
	cmd.Env = append(os.Environ(), backgroundVariable+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	err = cmd.Start()
	to.Close()
	if err != nil {
		return err
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, os.Interrupt)
	go func() {
		<-stop // the caller waits no longer; SIGKILL would leave the watchdog armed
		_ = cmd.Process.Signal(syscall.SIGTERM)
	}()
	if word, _ := bufio.NewReader(from).ReadString('\n'); word != "" {
		return cmd.Process.Release()
	}
	// It ended without a word, and has said why.
	_ = cmd.Wait()
	text, err := bounded.ReadFile(said.Name())
	if err != nil {
		return err
	}
	why, _, _ := strings.Cut(strings.TrimPrefix(string(text), "sbd: "), "\nsbd failed")
	return errors.New(strings.TrimSpace(why))
}

// fallbackLog is for machines without a system log.
const fallbackLog = "/var/log/mainstay/sbd.log"

// logger writes where --log says: a file, "system", or standard error.
func (c *call) logger() (*slog.Logger, error) {
	if c.LogFile == "" {
		return logging.New(logging.Sink{Writer: c.env.Stderr}), nil
	}
	if c.LogFile == "system" {
		if to, err := syslog.New(syslog.LOG_DAEMON|syslog.LOG_INFO, "sbd"); err == nil {
			return logging.New(logging.Sink{Writer: to}), nil
		}
		c.LogFile = fallbackLog
	}
	f, err := logging.OpenFile(c.LogFile)
	if err != nil {
		return nil, err
	}
	return logging.New(logging.Sink{Writer: f, JSON: true}), nil
}

// hostName is the sender of messages.
func hostName() string {
	name, err := os.Hostname()
	if err != nil {
		return "unknown"
	}
	return name
}
