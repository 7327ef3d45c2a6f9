package ovsdb

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/internal/host/hostfs"
	"mainstay/ovndb"
)

// server controls the local ovsdb-server of a database.
type server struct{ Database }

// findProcesses identifies the server by its command line, because a pid file can be lost or stale.
func (s server) findProcesses() ([]int, error) {
	entries, err := os.ReadDir("/proc")
	root, rootErr := os.Stat("/proc/self/root")
	if err := errors.Join(err, rootErr); err != nil {
		return nil, fmt.Errorf("list processes: %w", err)
	}
	var pids []int
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		text, _ := os.ReadFile(filepath.Join("/proc", e.Name(), "cmdline")) // it may have exited
		args := strings.Split(string(text), "\x00")
		if filepath.Base(args[0]) != "ovsdb-server" || !slices.Contains(args, "--unixctl="+s.runFile(".ctl")) {
			continue
		}
		// A server in a container has the same arguments.
		if its, err := os.Stat(filepath.Join("/proc", e.Name(), "root")); err != nil || os.SameFile(root, its) {
			pids = append(pids, pid)
		}
	}
	return pids, nil
}

// readStatus waits as long as ctx allows: the server responds to nothing while it loads or converts.
func (s server) readStatus(ctx context.Context) (ovndb.Status, error) {
	for {
		if pids, err := s.findProcesses(); err != nil || len(pids) == 0 {
			return ovndb.Status{}, err
		}
		text, err := s.control(ctx, "cluster/status", s.name)
		if err == nil {
			return ovndb.ParseStatus(text)
		}
		// The command does not exist until a clustered file has been opened.
		if why, ok := errors.AsType[refusal](err); ok && (why == "unknown cluster" || strings.Contains(string(why), "not a valid command")) {
			return ovndb.Status{Phase: ovndb.Unclustered}, nil
		}
		if !pause(ctx, pollInterval) {
			return ovndb.Status{}, fmt.Errorf("ovsdb-server is running but not responding: %w; see %s", err, s.logFile())
		}
	}
}

// readSchemaVersion asks as a client does, and returns "" if that fails.
func (s server) readSchemaVersion(ctx context.Context, host netip.Addr) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	var schema struct{ Version string }
	address := netip.AddrPortFrom(host, s.clientPort).String()
	if d, err := s.tls.newDialer(); err != nil || call(ctx, d, "tcp", address, &schema, "get_schema", s.name) != nil {
		return ""
	}
	return schema.Version
}

// formatSettings returns the server's configuration file. That is the only way to give each
// member its own listener and inactivity probe: the Connection table is the same on all.
func (s server) formatSettings(host netip.Addr, probe time.Duration) ([]byte, error) {
	type object = map[string]any
	remotes := object{"punix:" + s.runFile(".sock"): object{}}
	if host.IsValid() {
		address := host.String()
		if host.Is6() {
			address = "[" + address + "]"
		}
		listener := fmt.Sprintf("p%s%d:%s", s.tls.scheme(), s.clientPort, address)
		remotes[listener] = object{"inactivity-probe": probe.Milliseconds()}
	}
	return json.Marshal(object{"remotes": remotes, "databases": object{s.file(): object{"service-model": "clustered"}}})
}

// start returns when the server has opened its file.
func (s server) start(ctx context.Context, host netip.Addr, probe time.Duration) error {
	settings, err := s.formatSettings(host, probe)
	if err := errors.Join(err, os.MkdirAll(filepath.Dir(s.logFile()), 0o755), hostfs.Save(s.runFile(".json"), settings, 0o644)); err != nil {
		return err
	}
	// Each chassis holds a connection. Without this call, a child gets the original soft limit.
	var files syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files) == nil {
		files.Cur = min(files.Max, 65535)
		_ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &files) // the old limit serves a small cloud
	}
	flags := append(s.tls.listServerFlags(), "--detach", "-vconsole:warn", "-vsyslog:off", "-vfile:info",
		"--log-file="+s.logFile(), "--pidfile="+s.runFile(".pid"), "--unixctl="+s.runFile(".ctl"),
		"--config-file="+s.runFile(".json"))
	return runTool(ctx, nil, "ovsdb-server", flags...)
}

// reconfigure applies changed settings. A server that was started otherwise keeps its own.
func (s server) reconfigure(ctx context.Context, host netip.Addr, probe time.Duration) error {
	old, unread := os.ReadFile(s.runFile(".json"))
	settings, err := s.formatSettings(host, probe)
	if unread != nil || err != nil || bytes.Equal(old, settings) {
		return err
	}
	if err := hostfs.Save(s.runFile(".json"), settings, 0o644); err != nil {
		return err
	}
	if _, err := s.control(ctx, "ovsdb-server/reload"); err != nil {
		return errors.Join(err, hostfs.Save(s.runFile(".json"), old, 0o644)) // so that it is tried again
	}
	return nil
}

// stop asks the server to exit, which unlike a signal makes a leader hand over. Killing one that
// does not exit loses nothing, because it acknowledges only what is on disk.
func (s server) stop(ctx context.Context) error {
	grace := 30 * time.Second
	if deadline, ok := ctx.Deadline(); ok {
		grace = min(grace, time.Until(deadline)/2)
	}
	polite, cancel := context.WithTimeout(ctx, grace)
	defer cancel()
	for asked := false; ; {
		pids, err := s.findProcesses()
		if err != nil || len(pids) == 0 {
			return err
		}
		if polite.Err() != nil {
			for _, pid := range pids {
				_ = syscall.Kill(pid, syscall.SIGKILL) // it may have exited
			}
		} else if !asked {
			_, err := s.control(polite, "exit")
			asked = err == nil
		}
		if !pause(ctx, 50*time.Millisecond) {
			return fmt.Errorf("ovsdb-server (process %d) did not exit", pids[0])
		}
	}
}

// control runs a command of ovs-appctl.
func (s server) control(ctx context.Context, command string, args ...string) (text string, err error) {
	err = call(ctx, new(net.Dialer), "unix", s.runFile(".ctl"), &text, command, args...)
	return text, err
}

// refusal is an error that the server has responded with.
type refusal string

func (r refusal) Error() string { return string(r) }

// call makes one JSON-RPC request.
func call(ctx context.Context, d dialer, network, address string, result any, method string, params ...string) error {
	conn, err := d.DialContext(ctx, network, address)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })()
	if err := json.NewEncoder(conn).Encode(map[string]any{"id": 0, "method": method, "params": append([]string{}, params...)}); err != nil {
		return err
	}
	response := struct{ Result, Error any }{Result: result}
	if err := json.NewDecoder(conn).Decode(&response); err != nil {
		return err
	}
	if response.Error != nil {
		return fmt.Errorf("%s: %w", method, refusal(strings.TrimSpace(fmt.Sprint(response.Error))))
	}
	return nil
}

// runTool runs a program of Open vSwitch, without the agent's environment.
func runTool(ctx context.Context, out io.Writer, name string, args ...string) error {
	var log strings.Builder
	c := exec.CommandContext(ctx, name, args...)
	c.Env = []string{"PATH=" + os.Getenv("PATH")}
	c.Stdout, c.Stderr, c.WaitDelay = out, &log, time.Second
	if err := c.Run(); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		lines := strings.Split(strings.TrimSpace(log.String()), "\n")
		return fmt.Errorf("%s: %w: %s", name, err, strings.Join(lines[max(len(lines)-3, 0):], "; "))
	}
	return nil
}

// pause reports whether there is still time after waiting.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
