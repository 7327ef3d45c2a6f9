package daemon

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/conf"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/reach"
)

// lookupTime bounds the search for host names.
const lookupTime = 2 * time.Second

// lookup finds the addresses of a host name, as net.Resolver.LookupNetIP does. It may
// take its time, so the loop never calls it.
type lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)

// resolve looks up the host names in a nodelist, as totem.ip_version says. They are looked
// for again each time, but a name server that fails, or that gives the addresses in another
// order, does not change those that are known.
func resolve(file *conf.Config, known node.Hosts, find lookup) (node.Hosts, error) {
	found, failed := lookUpAll(file, known, find)
	var missing []string
	for _, n := range file.Nodes {
		for link, name := range n.Addrs {
			if node.IsHostName(name) && found[name] == "" {
				missing = append(missing, fmt.Sprintf("node %s: ring%d_addr %s: %v", n.Name, link, name, failed[name]))
			}
		}
	}
	if len(missing) > 0 {
		return found, fmt.Errorf("cannot resolve host names in the nodelist: %s; use IP addresses, or add the names to /etc/hosts", strings.Join(missing, "; "))
	}
	return found, nil
}

func lookUpAll(file *conf.Config, known node.Hosts, find lookup) (node.Hosts, map[string]error) {
	found, failed := node.Hosts{}, map[string]error{}
	var mu sync.Mutex
	var all sync.WaitGroup
	for _, name := range node.HostNames(file) {
		all.Go(func() {
			a, err := find1(find, name, file.Totem.IPVersion, known[name])
			mu.Lock()
			defer mu.Unlock()
			if failed[name] = err; a != "" {
				found[name] = a
			}
		})
	}
	all.Wait()
	return found, failed
}

// ResolveLinks looks up the host names of a nodelist as a daemon does that starts for the first time.
func ResolveLinks(file *conf.Config) reach.Facts {
	return nameFacts(lookUpAll(file, nil, net.DefaultResolver.LookupNetIP))
}

func nameFacts(found node.Hosts, failed map[string]error) reach.Facts {
	f := reach.Facts{Resolved: map[string]netip.Addr{}, Unresolved: map[string]string{}}
	for name, addr := range found {
		f.Resolved[name], _ = netip.ParseAddr(addr) // it was formatted from an address
	}
	for name, err := range failed {
		if lookup, ok := errors.AsType[*net.DNSError](err); ok {
			f.Unresolved[name] = lookup.Err
		} else if err != nil {
			f.Unresolved[name] = err.Error()
		}
	}
	return f
}

// find1 finds one address of the wanted kind (corosync.conf(5), ip_version); the one
// that is known if it is among them, or if none can be found.
func find1(find lookup, name, version, known string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), lookupTime)
	defer cancel()
	network := map[string]string{"ipv4": "ip4", "ipv6": "ip6"}[version]
	if network == "" {
		network = "ip"
	}
	found, err := find(ctx, network, name)
	if err == nil && len(found) == 0 {
		err = errors.New("no address found")
	}
	if err != nil || slices.ContainsFunc(found, func(a netip.Addr) bool { return a.Unmap().String() == known }) {
		return known, err
	}
	slices.SortStableFunc(found, func(a, b netip.Addr) int {
		if x, y := a.Unmap().Is4(), b.Unmap().Is4(); x != y {
			if x == (version == "ipv4-6") {
				return -1
			}
			return 1
		}
		return 0
	})
	return found[0].Unmap().String(), nil
}

// lookup is how addresses are found: by the system, in /etc/hosts, then by name servers.
func (c Config) lookup() lookup {
	if c.find != nil {
		return c.find
	}
	return net.DefaultResolver.LookupNetIP
}

// resolveAtStart resolves the nodelist for a daemon that starts. If the previous daemon was killed,
// the other nodes allow this one only seconds to return, at the addresses that it had: those are
// used without a lookup. After a shutdown they serve only if the lookup fails.
func resolveAtStart(cfg Config, file *conf.Config, inUse node.Hosts) (node.Hosts, error) {
	find := cfg.lookup()
	known := readHosts(filepath.Join(cfg.RunDir, lastHostsFile))
	maps.Copy(known, inUse)
	return resolve(file, known, func(ctx context.Context, network, host string) ([]netip.Addr, error) {
		if a, err := netip.ParseAddr(inUse[host]); err == nil {
			return []netip.Addr{a}, nil
		}
		if known[host] != "" {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, relookupTime)
			defer cancel()
		}
		return find(ctx, network, host)
	})
}

// relookupTime bounds the lookup of a name whose earlier address a starting daemon knows.
const relookupTime = 500 * time.Millisecond

// The files in the run directory that hold the nodelist's addresses.
const (
	hostsFile     = "hosts.json"      // of a daemon that runs or was killed
	lastHostsFile = "hosts.last.json" // of one that has exited
)

// readHosts returns no addresses if the file is missing or damaged.
func readHosts(path string) node.Hosts {
	var hosts node.Hosts
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &hosts) != nil || hosts == nil {
		return node.Hosts{}
	}
	maps.DeleteFunc(hosts, func(_, addr string) bool { return addr == "" || node.IsHostName(addr) })
	return hosts
}

// WriteHosts stores the addresses with which the next daemon of this boot starts.
func WriteHosts(runDir string, hosts node.Hosts) error {
	text, err := json.Marshal(hosts)
	if err != nil {
		return err
	}
	return hostfs.WriteFile(filepath.Join(runDir, hostsFile), text, 0o644)
}

// saveHosts records the addresses in use for the next daemon of this boot.
func saveHosts(cfg Config, hosts node.Hosts) {
	if err := WriteHosts(cfg.RunDir, hosts); err != nil {
		cfg.Log.Warn("cannot save the addresses of the nodelist; a restarted daemon will depend on DNS", "error", err)
	}
}

// keepHosts saves the addresses of a daemon that starts. After release, the next daemon looks up
// the names again.
func keepHosts(cfg Config, hosts node.Hosts) (release func()) {
	saveHosts(cfg, hosts)
	return func() {
		// If this fails, the addresses stay in use until the configuration is reloaded.
		_ = os.Rename(filepath.Join(cfg.RunDir, hostsFile), filepath.Join(cfg.RunDir, lastHostsFile))
	}
}
