package daemon

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/engine"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/api/client"
	"mainstay/internal/node"
	"mainstay/ops"
	"mainstay/replica"
	"mainstay/sbd"
)

// Check reports why Run would fail, or would not rejoin the cluster in place of the daemon that is
// running now. It disturbs neither that daemon nor its files. It returns the addresses with which
// the daemon must start.
func Check(ctx context.Context, cfg Config) (node.Hosts, error) {
	if err := checkWritable(cfg.StateDir, cfg.RunDir); err != nil {
		return nil, err
	}
	running, err := askRunning(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("cannot read the configuration of the running daemon: %w", err)
	}
	file, err := loadWith(cfg, running.hosts)
	if err != nil {
		return nil, err
	}
	self, err := FindSelf(file.conf, cfg.Name)
	if err != nil {
		return nil, err
	}
	if running.conf != nil {
		if what := findConflict(running.conf, running.state, file.conf, self); what != "" {
			return nil, fmt.Errorf("%s differs from the running daemon's configuration in %s, so this node might not rejoin; "+
				"undo the change, or apply it with \"mainstay cluster reload\"", cfg.ConfigFile, what)
		}
		if err := checkStoredKeys(ctx, cfg, file, running.state); err != nil {
			return nil, err
		}
		if err := checkRemoteHosts(ctx, cfg, running.cib, self); err != nil {
			return nil, err
		}
	}
	return file.hosts, checkLoop(cfg, file, self)
}

// checkWritable creates a file in each directory, because a file system that has failed may still
// be listed as writable. A daemon does start on a full disk, and creates missing directories.
func checkWritable(dirs ...string) error {
	for _, dir := range dirs {
		f, err := os.CreateTemp(dir, "check-*.new")
		if err == nil {
			err = errors.Join(f.Close(), os.Remove(f.Name()))
		}
		full := errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EDQUOT)
		if err != nil && !full && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("cannot write to %s: %w; repair the file system, or mount it read-write", dir, err)
		}
	}
	return nil
}

// runningDaemon is zero if no daemon is running.
type runningDaemon struct {
	state *ops.State
	cib   *cib.Elem
	conf  *conf.Config // with addresses in place of host names
	hosts node.Hosts
}

func askRunning(ctx context.Context, cfg Config) (runningDaemon, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	api := client.New(cfg.Socket, "mainstay")
	defer api.Close()
	file, err := api.ConfigFile(ctx)
	if errors.Is(err, client.ErrNoDaemon) {
		return runningDaemon{}, nil
	}
	r := runningDaemon{hosts: node.Hosts{}}
	if err == nil {
		r.state, err = api.Node(ctx)
	}
	if err == nil {
		r.cib, err = api.CIB(ctx)
	}
	if err != nil {
		return r, err
	}
	written, problems := engine.ParseConfig([]byte(file.Text), file.Path)
	if conf.Failed(problems) {
		return r, fmt.Errorf("this version rejects it: %v", problems)
	}
	for _, p := range r.state.Peers {
		n, _ := written.Node(p.ID)
		for link, name := range n.Addrs {
			if link < len(p.Addrs) && node.IsHostName(name) && p.Addrs[link] != "" && !node.IsHostName(p.Addrs[link]) {
				r.hosts[name] = p.Addrs[link]
			}
		}
	}
	r.conf = r.hosts.Place(written, written)
	return r, nil
}

// findConflict names an edit of the file that the other nodes do not know about, and that would
// separate this node from them.
func findConflict(running *conf.Config, state *ops.State, next *conf.Config, self conf.Node) string {
	switch {
	case self.ID != state.SelfID || self.Name != state.Self:
		return "this node's name or ID"
	case next.Totem.ClusterName != running.Totem.ClusterName:
		return "the cluster name"
	case engine.OnCorosync(next) != engine.OnCorosync(running):
		return "the membership engine"
	case engine.OnCorosync(next) || len(state.View.Members) < 2:
		return ""
	case next.Totem.Encrypted != running.Totem.Encrypted:
		return "encryption"
	}
	for _, id := range state.View.Members {
		was, _ := running.Node(id)
		if n, _ := next.Node(id); !slices.Equal(node.LinkAddresses(next, n), node.LinkAddresses(running, was)) {
			return "the addresses or ports of " + was.Name
		}
	}
	return ""
}

// checkRemoteHosts resolves the remote nodes to which this node is connected. The connections end
// with the daemon, and a remote node that cannot be reached again is fenced.
func checkRemoteHosts(ctx context.Context, cfg Config, root *cib.Elem, self conf.Node) error {
	history := root.Child("status").ChildID("node_state", self.ID.String()).Path("lrm", "lrm_resources")
	hosts := remoteHosts(root)
	for _, name := range slices.Sorted(maps.Keys(hosts)) {
		if r := history.ChildID("lrm_resource", name); r == nil || !replica.Holds(r) {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, lookupTime)
		_, err := cfg.HostCache.LookupNetIP(ctx, "ip", hosts[name])
		cancel()
		if err != nil {
			return fmt.Errorf("cannot reconnect to the remote node %s: %w; repair DNS, or add %s to /etc/hosts on all cluster nodes", name, err, hosts[name])
		}
	}
	return nil
}

// checkLoop creates the event loop from the saved state, on a host that discards its effects.
func checkLoop(cfg Config, file configFile, self conf.Node) error {
	settings, err := disks.LoadSettings(os.Getenv, disks.Files())
	if err != nil {
		return err
	}
	h := dryRunHost{stateDir: cfg.StateDir, watchdog: watchdogDevice(file.conf)}
	boot, sameBoot := bootOf(cfg, h)
	setup := node.Setup{Group: newOutside(cfg, file.conf, self, h).group(), Self: self.ID, Conf: file.conf, ConfFile: file.path,
		Notes: dryRunNotes{noteFiles{filepath.Join(cfg.RunDir, "running"), cfg.Log}}, Journal: dryRunJournal{newJournalFile(cfg, boot)},
		Key: file.newest(), OldKeys: file.older(), Boot: boot, SameBoot: sameBoot, Version: likeness + cfg.Version, Log: cfg.Log, Host: h, SBDTimeout: settings.Timeout}
	if len(settings.Devices) > 0 {
		t, err := disks.Common(settings.Devices, 10*time.Second)
		if err != nil {
			return fmt.Errorf("cannot read the timeouts from the SBD disks: %w", err)
		}
		setup.DiskTime = sbd.FenceTime(t.Msgwait)
	}
	_, err = node.NewLoop(setup)
	return err
}

// CheckRemote reports why RunRemote would fail in place of the daemon that is running now.
func CheckRemote(cfg RemoteConfig) error {
	if err := checkWritable(cfg.StateDir, cfg.RunDir); err != nil {
		return err
	}
	keys, err := readKeys(Config{KeyFile: cfg.KeyFile}, &conf.Config{})
	if err != nil {
		return err
	}
	if _, err := compareKeys(filepath.Join(cfg.RunDir, remoteKeyRecordFile), keys); err != nil {
		return fmt.Errorf("%w, so the cluster might not reconnect; copy the key from a cluster node to %s", err, cfg.KeyFile)
	}
	if l, err := net.Listen("tcp", cfg.Listen); err == nil {
		l.Close()
	} else if !errors.Is(err, unix.EADDRINUSE) {
		return fmt.Errorf("cannot listen for connections from cluster nodes: %w", err)
	}
	if cfg.Watchdog != "" && !isCharDevice(cfg.Watchdog) {
		return fmt.Errorf("the watchdog device %s does not exist", cfg.Watchdog)
	}
	return nil
}

// isCharDevice does not open the file, which would start a watchdog.
func isCharDevice(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode()&fs.ModeCharDevice != 0
}
