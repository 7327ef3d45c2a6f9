//go:build e2e && colo

package e2e

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/colo"
	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

var deaths = flag.Int("deaths", 6, "how often TestColoDeaths cuts the primary's power")

// bridgeAgent makes a node's public interface the port of a bridge, which a playground
// has none of, and lets replication acknowledge at once.
const bridgeAgent = `#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="bridge"><version>1.1</version><parameters/><actions/></resource-agent>';;
monitor) [ -e /run/bridged ] || exit 7;;
stop) rm -f /run/bridged;;
start) touch /run/bridged; ip link show guests && exit; set -e
  address=$(ip -4 -brief address show br-ex | awk '{print $3}')
  ip link add guests up type bridge; ip link set br-ex master guests
  ip address del $address dev br-ex; ip address add $address dev guests
  ip route change $(ip route show 10.107.2.0/24) quickack 1;;
esac
`

func (g *rig) installBridge(t *testing.T, node string) {
	t.Helper()
	g.put(t, node, "/usr/lib/ocf/resource.d/playground/bridge", bridgeAgent)
	g.sh(t, node, "chmod +x /usr/lib/ocf/resource.d/playground/bridge; mainstay install-agents /usr/lib/ocf/resource.d")
}

const bridges = `
primitive bridge ocf:playground:bridge
clone bridges bridge meta interleave=true
`

// guestHost are the parameters that fit a node of the playground.
const guestHost = "bridge=guests network=10.107.2.0/24 binary=/srv/san/qemu accel=tcg"

// protectedGuest is a guest under ocf:mainstay:colo on three hosts.
var protectedGuest = site{
	prepare: func(t *testing.T, g *rig, node string) {
		g.installBridge(t, node)
		if node == "node2" {
			g.makeGuest(t)
			g.sh(t, node, "mkdir /var/lib/guests; qemu-img create -f qcow2 /var/lib/guests/vm.qcow2 16M")
		}
	},
	crm: bridges + `
primitive vm ocf:mainstay:colo \
  params disk=/var/lib/guests/vm.qcow2 mac=52:54:00:12:34:56 memory=128 ` + guestHost + ` \
  op start interval=0 timeout=60 op stop interval=0 timeout=120 op promote interval=0 timeout=60 op demote interval=0 timeout=120 \
  op monitor interval=10 timeout=20 op monitor interval=2 role=Promoted timeout=20
clone vm-pair vm meta promotable=true interleave=true
order vm-after-bridge Mandatory: bridges vm-pair
`,
	ready: roles("vm", 1, 2),
	limit: 3 * time.Minute,
}

// pair is what the cluster knows of the guest's hosts.
func (g *rig) pair(guest string) colo.View {
	for _, n := range g.Nodes() {
		c, err := g.Client(n)
		if err != nil {
			continue
		}
		root, err := c.Agreed(g.ctx, "", "")
		if c.Close(); err == nil {
			v, _ := colo.Read(root, guest) // whoever waits for a record then waits in vain
			return v
		}
	}
	return colo.View{}
}

// protected waits until the guest has a secondary other than that of a former record.
func (g *rig) protected(t *testing.T, guest string, former colo.Record) colo.Record {
	t.Helper()
	var v colo.View
	g.cluster(t, 3*time.Minute, "the guest to be protected", func(s *ops.Status) bool {
		v = g.pair(guest)
		return v.Heir() && v.Record != former && slices.Equal(in(s, guest, status.Promoted), []string{v.Record.Primary})
	})
	return v.Record
}

// checkpointSteps are the messages of a checkpoint as the primary's QEMU traces them.
var checkpointSteps = []string{"checkpoint-request", "checkpoint-reply", "vmstate-send", "vmstate-size", "vmstate-received", "vmstate-loaded"}

// freezeAt stops a node's QEMU as soon as it has traced a step of a checkpoint, and returns
// the last step that it did trace.
func (g *rig) freezeAt(t *testing.T, node, step string) (reached string) {
	t.Helper()
	pids := g.Processes(node, "qemu-system-x86")
	path, err := g.Path(node, "/run/checkpoints")
	if err != nil || len(pids) != 1 {
		t.Fatalf("QEMU on %s: %v, %v", node, pids, err)
	}
	trace, err := os.Open(path)
	if err == nil {
		defer trace.Close()
		_, err = trace.Seek(0, io.SeekEnd)
	}
	if err != nil {
		t.Fatal(err)
	}
	read := func() {
		for lines := bufio.NewScanner(trace); lines.Scan(); {
			if f := strings.Split(lines.Text(), "'"); len(f) == 3 {
				reached = f[1]
			}
		}
	}
	// Some steps last for less than a millisecond, so this does not pause.
	for end := time.Now().Add(time.Minute); reached != step; read() {
		if time.Now().After(end) {
			t.Fatalf("no checkpoint on %s comes to %s", node, step)
		}
	}
	if err := unix.Kill(pids[0], unix.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	read()
	return reached
}

// fencedAt is when a node's daemon last logged that another is off. The history of
// fencing has whole seconds only.
func (g *rig) fencedAt(t *testing.T, witness, node string) time.Time {
	t.Helper()
	var entry struct{ Time time.Time }
	line := g.sh(t, witness, `grep '"event":"fenced","target":"%s"' /var/log/mainstay/mainstay.log | tail -1`, node)
	if err := json.Unmarshal([]byte(line), &entry); err != nil {
		t.Fatalf("%s does not log that %s was fenced: %v", witness, node, err)
	}
	return entry.Time
}

// TestColoDeaths cuts the primary's power, at each step of a checkpoint in turn. One
// connection lives through all of it, and the guest is protected again each time.
func TestColoDeaths(t *testing.T) {
	g := protectedGuest.open(t)
	c := g.call(t)
	pair := g.protected(t, "vm", colo.Record{})
	// Unlike TCP, ARP does not wait for a timer to ask again.
	arp, err := g.StartProbe(playground.Networks()[1], netip.MustParseAddr(guestAddress), 25*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	defer arp.Stop()
	figures, moments := map[string][]time.Duration{}, map[string]int{}
	for i := range *deaths {
		c.goesOn(t, g)
		moment := g.freezeAt(t, pair.Primary, checkpointSteps[i%len(checkpointSteps)])
		died := time.Now()
		g.cutPower(t, pair.Primary)
		moments[moment]++
		told := fmt.Sprintf("death %d of %d, of %s after %s", i+1, *deaths, pair.Primary, moment)
		note := func(what string, d time.Duration) {
			d = d.Round(time.Millisecond)
			figures[what], told = append(figures[what], d), fmt.Sprintf("%s; %s %v", told, what, d)
		}
		c.goesOn(t, g)
		silence, back := c.silence(died), time.Now()
		fenced := g.fencedAt(t, pair.Secondary, pair.Primary)
		note("fenced after", fenced.Sub(died))
		note("then no ARP for", arp.Answers(fenced)[0].At.Sub(fenced))
		note("TCP silent for", silence)
		note("of which beyond fencing", silence-fenced.Sub(died))
		next := g.protected(t, "vm", pair)
		if next.Primary != pair.Secondary {
			t.Fatalf("after %v the pair is %v", pair, next)
		}
		note("protected after", time.Since(died))
		c.goesOn(t, g)
		note("with a pause of", c.silence(back))
		t.Log(told)
		pair = next
		g.restorePower(t, g.others(pair.Primary, pair.Secondary)...)
		protectedGuest.whole(t, g)
	}
	t.Logf("%d deaths, after %v; %d answers on one connection, none lost or wrong", *deaths, moments, c.heard(t))
	for _, what := range slices.Sorted(maps.Keys(figures)) {
		all := slices.Sorted(slices.Values(figures[what]))
		t.Logf("%s %v at the median, %v at most", what, all[len(all)/2], all[len(all)-1])
	}
}

// TestColoFaults has one connection live through everything else that befalls a pair, and
// the disk through what the guest cannot survive.
func TestColoFaults(t *testing.T) {
	g := protectedGuest.open(t)
	c := g.call(t)
	pair := g.protected(t, "vm", colo.Record{})
	signal := func(node string, sig unix.Signal) {
		if err := unix.Kill(g.Processes(node, "qemu-system-x86")[0], sig); err != nil {
			t.Fatal(err)
		}
	}
	// copying ends the secondary, and returns the next one when the copy to it begins.
	copying := func() (next string) {
		signal(pair.Secondary, unix.SIGKILL)
		g.eventually(t, time.Minute, "a new secondary to be filled", func() bool {
			v := g.pair("vm")
			next = v.Record.Secondary
			return v.Record != pair && v.Host(next).Word.Offer == v.Record.Offer && v.Host(next).Word.Part == colo.Secondary
		})
		return next
	}
	const moves, stays = true, false
	for _, fault := range []struct {
		name  string
		moves bool
		do    func()
	}{
		{"a planned switch-over", moves, func() {
			g.mainstay(t, "resource", "move", "vm-pair", pair.Secondary, "--promoted")
			g.mainstay(t, "resource", "clear", "vm-pair")
		}},
		{"the primary's host in standby", moves, func() {
			g.mainstay(t, "node", "standby", pair.Primary, "--wait")
			g.mainstay(t, "node", "online", pair.Primary)
		}},
		{"the secondary's host dies", stays, func() { g.cutPower(t, pair.Secondary) }},
		{"the secondary's QEMU is killed", stays, func() { signal(pair.Secondary, unix.SIGKILL) }},
		{"the secondary's QEMU hangs", stays, func() { signal(pair.Secondary, unix.SIGSTOP) }},
		{"a new secondary's QEMU is killed", stays, func() { signal(copying(), unix.SIGKILL) }},
		{"a new secondary's QEMU hangs", stays, func() { signal(copying(), unix.SIGSTOP) }},
		{"a new secondary's host dies", stays, func() { g.cutPower(t, copying()) }},
		{"a new secondary's host dies while the guest is paused for it", stays, func() {
			next := copying()
			g.eventually(t, time.Minute, "the guest to pause", func() bool { return c.waits() > 300*time.Millisecond || g.pair("vm").Heir() })
			g.cutPower(t, next)
		}},
		{"the primary's QEMU is killed", moves, func() { signal(pair.Primary, unix.SIGKILL) }},
		{"the primary's QEMU hangs", moves, func() { signal(pair.Primary, unix.SIGSTOP) }},
		{"the primary's keeper is killed", moves, func() { g.kill(t, pair.Primary, "colo") }},
		{"the primary's host is cut off", moves, func() {
			if err := errors.Join(g.Cut(pair.Primary, 0), g.Cut(pair.Primary, 1)); err != nil {
				t.Fatal(err)
			}
		}},
		{"the network for replication alone is cut", stays, func() {
			if err := g.Cut(pair.Secondary, 0); err != nil {
				t.Fatal(err)
			}
		}},
	} {
		since := time.Now()
		fault.do()
		next := g.protected(t, "vm", pair)
		c.goesOn(t, g)
		if want := map[bool]string{moves: pair.Secondary, stays: pair.Primary}[fault.moves]; next.Primary != want {
			t.Fatalf("%s: after %v the pair is %v", fault.name, pair, next)
		}
		t.Logf("%s: silent for %v, protected again after %.1f s", fault.name, c.silence(since), time.Since(since).Seconds())
		if err := g.Heal(""); err != nil {
			t.Fatal(err)
		}
		g.restorePower(t)
		protectedGuest.whole(t, g)
		pair = next
	}

	// Law 6: the guest does not notice the daemons' end.
	for _, n := range []string{pair.Primary, pair.Secondary} {
		protectedGuest.outlive(t, g, n, "qemu-system-x86")
	}
	c.goesOn(t, g)
	if now := g.protected(t, "vm", colo.Record{}); now != pair {
		t.Errorf("the daemons were killed: the pair was %v, and is %v", pair, now)
	}

	reboots := func(what string, do func()) {
		c.hangUp()
		told := c.last.drawn
		do()
		// It may have drawn once more for a question whose answer nobody read.
		if c = g.call(t); c.first.count != 1 || c.first.onDisk < told {
			t.Fatalf("%s: the guest told of %d, and begins with %+v", what, told, c.first)
		}
		pair = g.protected(t, "vm", pair)
	}
	reboots("a stop", func() {
		g.mainstay(t, "resource", "stop", "vm-pair", "--wait")
		g.says(t, time.Minute, pair.Primary, "1", "grep -c 'the guest shuts down' /var/log/mainstay/console")
		g.mainstay(t, "resource", "start", "vm-pair")
	})
	reboots("a blackout", func() { protectedGuest.allOff(t, g) })
}
