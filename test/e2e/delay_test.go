//go:build e2e

package e2e

import (
	"os"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/host/sandbox"
)

// delay is a cable in a network namespace on which every frame takes a while. Its ends are
// two devices.
type delay struct {
	names [2]string
	ends  [2]*os.File
}

// frame is on its way until a moment.
type frame struct {
	due  time.Time
	data []byte
}

// newDelay makes a cable; it is up when its devices are.
func newDelay(space string, by time.Duration) (*delay, error) {
	d := &delay{names: [2]string{"far-a", "far-b"}}
	var err error
	sandbox.OnDisposableThread(func() { err = d.open(space) })
	if err != nil {
		d.close()
		return nil, err
	}
	go carry(d.ends[0], d.ends[1], by)
	go carry(d.ends[1], d.ends[0], by)
	return d, nil
}

// open makes the devices in the namespace.
func (d *delay) open(space string) error {
	ns, err := os.Open("/run/netns/" + space)
	if err != nil {
		return err
	}
	defer ns.Close()
	if err := unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET); err != nil {
		return err
	}
	for i, name := range d.names {
		fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
		if err != nil {
			return err
		}
		ask, err := unix.NewIfreq(name)
		if err == nil {
			ask.SetUint16(unix.IFF_TAP | unix.IFF_NO_PI)
			err = unix.IoctlIfreq(fd, unix.TUNSETIFF, ask)
		}
		if d.ends[i] = os.NewFile(uintptr(fd), name); err != nil {
			return err
		}
	}
	return nil
}

// carry takes frames from one end to the other.
func carry(from, to *os.File, by time.Duration) {
	way := make(chan frame, 4096)
	go func() {
		for f := range way {
			<-time.After(time.Until(f.due))
			to.Write(f.data) // a frame that does not fit is lost, as on any cable
		}
	}()
	defer close(way)
	buf := make([]byte, 65536)
	for {
		n, err := from.Read(buf)
		if err != nil {
			return
		}
		way <- frame{time.Now().Add(by), append([]byte(nil), buf[:n]...)}
	}
}

// close ends the cable.
func (d *delay) close() {
	for _, e := range d.ends {
		if e != nil {
			e.Close()
		}
	}
}
