package replay

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/graph"
	"mainstay/internal/text/bounded"
	"mainstay/migration"
)

// divertedTools is where the Debian package keeps Pacemaker's tools while the usual names are ours.
const divertedTools = "/usr/lib/mainstay/theirs"

// Time limits of Pacemaker's tools. Its scheduler does not finish on some inputs.
const (
	queryTimeout    = 20 * time.Second
	scheduleTimeout = 5 * time.Minute
)

// Peer is Pacemaker's crm_simulate.
type Peer struct{ Program, Version string }

// FindPeer returns the given crm_simulate, or for "" the installed one.
func FindPeer(ctx context.Context, program string) (*Peer, error) {
	if program == "" {
		return findTool(ctx, "crm_simulate")
	}
	return identify(ctx, program)
}

func findTool(ctx context.Context, name string) (*Peer, error) {
	for _, program := range []string{name, filepath.Join("/usr/sbin", name), filepath.Join(divertedTools, name)} {
		if p, err := identify(ctx, program); err == nil {
			return p, nil
		}
	}
	return nil, fmt.Errorf("cannot find Pacemaker's %s", name)
}

// identify rejects Mainstay's tool of the same name, which would agree with us on everything.
func identify(ctx context.Context, program string) (*Peer, error) {
	out, err := runTool(ctx, queryTimeout, nil, program, "--version")
	if err != nil {
		return nil, err
	}
	words := strings.Fields(string(out))
	if len(words) < 2 || words[0] != "Pacemaker" || bytes.Contains(bytes.ToLower(out), []byte("mainstay")) {
		return nil, fmt.Errorf("%s is not Pacemaker's own program", program)
	}
	return &Peer{Program: program, Version: words[1]}, nil
}

func queryCIB(ctx context.Context) ([]byte, error) {
	tool, err := findTool(ctx, "cibadmin")
	if err != nil {
		return nil, err
	}
	return runTool(ctx, queryTimeout, nil, tool.Program, "--query")
}

// decide runs Pacemaker's scheduler. Inputs contain passwords, and crm_simulate writes a shadow
// copy, so all files are in a private directory.
func (p *Peer) decide(ctx context.Context, input []byte) (migration.Decision, error) {
	dir, err := os.MkdirTemp("", "mainstay-replay-")
	if err != nil {
		return migration.Decision{}, err
	}
	defer os.RemoveAll(dir)
	in, out := filepath.Join(dir, "input.xml"), filepath.Join(dir, "graph.xml")
	if err := os.WriteFile(in, input, 0o600); err != nil {
		return migration.Decision{}, err
	}
	scores, err := runTool(ctx, scheduleTimeout, []string{"CIB_shadow_dir=" + dir, "TMPDIR=" + dir},
		p.Program, "--xml-file", in, "--run", "--quiet", "--show-scores", "--save-graph", out)
	if err != nil {
		return migration.Decision{}, err
	}
	text, err := bounded.ReadFile(out)
	if err != nil {
		return migration.Decision{}, fmt.Errorf("%s wrote no transition graph", p.Program)
	}
	g, err := graph.Parse(text)
	return migration.Decision{Graph: g, Scores: string(scores)}, err
}

// runTool runs at the lowest priority, because the node may be in production.
func runTool(ctx context.Context, limit time.Duration, env []string, program string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "CIB_") }), env...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &stdout, &stderr, time.Second
	err := cmd.Start()
	if err == nil {
		_ = unix.Setpriority(unix.PRIO_PROCESS, cmd.Process.Pid, 19) // it may have exited already
		err = cmd.Wait()
	}
	switch lines := strings.Split(strings.TrimSpace(stderr.String()), "\n"); {
	case err == nil:
		return stdout.Bytes(), nil
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return nil, fmt.Errorf("%s did not finish within %v", program, limit)
	case lines[0] != "":
		return nil, fmt.Errorf("%s: %w: %s", program, err, lines[len(lines)-1])
	}
	return nil, fmt.Errorf("%s: %w", program, err)
}
