package linux

import (
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/internal/host"
)

// watch hears from the kernel when the interface that has a link's address goes
// down or loses its cable, and when the address is taken away.
type watch struct {
	put  func(host.Completion)
	log  *slog.Logger
	done chan struct{}

	mu     sync.Mutex
	addrs  []netip.Addr // per link; the zero value: not watched
	had    []bool       // the address was there
	down   []bool       // what was told
	failed bool         // the last look did
}

// newWatch subscribes to the kernel's news. Without them the machine works too:
// the links find out by themselves, only later.
func newWatch(put func(host.Completion), log *slog.Logger) *watch {
	w := &watch{put: put, log: log, done: make(chan struct{})}
	s, err := subscribe()
	go func() {
		for err == nil && w.hear(s) {
			log.Debug("missed network interface notifications")
			s, err = subscribe()
			w.look()
		}
		if err != nil {
			log.Warn("cannot monitor network interfaces", "error", err)
		}
	}()
	return w
}

// subscription delivers the kernel's notifications. A channel is closed when some were lost.
type subscription struct {
	links chan netlink.LinkUpdate
	addrs chan netlink.AddrUpdate
	done  chan struct{}
}

func subscribe() (subscription, error) {
	s := subscription{make(chan netlink.LinkUpdate, 64), make(chan netlink.AddrUpdate, 64), make(chan struct{})}
	err := netlink.LinkSubscribe(s.links, s.done)
	if err == nil {
		err = netlink.AddrSubscribe(s.addrs, s.done)
	}
	if err != nil {
		close(s.done)
	}
	return s, err
}

// cancel also empties the channels, so that their senders can end.
func (s subscription) cancel() {
	close(s.done)
	for range s.links {
	}
	for range s.addrs {
	}
}

func (w *watch) close() { close(w.done) }

// hear follows a subscription until it ends, and reports whether another is needed.
func (w *watch) hear(s subscription) bool {
	defer func() { go s.cancel() }()
	for {
		select {
		case <-w.done:
			return false
		case _, ok := <-s.links:
			if !ok {
				return true
			}
		case x, ok := <-s.addrs:
			if !ok {
				return true
			}
			if !w.concerns(x.LinkAddress.IP) {
				continue
			}
		}
		w.look()
	}
}

// concerns reports whether a change of an address calls for a look. Resources add and remove
// thousands of others. Their changes can interrupt a look, which is then repeated.
func (w *watch) concerns(changed net.IP) bool {
	ip, _ := netip.AddrFromSlice(changed)
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failed || slices.Contains(w.addrs, ip.Unmap())
}

// follow sets the links to watch.
func (w *watch) follow(links []*link) {
	w.mu.Lock()
	w.addrs = make([]netip.Addr, len(links))
	had, down := make([]bool, len(links)), make([]bool, len(links))
	copy(had, w.had)
	copy(down, w.down)
	w.had, w.down = had, down
	for i, l := range links {
		if l == nil {
			continue
		}
		if ap, err := netip.ParseAddrPort(l.bind); err == nil && !ap.Addr().IsLoopback() && !ap.Addr().IsUnspecified() {
			w.addrs[i] = ap.Addr().Unmap().WithZone("")
		}
	}
	w.mu.Unlock()
	w.look()
}

// look compares the interfaces with what was told.
func (w *watch) look() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.addrs) == 0 {
		return
	}
	running, err := interfaces()
	for i, a := range w.addrs {
		// A dump can skip an address while another one is removed.
		if _, there := running[a]; err == nil && !there && w.had[i] && !w.down[i] {
			running, err = interfaces()
		}
	}
	if w.failed = err != nil; w.failed {
		w.log.Debug("cannot list network interfaces", "error", err)
		return
	}
	for i, a := range w.addrs {
		up, there := running[a]
		down := there && !up || !there && w.had[i]
		if !a.IsValid() {
			down = false
		}
		w.had[i] = w.had[i] || there
		if down != w.down[i] {
			w.down[i] = down
			w.put(host.LinkDown{Link: i, Down: down})
		}
	}
}

// interfaces tells for each address of this machine whether its interface works.
func interfaces() (map[netip.Addr]bool, error) {
	links, err := netlink.LinkList()
	if err != nil {
		return nil, err
	}
	works := map[int]bool{}
	for _, l := range links {
		works[l.Attrs().Index] = l.Attrs().RawFlags&(unix.IFF_UP|unix.IFF_RUNNING) == unix.IFF_UP|unix.IFF_RUNNING
	}
	addrs, err := netlink.AddrList(nil, netlink.FAMILY_ALL)
	if err != nil {
		return nil, err
	}
	out := map[netip.Addr]bool{}
	for _, a := range addrs {
		if ip, ok := netip.AddrFromSlice(a.IP); ok {
			out[ip.Unmap()] = out[ip.Unmap()] || works[a.LinkIndex]
		}
	}
	return out, nil
}
