package upgrade

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/dbus"
	godbus "github.com/godbus/dbus/v5"
)

// Unit is a Service that systemd runs, by its name.
type Unit string

// properties reconnects each time: the same package upgrade may restart systemd.
func (u Unit) properties(ctx context.Context) (map[string]any, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	conn, err := dbus.NewSystemdConnectionContext(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to systemd: %w", err)
	}
	defer conn.Close()
	all, err := conn.GetAllPropertiesContext(ctx, string(u))
	if err != nil {
		return nil, fmt.Errorf("cannot read the properties of %s: %w", u, err)
	}
	return all, nil
}

// PID implements Service.
func (u Unit) PID(ctx context.Context) (int, error) {
	p, err := u.properties(ctx)
	if err != nil {
		return 0, err
	}
	switch state := p["ActiveState"]; state {
	case "inactive", "failed":
		return 0, nil
	case "active":
		pid, _ := p["MainPID"].(uint32)
		return int(pid), nil
	default:
		if sub, _ := p["SubState"].(string); strings.HasPrefix(sub, "auto-restart") {
			return 0, ErrCrashed
		}
		return 0, fmt.Errorf("the unit is %v", state)
	}
}

// Program implements Service.
func (u Unit) Program(ctx context.Context) (string, error) {
	p, err := u.properties(ctx)
	if err != nil {
		return "", err
	}
	path, _, _, err := readCommand(p)
	return path, err
}

// proofTimeout allows for slow SBD disks and name servers.
const proofTimeout = time.Minute

// Prove implements Service.
func (u Unit) Prove(ctx context.Context) (Proof, error) {
	p, err := u.properties(ctx)
	if err != nil {
		return Proof{}, err
	}
	if mode := p["KillMode"]; mode != "process" && mode != "none" {
		return Proof{}, fmt.Errorf("with KillMode=%v, systemd would kill the resources together with the daemon; set KillMode=process", mode)
	}
	path, args, env, err := readCommand(p)
	if err != nil {
		return Proof{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, proofTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, path, append(args, "--check")...)
	var stderr bytes.Buffer
	cmd.Env, cmd.Dir, cmd.Stderr, cmd.WaitDelay = env, "/", &stderr, time.Second
	out, err := cmd.Output()
	var proof Proof
	if err == nil {
		err = json.Unmarshal(out, &proof)
	}
	if err != nil {
		return proof, fmt.Errorf("%q failed: %s", cmd.String(), cmp.Or(strings.TrimPrefix(strings.TrimSpace(stderr.String()), "mainstay: "), err.Error()))
	}
	return proof, nil
}

// readCommand returns the command line and environment with which systemd would start a unit.
func readCommand(p map[string]any) (path string, args, env []string, err error) {
	commands, _ := p["ExecStart"].([][]any)
	var argv []string
	if len(commands) != 1 || len(commands[0]) < 2 || godbus.Store(commands[0][:2], &path, &argv) != nil || len(argv) == 0 {
		return "", nil, nil, errors.New("the unit needs exactly one ExecStart command")
	}
	own, _ := p["Environment"].([]string)
	env = append([]string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}, own...)
	files, _ := p["EnvironmentFiles"].([][]any)
	for _, f := range files {
		var name string
		var optional bool
		if err := godbus.Store(f, &name, &optional); err != nil {
			return "", nil, nil, err
		}
		text, err := os.ReadFile(name)
		if err != nil && !(optional && errors.Is(err, fs.ErrNotExist)) {
			return "", nil, nil, fmt.Errorf("EnvironmentFile: %w", err)
		}
		env = append(env, parseEnvironment(string(text))...)
	}
	return path, expandArguments(argv[1:], env), env, nil
}

// Start implements Service.
func (u Unit) Start(ctx context.Context, killed int) error {
	for { // a start does nothing until systemd has noticed the exit
		if p, err := u.properties(ctx); err == nil && p["MainPID"] != uint32(killed) {
			break
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("systemd has not reported the exit of process %d", killed)
		case <-time.After(10 * time.Millisecond):
		}
	}
	// The first call queues the job, unless the machine is shutting down. The second keeps it from
	// waiting for the jobs of other units, which can take longer than the other nodes wait.
	for _, option := range []string{"--no-block", "--job-mode=ignore-dependencies"} {
		if out, err := exec.CommandContext(ctx, "systemctl", "start", option, string(u)).CombinedOutput(); err != nil {
			return fmt.Errorf("systemctl start %s: %w: %s", u, err, bytes.TrimSpace(out))
		}
	}
	return nil
}
