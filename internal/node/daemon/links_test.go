package daemon

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/api/client"
	"mainstay/internal/node/linkcheck"
	"mainstay/ops"
)

func TestReloadVerifiesLinks(t *testing.T) {
	c := newTestCluster(t, 2)
	ds := []*daemon{c.start(1), c.start(2)}
	for _, d := range ds {
		d.member(t, 2)
	}
	original, err := os.ReadFile(c.conf)
	if err != nil {
		t.Fatal(err)
	}
	reload := func(r ops.Reload, replacements ...string) error {
		if err := os.WriteFile(filepath.Join(c.dir, "t1", "cluster.conf"), []byte(strings.NewReplacer(replacements...).Replace(string(original))), 0o644); err != nil {
			t.Fatal(err)
		}
		return ds[0].client().Tell(t.Context(), r)
	}
	for _, x := range []struct {
		replacements []string
		want         string
	}{
		{[]string{"127.1.0.2", "203.0.113.202"}, "t2 does not have the address 203.0.113.202 (link 0)"},
		{[]string{"127.1.1.1", "203.0.113.201"}, "t1 does not have the address 203.0.113.201 (link 1)"},
		{[]string{"127.1.0.1", "127.1.0.2", "127.1.0.2", "127.1.0.1"}, "t2 cannot bind to 127.1.0.1:"},
	} {
		var p *ops.Problem
		if err := reload(ops.Reload{}, x.replacements...); !errors.As(err, &p) || p.Kind != ops.Unsafe || !strings.Contains(strings.Join(p.Details, "\n"), x.want) {
			t.Errorf("%v: got %v (%+v), want %q", x.replacements, err, p, x.want)
		}
		if file, err := ds[1].client().ConfigFile(t.Context()); err != nil || file.Text != string(original) {
			t.Errorf("%v: t2 has taken the file: %v", x.replacements, err)
		}
	}
	for i, r := range []ops.Reload{{}, {NoVerify: true}} {
		address := []string{"127.1.0.22", "127.1.0.23"}[i]
		if err := reload(r, "127.1.0.2", address); err != nil {
			t.Fatal(err)
		}
		ds[0].eventually(t, "the link to "+address, func(c *client.Client) bool {
			s, err := c.Node(t.Context())
			return err == nil && slices.ContainsFunc(s.Links, func(l ops.Link) bool { return l.Up && strings.HasPrefix(l.Addr, address) })
		})
	}
	for _, d := range ds {
		d.stop()
		<-d.ended
	}
}

func TestLinkOnAResourceAddressIsRefused(t *testing.T) {
	root, err := cib.Parse([]byte(`<cib><configuration><resources><primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">` +
		`<instance_attributes id="p"><nvpair id="ip" name="ip" value="10.0.0.9"/></instance_attributes></primitive></resources></configuration></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	c := reloader{file: new(atomic.Pointer[configFile])}
	c.file.Store(&configFile{conf: &conf.Config{Nodes: []conf.Node{{ID: 1, Name: "n1"}}}})
	got := c.findFloatingAddresses(root, linkcheck.Table{1: {"10.0.0.1:5405"}}, linkcheck.Table{1: {"10.0.0.9:5405"}})
	if want := []string{"n1 cannot use 10.0.0.9, which is the address of the resource vip"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
