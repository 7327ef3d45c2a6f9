//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// deed is something that is done to the nodes of an ordeal.
type deed func(*testing.T, *ordeal) error

// blow is a fault that befalls real nodes.
type blow struct {
	what  string
	after time.Duration // the round's begin
	long  time.Duration // until it is mended
	do    deed
	mend  deed // nil: it mends itself, or the round's end does
}

// skewLink sets the wall clock of a daemon that was built with the tag skew.
const skewLink = "/run/skew"

// drawBlows draws a round: some faults, and three changes of the configuration among them.
func drawBlows(rng *rand.Rand, nodes []string) []blow {
	var out []blow
	for range 1 + rng.IntN(4) {
		node := oneOf(rng, nodes...)
		b := oneOf(rng, powerCut, linkCut, isolation, packetLoss, freeze, unitStop, systemctl, processKill,
			readOnlyDisk, fullDisk, clockStep, agentFault, fencingFault)(rng, node)
		b.what = node + ": " + b.what
		out = append(out, b)
	}
	out = append(out, setProperty(rng, oneOf(rng, nodes...), "first"), setProperty(rng, oneOf(rng, nodes...), "second"))
	out = append(out, reloadConfiguration(oneOf(rng, nodes...)))
	for i := range out {
		out[i].after = time.Duration(rng.IntN(8000)) * time.Millisecond
		out[i].long = time.Duration(100+rng.IntN(10_000)) * time.Millisecond
	}
	return out
}

func oneOf[T any](rng *rand.Rand, list ...T) T { return list[rng.IntN(len(list))] }

// inShell runs a line in a node.
func inShell(node, line string) deed {
	return func(_ *testing.T, g *ordeal) error { return g.quietly(node, "sh", "-c", line) }
}

// inRoom has the machine room do something to a node.
func inRoom(node string, do func(*ordeal, string) error) deed {
	return func(_ *testing.T, g *ordeal) error { return do(g, node) }
}

func setProperty(rng *rand.Rand, n, name string) blow {
	value := fmt.Sprint(rng.Uint32())
	return blow{what: fmt.Sprintf("%s: an operator sets %s=%s", n, name, value), do: func(_ *testing.T, g *ordeal) error {
		err := g.quietly(n, "crm_attribute", "--name", name, "--update", value)
		if err == nil {
			g.acked = append(g.acked, fmt.Sprintf("name=%q value=%q", name, value))
		}
		return err
	}}
}

// reloadConfiguration loads a file that has an older value of a record. The newer value must remain.
func reloadConfiguration(n string) blow {
	return blow{what: n + ": an operator loads an outdated file", do: func(_ *testing.T, g *ordeal) error {
		err := g.quietly(n, "sh", "-ec", `crm_attribute --name record --update current
mainstay configure owners --agent record
echo 'property record=outdated' | mainstay configure load -`)
		if err == nil {
			g.acked = append(g.acked, `name="record" value="current"`)
		}
		return err
	}}
}

func powerCut(_ *rand.Rand, n string) blow {
	return blow{what: "power cut",
		do:   func(_ *testing.T, g *ordeal) error { return g.PowerOff(n) },
		mend: func(_ *testing.T, g *ordeal) error { return g.PowerOn(n) }}
}

func linkCut(rng *rand.Rand, n string) blow {
	link := rng.IntN(2)
	return blow{what: fmt.Sprintf("link %d is cut", link), mend: inRoom(n, (*ordeal).Heal),
		do: func(_ *testing.T, g *ordeal) error { return g.Cut(n, link) }}
}

func isolation(_ *rand.Rand, n string) blow {
	return blow{what: "all links are cut", mend: inRoom(n, (*ordeal).Heal),
		do: func(_ *testing.T, g *ordeal) error { return errors.Join(g.Cut(n, 0), g.Cut(n, 1)) }}
}

func packetLoss(rng *rand.Rand, n string) blow {
	percent := 1 + rng.IntN(9)
	rule := fmt.Sprintf("INPUT -p udp -m statistic --mode random --probability 0.%02d -j DROP", percent)
	return blow{what: fmt.Sprintf("%d %% of the packets are lost", percent), do: inShell(n, "iptables -A "+rule), mend: inShell(n, "iptables -D "+rule)}
}

func freeze(_ *rand.Rand, n string) blow {
	return blow{what: "frozen", do: inRoom(n, (*ordeal).Freeze), mend: inRoom(n, (*ordeal).Thaw)}
}

func unitStop(_ *rand.Rand, n string) blow {
	return blow{what: "systemctl stop mainstay", do: inShell(n, "systemctl --no-block stop mainstay"), mend: inShell(n, "systemctl --no-block start mainstay")}
}

func systemctl(rng *rand.Rand, n string) blow {
	verb := oneOf(rng, "restart mainstay", "reboot", "daemon-reload", "daemon-reexec", "stop haproxy")
	return blow{what: "systemctl " + verb, do: inShell(n, "systemctl --no-block --no-wall "+verb)}
}

func processKill(rng *rand.Rand, n string) blow {
	comm := oneOf(rng, "mainstay", "mainstay", "mariadbd", "haproxy")
	return blow{what: comm + " is killed", do: func(t *testing.T, g *ordeal) error {
		if len(g.Processes(n, comm)) == 0 {
			return errors.New("none runs there")
		}
		g.kill(t, n, comm)
		return nil
	}}
}

// readOnlyDisk does what a kernel does that meets errors.
func readOnlyDisk(_ *rand.Rand, n string) blow {
	const home = "/var/lib/mainstay"
	return blow{what: "the disk is read-only",
		do:   inShell(n, "mount --bind "+home+" "+home+" && mount -o remount,bind,ro "+home),
		mend: inShell(n, "[ $(grep -c ' "+home+" ' /proc/mounts) = 1 ] || umount -l "+home)}
}

// fullDisk fills a disk from outside, so it stays full when the node boots.
func fullDisk(_ *rand.Rand, n string) blow {
	filler := func(g *ordeal) string { return filepath.Join(g.disks, n, "filler") }
	return blow{what: "the disk is full", mend: func(_ *testing.T, g *ordeal) error { return os.Remove(filler(g)) },
		do: func(_ *testing.T, g *ordeal) error {
			f, err := os.Create(filler(g))
			if err != nil {
				return err
			}
			defer f.Close()
			for block := make([]byte, 1<<20); err == nil; {
				_, err = f.Write(block)
			}
			if errors.Is(err, unix.ENOSPC) {
				return nil
			}
			return err
		}}
}

func clockStep(rng *rand.Rand, n string) blow {
	by := oneOf(rng, "", "-") + oneOf(rng, "3s", "10m", "25h")
	return blow{what: "the clock steps by " + by, do: inShell(n, "ln -sfn -- "+by+" "+skewLink), mend: inShell(n, "rm -f "+skewLink)}
}

func agentFault(rng *rand.Rand, n string) blow {
	op, how := oneOf(rng, "f1", "f2")+"."+oneOf(rng, "start", "stop", "monitor"), oneOf(rng, "fail 1", "fail 3", "fail 5", "hang")
	return blow{what: op + ": " + how, do: inShell(n, "mkdir -p /run/faulty && echo "+how+" >/run/faulty/"+op), mend: inShell(n, "rm -f /run/faulty/"+op)}
}

func fencingFault(rng *rand.Rand, _ string) blow {
	times := 1 + rng.IntN(3)
	return blow{what: fmt.Sprintf("the next %d fencings of any node fail", times), do: func(_ *testing.T, g *ordeal) error { g.FailFencing(times, 0); return nil }}
}
