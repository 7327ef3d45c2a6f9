package neutron

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"
)

// namespaceDir is where Neutron, like "ip netns", mounts its network namespaces.
const namespaceDir = "/run/netns"

// RemoveNamespaces deletes the namespaces of a stopped agent with their processes and ports. It
// needs no Neutron server. An error means that an address may still be active on this node;
// harmless leftovers are only reported to log.
func RemoveNamespaces(ctx context.Context, kind Kind, log io.Writer) error {
	if err := deleteSwitchPorts(ctx, listOrphanedPorts(ctx, kind, isDownHere)); err != nil {
		fmt.Fprintln(log, err)
	}
	paths, err := listNamespaces(kind)
	if err != nil || len(paths) == 0 {
		return err
	}
	if err := endProcesses(ctx, paths); err != nil {
		fmt.Fprintln(log, err) // they cannot communicate once the interfaces are down
	}
	var ports []string
	var failures []error
	for _, path := range paths {
		names, err := disableInterfaces(path)
		if err != nil {
			failures = append(failures, fmt.Errorf("disable the interfaces in %s: %w", path, err))
		}
		ports = append(ports, names...)
	}
	if len(failures) > 0 {
		return errors.Join(failures...)
	}
	if err := deleteSwitchPorts(ctx, ports); err != nil {
		fmt.Fprintln(log, err)
	}
	for _, path := range paths {
		_ = unix.Unmount(path, unix.MNT_DETACH) // if it is still mounted, Remove fails
		if err := os.Remove(path); err != nil {
			fmt.Fprintf(log, "delete an empty namespace: %v\n", err)
		}
	}
	return nil
}

// StopBackupRouters ends keepalived for the HA routers of which this node is a backup. Without the
// L3 agent, a backup that became primary would not enable its gateway port or its metadata proxy.
func StopBackupRouters() error {
	paths, err := listNamespaces(L3)
	stopKeepalived(listProcesses(paths), "backup")
	return err
}

// HandOverRouters ends keepalived for the HA routers of which this node is the primary. It then
// advertises priority 0, on which a backup takes over at once. The L3 agent must be running: it
// disables the gateway ports, and restarts keepalived as a backup.
func HandOverRouters(ctx context.Context) error {
	paths, err := listNamespaces(L3)
	if err != nil {
		return err
	}
	return handOver(ctx, listProcesses(paths))
}

func handOver(ctx context.Context, pids []int) error {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for _, file := range stopKeepalived(pids, "primary") {
		for hasState(file, "primary") { // until Neutron's monitor has seen the addresses go
			select {
			case <-ctx.Done():
				return fmt.Errorf("router %s is still the primary", filepath.Base(filepath.Dir(file)))
			case <-tick.C:
			}
		}
	}
	return nil
}

func hasState(file, state string) bool {
	text, _ := os.ReadFile(file) // the router may have been deleted
	return strings.TrimSpace(string(text)) == state
}

// stopKeepalived signals the keepalived processes whose router has a state, and returns their state files.
func stopKeepalived(pids []int, state string) (files []string) {
	for _, pid := range pids {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)) // it may have exited
		args := strings.Split(string(text), "\x00")
		i := slices.Index(args, "-f")
		if filepath.Base(args[0]) != "keepalived" || i < 0 || i+1 == len(args) {
			continue
		}
		if file := filepath.Join(filepath.Dir(args[i+1]), "state"); hasState(file, state) {
			_ = unix.Kill(pid, unix.SIGTERM) // it may have exited
			files = append(files, file)
		}
	}
	return files
}

func listNamespaces(kind Kind) ([]string, error) {
	entries, err := os.ReadDir(namespaceDir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list network namespaces: %w", err)
	}
	var paths []string
	for _, e := range entries {
		if slices.ContainsFunc(kind.namespacePrefixes(), func(prefix string) bool { return strings.HasPrefix(e.Name(), prefix) }) {
			paths = append(paths, filepath.Join(namespaceDir, e.Name()))
		}
	}
	return paths, nil
}

// listProcesses returns the processes that run in any of the namespaces.
func listProcesses(paths []string) []int {
	type identity struct{ device, inode uint64 }
	wanted := map[identity]bool{}
	var st unix.Stat_t
	for _, path := range paths {
		if unix.Stat(path, &st) == nil {
			wanted[identity{uint64(st.Dev), st.Ino}] = true
		}
	}
	var pids []int
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err == nil && pid != os.Getpid() && unix.Stat("/proc/"+e.Name()+"/ns/net", &st) == nil && wanted[identity{uint64(st.Dev), st.Ino}] {
			pids = append(pids, pid)
		}
	}
	return pids
}

// endProcesses begins with SIGTERM, on which keepalived hands its router to a backup at once.
func endProcesses(ctx context.Context, paths []string) error {
	const grace = 2 * time.Second
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for _, signal := range []unix.Signal{unix.SIGTERM, unix.SIGKILL} {
		for _, pid := range listProcesses(paths) {
			_ = unix.Kill(pid, signal) // it may have exited
		}
		for begin := time.Now(); time.Since(begin) < grace && ctx.Err() == nil; <-tick.C {
			if len(listProcesses(paths)) == 0 {
				return nil
			}
		}
	}
	return fmt.Errorf("processes %v in Neutron's namespaces did not exit", listProcesses(paths))
}

// disableInterfaces takes down all interfaces of a namespace, and returns the names that they may
// have in Open vSwitch.
func disableInterfaces(path string) ([]string, error) {
	var mounted unix.Statfs_t
	if err := unix.Statfs(path, &mounted); err != nil || mounted.Type != unix.NSFS_MAGIC {
		return nil, err // a file without a namespace remains if its creation was interrupted
	}
	ns, err := netns.GetFromPath(path)
	if err != nil {
		return nil, err
	}
	defer ns.Close()
	handle, err := netlink.NewHandleAt(ns, unix.NETLINK_ROUTE)
	if err != nil {
		return nil, err
	}
	defer handle.Close()
	links, err := handle.LinkList()
	if err != nil {
		return nil, err
	}
	var ports []string
	for _, link := range links {
		name := link.Attrs().Name
		if err := handle.LinkSetDown(link); err != nil && !errors.Is(err, unix.ENODEV) {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		// Neutron's names are a prefix of three characters and the start of the port's ID.
		if len(name) > 3 && slices.Contains([]string{"qr-", "qg-", "ha-", "sg-", "fg-", "ns-", "tap"}, name[:3]) {
			if link.Type() == "veth" {
				name = "tap" + name[3:]
			}
			ports = append(ports, name)
		}
	}
	return ports, nil
}

// listOrphanedPorts returns the agent's ports from before a reboot, which Open vSwitch restores
// outside their namespaces. The ports of instances have similar names, but are not internal.
func listOrphanedPorts(ctx context.Context, kind Kind, isOrphaned func(name string) bool) []string {
	// Without Open vSwitch, there are none.
	out, _ := exec.CommandContext(ctx, "ovs-vsctl", "--timeout=10", "--bare", "--columns=name", "find", "Interface", "type=internal", "external_ids:iface-status=active").Output()
	return slices.DeleteFunc(strings.Fields(string(out)), func(name string) bool {
		return !slices.ContainsFunc(kind.portPrefixes(), func(prefix string) bool { return strings.HasPrefix(name, prefix) }) || !isOrphaned(name)
	})
}

// isDownHere reports whether an interface is in this network namespace, and down.
func isDownHere(name string) bool {
	link, err := net.InterfaceByName(name)
	return err == nil && link.Flags&net.FlagUp == 0
}

func deleteSwitchPorts(ctx context.Context, ports []string) error {
	program, err := exec.LookPath("ovs-vsctl")
	if err != nil || len(ports) == 0 {
		return nil // a Linux bridge loses its ports with the namespace
	}
	args := []string{"--timeout=10"}
	for _, port := range ports {
		args = append(args, "--", "--if-exists", "del-port", port)
	}
	if out, err := exec.CommandContext(ctx, program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("delete %d ports from Open vSwitch: %w: %s", len(ports), err, strings.TrimSpace(string(out)))
	}
	return nil
}
