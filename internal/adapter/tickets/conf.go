// Package tickets gives package ticket its hands: sockets, the configuration file, the
// cluster's CIB or an arbitrator's file, and the programs that say whether a site may take
// a ticket. It also asks other members on behalf of people.
package tickets

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/internal/api/failure"
	"mainstay/internal/host/fips"
	"mainstay/internal/host/hostcache"
	"mainstay/internal/text/bounded"
	"mainstay/internal/text/textfile"
	"mainstay/ticket"
)

// Dir is where configurations are that are named without a path.
const Dir = "/etc/booth"

// Conf is a configuration with what belongs to it on this machine.
type Conf struct {
	*ticket.Config
	Path string
	Key  []byte
}

// ConfPath is the file that a name or path stands for; "" is the usual one.
func ConfPath(name string) string {
	switch {
	case name == "":
		name = "booth"
	case strings.Contains(name, "/"):
		return name
	}
	return filepath.Join(Dir, strings.TrimSuffix(name, ".conf")+".conf")
}

// PidFile is where the daemon of a configuration says that it runs.
func PidFile(name string) string { return "/var/run/booth/" + name + ".pid" }

// Load reads a configuration and its key, and looks up the members that are named by host
// name.
func Load(ctx context.Context, path string) (*Conf, error) { return LoadWith(ctx, path, nil) }

// LoadWith is Load with a cache for the addresses of the sites.
func LoadWith(ctx context.Context, path string, hosts *hostcache.Cache) (*Conf, error) {
	text, err := bounded.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if text, err = textfile.Decode(text); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	c, err := ticket.ParseConf(strings.TrimSuffix(filepath.Base(path), ".conf"), string(textfile.Plain(text)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for _, m := range c.Members {
		if m.Addr.IsValid() {
			continue
		}
		found, err := hosts.LookupNetIP(ctx, "ip", m.Host)
		if err == nil && len(found) > 0 {
			err = c.Locate(m.Host, found[0].Unmap())
		}
		if err != nil {
			return nil, failure.Newf(failure.Failed, "%s:%d: cannot resolve %s: %w", path, m.Line, m.Host, err).WithRemedy("use an IP address")
		}
	}
	out := &Conf{Config: c, Path: path}
	if c.AuthFile != "" {
		if err := fips.Check("booth's protocol authenticates with HMAC-SHA1"); err != nil {
			return nil, failure.Wrap(failure.Unavailable, err)
		}
		out.Key, err = readKey(c.AuthFile)
	}
	return out, err
}

// readKey reads the shared key, which nobody but its owner may know.
func readKey(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("authfile: %w", err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, fmt.Errorf("authfile: %w", err)
	}
	if info.Mode().Perm()&0o077 != 0 {
		return nil, failure.Newf(failure.Failed, "authfile %s is accessible to users other than its owner", path).
			WithRemedy("chmod 600 %s", path)
	}
	text := make([]byte, 4096)
	n, _ := f.Read(text) // nothing is too short a key
	key, err := ticket.Key(text[:n])
	if err != nil {
		return nil, fmt.Errorf("authfile %s: %w", path, err)
	}
	return key, nil
}

// LocalAddrs are the addresses of this machine.
func LocalAddrs() ([]netip.Prefix, error) {
	have, err := net.InterfaceAddrs()
	if err != nil {
		return nil, err
	}
	var out []netip.Prefix
	for _, a := range have {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			out = append(out, p)
		}
	}
	return out, nil
}

// ErrNotHere says that no member's address is on this machine.
var ErrNotHere = errors.New("none of this machine's addresses is configured as a site or an arbitrator")

// Here finds the member that this machine speaks for, a site before an arbitrator.
func (c *Conf) Here(local []netip.Prefix) (*ticket.Member, error) {
	if m, err := c.HereAs(true, local); err == nil {
		return m, nil
	}
	return c.HereAs(false, local)
}

// HereAs finds the site, or else the arbitrator, that has an address of this machine.
func (c *Conf) HereAs(site bool, local []netip.Prefix) (*ticket.Member, error) {
	for i, m := range c.Members {
		here := m.Addr.IsLoopback() || slices.ContainsFunc(local, func(p netip.Prefix) bool { return p.Addr() == m.Addr })
		if m.Site == site && here {
			return &c.Members[i], nil
		}
	}
	return nil, ErrNotHere
}

// Near finds the member to ask: the one here, else one in a subnet of this machine, a site
// before an arbitrator, else the first.
func (c *Conf) Near(local []netip.Prefix) *ticket.Member {
	if m, err := c.Here(local); err == nil {
		return m
	}
	best, score := &c.Members[0], 0
	for i, m := range c.Members {
		s := 0
		if slices.ContainsFunc(local, func(p netip.Prefix) bool { return p.Bits() > 0 && p.Contains(m.Addr) }) {
			s = 2
		}
		if m.Site {
			s++
		}
		if s > score {
			best, score = &c.Members[i], s
		}
	}
	return best
}

// Find finds a member by address or host name, or "other" of exactly two sites.
func (c *Conf) Find(name string, local []netip.Prefix) *ticket.Member {
	if name == "other" {
		here := c.Near(local)
		var others []*ticket.Member
		for i, m := range c.Members {
			if m.Site && m.ID != here.ID {
				others = append(others, &c.Members[i])
			}
		}
		if len(others) == 1 {
			return others[0]
		}
		return nil
	}
	i := slices.IndexFunc(c.Members, func(m ticket.Member) bool { return m.Host == name || m.Addr.String() == name })
	if i < 0 {
		return nil
	}
	return &c.Members[i]
}
