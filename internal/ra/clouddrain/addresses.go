package clouddrain

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/blueprint"
	"mainstay/procedure"
)

// An address can move without loss only while no client is connected to it. So new connections are
// held back, and the others end. If that takes too long, new connections are accepted again for a while.
const (
	// holdLimit is how long clients are held back for the requests in progress.
	holdLimit = 4 * time.Second
	// moveLimit is how long they are then held back for the cluster to move the address.
	moveLimit = 10 * time.Second
	// idleAfter is when a connection without a request is unlikely to be reused at this very moment.
	idleAfter = time.Second
	// reloadAfter is when the connections that remain are probably kept alive.
	reloadAfter = 500 * time.Millisecond
	// longRequest is the age of a request, such as an upload, that is unlikely to end within holdLimit.
	longRequest = 3 * time.Second
)

// connection is that of another machine to a virtual address.
type connection struct {
	local, client netip.AddrPort
	quiet         bool // nothing was sent for idleAfter
}

// listLocalAddresses returns the IPv4 addresses of this machine.
func listLocalAddresses() ([]netip.Addr, error) {
	list, err := netlink.AddrList(nil, unix.AF_INET)
	if err != nil {
		return nil, fmt.Errorf("list the local addresses: %w", err)
	}
	var out []netip.Addr
	for _, a := range list {
		out = append(out, toAddrPort(a.IP, 0).Addr())
	}
	return out, nil
}

func toAddrPort(ip net.IP, port uint16) netip.AddrPort {
	a, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(a.Unmap(), port)
}

// frontDoor is the virtual addresses that this node holds.
type frontDoor struct {
	balancer
	held, local []netip.Addr
}

// listConnections omits this node's own clients, which keep using its load balancer after the move.
func (d frontDoor) listConnections() ([]connection, error) {
	sockets, err := netlink.SocketDiagTCPInfo(unix.AF_INET)
	if err != nil {
		return nil, fmt.Errorf("list the connections: %w", err)
	}
	ports := blueprint.RequestPorts()
	var out []connection
	for _, s := range sockets {
		m := s.InetDiagMsg
		c := connection{local: toAddrPort(m.ID.Source, m.ID.SourcePort), client: toAddrPort(m.ID.Destination, m.ID.DestinationPort)}
		// The queue of a closed socket may still have the response, besides its FIN.
		open := m.State == netlink.TCP_ESTABLISHED || m.State == netlink.TCP_SYN_RECV || m.State != netlink.TCP_LISTEN && m.WQueue > 1
		if !open || !slices.Contains(d.held, c.local.Addr()) || !slices.Contains(ports, int(c.local.Port())) || slices.Contains(d.local, c.client.Addr()) {
			continue
		}
		if info := s.TCPInfo; info != nil && m.RQueue+m.WQueue == 0 {
			c.quiet = time.Duration(min(info.Last_data_recv, info.Last_data_sent))*time.Millisecond >= idleAfter
		}
		out = append(out, c)
	}
	return out, nil
}

// listRequests returns the connections with a request in progress.
func (d frontDoor) listRequests(ctx context.Context) ([]connection, error) {
	clients, err := d.listClients(ctx)
	if err != nil {
		return nil, err
	}
	open, err := d.listConnections()
	return slices.DeleteFunc(open, func(c connection) bool { return !clients[c.client] }), err
}

func describeConnections(list []connection) procedure.Outcome {
	if len(list) == 0 {
		return procedure.Outcome{}
	}
	var names []string
	for _, c := range list {
		names = append(names, fmt.Sprintf("%s to port %d", c.client.Addr(), c.local.Port()))
	}
	return waiting("requests are in progress from %s", listSome(names))
}

// awaitShortRequests waits for the requests in progress, without holding anyone back.
func (d frontDoor) awaitShortRequests(ctx context.Context) (procedure.Outcome, error) {
	first, err := d.listRequests(ctx)
	if err != nil {
		return procedure.Outcome{}, err
	}
	return poll(ctx, 100*time.Millisecond, longRequest, func() (procedure.Outcome, error) {
		now, err := d.listRequests(ctx)
		first = slices.DeleteFunc(first, func(c connection) bool {
			return !slices.ContainsFunc(now, func(x connection) bool { return x.client == c.client })
		})
		return describeConnections(first), err
	})
}

// closeIdle ends the connections that clients keep for later requests. They notice this, as they do
// when HAProxy's timeout ends one.
func (d frontDoor) closeIdle(ctx context.Context) error {
	clients, err := d.listClients(ctx)
	if err != nil {
		return nil // a reload is in progress, and the caller repeats this
	}
	open, err := d.listConnections() // afterwards, so that a request that has begun since is not quiet
	for _, c := range open {
		if c.quiet && !clients[c.client] {
			if err := netlink.SocketDestroy(net.TCPAddrFromAddrPort(c.local), net.TCPAddrFromAddrPort(c.client)); err != nil && !errors.Is(err, unix.ENOENT) {
				return fmt.Errorf("close the idle connection of %s: %w", c.client, err)
			}
		}
	}
	return err
}

// awaitEmpty ends the connections while new ones are held back. After a reload, HAProxy's former
// worker closes each connection with its next response, which a busy client cannot miss.
func (d frontDoor) awaitEmpty(ctx context.Context) (procedure.Outcome, error) {
	began, reloaded := time.Now(), false
	return poll(ctx, 50*time.Millisecond, holdLimit, func() (procedure.Outcome, error) {
		if err := d.closeIdle(ctx); err != nil {
			return procedure.Outcome{}, err
		}
		open, err := d.listConnections()
		if len(open) > 0 && !reloaded && time.Since(began) > reloadAfter {
			if requests, err := d.listRequests(ctx); err == nil && (len(requests) < len(open) || time.Since(began) > holdLimit/2) {
				_, _ = command(ctx, d.master, "reload") // the master may close the connection; a failure only prolongs the wait
				reloaded = true
			}
		}
		return describeConnections(open), err
	})
}

// drainAddresses leaves new connections held back if it succeeds. The procedure then moves the
// addresses, and the clients' repeated SYNs reach the new holder.
func (w *Worker) drainAddresses(ctx context.Context, work procedure.Work) (procedure.Outcome, error) {
	local, err := listLocalAddresses()
	d := frontDoor{balancer: w.balancer, local: local}
	for text := range strings.FieldsSeq(work.Args["addresses"]) {
		if a, err := netip.ParseAddr(text); err == nil && slices.Contains(local, a) {
			d.held = append(d.held, a)
		}
	}
	if err != nil || len(d.held) == 0 {
		return procedure.Outcome{}, err
	}
	if out, err := d.awaitShortRequests(ctx); err != nil || out.Waiting != "" {
		return out, err
	}
	if err := closeGate(d.held, holdLimit+moveLimit); err != nil {
		return procedure.Outcome{Failure: err.Error()}, nil
	}
	out, err := d.awaitEmpty(ctx)
	if err == nil && out.Waiting == "" {
		return out, closeGate(d.held, moveLimit)
	}
	if err = errors.Join(err, openGate()); err == nil {
		select { // until the clients that were held back have repeated their SYNs
		case <-ctx.Done():
		case <-time.After(w.wait):
		}
	}
	return out, err
}
