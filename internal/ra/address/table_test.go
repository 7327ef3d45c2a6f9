package address

import (
	"errors"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vishvananda/netlink"
)

// verdicts returns a play's exit codes and counts of dumps.
func verdicts(t *testing.T, c play) string {
	t.Helper()
	c.Own = true
	return strings.Join(regexp.MustCompile(`(?m)^\w+: -?\d+`).FindAllString(c.in(t), -1), ", ")
}

func TestOperationsDoNotListAddresses(t *testing.T) {
	for params, dumps := range map[string]string{"ip=10.9.0.9": "1", "ip=fd00::9 nodad=true": "0"} {
		got := verdicts(t, play{Params: params, Ops: "monitor start recur recur stop monitor #"})
		if want := "monitor: 7, start: 0, recur: 0, recur: 0, stop: 0, monitor: 7, dumps: " + dumps; got != want {
			t.Errorf("%s: got %s, want %s", params, got, want)
		}
	}
}

func TestMonitorSeesChangesByOthers(t *testing.T) {
	const flood = `for i in $(seq 0 2999); do echo "addr add 10.200.$((i / 250)).$((i % 250 + 1))/32 dev eth1"; done | ip -batch -; `
	const remove, add = "ip addr del 10.9.0.9/24 dev eth0", "ip addr add 10.9.0.9/24 dev eth0"
	for _, c := range []struct{ name, first, shell, want string }{
		{"removed", "start", remove, "start: 0, monitor: 7, dumps: 1"},
		{"removed with the primary address", "start", "for i in all eth0; do echo 0 >/proc/sys/net/ipv4/conf/$i/promote_secondaries; done; ip addr del 10.9.0.1/24 dev eth0",
			"start: 0, monitor: 7, dumps: 1"},
		{"removed with the interface", "start", "ip link del eth0", "start: 0, monitor: 7, dumps: 1"},
		{"removed and added", "start", remove + "; " + add, "start: 0, monitor: 0, dumps: 1"},
		{"a second copy removed", "start", "ip addr add 10.9.0.9/32 dev eth0; ip addr del 10.9.0.9/32 dev eth0", "start: 0, monitor: 0, dumps: 1"},
		{"added", "monitor", add, "monitor: 7, monitor: 0, dumps: 1"},
		{"added with a peer", "monitor", "ip addr add 10.9.0.9 peer 10.7.0.1 dev eth0", "monitor: 7, monitor: 0, dumps: 1"},
		{"removed, and the notification lost", "start", flood + remove, "start: 0, monitor: 7, dumps: 2"},
		{"added, and the notification lost", "monitor", flood + add, "monitor: 7, monitor: 0, dumps: 2"},
	} {
		if got := verdicts(t, play{Params: "ip=10.9.0.9", Ops: c.first + " ! monitor #", Shell: c.shell}); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// The kernel's reply to a query may name a copy that is not the resource's.
func TestIPv6AddressWithCopyOnAnotherInterface(t *testing.T) {
	got := verdicts(t, play{Params: "ip=fd00::9 nic=eth0 nodad=true", Ops: "start ! recur stop monitor", Shell: "ip addr add fd00::9/128 dev eth1 nodad"})
	if want := "start: 0, recur: 0, stop: 0, monitor: 7"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// tearNextDump has a table read again. Shell runs during that dump, which then lacks the play's address.
func (c play) tearNextDump(table *ipv4Table) {
	table.expires = time.Time{}
	table.dump = func(family int) ([]netlink.Addr, error) {
		table.dump = dumpAddresses
		list, err := dumpAddresses(family)
		err = errors.Join(err, exec.Command("sh", "-c", c.Shell).Run())
		return slices.DeleteFunc(list, func(a netlink.Addr) bool { return a.IP.String() == c.params()["ip"] }), err
	}
}

// A removal can make a dump skip an unrelated address, and the kernel does not always flag that dump.
func TestDumpBesideARemovalIsNotTrusted(t *testing.T) {
	got := verdicts(t, play{Params: "ip=10.9.0.9", Ops: "start ~ recur", Shell: "ip addr add 10.8.0.1/32 dev eth1; ip addr del 10.8.0.1/32 dev eth1"})
	if want := "start: 0, recur: 0"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
