package shipped

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/host/hostfs"
)

func dlmAgents() []definition {
	open := func(r *resource) driver {
		return controld{resource: r, configFS: "/sys/kernel/config", lockspaces: hostfs.ReadLockspaces}
	}
	return []definition{{names: []string{"pacemaker/controld"}, open: open, description: description{
		title: "Distributed lock manager",
		about: "Runs dlm_controld, which GFS2, OCFS2 and lvmlockd need, as an anonymous clone. A node whose kernel has lockspaces " +
			"without a working dlm_controld requests its own fencing, because only a reboot releases them.",
		actions: timing{start: 90, stop: 100, monitor: 20, interval: 10}.listActions(),
		params: []param{
			{"args", "string", "-s 0", "Command-line arguments of the daemon. The default leaves startup fencing to the cluster."},
			{"daemon", "string", "dlm_controld", "Executable of the daemon."},
			{"allow_stonith_disabled", "boolean", "false", "Start even if fencing is disabled. Locks then stay blocked after a node fails."},
		}}}}
}

// controld runs dlm_controld. It keeps no state, so it also manages a daemon that Pacemaker started.
type controld struct {
	*resource
	configFS   string
	lockspaces func() ([]string, error)
}

// controldPoll is how often an operation checks whether the daemon has started or stopped.
const controldPoll = 200 * time.Millisecond

func (c controld) Validate(context.Context) error {
	if agent.IsTrue(c.givenParam("CRM_meta_globally_unique")) {
		return failf(agent.NotConfigured, "a node can run only one dlm_controld; remove globally-unique from the clone")
	}
	for _, program := range []string{c.param("daemon"), "dlm_tool"} {
		if _, err := exec.LookPath(program); err != nil {
			return failf(agent.NotInstalled, "%s not found; install the package dlm-controld (Debian), dlm (RHEL) or libdlm (SUSE)", program)
		}
	}
	return nil
}

func (c controld) Start(ctx context.Context) error {
	if err := c.Monitor(ctx); codeOf(err) != agent.NotRunning {
		return err
	}
	for _, step := range []func(context.Context) error{c.Validate, c.checkCluster, c.prepareKernel} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	// The daemon detaches itself. It finds dlm_stonith in the PATH that it inherits. Unless it
	// ignores SIGPIPE, as it does under systemd, an interrupted dlm_tool can kill it.
	args := append([]string{"-c", `trap '' PIPE; exec "$0" "$@"`, c.param("daemon")}, strings.Fields(c.param("args"))...)
	if _, err := tool(ctx, "sh", args...); err != nil {
		return err
	}
	for {
		// A lockspace that is created before the daemon has joined its group would go unnoticed.
		switch state, err := c.readState(ctx); {
		case codeOf(err) == agent.NotRunning:
			return errors.New("dlm_controld exited shortly after starting; see the system log")
		case err != nil || !slices.Contains(state, "member_count=0"):
			return err
		case !c.pause(ctx):
			return errors.New("dlm_controld has not joined the cluster in time; see the output of: dlm_tool dump")
		}
	}
}

func (c controld) checkCluster(ctx context.Context) error {
	if c.CheckLibraries != nil {
		if err := c.CheckLibraries(ctx); err != nil {
			return err
		}
	}
	out, err := tool(ctx, "cibadmin", "--query")
	if err != nil {
		return err
	}
	root, err := cib.ParseString(out)
	if err != nil {
		return fmt.Errorf("read the cluster options: %w", err)
	}
	options := cib.Options(root, time.Now())
	if !option.FencingEnabled.Get(options) && !agent.IsTrue(c.param("allow_stonith_disabled")) {
		return failf(agent.NotConfigured, "DLM requires fencing; configure a fence device and set stonith-enabled=true")
	}
	if option.NoQuorumPolicy.Get(options) == "stop" {
		c.logError(errors.New("cluster file systems cannot be unmounted without quorum; set no-quorum-policy=freeze"))
	}
	return nil
}

func (c controld) prepareKernel(ctx context.Context) error {
	// The module depends on configfs, which creates the mount point. systemd may mount it first.
	var errs []error
	for _, command := range [][]string{{"modprobe", "dlm"}, {"mount", "-t", "configfs", "none", c.configFS}} {
		if !c.hasKernelSupport() {
			_, err := tool(ctx, command[0], command[1:]...)
			errs = append(errs, err)
		}
	}
	if ctx.Err() == nil && !c.hasKernelSupport() {
		return failf(agent.NotInstalled, "the kernel does not provide %s/dlm: %v", c.configFS, errors.Join(errs...))
	}
	return ctx.Err()
}

func (c controld) hasKernelSupport() bool {
	_, err := os.Stat(filepath.Join(c.configFS, "dlm"))
	return err == nil
}

func (c controld) Stop(ctx context.Context) error {
	for {
		pids, err := c.findProcesses()
		if err != nil {
			return err
		}
		if len(pids) == 0 {
			return c.fenceIfLocking(ctx, "dlm_controld is not running")
		}
		// With lockspaces, the daemon ignores the signal when it is idle, but abandons them when it is busy.
		names, err := c.lockspaces()
		if err != nil {
			return err
		}
		late := fmt.Errorf("lockspaces are still in use: %s", strings.Join(names, ", "))
		if len(names) == 0 {
			late = errors.New("dlm_controld has not exited in time")
			for _, pid := range pids {
				if err := unix.Kill(pid, unix.SIGTERM); err != nil && !errors.Is(err, unix.ESRCH) {
					return fmt.Errorf("stop dlm_controld: %w", err)
				}
			}
		}
		if !c.pause(ctx) {
			return late
		}
	}
}

// Monitor succeeds while the daemon waits for quorum or fencing: a restart would not end that wait.
func (c controld) Monitor(ctx context.Context) error {
	state, err := c.readState(ctx)
	switch {
	case codeOf(err) == agent.NotRunning:
	case slices.Contains(state, "stateful_merge_wait=1"):
		err = errors.New("dlm_controld cannot recover from a merge of partitions")
	default:
		return err
	}
	if fatal := c.fenceIfLocking(ctx, err.Error()); fatal != nil {
		return fatal
	}
	return err
}

// readState returns the daemon's state as NAME=VALUE words. It waits for a daemon that is starting.
func (c controld) readState(ctx context.Context) ([]string, error) {
	for {
		if pids, err := c.findProcesses(); err != nil {
			return nil, err
		} else if len(pids) == 0 {
			return nil, failf(agent.NotRunning, "dlm_controld is not running")
		}
		out, err := tool(ctx, "dlm_tool", "status", "-v")
		if err == nil && strings.Contains(out, "member_count=") {
			return strings.Fields(out), nil
		}
		if !c.pause(ctx) {
			return nil, errors.Join(errors.New("dlm_controld is not responding"), err)
		}
	}
}

// fenceIfLocking has this node fenced if its kernel has lockspaces. It returns nil only if it has none.
func (c controld) fenceIfLocking(ctx context.Context, cause string) error {
	names, err := c.lockspaces()
	if err != nil || len(names) == 0 {
		return err
	}
	id, err := tool(ctx, "crm_node", "-i")
	if err == nil { // unlike stonith_admin, the helper adds no request to those of the other nodes
		_, err = tool(ctx, "dlm_stonith", "-n", strings.TrimSpace(id))
	}
	c.logError(err)
	return fmt.Errorf("%s, and the kernel has lockspaces (%s); this node must be fenced", cause, strings.Join(names, ", "))
}

// findProcesses lists the daemon and its helper process.
func (c controld) findProcesses() (pids []int, err error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil, fmt.Errorf("list processes: %w", err)
	}
	name := fmt.Sprintf(" (%.15s) ", filepath.Base(c.param("daemon"))) // as the kernel truncates it
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		stat, err := os.ReadFile(filepath.Join("/proc", e.Name(), "stat"))
		if err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, unix.ESRCH) {
			return nil, fmt.Errorf("list processes: %w", err)
		}
		if _, alive := parseProcess(string(stat)); alive && strings.HasPrefix(string(stat), e.Name()+name) {
			pids = append(pids, pid)
		}
	}
	return pids, nil
}

// pause reports whether the operation has time for another attempt.
func (controld) pause(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(controldPoll):
		return true
	}
}
