//go:build e2e && colo

package e2e

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"net"
	"os/exec"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

var kernel = flag.String("kernel", "", "directory into which a package of Debian's kernel was unpacked")

const guestAddress = "172.18.94.77"

// makeGuest builds, in the directory $1, the guest's initramfs from the kernel in $2, and a
// QEMU that boots it without KVM.
const makeGuest = `set -e
from=$PWD/testdata/colo; mkdir -p "$1/root/dev"; cd "$1"
cp "$2"/boot/vmlinuz-* kernel
gcc -O2 -static -o root/init "$from/guest.c"
gcc -O2 -shared -fPIC -o emulator.so "$from/emulator.c"
# The guest loads the modules in the order of their names. Their dependencies change with the kernel.
release=$(ls "$2/lib/modules")
[ -e "$2/lib/modules/$release/modules.dep" ] || depmod -b "$2" "$release"
modprobe -C /dev/null -d "$2" -S "$release" --show-depends -a virtio_pci virtio_blk virtio_net button evdev >modules
n=10; for module in $(awk '$1 == "insmod" && !seen[$2]++ { print $2 }' modules); do
  cp "$module" root/$((n += 1)).ko
done
(cd root; find . | cpio --quiet -o -H newc) >initramfs
cat >qemu <<'END'
#!/bin/sh
case "$*" in *"-machine none"*) exec qemu-system-x86_64 "$@";; esac
LD_PRELOAD=/srv/san/emulator.so exec qemu-system-x86_64 "$@" -kernel /srv/san/kernel -initrd /srv/san/initramfs \
  -append "console=ttyS0 quiet mitigations=off no_timer_check tsc=reliable i8042.nokbd i8042.noaux address=` + guestAddress + `" \
  -chardev file,id=console,path=/var/log/mainstay/console,append=on -serial chardev:console \
  -trace colo_send_message -trace colo_receive_message -D /run/checkpoints
END
chmod +x qemu`

func (g *rig) makeGuest(t *testing.T) {
	t.Helper()
	shared, err := g.Path(g.Nodes()[0], "/srv/san")
	if err != nil || *kernel == "" {
		t.Fatalf("the guest needs shared storage and -kernel, which make colo gives: %v", err)
	}
	if out, err := exec.Command("sh", "-c", makeGuest, "sh", shared, *kernel).CombinedOutput(); err != nil {
		t.Fatalf("make the guest: %v\n%s", err, out)
	}
}

// caller asks the guest over one TCP connection, again and again, and checks every answer
// against the one before.
type caller struct {
	hangUp func()

	mu      sync.Mutex
	answers []time.Time
	first   answer
	last    answer
	err     error // ends the connection
}

type answer struct{ count, drawn, inMemory, onDisk uint64 }

// call waits until the guest has booted.
func (g *rig) call(t *testing.T) *caller {
	t.Helper()
	var conn net.Conn
	g.eventually(t, 5*time.Minute, "the guest to take a connection", func() bool {
		ctx, cancel := context.WithTimeout(g.ctx, 2*time.Second)
		defer cancel()
		var err error
		conn, err = g.Dial(ctx, "tcp", guestAddress+":7000")
		return err == nil
	})
	// TCP doubles its pause after every loss, which would be measured as the guest's silence.
	raw, err := conn.(*net.TCPConn).SyscallConn()
	if err == nil {
		_ = raw.Control(func(fd uintptr) {
			err = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_THIN_LINEAR_TIMEOUTS, 1)
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	var asking sync.WaitGroup
	c := &caller{hangUp: func() { conn.Close(); asking.Wait() }}
	asking.Go(func() { c.ask(conn) })
	t.Cleanup(c.hangUp)
	c.goesOn(t, g)
	return c
}

func (c *caller) ask(conn net.Conn) {
	pace := time.NewTicker(50 * time.Millisecond)
	defer pace.Stop()
	for lines := bufio.NewReader(conn); ; <-pace.C {
		var a answer
		_, err := conn.Write([]byte{'?'})
		if err == nil {
			_, err = fmt.Fscanln(lines, &a.count, &a.drawn, &a.inMemory, &a.onDisk)
		}
		c.mu.Lock()
		if len(c.answers) == 0 {
			c.first = a
		} else if want := (answer{c.last.count + 1, a.drawn, c.last.drawn, c.last.drawn}); err == nil && a != want {
			err = fmt.Errorf("after %+v the guest answers %+v", c.last, a)
		}
		if c.err = err; err == nil {
			c.last, c.answers = a, append(c.answers, time.Now())
		}
		c.mu.Unlock()
		if err != nil {
			return
		}
	}
}

// heard counts the answers, and fails the test if one was wrong or the connection broke.
func (c *caller) heard(t *testing.T) int {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		t.Fatalf("after %d answers: %v", len(c.answers), c.err)
	}
	return len(c.answers)
}

// goesOn waits for some more answers.
func (c *caller) goesOn(t *testing.T, g *rig) {
	t.Helper()
	before := c.heard(t)
	g.eventually(t, 2*time.Minute, "the guest to answer", func() bool { return c.heard(t) >= before+5 })
}

// silence is the longest time without an answer that ended after a moment.
func (c *caller) silence(since time.Time) (longest time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := len(c.answers) - 1; i > 0 && c.answers[i].After(since); i-- {
		longest = max(longest, c.answers[i].Sub(c.answers[i-1]))
	}
	return longest.Round(time.Millisecond)
}

// waits is how long ago the last answer came.
func (c *caller) waits() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.answers[len(c.answers)-1])
}
