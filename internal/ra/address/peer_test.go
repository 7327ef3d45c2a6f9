package address

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/check/need"
	"mainstay/internal/host"
)

// installed is the agent that this package stands in for.
const installed = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"

// role has a copy of the test program carry out a case in a network of its own.
const role = "MAINSTAY_TEST_ADDRESS"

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

// play is a case: some operations with the same parameters, by one of the two agents.
type play struct {
	Params, Ops string
	Own         bool
	Reasons     bool   // exit reasons are printed
	Shell       string // runs at each operation "!"; its output is printed
	Later       string // a command that starts at the operation "&", and runs beside the next ones
	Theft       string // an address that somebody takes away at the end
	Hear        int    // frames that the neighbour gets are printed then
}

// run does the operations, and prints after each its exit code and the addresses.
func (c play) run() error {
	if err := network(); err != nil {
		return err
	}
	neighbour, err := listen("peer0")
	if err != nil {
		return err
	}
	defer unix.Close(neighbour)
	gone := make(chan string, 1)
	own := New(func(rsc string) { gone <- rsc })
	for _, op := range strings.Fields(c.Ops) {
		if op == "?" {
			fmt.Println("available:", NetworkAvailable(c.params()))
			continue
		}
		if op == "#" {
			fmt.Println("dumps:", own.ipv4.dumps)
			continue
		}
		if op == "~" {
			c.tearNextDump(&own.ipv4)
			continue
		}
		if op == "&" {
			if err := exec.Command("sh", "-c", c.Later).Start(); err != nil {
				return err
			}
			continue
		}
		if op == "!" {
			out, err := exec.Command("sh", "-c", c.Shell).CombinedOutput()
			if fmt.Print(string(out)); err != nil {
				return fmt.Errorf("%s: %w: %s", c.Shell, err, out)
			}
			continue
		}
		if err := c.perform(own, op); err != nil {
			return err
		}
		if err := addresses(); err != nil {
			return err
		}
	}
	if c.Theft != "" {
		link, err := netlink.LinkByName("eth0")
		if err != nil {
			return err
		}
		stolen, err := netlink.ParseAddr(c.Theft)
		if err != nil {
			return err
		}
		if err := netlink.AddrDel(link, stolen); err != nil {
			return err
		}
		fmt.Printf("gone: %s\n", <-gone)
	}
	if c.Hear == 0 {
		return nil
	}
	return hear(neighbour, c.Hear)
}

func (c play) params() map[string]string {
	params := map[string]string{}
	for _, p := range strings.Fields(c.Params) {
		name, value, _ := strings.Cut(p, "=")
		params[name] = value
	}
	return params
}

// perform runs one operation; "recur" is a recurring monitor.
func (c play) perform(own *Agent, op string) error {
	call := agent.Call{Name: agent.Name{Class: "ocf", Provider: "heartbeat", Type: "IPaddr2"}, Op: op, Rsc: "vip"}
	if op == "recur" {
		call.Op, call.Interval = "monitor", time.Second
	}
	env := []string{"PATH=" + os.Getenv("PATH"), "OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=vip", "OCF_RA_VERSION_MAJOR=1", "HA_RSCTMP=" + os.TempDir(), "LC_ALL=C"}
	for _, p := range strings.Fields(c.Params) {
		name, value, _ := strings.Cut(p, "=")
		call.Params = append(call.Params, cib.Attr{Name: name, Value: value})
		env = append(env, "OCF_RESKEY_"+p)
	}
	code := host.Left
	if c.Own {
		do := own.Carrier(call)
		if do == nil {
			return fmt.Errorf("%s with %s is left to the installed agent", op, c.Params)
		}
		var said string
		code, said = do(context.Background())
		if c.Reasons {
			fmt.Print(said)
		}
		if code == host.Left {
			fmt.Println("left to the installed agent")
		}
	}
	if code == host.Left {
		cmd := exec.Command(installed, call.Op)
		cmd.Env = env
		if err := cmd.Run(); cmd.ProcessState == nil {
			return err
		}
		code = cmd.ProcessState.ExitCode()
	}
	fmt.Printf("%s: %d\n", op, code)
	return nil
}

// listen opens a socket that gets what arrives at an interface.
func listen(name string) (int, error) {
	link, err := netlink.LinkByName(name)
	if err != nil {
		return 0, err
	}
	const all = unix.ETH_P_ALL<<8&0xff00 | unix.ETH_P_ALL>>8
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW, all)
	if err != nil {
		return 0, err
	}
	return fd, unix.Bind(fd, &unix.SockaddrLinklayer{Protocol: all, Ifindex: link.Attrs().Index})
}

// hear prints announcements without what differs from run to run: the hardware's address.
func hear(fd, frames int) error {
	link, err := netlink.LinkByName("eth0")
	if err != nil {
		return err
	}
	buf := make([]byte, 1500)
	for frames > 0 {
		n, err := unix.Read(fd, buf)
		if err != nil {
			return err
		}
		f := buf[:n]
		if binary.BigEndian.Uint16(f[12:]) == unix.ETH_P_IPV6 {
			if f[20] != 58 {
				continue
			}
			pseudo := append(slices.Clone(f[22:54]), 0, 0, f[18], f[19], 0, 0, 0, 58)
			if checksum(append(pseudo, f[54:]...)) != 0 { // the kernel's own have to be right as well
				return fmt.Errorf("wrong checksum: %x", f)
			}
			if f[54] != 136 || f[62] != 0xfd {
				continue // the kernel's own
			}
			f[56], f[57] = 0, 0 // it follows from the hardware's address
		}
		fmt.Printf("%x\n", bytes.ReplaceAll(f, link.Attrs().HardwareAddr, []byte("mac")))
		frames--
	}
	return nil
}

// network makes three interfaces, the last without an address.
func network() error {
	loopback, err := netlink.LinkByName("lo")
	if err != nil {
		return err
	}
	if err := netlink.LinkSetUp(loopback); err != nil {
		return err
	}
	for i, has := range []string{"10.9.0.1/24 fd00::1/64", "10.9.8.1/21", ""} {
		attrs := netlink.NewLinkAttrs()
		attrs.Name = fmt.Sprintf("eth%d", i)
		pair := &netlink.Veth{LinkAttrs: attrs, PeerName: fmt.Sprintf("peer%d", i)}
		if err := netlink.LinkAdd(pair); err != nil {
			return err
		}
		for _, name := range []string{attrs.Name, pair.PeerName} {
			link, err := netlink.LinkByName(name)
			if err == nil && (has != "" || name != attrs.Name) {
				err = netlink.LinkSetUp(link)
			}
			if err != nil {
				return err
			}
		}
		for _, text := range strings.Fields(has) {
			a, err := netlink.ParseAddr(text)
			if err != nil {
				return err
			}
			a.Flags = syscall.IFA_F_NODAD
			if err := netlink.AddrAdd(pair, a); err != nil {
				return err
			}
		}
	}
	return netlink.RouteAdd(&netlink.Route{Gw: net.IPv4(10, 9, 0, 254)})
}

// addresses prints what the interfaces have.
func addresses() error {
	list, err := netlink.AddrList(nil, netlink.FAMILY_ALL)
	var lines []string
	for _, a := range list {
		if a.IP.IsLinkLocalUnicast() && strings.HasPrefix(a.IP.String(), "fe80::") && len(a.IP.String()) > len("fe80::9") {
			continue // the kernel's own
		}
		lines = append(lines, fmt.Sprintf("  %d %s %q broadcast %v flags %x, for ever: %v %v\n", a.LinkIndex, a.IPNet, a.Label, a.Broadcast, a.Flags, a.PreferedLft > 1<<30, a.ValidLft > 1<<30))
	}
	slices.Sort(lines)
	fmt.Print(strings.Join(lines, ""))
	return err
}

// TestAsTheInstalledAgent has both agents do the same, each in a network of its own.
func TestAsTheInstalledAgent(t *testing.T) {
	for _, c := range []play{
		{Params: "ip=10.9.0.9", Ops: "monitor start monitor start stop monitor stop"},
		{Params: "ip=10.9.9.9", Ops: "start"},
		{Params: "ip=10.9.0.1", Ops: "monitor start stop monitor"},
		{Params: "ip=10.9.0.1 nic=eth1", Ops: "monitor start stop"},
		{Params: "ip=10.9.0.1 nic=eth1 cidr_netmask=24", Ops: "monitor start monitor stop monitor"},
		{Params: "ip=10.9.0.9 nic=eth0 cidr_netmask=32", Ops: "start monitor"},
		{Params: "ip=10.9.0.9 cidr_netmask=32", Ops: "start"},
		{Params: "ip=10.9.0.9 cidr_netmask=255.255.255.0", Ops: "start"},
		{Params: "ip=10.9.0.9 cidr_netmask=99", Ops: "start monitor stop"},
		{Params: "ip=10.9.0.9 nic=eth1", Ops: "start"},
		{Params: "ip=10.9.0.9 nic=eth2 cidr_netmask=24", Ops: "start monitor"},
		{Params: "ip=10.9.0.9 nic=nope", Ops: "monitor stop"},
		{Params: "ip=192.168.7.7", Ops: "start monitor stop"},
		{Params: "ip=192.168.7.7 nic=eth0", Ops: "start"},
		{Params: "ip=192.168.7.7 nic=eth0 cidr_netmask=24", Ops: "start"},
		{Params: "ip=10.9.0.9 iflabel=vip1", Ops: "start monitor stop"},
		{Params: "ip=10.9.0.9 nic=eth0:7", Ops: "start monitor stop"},
		{Params: "ip=10.9.0.9 iflabel=averyveryverylong", Ops: "start"},
		{Params: "ip=10.9.0.9 broadcast=+ cidr_netmask=25", Ops: "start"},
		{Params: "ip=10.9.0.9 broadcast=- cidr_netmask=24", Ops: "start"},
		{Params: "ip=10.9.0.9 broadcast=10.9.0.77", Ops: "start"},
		{Params: "ip=10.9.0.9 broadcast=foo", Ops: "start"},
		{Params: "ip=10.9.0.9 noprefixroute=true", Ops: "start"},
		{Params: "ip=10.9.0.9 arp_count=x", Ops: "start"},
		{Params: "ip=127.0.0.9 nic=lo cidr_netmask=32", Ops: "start monitor stop"},
		{Params: "ip=10.9.0.9 cidr_netmask=24", Shell: "ip addr add 10.9.0.9/32 dev lo", Ops: "! monitor start recur stop monitor"},
		{Params: "ip=fd00::9 nodad=true lvs_ipv6_addrlabel=true", Shell: "ip addrlabel", Ops: "start ! stop !"},
		{Params: "", Ops: "monitor start stop"},
		{Params: "ip=foo", Ops: "monitor start stop"},
		{Params: "ip=10.9.0.9/24", Ops: "start stop"},
		{Params: "ip=fd00::9", Ops: "monitor start monitor stop monitor"},
		{Params: "ip=fd00::9 nodad=true preferred_lft=0", Ops: "start"},
		{Params: "ip=fd00:7::9", Ops: "start"},
		{Params: "ip=fd00:7::9 nic=eth0 cidr_netmask=64", Ops: "start stop"},
		{Params: "ip=fe80::9", Ops: "start"},
		{Params: "ip=fe80::9 nic=eth0", Ops: "start monitor"},
	} {
		t.Run(c.Params, func(t *testing.T) {
			t.Parallel()
			peer := c.in(t)
			c.Own = true
			if diff := cmp.Diff(peer, c.in(t)); diff != "" {
				t.Errorf("the installed agent does (-), ours does (+):\n%s", diff)
			}
		})
	}
}

// The neighbours hear of an address, twice for each announcement over ARP.
func TestAnnouncements(t *testing.T) {
	const everybody, mac = "ffffffffffff", "6d6163"
	for _, c := range []struct {
		play
		want string
	}{
		{play{Params: "ip=10.9.0.9 arp_count=2 arp_interval=1", Ops: "start", Hear: 4},
			strings.Repeat(everybody+mac+"0806"+"0001080006040001"+mac+"0a090009"+everybody+"0a090009\n"+
				everybody+mac+"0806"+"0001080006040002"+mac+"0a090009"+everybody+"0a090009\n", 2)},
		{play{Params: "ip=fd00::9 nodad=true arp_count=1", Ops: "start", Hear: 1},
			"333300000001" + mac + "86dd" + "6000000000203aff" + "fd000000000000000000000000000009" + "ff020000000000000000000000000001" +
				"8800000020000000" + "fd000000000000000000000000000009" + "0201" + mac + "\n"},
	} {
		c.Own = true
		lines := strings.SplitAfter(c.in(t), "\n")
		got := strings.Join(lines[len(lines)-1-c.Hear:], "")
		if got != c.want {
			t.Errorf("%s: the neighbour hears\n%s, want\n%s", c.Params, got, c.want)
		}
	}
}

func TestUnusableAddressIsNotHealthy(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	for _, c := range []struct {
		play
		want string
	}{
		{play{Params: "ip=10.9.0.9", Shell: "ip link set peer0 down", Ops: "start ! monitor recur stop start"}, "monitor: 0.*recur: 1.*stop: 0.*start: 1"},
		{play{Params: "ip=10.9.0.9 check_link_status=false", Shell: "ip link set peer0 down", Ops: "start ! recur"}, "recur: 0"},
		{play{Params: "ip=10.9.0.8 check_link_status=false", Shell: "ip link set peer0 down", Ops: "! start"}, "^start: 0"},
		{play{Params: "ip=10.9.0.9 nic=eth0", Shell: "ip addr add 10.9.0.9/24 dev eth0; ip link set eth0 down", Ops: "! recur stop monitor"}, "recur: 1.*stop: 0.*monitor: 7"},
		{play{Params: "ip=10.9.0.9 cidr_netmask=24", Shell: "ip addr add 10.9.0.9/24 dev eth1", Ops: "! recur"}, "left to the installed"},
		{play{Params: "ip=10.9.0.9 cidr_netmask=99", Shell: "ip addr add 10.9.0.9/24 dev eth0", Ops: "! monitor stop monitor"}, "monitor: 6.*stop: 0.*monitor: 7"},
		{play{Params: "ip=fd00::9 nodad=true", Shell: "ip -6 route get fd00::8", Ops: "start !"}, "src fd00::1 "},
	} {
		t.Run(c.Params, func(t *testing.T) {
			t.Parallel()
			c.Own = true
			if got := c.in(t); !regexp.MustCompile("(?s)" + c.want).MatchString(got) {
				t.Errorf("want %s in\n%s", c.want, got)
			}
		})
	}
}

func TestNetworkOutage(t *testing.T) {
	const (
		ifdown  = "ip addr flush dev eth1; ip link set eth1 down"
		ifup    = "sleep 0.3; ip link set eth1 up; ip addr add 10.9.8.1/21 dev eth1"
		create  = "sleep 0.3; ip link add eth1 type veth peer name peer1; ip link set peer1 up; " + ifup
		restart = "start ! recur stop & start recur"
		inPlace = "recur: 7.*stop: 0.*start: 0.*recur: 0"
	)
	for _, c := range []struct {
		play
		want string
	}{
		{play{Params: "ip=10.9.9.9", Shell: ifdown, Later: ifup, Ops: restart}, inPlace},
		{play{Params: "ip=10.9.9.9 nic=eth1", Shell: ifdown, Later: ifup, Ops: restart}, inPlace},
		{play{Params: "ip=10.9.9.9 nic=eth1", Shell: "ip link del eth1", Later: create, Ops: restart}, inPlace},
		{play{Params: "ip=10.9.9.9 CRM_meta_timeout=200", Shell: ifdown, Ops: "start ? ! recur stop start ?"},
			"available: true.*reason:network unavailable: no interface is connected .*start: 1.*available: false"},
		{play{Params: "ip=10.9.9.9 CRM_meta_timeout=200", Shell: "ip link set peer1 down", Ops: "! start ?"},
			"reason:network unavailable: interface eth1 has no carrier.*start: 1.*available: false"},
		{play{Params: "ip=10.9.9.9 nic=eth1", Shell: "ip link del eth1", Ops: "! start ?"}, "reason:network unavailable: interface eth1 not found.*start: 5.*available: false"},
		// A node that did not have the address must not delay the failover.
		{play{Params: "ip=10.9.9.9", Shell: ifdown, Later: "sleep 3; " + ifup, Ops: "! monitor & start"}, "start: 1"},
	} {
		t.Run(c.Params, func(t *testing.T) {
			t.Parallel()
			c.Own, c.Reasons = true, true
			if got := c.in(t); !regexp.MustCompile("(?s)" + c.want).MatchString(got) {
				t.Errorf("want %s in\n%s", c.want, got)
			}
		})
	}
}

func TestTakeoverDoesNotAwaitCarrier(t *testing.T) {
	s, err := parse([]cib.Attr{{Name: "ip", Value: "10.9.0.9"}, {Name: "CRM_meta_await_carrier", Value: "false"}})
	if err != nil {
		t.Fatal(err)
	}
	// The link does not exist, so polling it would give another error.
	link := &netlink.Dummy{LinkAttrs: netlink.LinkAttrs{Name: "eth9", Index: 1 << 30}}
	if err := New(nil).awaitCarrier(t.Context(), s, link); err == nil || err.Error() != "interface eth9 has no carrier" {
		t.Errorf("got %v", err)
	}
}

func TestInterruptedDumpIsRepeated(t *testing.T) {
	for _, interruptions := range []int{0, 3, dumpAttempts} {
		calls := 0
		_, err := consistentDump(func() ([]int, error) {
			if calls++; calls <= interruptions {
				return nil, netlink.ErrDumpInterrupted
			}
			return nil, nil
		})
		if (err != nil) != (interruptions == dumpAttempts) {
			t.Errorf("%d interruptions: %v", interruptions, err)
		}
	}
}

// A node without the interface is passed over; the address can start on others.
func TestNoInterface(t *testing.T) {
	if got := (play{Params: "ip=10.9.0.9 nic=nope", Ops: "start", Own: true}).in(t); !strings.HasPrefix(got, "start: 5\n") {
		t.Errorf("the start ends with\n%s", got)
	}
}

// An address that somebody takes away is missed before the next monitor.
func TestTheft(t *testing.T) {
	c := play{Params: "ip=10.9.0.9", Ops: "start monitor", Own: true, Theft: "10.9.0.9/24"}
	if got := c.in(t); !strings.HasSuffix(got, "gone: vip\n") {
		t.Errorf("nobody hears that the address is gone:\n%s", got)
	}
}

// in plays the case in a network of its own.
func (c play) in(t *testing.T) string {
	t.Helper()
	need.Root(t)
	need.Programs(t, "ip", installed)
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("/proc/self/exe")
	cmd.Env = append(os.Environ(), role+"="+string(text), "TMPDIR="+t.TempDir())
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		t.Fatalf("%v\n%s", err, errs.String())
	}
	return out.String()
}
