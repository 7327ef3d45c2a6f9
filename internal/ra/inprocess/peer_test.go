package inprocess

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/moby/sys/mountinfo"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/check/need"
	"mainstay/internal/host"
)

// installed is where the agents are that this package stands in for.
const installed = "/usr/lib/ocf/resource.d/"

// role has a copy of the test program carry out a case with a network and mounts of its own.
const role = "MAINSTAY_TEST_BUILTIN"

func TestMain(m *testing.M) {
	text, ok := os.LookupEnv(role)
	if !ok {
		os.Exit(m.Run())
	}
	var c play
	if err := json.Unmarshal([]byte(text), &c); err == nil {
		err = c.run()
		if err == nil {
			return
		}
		fmt.Fprintln(os.Stderr, err)
	}
	os.Exit(1)
}

// play is a case: steps with the same parameters, by the installed agent alone or by ours,
// which may leave something to it. A step is an operation, or a program to run if it
// begins with "!". A "+" in a parameter is a space.
type play struct {
	Agent, Params, Steps string
	Left                 string // operations that ours leaves to the installed agent
	Own                  bool
}

func (c play) run() error {
	if err := network(); err != nil {
		return err
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return err
	}
	if err := attributes(); err != nil {
		return err
	}
	own := New(true, func(string) {}, tell)
	provider, kind, _ := strings.Cut(c.Agent, "/")
	left := ""
	for step := range strings.SplitSeq(c.Steps, ",") {
		if program, ok := strings.CutPrefix(step, "!"); ok {
			if out, err := exec.Command("sh", "-c", program).CombinedOutput(); err != nil {
				return fmt.Errorf("%s: %w: %s", program, err, out)
			}
			continue
		}
		call := agent.Call{Name: agent.Name{Class: "ocf", Provider: provider, Type: kind}, Op: step, Rsc: "x", Timeout: time.Minute}
		env := []string{"PATH=/run:" + os.Getenv("PATH"), "OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=x", "OCF_RA_VERSION_MAJOR=1", "HA_RSCTMP=" + os.TempDir(), "LC_ALL=C", "OCF_RESKEY_CRM_meta_timeout=60000"}
		for p := range strings.FieldsSeq(c.Params) {
			p = strings.ReplaceAll(p, "+", " ")
			name, value, _ := strings.Cut(p, "=")
			call.Params = append(call.Params, cib.Attr{Name: name, Value: value})
			env = append(env, "OCF_RESKEY_"+p)
		}
		code := host.Left
		if c.Own {
			if do := own.Carrier(call); do != nil {
				code, _ = do(context.Background())
			}
			if code == host.Left {
				left += " " + step
			}
		}
		if code == host.Left {
			cmd := exec.Command(installed+c.Agent, step)
			cmd.Env = env
			if err := cmd.Run(); cmd.ProcessState == nil {
				return err
			}
			code = cmd.ProcessState.ExitCode()
		}
		fmt.Printf("%s: %d\n", step, code)
		if err := outcome(); err != nil {
			return err
		}
	}
	if c.Own && strings.TrimSpace(left) != c.Left {
		return fmt.Errorf("ours leaves %q to the installed agent, want %q", left, c.Left)
	}
	return nil
}

// network makes two interfaces with addresses.
func network() error {
	for i := range 2 {
		attrs := netlink.NewLinkAttrs()
		attrs.Name = fmt.Sprintf("eth%d", i)
		pair := &netlink.Veth{LinkAttrs: attrs, PeerName: fmt.Sprintf("peer%d", i)}
		if err := netlink.LinkAdd(pair); err != nil {
			return err
		}
		peer, err := netlink.LinkByName(pair.PeerName)
		if err != nil {
			return err
		}
		for _, l := range []netlink.Link{pair, peer} {
			if err := netlink.LinkSetUp(l); err != nil {
				return err
			}
		}
		for _, text := range []string{fmt.Sprintf("10.9.%d.1/24", i), fmt.Sprintf("10.9.%d.7/24", i), fmt.Sprintf("fd00:%d::1/64", i)} {
			a, err := netlink.ParseAddr(text)
			if err != nil {
				return err
			}
			a.Flags = unix.IFA_F_NODAD
			if err := netlink.AddrAdd(pair, a); err != nil {
				return err
			}
		}
	}
	return nil
}

// outcome prints what ping has left, the mounts of the test, and the routes that lead beyond a neighbour or were added.
func outcome() error {
	marks, _ := filepath.Glob("/run/ping-*") // the pattern is right
	changes, _ := os.ReadFile(changesFile)   // there may be none
	fmt.Printf("  %v %q\n", marks, changes)
	mounts, err := mountinfo.GetMounts(mountinfo.PrefixFilter(os.TempDir()))
	if err != nil {
		return err
	}
	for _, m := range mounts {
		fmt.Printf("  %s on %s, %s\n", m.FSType, strings.TrimPrefix(m.Mountpoint, os.TempDir()), m.Options)
	}
	routes, err := netlink.RouteListFiltered(netlink.FAMILY_ALL, &netlink.Route{}, netlink.RT_FILTER_TABLE)
	if err != nil {
		return err
	}
	var lines []string
	for _, r := range routes {
		own := net.IPNet{IP: net.IPv4(10, 9, 0, 0), Mask: net.CIDRMask(16, 32)}
		if r.Dst != nil && (own.Contains(r.Dst.IP) || r.Dst.IP.IsLinkLocalUnicast() || r.Dst.IP.IsMulticast()) || r.Table == unix.RT_TABLE_LOCAL {
			continue
		}
		lines = append(lines, fmt.Sprintf("  %s table %d protocol %d scope %d priority %d flags %d\n", r, r.Table, r.Protocol, r.Scope, r.Priority, r.Flags))
	}
	slices.Sort(lines)
	fmt.Print(strings.Join(lines, ""))
	return nil
}

// in plays the case with a network and mounts of its own.
func (c play) in(t *testing.T, dir string) string {
	t.Helper()
	need.Root(t)
	need.Programs(t, "ip", installed+"heartbeat/Route")
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("/proc/self/exe")
	cmd.Env = append(os.Environ(), role+"="+string(text), "TMPDIR="+dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		t.Fatalf("%v\n%s%s", err, out.String(), errs.String())
	}
	return strings.ReplaceAll(out.String(), dir, "DIR")
}

// compare has both do the same.
func (c play) compare(t *testing.T, dir string) {
	t.Helper()
	peer := c.in(t, dir)
	c.Own = true
	if diff := cmp.Diff(peer, c.in(t, dir)); diff != "" {
		t.Errorf("the installed agent does (-), ours does (+):\n%s", diff)
	}
}

func TestRoutesAsTheInstalledAgent(t *testing.T) {
	const way = "destination=10.20.0.0/16 gateway=10.9.0.254"
	for _, c := range []play{
		{Params: way, Steps: "monitor,start,start,monitor,stop,stop,monitor"},
		{Params: "destination=10.20.0.5 gateway=10.9.0.254", Steps: "start,monitor,stop"},
		{Params: "destination=10.20.0.0/16 device=eth1", Steps: "start,monitor,stop"},
		{Params: way + " device=eth0 source=10.9.0.7", Steps: "start,monitor,stop"},
		{Params: "destination=0.0.0.0/0 gateway=10.9.0.254", Steps: "start,monitor,stop"},
		{Params: way + " table=100", Steps: "start,monitor,stop"},
		{Params: "destination=fd00:7::/64 gateway=fd00:0::9", Steps: "monitor,start,monitor,stop"},
		{Params: "destination=fd00:7::/64 device=eth0", Steps: "start,monitor,stop"},
		{Params: way + " CRM_meta_built_in=no", Steps: "start,stop", Left: "start stop"},
		{Params: way, Steps: "start,!f=" + installed + "heartbeat/Route; cp $f /run/r; echo >>/run/r; mount --bind /run/r $f,monitor,stop", Left: "monitor stop"},
		{Params: way + " trace_ra=1 trace_dir=/run/trace", Steps: "start,monitor,stop", Left: "start monitor stop"},
		{Params: way + " metric=5", Steps: "start,stop", Left: "start stop"},
		{Params: way + " trace_ra=0 metric= crm_feature_set=3.16.1", Steps: "start,stop"},
		{Params: way + " family=ip4", Steps: "start,stop", Left: "start stop"},
		{Params: "destination=default gateway=10.9.0.254", Steps: "start,monitor,stop", Left: "start monitor stop"},
		{Params: "destination=10.20.0.0/16 gateway=10.77.0.1", Steps: "monitor,start,stop", Left: "start"},
		{Params: "destination=10.20.0.0/16 device=nope", Steps: "monitor,start,stop", Left: "monitor start stop"},
		{Params: "destination=10.20.0.5/16 gateway=10.9.0.254", Steps: "start,stop", Left: "start stop"},
		{Params: way, Steps: "!ip route add 10.20.0.0/16 via 10.9.1.254,monitor,start,stop", Left: "start"},
		{Params: "destination=10.20.0.0/16 device=eth1", Steps: "!ip link set eth1 down,monitor,start,stop", Left: "start"},
		{Params: way, Steps: "start,!ip route add 10.20.0.0/24 via 10.9.1.254,monitor,!ip route del 10.20.0.0/16,monitor"},
		{Params: way, Steps: "!ip route add 10.20.0.0/15 via 10.9.0.254,monitor"},
		{Params: way, Steps: "!ip route add 10.20.0.0/16 via 10.9.0.254 table 100; ip rule add lookup 100,monitor"},
		{Params: "destination=10.9.0.7 device=eth0", Steps: "monitor"},
		{Params: "", Steps: "monitor,start,stop", Left: "monitor start stop"},
	} {
		c.Agent = "heartbeat/Route"
		t.Run(c.Params+" "+c.Steps, func(t *testing.T) {
			t.Parallel()
			c.compare(t, t.TempDir())
		})
	}
}

// TestFileSystemsAsTheInstalledAgent plays on a disk in a file.
func TestFileSystemsAsTheInstalledAgent(t *testing.T) {
	need.Programs(t, installed+"heartbeat/Filesystem", "modprobe", "fuser", "fsck")
	for i, c := range []play{
		{Steps: "monitor,start,start,monitor,stop,stop,monitor", Left: "stop stop"},
		{Params: "options=ro,noatime", Steps: "start,monitor,stop", Left: "stop"},
		{Params: "directory=@/new", Steps: "monitor,start,stop,!rmdir $TMPDIR/new", Left: "start stop"},
		{Params: "directory=@/link", Steps: "!ln -s mnt $TMPDIR/link,start,monitor,stop,!rm $TMPDIR/link", Left: "stop"},
		{Params: "device=/dev/nope", Steps: "monitor,start,stop", Left: "start stop"},
		{Params: "device=/dev/nope options=nofail", Steps: "start", Left: "start"},
		{Params: "fstype=xfs", Steps: "start,stop", Left: "start stop"},
		{Params: "options=nope", Steps: "start,stop", Left: "start stop"},
		{Steps: "!mount -t tmpfs none $TMPDIR/mnt,monitor,start,stop", Left: "monitor start stop"},
		{Steps: "start,!cd $TMPDIR; mkdir -p mnt/pub export; mount --bind mnt/pub export,monitor,stop,monitor", Left: "stop"},
		{Steps: "!mkdir -p $TMPDIR/mnt/a; mount -t tmpfs none $TMPDIR/mnt/a,start", Left: "start"},
		{Params: "directory=@/loop", Steps: "!ln -sfn loop $TMPDIR/loop,monitor", Left: "monitor"},
		{Steps: "start,!mkdir -p $TMPDIR/mnt/a; mount -t tmpfs none $TMPDIR/mnt/a,monitor,stop,monitor", Left: "stop"},
		{Steps: "start,!cd $TMPDIR/mnt; sleep 600 >/dev/null 2>&1 &,stop,monitor", Left: "stop"},
		{Params: "OCF_CHECK_LEVEL=20", Steps: "start,monitor,stop", Left: "start monitor stop"},
	} {
		c.Agent = "heartbeat/Filesystem"
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for _, have := range []struct{ name, value string }{{"device", disk(t, dir)}, {"directory", dir + "/mnt"}, {"fstype", "ext4"}} {
				if !strings.Contains(c.Params, have.name+"=") {
					c.Params += " " + have.name + "=" + have.value
				}
			}
			c.Params = strings.ReplaceAll(c.Params, "@", dir)
			c.compare(t, dir)
		})
	}
}

func TestOtherDeviceIsNotHealthy(t *testing.T) {
	dir := t.TempDir()
	c := play{Agent: filesystemAgent, Own: true, Params: "fstype=ext4 directory=" + dir + "/mnt device=" + disk(t, dir),
		Steps: "!mount " + disk(t, t.TempDir()) + " $TMPDIR/mnt,monitor,start"}
	if new(Installed).identify(filesystemAgent) == debian13 {
		c.Left = "monitor start"
	}
	if got := c.in(t, dir); strings.Contains(got, "monitor: 0") || strings.Contains(got, "start: 0") {
		t.Error(got)
	}
}

func TestFilesystemWithoutWorkingAgent(t *testing.T) {
	dir := t.TempDir()
	params := "fstype=ext4 directory=" + dir + "/mnt device=" + disk(t, dir)
	for _, remove := range []string{"!mount -t tmpfs none " + installed, "!mount --bind /dev/null $(command -v fuser)"} {
		c := play{Agent: filesystemAgent, Own: true, Params: params, Steps: remove + ",start,stop,monitor"}
		if got := c.in(t, dir); !strings.Contains(got, "stop: 0") || !strings.Contains(got, "monitor: 7") {
			t.Errorf("%s:\n%s", remove, got)
		}
	}
}

func TestUnverifiedAgents(t *testing.T) {
	need.Files(t, "resource-agents", installed+"heartbeat/IPaddr2")
	if got := new(Installed).scan(); got != nil {
		t.Errorf("this machine's %v are unknown to releaseOf", got)
	}
	in := Installed{root: t.TempDir()} // with the agents, but without findif.sh
	if err := os.Symlink(installed, in.root+"/resource.d"); err != nil {
		t.Fatal(err)
	}
	if got := in.scan(); !slices.Equal(got, []string{"IPaddr2"}) {
		t.Errorf("unverified: %v", got)
	}
}

// disk makes a disk with a file system, and the directory mnt.
func disk(t *testing.T, dir string) string {
	t.Helper()
	need.Root(t)
	need.Programs(t, "mkfs.ext4", "losetup")
	device := ""
	for _, args := range [][]string{{"mkdir", dir + "/mnt"}, {"truncate", "-s", "4M", dir + "/disk"}, {"mkfs.ext4", "-q", dir + "/disk"}, {"losetup", "--find", "--show", dir + "/disk"}} {
		out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v: %s", args, err, out)
		}
		device = strings.TrimSpace(string(out))
	}
	t.Cleanup(func() {
		if out, err := exec.Command("losetup", "--detach", device).CombinedOutput(); err != nil {
			t.Errorf("losetup: %v: %s", err, out)
		}
	})
	return device
}
