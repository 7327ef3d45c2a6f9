package playground

import (
	"fmt"
	"os"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/internal/host/sandbox"
)

// space is a network namespace that lives as long as this process has it open.
type space struct{ file *os.File }

// newNetns makes a network namespace.
func newNetns() (space, error) {
	var ns space
	err := onOwnThread(func() error {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return explain("create a network namespace", err)
		}
		f, err := os.Open("/proc/thread-self/ns/net")
		ns.file = f
		return err
	})
	return ns, err
}

// openNetns opens a namespace by path.
func openNetns(path string) (space, error) {
	f, err := os.Open(path)
	return space{f}, err
}

// fd is the namespace's file descriptor.
func (n space) fd() int { return int(n.file.Fd()) }

// path is where another process finds the namespace as long as this one lives.
func (n space) path() string { return fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), n.fd()) }

// close lets go of the namespace.
func (n space) close() {
	if n.file != nil {
		n.file.Close()
	}
}

// do runs f on a thread inside of the namespace. Sockets made by f stay in it.
func (n space) do(f func() error) error {
	return onOwnThread(func() error {
		if err := unix.Setns(n.fd(), unix.CLONE_NEWNET); err != nil {
			return explain("enter a network namespace", err)
		}
		return f()
	})
}

// openNetlink opens a routing socket in the namespace. netlink.NewHandleAt would return its thread to
// the host's namespace, which only root may do.
func (n space) openNetlink() (h *netlink.Handle, err error) {
	err = n.do(func() (err error) {
		h, err = netlink.NewHandle(unix.NETLINK_ROUTE)
		return err
	})
	return h, err
}

// onOwnThread runs f on a thread of its own that ends afterwards, since what f does
// to the thread cannot be undone.
func onOwnThread(f func() error) (err error) {
	sandbox.OnDisposableThread(func() { err = f() })
	return err
}

// explain says in the user's words why the kernel refuses.
func explain(what string, err error) error {
	if isRootless() {
		return explainRootless(what, err)
	}
	switch err {
	case unix.EPERM, unix.EACCES:
		return fmt.Errorf("%s: %w; the playground requires root and, in a container, --privileged (or CAP_SYS_ADMIN and CAP_NET_ADMIN)", what, err)
	case unix.ENOSPC, unix.EUSERS:
		return fmt.Errorf("%s: %w; raise the limits in /proc/sys/user/max_*_namespaces", what, err)
	case unix.ENOSYS, unix.EINVAL:
		return fmt.Errorf("%s: %w; this kernel does not support it", what, err)
	}
	return fmt.Errorf("%s: %w", what, err)
}
