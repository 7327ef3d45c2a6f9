package shipped

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/agent"
	"mainstay/blueprint"
)

// program runs a service as a process of its own session, which its workers share.
type program struct {
	*resource
	args       []string   // before the configuration files
	configFlag string     // before each of those; see blueprint.Daemon
	file       string     // keeps the number of the process
	ended      chan error // how the process ended, if this agent started it
	extra      []string   // arguments of this start
}

// programParams returns the parameters of every program, in the form that selectParams takes.
func programParams(binary, config, user string) string {
	return fmt.Sprintf("binary=%s config=%s user=%s pid additional_parameters ", binary, config, user)
}

func isFile(path string) bool {
	st, err := os.Stat(path)
	return err == nil && st.Mode().IsRegular()
}

func (p *program) check(context.Context) error {
	if _, err := exec.LookPath(p.param("binary")); err != nil {
		return failf(agent.NotInstalled, "program %s not found; set %s to its path on this machine", p.param("binary"), p.description.called("binary"))
	}
	for _, file := range p.configs() {
		if !isFile(file) {
			return failf(agent.NotInstalled, "configuration file %s not found", file)
		}
	}
	_, err := p.credential()
	return err
}

// configs lists the configuration files that the program reads, the general one first.
func (p *program) configs() []string {
	var out []string
	for _, name := range []string{"config", "plugin_config", "agent_config"} {
		if file := p.param(name); file != "" && !slices.Contains(out, file) {
			out = append(out, file)
		}
	}
	return out
}

// credential is what the program runs as; nil stands for this agent's own user.
func (p *program) credential() (*syscall.Credential, error) {
	u, err := user.Lookup(p.param("user"))
	if err != nil {
		return nil, failf(agent.NotInstalled, "user %q not found", p.param("user"))
	}
	uid, err1 := strconv.ParseUint(u.Uid, 10, 32)
	gid, err2 := strconv.ParseUint(u.Gid, 10, 32)
	if err := errors.Join(err1, err2); err != nil {
		return nil, fmt.Errorf("user %s: %w", u.Username, err)
	}
	if int(uid) == os.Getuid() {
		return nil, nil
	}
	c := &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	groups, err := u.GroupIds()
	if err != nil {
		return nil, fmt.Errorf("groups of %s: %w", u.Username, err)
	}
	for _, g := range groups {
		if id, err := strconv.ParseUint(g, 10, 32); err == nil {
			c.Groups = append(c.Groups, uint32(id))
		}
	}
	return c, nil
}

func (p *program) start(ctx context.Context) error {
	if err := p.stop(ctx); err != nil { // workers whose first process ended
		return err
	}
	c, err := p.command(p.extra...)
	if err != nil {
		return err
	}
	return p.launch(c)
}

// launch starts a command that leads a session, and keeps its number.
func (p *program) launch(c *exec.Cmd) error {
	if err := os.MkdirAll(filepath.Dir(p.file), 0o755); err != nil {
		return fmt.Errorf("create the pid file directory: %w", err)
	}
	if err := c.Start(); err != nil {
		return fmt.Errorf("start %s: %w", p.param("binary"), err)
	}
	first, _ := readProcess(c.Process.Pid) // until it is waited for, it has an entry
	ended := make(chan error, 1)
	p.ended = ended
	go func() { ended <- c.Wait() }()
	text := fmt.Sprintf("%d\nstarted=%d\n", c.Process.Pid, first.started)
	if err := os.WriteFile(p.file, []byte(text), 0o644); err != nil {
		return errors.Join(fmt.Errorf("pid file: %w", err), c.Process.Kill())
	}
	// Of some services nothing is asked but that they run; one that refuses its
	// configuration does so for a moment.
	select {
	case err := <-p.ended:
		p.ended <- err
	case <-time.After(500 * time.Millisecond):
	}
	return nil
}

// command makes the program's command line, as the configured user in a new session.
func (p *program) command(extra ...string) (*exec.Cmd, error) {
	as, err := p.credential()
	if err != nil {
		return nil, err
	}
	args := slices.Clone(p.args)
	for _, file := range p.configs() {
		if flag := cmp.Or(p.configFlag, "--config-file"); strings.HasSuffix(flag, "=") {
			args = append(args, flag+file)
		} else if flag == blueprint.PositionalConfig {
			args = append(args, file)
		} else {
			args = append(args, flag, file)
		}
	}
	if web := p.param("web"); web != "" {
		args = append(args, "--web", web)
	}
	args = append(append(args, extra...), strings.Fields(p.param("additional_parameters"))...)
	c := exec.Command(p.param("binary"), args...)
	c.Dir = "/"
	// The agent's own environment holds passwords and the cluster's affairs.
	c.Env = []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "USER=" + p.param("user")}
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Credential: as}
	return c, nil
}

// own lists the living processes of the service, led by the first one if it lives.
// An error means that the service may be running.
func (p *program) own() (first int, pids []int, err error) {
	text, err := os.ReadFile(p.file)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil, nil
	}
	if _, ok := readProcess(os.Getpid()); !ok {
		return 0, nil, errors.New("cannot list processes: /proc is not readable")
	}
	number, rest, _ := strings.Cut(string(text), "\n")
	if first, _ = strconv.Atoi(strings.TrimSpace(number)); first <= 1 {
		// A power loss can leave an empty file, which must not fail a stop if nothing runs.
		if pid := findProgram(filepath.Base(p.param("binary"))); pid != 0 {
			return 0, nil, fmt.Errorf("%s: %w, but %s runs as process %d; restore the file or stop that process",
				p.file, cmp.Or(err, errors.New("no valid pid")), p.param("binary"), pid)
		}
		return 0, nil, nil
	}
	now, there := readProcess(first)
	// Another agent's file lacks the time of the start.
	if since, ok := strings.CutPrefix(strings.TrimSpace(rest), "started="); there && ok && since != strconv.FormatUint(now.started, 10) {
		return 0, nil, nil // the number belongs to somebody else by now
	}
	return first, family(first), nil
}

func (p *program) processes(context.Context) ([]int, error) {
	first, pids, err := p.own()
	if err != nil {
		return nil, err
	}
	if len(pids) == 0 && p.ended != nil {
		return nil, failf(agent.GenericError, "%s exited immediately (%v); see its log", p.param("binary"), <-p.ended)
	}
	if len(pids) == 0 {
		return nil, failf(agent.NotRunning, "")
	}
	if pids[0] != first {
		return nil, failf(agent.GenericError, "the main process of %s has exited; %d other processes remain", p.name, len(pids))
	}
	return pids, nil
}

// stop asks the first process to end, which ends its workers, and kills what is left
// when the time is nearly over.
func (p *program) stop(ctx context.Context) error {
	wait := p.limit * 3 / 4                 // Run ends the operation at nine tenths
	if deadline, ok := ctx.Deadline(); ok { // draining may have used part of the time
		wait = min(wait, time.Until(deadline)-p.limit*3/20)
	}
	patience := time.NewTimer(wait)
	defer patience.Stop()
	tick := time.NewTicker(step)
	defer tick.Stop()
	sig, asked := syscall.SIGTERM, 0
	for {
		_, pids, err := p.own()
		if err != nil {
			return err
		}
		if len(pids) == 0 {
			if err := os.Remove(p.file); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("pid file: %w", err)
			}
			return nil
		}
		switch {
		case sig == syscall.SIGKILL:
			for _, pid := range pids {
				_ = syscall.Kill(pid, sig) // it may have ended
			}
		case asked != pids[0]: // when the first one ended, those that it left are asked in turn
			asked = pids[0]
			_ = syscall.Kill(asked, sig)
		}
		select {
		case <-ctx.Done():
			return failf(agent.GenericError, "%d processes of %s did not exit", len(pids), p.name)
		case <-patience.C:
			sig = syscall.SIGKILL
		case <-tick.C:
		}
	}
}
