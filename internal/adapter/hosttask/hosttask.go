// Package hosttask performs the tasks of a drill or of rolling maintenance on the local host, which
// may be a cluster node or a remote node.
package hosttask

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"

	"mainstay/internal/adapter/replication"
	"mainstay/internal/host/hostfs"
	"mainstay/procedure"
)

// Config is what an Executor needs from its daemon.
type Config struct {
	Dir      string // for the commands' output and results; it must survive a reboot
	Boot     string // changes when the host restarts
	Unit     string // the daemon's systemd unit
	Replicas replication.Checker
	// Fork calls a function that starts a program.
	Fork func(start func() error) error
}

// Executor performs tasks. Its methods may be called concurrently.
type Executor struct {
	cfg     Config
	systemd bool

	mu    sync.Mutex // also serializes the starts of jobs
	watch *watch
}

// New returns an Executor.
func New(cfg Config) *Executor {
	return &Executor{cfg: cfg, systemd: hostfs.Exists("/run/systemd/system")}
}

// Handle performs a task, and returns the result as JSON.
func (e *Executor) Handle(ctx context.Context, t procedure.Task) ([]byte, error) {
	r, err := e.perform(ctx, t)
	if err != nil {
		return nil, err
	}
	r.Boot = e.cfg.Boot
	return json.Marshal(r)
}

func (e *Executor) perform(ctx context.Context, t procedure.Task) (procedure.Result, error) {
	switch t.Kind {
	case procedure.Inspect:
		return e.inspect(ctx, t)
	case procedure.Run:
		return e.run(ctx, t)
	case procedure.Output:
		return e.readOutput(t)
	case procedure.Kill:
		ids, err := e.killAll(ctx)
		return procedure.Result{Jobs: ids}, err
	case procedure.Watch:
		return e.continueWatch(t), nil
	}
	return procedure.Result{}, fmt.Errorf("this release does not support the task %q", t.Kind)
}

func (e *Executor) inspect(ctx context.Context, t procedure.Task) (procedure.Result, error) {
	jobs, err := e.ListRunning()
	if err != nil {
		return procedure.Result{}, err
	}
	r := procedure.Result{HasSystemd: e.systemd, Jobs: jobs}
	if r.OpenStack, err = describeOpenStack(pythonPackages); err != nil {
		return r, err
	}
	if dir, err := e.findJob(t.ID); err == nil && !hostfs.Exists(dir) {
		r.Job = procedure.JobAbsent
	}
	if e.systemd {
		r.StartsAtBoot = e.execute(exec.CommandContext(ctx, "systemctl", "--quiet", "is-enabled", e.cfg.Unit)) == nil
	}
	for _, file := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		text, err := os.ReadFile(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // IPv6 may be disabled
			return r, fmt.Errorf("list the open ports: %w", err)
		}
		r.Listeners = append(r.Listeners, parseListeners(text)...)
	}
	for _, p := range t.Replicas {
		r.Replicas = append(r.Replicas, e.cfg.Replicas.Check(ctx, p))
	}
	return r, nil
}

func (e *Executor) execute(cmd *exec.Cmd) error {
	if err := e.cfg.Fork(cmd.Start); err != nil {
		return err
	}
	return cmd.Wait()
}

// parseListeners reads the format of /proc/net/tcp, whose addresses are words in the host's byte order.
func parseListeners(text []byte) []netip.AddrPort {
	const listening = "0A"
	var out []netip.AddrPort
	for line := range bytes.Lines(text) {
		fields := strings.Fields(string(line))
		if len(fields) < 4 || fields[3] != listening {
			continue
		}
		host, port, _ := strings.Cut(fields[1], ":")
		raw, hostErr := hex.DecodeString(host)
		number, portErr := strconv.ParseUint(port, 16, 16)
		for i := 0; i+4 <= len(raw); i += 4 {
			binary.NativeEndian.PutUint32(raw[i:], binary.BigEndian.Uint32(raw[i:]))
		}
		if address, ok := netip.AddrFromSlice(raw); ok && hostErr == nil && portErr == nil {
			out = append(out, netip.AddrPortFrom(address.Unmap(), uint16(number)))
		}
	}
	return out
}
