package daemon

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/engine"
)

// TestCheck runs beside a live daemon while DNS is down, with one fault in the files at a time.
func TestCheck(t *testing.T) {
	c := newTestCluster(t, 2)
	text, err := os.ReadFile(c.conf)
	good := strings.Replace(string(text), "ring0_addr: 127.1.0.2", "ring0_addr: two.test", 1)
	if err = errors.Join(err, os.WriteFile(c.conf, []byte(good), 0o644)); err != nil {
		t.Fatal(err)
	}
	c.find = func(context.Context, string, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("127.1.0.2")}, nil
	}
	ds := []*daemon{c.start(1), c.start(2)}
	for _, d := range ds {
		d.member(t, 2)
	}
	unreadable := t.TempDir()
	if err := os.Mkdir(filepath.Join(unreadable, engine.CIBFile), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		old, new string
		change   func(*Config)
		want     string
	}{
		{old: "token: 1000", new: "token: 2000"},
		{old: "nodelist {", new: "nodelist", want: "cluster.conf"},
		{old: "cluster_name: test", new: "cluster_name: other", want: "the cluster name"},
		{old: "127.1.1.1", new: "127.1.1.9", want: "addresses or ports of t1"},
		{old: "two.test", new: "typo.test", want: "cannot resolve"},
		{old: "token: 1000", new: "secauth: off", want: "encryption"},
		{change: func(c *Config) { c.Name = "t2" }, want: "name or ID"},
		{change: func(c *Config) { c.KeyFile += ".missing" }, want: "authentication key"},
		{change: func(c *Config) { c.StateDir = unreadable }, want: "cannot read state file"},
	} {
		// The empty run directory stands for a daemon that saves no addresses.
		cfg := Config{ConfigFile: filepath.Join(t.TempDir(), "cluster.conf"), KeyFile: c.keyFile, StateDir: filepath.Join(c.dir, "t1"), RunDir: t.TempDir(),
			Socket: ds[0].socket, Name: "t1", Log: slog.New(slog.DiscardHandler),
			find: func(context.Context, string, string) ([]netip.Addr, error) { return nil, errors.New("DNS is down") }}
		if err := os.WriteFile(cfg.ConfigFile, []byte(strings.Replace(good, x.old, x.new, 1)), 0o644); err != nil {
			t.Fatal(err)
		}
		if x.change != nil {
			x.change(&cfg)
		}
		hosts, err := Check(t.Context(), cfg)
		if x.want == "" && (err != nil || hosts["two.test"] != "127.1.0.2") || x.want != "" && (err == nil || !strings.Contains(err.Error(), x.want)) {
			t.Errorf("got %v, %v; want the error %q", hosts, err, x.want)
		}
	}
	for _, d := range ds {
		d.member(t, 2)
	}
	for _, d := range ds {
		d.stop()
		<-d.ended
	}
}
