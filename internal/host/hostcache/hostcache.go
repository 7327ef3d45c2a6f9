// Package hostcache remembers the addresses of host names until the machine boots, so that a
// daemon reaches its remote nodes, quorum device and ticket sites while DNS is down, even after
// a restart.
package hostcache

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/internal/host/hostfs"
)

// Lookup finds the addresses of a host name, as net.Resolver.LookupNetIP does.
type Lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)

const (
	// patience is how long a lookup may delay a caller for whom there are earlier addresses.
	patience = 300 * time.Millisecond
	// lookupTimeout bounds a lookup that continues without its caller.
	lookupTimeout = 30 * time.Second
)

// Cache holds the last answer for each name. A nil Cache only uses the system's resolver.
type Cache struct {
	path   string
	lookup Lookup
	log    *slog.Logger

	mu    sync.Mutex
	known map[string][]netip.Addr // by network and name
}

// Open reads the cache in a run directory. A missing or damaged file is an empty cache.
func Open(runDir string, lookup Lookup, log *slog.Logger) *Cache {
	c := &Cache{path: filepath.Join(runDir, "addresses.json"), lookup: lookup, log: log}
	if text, err := os.ReadFile(c.path); err != nil || json.Unmarshal(text, &c.known) != nil || c.known == nil {
		c.known = map[string][]netip.Addr{}
	}
	return c
}

// LookupNetIP resolves a name. If that fails or is slow, it returns the last answer.
func (c *Cache) LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error) {
	if c == nil {
		return net.DefaultResolver.LookupNetIP(ctx, network, host)
	}
	addrs, _, err := c.resolve(ctx, network, host)
	return addrs, err
}

func (c *Cache) resolve(ctx context.Context, network, host string) (addrs []netip.Addr, stale bool, err error) {
	if a, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{a}, false, nil
	}
	key := network + " " + host
	c.mu.Lock()
	known := c.known[key]
	c.mu.Unlock()
	var found []netip.Addr
	done := make(chan error, 1)
	go func() { // it outlives the caller, or a slow server could never correct an address
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lookupTimeout)
		defer cancel()
		var err error
		if found, err = c.lookup(ctx, network, host); err == nil {
			c.store(key, found)
		}
		done <- err
	}()
	var slow <-chan time.Time
	if len(known) > 0 {
		slow = time.After(patience)
	}
	select {
	case err = <-done:
		if err == nil {
			return found, false, nil
		}
	case <-slow:
	case <-ctx.Done():
		err = &net.DNSError{UnwrapErr: ctx.Err(), Err: "no answer from the name server", Name: host, IsTimeout: true}
	}
	if len(known) == 0 {
		return nil, false, err
	}
	return known, true, nil
}

func (c *Cache) store(key string, addrs []netip.Addr) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if slices.Equal(c.known[key], addrs) {
		return
	}
	c.known[key] = slices.Clone(addrs)
	text, err := json.Marshal(c.known)
	if err == nil {
		err = hostfs.WriteFile(c.path, text, 0o644)
	}
	if err != nil {
		c.log.Warn("cannot save resolved addresses; a restarted daemon will depend on DNS", "error", err)
	}
}

// Dial opens a TCP connection within a timeout. If the name in address does not resolve at
// present, it tries the last known addresses in turn.
func (c *Cache) Dial(ctx context.Context, network, address string, timeout time.Duration) (net.Conn, error) {
	d := net.Dialer{Timeout: timeout}
	host, port, err := net.SplitHostPort(address)
	if c == nil || err != nil {
		return d.DialContext(ctx, network, address)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	addrs, stale, err := c.resolve(ctx, strings.Replace(network, "tcp", "ip", 1), host)
	if err != nil {
		return nil, err
	}
	if !stale && len(addrs) != 1 { // the dialer races IPv6 against IPv4 only if it resolves the name itself
		return d.DialContext(ctx, network, address)
	}
	d.Timeout /= time.Duration(len(addrs))
	var errs []error
	for _, a := range addrs {
		conn, err := d.DialContext(ctx, network, net.JoinHostPort(a.Unmap().String(), port))
		if err == nil {
			return conn, nil
		}
		errs = append(errs, err)
	}
	return nil, errors.Join(errs...)
}
