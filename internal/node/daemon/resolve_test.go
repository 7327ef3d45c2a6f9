package daemon

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/node"
)

func TestResolve(t *testing.T) {
	find := func(_ context.Context, network, host string) ([]netip.Addr, error) {
		all := map[string][]netip.Addr{
			"one":  {netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("fd00::1")},
			"four": {netip.MustParseAddr("10.0.0.4")},
		}[host]
		all = slices.DeleteFunc(slices.Clone(all), func(a netip.Addr) bool {
			return network == "ip4" && !a.Is4() || network == "ip6" && a.Is4()
		})
		if len(all) == 0 {
			return nil, errors.New("no such host")
		}
		return all, nil
	}
	for _, c := range []struct{ version, name, want string }{
		{"", "one", "fd00::1"}, {"ipv6-4", "one", "fd00::1"}, {"ipv4-6", "one", "10.0.0.1"}, {"ipv4", "one", "10.0.0.1"},
		{"ipv6", "one", "fd00::1"}, {"", "four", "10.0.0.4"}, {"ipv6", "four", "no such host"}, {"", "none", "add the names to /etc/hosts"},
		{"", "192.0.2.1", "192.0.2.1"},
	} {
		cfg := &conf.Config{Nodes: []conf.Node{{ID: 1, Name: "n", Addrs: []string{c.name}}}}
		cfg.Totem.IPVersion = c.version
		found, err := resolve(cfg, nil, find)
		got := found.Place(cfg, cfg).Nodes[0].Addrs[0]
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s as %q: got %s, want %s", c.name, c.version, got, c.want)
		}
	}
	for _, c := range []struct {
		what, known, name string
		find              lookup
		want              string
	}{
		{"a name server that fails", "10.9.9.9", "none", find, "10.9.9.9"},
		{"another address first", "10.0.0.1", "one", find, "10.0.0.1"},
		{"the address was changed", "10.9.9.9", "four", find, "10.0.0.4"},
	} {
		cfg := &conf.Config{Nodes: []conf.Node{{ID: 1, Name: "n", Addrs: []string{"", c.name}}}}
		got, err := resolve(cfg, node.Hosts{c.name: c.known}, c.find)
		if err != nil || got.Place(cfg, cfg).Nodes[0].Addrs[1] != c.want || got[c.name] != c.want {
			t.Errorf("%s: got %v %v, want %s; %v", c.what, cfg.Nodes, got, c.want, err)
		}
	}
}

// Each step starts a daemon in the same boot, and ends it by a kill or a shutdown.
func TestStartWhileDNSIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		cfg := Config{ConfigFile: filepath.Join(dir, "corosync.conf"), RunDir: dir, Log: slog.New(slog.DiscardHandler)}
		if err := os.WriteFile(cfg.ConfigFile, []byte("totem {\n}\n"+strings.Replace(alone, "127.0.0.1", "one.test", 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct {
			dns, want string
			took      time.Duration
			killed    bool
		}{
			{"hangs", "", lookupTime, false},
			{"192.0.2.1", "192.0.2.1", 0, true},
			{"hangs", "192.0.2.1", 0, true},
			{"fails", "192.0.2.1", 0, true},
			{"192.0.2.2", "192.0.2.1", 0, false}, // the other nodes still use the old address
			{"hangs", "192.0.2.1", relookupTime, false},
			{"192.0.2.2", "192.0.2.2", 0, true},
			{"fails", "192.0.2.2", 0, true},
		} {
			cfg.find = func(ctx context.Context, _, _ string) ([]netip.Addr, error) {
				if step.dns == "hangs" {
					<-ctx.Done()
				}
				a, err := netip.ParseAddr(step.dns)
				return []netip.Addr{a}, err
			}
			began := time.Now()
			f, err := load(cfg)
			if took := time.Since(began); f.hosts["one.test"] != step.want || (err != nil) != (step.want == "") || took != step.took {
				t.Fatalf("%+v: got %v (%v) after %v", step, f.hosts, err, took)
			}
			if release := keepHosts(cfg, f.hosts); !step.killed {
				release()
			}
		}
	})
}

func TestRemoteHosts(t *testing.T) {
	root, err := cib.Parse([]byte(`<cib><configuration><resources>
<primitive id="plain" class="ocf" provider="pacemaker" type="remote"/>
<primitive id="named" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="a"><nvpair id="b" name="server" value="far.test"/></instance_attributes></primitive>
<primitive id="numeric" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="c"><nvpair id="d" name="server" value="192.0.2.1"/></instance_attributes></primitive>
<group id="g"><primitive id="vm" class="ocf" provider="heartbeat" type="VirtualDomain"><meta_attributes id="e"><nvpair id="f" name="remote-node" value="guest"/></meta_attributes></primitive></group>
<primitive id="other" class="ocf" provider="heartbeat" type="Dummy"/>
</resources></configuration></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := remoteHosts(root), map[string]string{"plain": "plain", "named": "far.test", "guest": "guest"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
