package linkcheck

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"time"

	"mainstay/internal/node/platform"
	"mainstay/member"
)

// ProbePrefix begins every probe, and no other cluster packet.
const ProbePrefix = "mainstay link probe\n"

const (
	probeInterval = 100 * time.Millisecond
	interrupted   = "was interrupted by another change of the configuration file"
)

// trial is one member's part in one check.
type trial struct {
	cfg     Config
	id      string
	members []member.NodeID
	ctx     context.Context // ends with the trial
	cancel  context.CancelFunc

	mu            sync.Mutex
	current, next Table
	sockets       map[int]*net.UDPConn // by link, where this node's address changes
	heard         map[path]bool
}

// path is one link from another member to this one.
type path struct {
	from member.NodeID
	link int
}

// newTrial returns a trial that ends by itself if its leader disappears.
func newTrial(cfg Config, id string, members []member.NodeID) *trial {
	t := &trial{cfg: cfg, id: id, members: members, sockets: map[int]*net.UDPConn{}, heard: map[path]bool{}}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	cfg.Bus.AfterFunc(cfg.trialTimeout(), t.close)
	return t
}

func (t *trial) close() {
	t.cancel()
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, socket := range t.sockets {
		socket.Close()
	}
}

func (t Table) endpoint(node member.NodeID, link int) string {
	if link >= len(t[node]) {
		return ""
	}
	return t[node][link]
}

// Differs reports whether a member has another address or port on any link.
func (t Table) Differs(other Table) bool {
	for node := range t {
		for link := range max(len(t[node]), len(other[node])) {
			if t.endpoint(node, link) != other.endpoint(node, link) {
				return true
			}
		}
	}
	return false
}

// MissingAddresses describes the new addresses of this node that none of its interfaces has.
func (c *Checker) MissingAddresses(current, next Table) []string {
	return c.cfg.findMissingAddresses(current, next)
}

func (c Config) findMissingAddresses(current, next Table) (problems []string) {
	self := c.Bus.Self
	have, err := c.Addresses()
	if err != nil {
		return []string{"cannot list its addresses: " + err.Error()}
	}
	for link, endpoint := range next[self] {
		if endpoint == "" || endpoint == current.endpoint(self, link) {
			continue
		}
		want := parseEndpoint(endpoint).Addr()
		if !want.IsLoopback() && !slices.ContainsFunc(have, func(a net.Addr) bool {
			prefix, err := netip.ParsePrefix(a.String())
			return err == nil && prefix.Addr().Unmap() == want
		}) {
			problems = append(problems, fmt.Sprintf("does not have the address %s (link %d)", want, link))
		}
	}
	return problems
}

// parseEndpoint returns a comparable form of "address:port". Zones are local to each node.
func parseEndpoint(text string) netip.AddrPort {
	endpoint, _ := netip.ParseAddrPort(text) // an invalid one matches nothing
	return netip.AddrPortFrom(endpoint.Addr().Unmap().WithZone(""), endpoint.Port())
}

// prepare resolves a file, and binds this node's new addresses. A name server that is down is no
// problem as long as the addresses stay the same.
func (t *trial) prepare(text []byte, changes bool) (changed bool, problems []string) {
	current, next, err := t.cfg.Resolve(text, t.members)
	if err != nil && (changes || next == nil || current.Differs(next)) {
		return false, []string{"cannot use the file: " + err.Error()}
	}
	if problems = t.cfg.findMissingAddresses(current, next); len(problems) > 0 || t.cfg.Send == nil {
		return false, problems
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ctx.Err() != nil {
		return false, []string{interrupted}
	}
	t.current, t.next = current, next
	for link, endpoint := range next[t.cfg.Bus.Self] {
		if endpoint == "" || endpoint == current.endpoint(t.cfg.Bus.Self, link) {
			continue
		}
		conn, err := net.ListenPacket("udp", endpoint)
		switch {
		case errors.Is(err, syscall.EADDRINUSE):
			problems = append(problems, fmt.Sprintf("cannot bind to %s (link %d): another link or program uses it", endpoint, link))
		case err != nil:
			problems = append(problems, fmt.Sprintf("cannot bind to %s (link %d): %v", endpoint, link, err))
		default:
			t.sockets[link] = conn.(*net.UDPConn)
			go t.listen(link, t.sockets[link])
		}
	}
	return current.Differs(next), problems
}

func (t *trial) listen(link int, socket *net.UDPConn) {
	buffer := make([]byte, 256)
	for {
		n, from, err := socket.ReadFromUDPAddrPort(buffer)
		if err != nil {
			return
		}
		t.note(link, from.String(), buffer[:n])
	}
}

// receive takes a datagram from the daemon's socket, unless that socket is going to be replaced.
func (t *trial) receive(link int, from string, data []byte) {
	t.mu.Lock()
	stays := t.current.endpoint(t.cfg.Bus.Self, link) == t.next.endpoint(t.cfg.Bus.Self, link)
	t.mu.Unlock()
	if stays {
		t.note(link, from, data)
	}
}

func (t *trial) formatProbe(from, to member.NodeID) string {
	return fmt.Sprintf("%s%s %d %d", ProbePrefix, t.id, from, to)
}

// note records a probe that comes from the address at which this node expects its sender.
func (t *trial) note(link int, from string, data []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, peer := range t.members {
		if string(data) == t.formatProbe(peer, t.cfg.Bus.Self) && parseEndpoint(from) == parseEndpoint(t.next.endpoint(peer, link)) {
			t.heard[path{peer, link}] = true
		}
	}
}

// probe sends probes until the trial ends, because others may still need them. It reports once,
// when it has received all that it needs or its time is over.
func (t *trial) probe(report func(problems []string)) {
	deadline, reported := t.cfg.Bus.Now().Add(t.cfg.probeTimeout), false
	for {
		if problems := t.exchange(); !reported && (len(problems) == 0 || t.cfg.Bus.Now().After(deadline)) {
			reported = true
			report(problems)
		}
		if !platform.Sleep(t.ctx, t.cfg.Bus, probeInterval, nil) {
			if !reported {
				report([]string{interrupted})
			}
			return
		}
	}
}

// exchange sends one probe on every path, and describes the paths that have not delivered one yet.
func (t *trial) exchange() (problems []string) {
	t.mu.Lock()
	current, next, heard := t.current, t.next, maps.Clone(t.heard)
	t.mu.Unlock()
	self := t.cfg.Bus.Self
	for _, peer := range t.members {
		connected, before := peer == self, len(problems)
		for link, own := range next[self] {
			theirs := next.endpoint(peer, link)
			if peer == self || own == "" || theirs == "" {
				continue
			}
			t.sendProbe(link, peer, theirs)
			if heard[path{peer, link}] {
				connected = true
			} else if own != current.endpoint(self, link) || theirs != current.endpoint(peer, link) {
				problems = append(problems, fmt.Sprintf("receives nothing from %s on link %d (UDP from %s to %s)", t.cfg.Name(peer), link, theirs, own))
			}
		}
		if !connected && len(problems) == before {
			problems = append(problems, "would have no working link to "+t.cfg.Name(peer))
		}
	}
	return problems
}

func (t *trial) sendProbe(link int, peer member.NodeID, to string) {
	data := []byte(t.formatProbe(t.cfg.Bus.Self, peer))
	socket := t.sockets[link] // constant since prepare
	if socket == nil {
		t.cfg.Send(link, to, data)
	} else if endpoint, err := netip.ParseAddrPort(to); err == nil {
		_, _ = socket.WriteToUDPAddrPort(data, endpoint) // the peer reports what does not arrive
	}
}
