package inprocess

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/internal/host"
)

// mount is a local file system on a device of its own. A disk that does not answer holds
// up whoever touches it, and no signal ends him: only programs of their own touch it here.
type mount struct{ device, directory, fstype, options string }

// filesystem returns what carries out an operation of ocf:heartbeat:Filesystem. Network and
// cluster file systems, bind mounts, clones, fsck and monitors that read or write are the
// installed agent's.
func filesystem(c agent.Call, installed release) func(context.Context) (int, string) {
	given := params(c)
	m := mount{given["device"], given["directory"], given["fstype"], given["options"]}
	switch m.fstype {
	case "ext3", "ext4", "xfs", "btrfs":
	default:
		return nil
	}
	usual := strings.HasPrefix(m.device, "/dev/") && filepath.IsAbs(m.directory) && !strings.Contains(m.options, "bind") &&
		(given["run_fsck"] == "" || given["run_fsck"] == "auto" || given["run_fsck"] == "no") &&
		(given["OCF_CHECK_LEVEL"] == "" || given["OCF_CHECK_LEVEL"] == "0") && given["CRM_meta_clone"] == ""
	if !usual {
		return nil
	}
	return func(ctx context.Context) (int, string) {
		code, said := m.do(ctx, c.Op, installed)
		return int(code), said
	}
}

// mountState is what the mount table says about a resource.
type mountState int

const (
	unclear           mountState = iota // an error, or a case for the installed agent
	unmounted                           // nothing is mounted at or below the directory, and the device nowhere
	otherDevice                         // another block device is mounted at the directory
	mountedOnce                         // the device is mounted at the directory, and nothing else is involved
	mountedWithOthers                   // it also has submounts or bind mounts
)

func (m mount) do(ctx context.Context, op string, installed release) (agent.Code, string) {
	if op == "stop" && installed != absent && agentCanRun(filesystemAgent) {
		return host.Left, ""
	}
	switch state := await(ctx, m.inspect); {
	case op == "stop": // there is no working agent to leave it to
		if state == unmounted || state == mountedOnce && run(ctx, "umount", m.directory) && await(ctx, m.released) {
			return agent.OK, ""
		}
	case state == otherDevice && installed != debian13: // older agents take any mount for theirs
		return agent.GenericError, fmt.Sprintf("ocf-exit-reason:a device other than %s is mounted on %s\n", m.device, m.directory)
	case state == mountedOnce, state == mountedWithOthers && op == "monitor":
		return agent.OK, ""
	case state == unmounted && op == "monitor":
		return agent.NotRunning, ""
	case state == unmounted:
		return m.start(ctx), ""
	}
	return host.Left, ""
}

// agentCanRun reports whether the programs exist without which the installed agent fails every
// operation. A stop that fails for this reason alone would get a healthy node fenced.
func agentCanRun(name string) bool {
	needs := map[string]string{
		filesystemAgent: "modprobe fuser fsck", ipAgent: "ip", routeAgent: "ip", pingAgent: "ping",
	}
	for program := range strings.FieldsSeq(needs[name]) {
		exists := func(dir string) bool { return unix.Access(filepath.Join(dir, program), unix.X_OK) == nil }
		if !slices.ContainsFunc(filepath.SplitList("/usr/local/sbin:/usr/local/bin:"+systemPath), exists) {
			return false
		}
	}
	return true
}

const systemPath = "/usr/sbin:/usr/bin:/sbin:/bin"

func (m mount) inspect() mountState {
	dir, err := filepath.EvalSymlinks(m.directory)
	if errors.Is(err, fs.ErrNotExist) {
		dir = filepath.Clean(m.directory)
	} else if err != nil {
		return unclear // such as EIO from a file system that has shut down, and is still mounted
	}
	all, err := mountinfo.GetMounts(nil)
	if err != nil {
		return unclear
	}
	device := deviceNumber(m.device)
	var top *mountinfo.Info
	related := 0
	for _, x := range all {
		if x.Mountpoint == dir {
			top = x
		}
		if strings.HasPrefix(x.Mountpoint+"/", dir+"/") || x.Source == m.device || device != 0 && mountedDevice(x) == device {
			related++
		}
	}
	switch {
	case related == 0:
		return unmounted
	case top == nil || device == 0:
	case mountedDevice(top) == device && related == 1:
		return mountedOnce
	case mountedDevice(top) == device:
		return mountedWithOthers
	case top.Major != 0: // not btrfs, which may span several devices
		return otherDevice
	}
	return unclear
}

// released reports whether the device is mounted in no mount namespace: open(2) with O_EXCL
// fails on a block device that is in use.
func (m mount) released() bool {
	f, err := os.OpenFile(m.device, os.O_RDONLY|os.O_EXCL, 0)
	return err == nil && f.Close() == nil
}

// deviceNumber identifies a block device under any of its names; 0 if path is none.
func deviceNumber(path string) uint64 {
	var st unix.Stat_t
	if unix.Stat(path, &st) != nil || st.Mode&unix.S_IFMT != unix.S_IFBLK {
		return 0
	}
	return st.Rdev
}

func mountedDevice(x *mountinfo.Info) uint64 {
	if x.FSType == "btrfs" { // its mounts have anonymous device numbers
		return deviceNumber(x.Source)
	}
	return unix.Mkdev(uint32(x.Major), uint32(x.Minor))
}

func (m mount) start(ctx context.Context) agent.Code {
	if i, err := os.Stat(m.directory); err != nil || !i.IsDir() {
		return host.Left // it makes one
	}
	args := []string{"-t", m.fstype}
	if m.options != "" {
		args = append(args, "-o", m.options)
	}
	// Another node wrote to the device: what this one still has in memory is old.
	if run(ctx, "blockdev", "--flushbufs", m.device) && run(ctx, "mount", append(args, m.device, m.directory)...) &&
		await(ctx, m.inspect) >= mountedOnce { // with nofail, mount can succeed without mounting
		return agent.OK
	}
	return host.Left
}

// run runs a program, for as long as it may take, and tells whether it succeeded.
func run(ctx context.Context, name string, args ...string) bool {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = []string{"PATH=" + systemPath, "LC_ALL=C"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return await(ctx, func() bool { return cmd.Run() == nil })
}

// await returns the result of work, or the zero value once ctx ends: work may be waiting for
// a disk, where nothing can interrupt it.
func await[T any](ctx context.Context, work func() T) (result T) {
	ended := make(chan T, 1)
	go func() { ended <- work() }()
	select {
	case result = <-ended:
	case <-ctx.Done():
	}
	return result
}
