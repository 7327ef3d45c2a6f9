// Package sandbox runs a program so that it leaves no trace in the host's files: all mounts are
// read-only, and what it has to write goes to memory. It contains the mishaps of a trusted program,
// and is no defence against a hostile one. It needs root and Linux 5.12.
package sandbox

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// TempDir is an empty, writable directory in every sandbox.
const TempDir = "/dev/shm"

// Sandbox is the view of the host that a program gets. Its paths must be free of symbolic links.
type Sandbox struct {
	Creatable []string // absent at first; they can be created if their directory exists
	Scratch   []string // directories that exist, and are empty and writable
	Owner     int      // of those
	Detached  []string // mount points that the sandbox must not keep in use
	Offline   bool     // a network of its own, in which any address and port can be bound
}

// ErrUnavailable says that the sandbox could not be set up, and the program was not started.
var ErrUnavailable = errors.New("cannot isolate the check")

// Run runs a command to its end. Processes that it leaves behind are killed.
func (s Sandbox) Run(cmd *exec.Cmd) (err error) {
	OnDisposableThread(func() {
		if err = s.enter(); err != nil {
			err = fmt.Errorf("%w: %w", ErrUnavailable, err)
			return
		}
		if cmd.SysProcAttr == nil {
			cmd.SysProcAttr = &syscall.SysProcAttr{}
		}
		cmd.SysProcAttr.Cloneflags = unix.CLONE_NEWPID | unix.CLONE_NEWIPC
		err = cmd.Run()
	})
	return err
}

// OnDisposableThread calls work on a thread that ends afterwards, so that work may change the
// thread's namespaces and credentials.
func OnDisposableThread(work func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread()
		if unix.Gettid() != unix.Getpid() {
			work()
			return
		}
		defer runtime.UnlockOSThread() // the main thread never ends
		OnDisposableThread(work)
	}()
	<-done
}

func (s Sandbox) enter() error {
	if err := unix.Unshare(unix.CLONE_NEWNS); err != nil {
		return fmt.Errorf("create a mount namespace: %w", err)
	}
	// Unmounting on the host reaches a slave, and nothing that is mounted here reaches the host.
	if err := unix.MountSetattr(unix.AT_FDCWD, "/", unix.AT_RECURSIVE, &unix.MountAttr{Propagation: unix.MS_SLAVE}); err != nil {
		return fmt.Errorf("separate the mounts: %w", err)
	}
	for _, path := range s.Detached {
		_ = unix.Unmount(path, unix.MNT_DETACH|unix.UMOUNT_NOFOLLOW) // it need not be a mount point
	}
	if s.Offline {
		if err := leaveNetwork(); err != nil {
			return fmt.Errorf("create a network namespace: %w", err)
		}
	}
	if err := unix.MountSetattr(unix.AT_FDCWD, "/", unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}); err != nil {
		return fmt.Errorf("make the mounts read-only: %w", err)
	}
	if err := unix.Mount("tmpfs", TempDir, "tmpfs", 0, "size=16m"); err != nil {
		return fmt.Errorf("mount %s: %w", TempDir, err)
	}
	omitted := map[string][]string{}
	for _, path := range slices.Concat(s.Creatable, s.Scratch) {
		omitted[filepath.Dir(path)] = append(omitted[filepath.Dir(path)], filepath.Base(path))
	}
	for _, dir := range slices.Sorted(maps.Keys(omitted)) { // parents first
		if err := shadow(dir, omitted[dir]); err != nil && !errors.Is(err, unix.ENOENT) && !errors.Is(err, unix.ENOTDIR) {
			return fmt.Errorf("replace %s: %w", dir, err)
		}
		for _, path := range s.Scratch {
			if filepath.Dir(path) == dir && os.Mkdir(path, 0o755) == nil { // otherwise the program reports it
				_ = os.Chown(path, s.Owner, -1)
			}
		}
	}
	return nil
}

func leaveNetwork() error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return err
	}
	_ = os.WriteFile("/proc/sys/net/ipv6/ip_nonlocal_bind", []byte("1"), 0) // IPv6 may be disabled
	return errors.Join(os.WriteFile("/proc/sys/net/ipv4/ip_nonlocal_bind", []byte("1"), 0),
		os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0))
}

// maxEntries bounds the number of mounts that one directory takes.
const maxEntries = 2000

// shadow covers a directory with one in memory that has the same owner, mode and read-only entries,
// except for the omitted ones. An overlay would copy a whole log file as soon as it is opened.
func shadow(dir string, omitted []string) error {
	if dir == "/" { // a mount there would have no effect
		return nil
	}
	original, err := os.OpenFile(dir, unix.O_DIRECTORY, 0)
	if err != nil {
		return err
	}
	defer original.Close()
	var st unix.Stat_t
	entries, err := original.ReadDir(-1)
	if err = errors.Join(err, unix.Fstat(int(original.Fd()), &st)); err != nil {
		return err
	}
	if len(entries) > maxEntries {
		return errors.New("it has too many entries")
	}
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=16m,mode=%o,uid=%d,gid=%d", st.Mode&0o7777, st.Uid, st.Gid)); err != nil {
		return err
	}
	copyLabel(fmt.Sprintf("/proc/thread-self/fd/%d/.", original.Fd()), dir)
	for _, entry := range entries {
		if slices.Contains(omitted, entry.Name()) {
			continue
		}
		from := fmt.Sprintf("/proc/thread-self/fd/%d/%s", original.Fd(), entry.Name())
		if err := mirror(from, filepath.Join(dir, entry.Name()), entry.Type()); err != nil && !errors.Is(err, unix.ENOENT) { // it was just deleted
			return err
		}
	}
	return nil
}

// copyLabel gives a replacement the SELinux label of its original, without which a confined server
// could not use it. Most hosts have no labels, so errors are ignored.
func copyLabel(from, to string) {
	const attribute = "security.selinux"
	label := make([]byte, 1024)
	if n, err := unix.Lgetxattr(from, attribute, label); err == nil {
		_ = unix.Lsetxattr(to, attribute, label[:n], 0)
	}
}

func mirror(from, to string, kind os.FileMode) (err error) {
	switch kind {
	case os.ModeSymlink:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		defer copyLabel(from, to)
		return os.Symlink(target, to)
	case os.ModeDir:
		err = os.Mkdir(to, 0)
	default:
		err = unix.Mknod(to, unix.S_IFREG, 0)
	}
	if err != nil {
		return err
	}
	return unix.Mount(from, to, "", unix.MS_BIND|unix.MS_REC, "")
}
