package daemon

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/api/client"
	"mainstay/internal/check/need"
	"mainstay/internal/node"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
)

const alone = "nodelist {\n node {\n nodeid: 1\n ring0_addr: 127.0.0.1\n }\n}\n"

// TestProtection: a file that asks for a cluster key needs one, another does with what is
// there; who is not protected is told so.
func TestProtection(t *testing.T) {
	for _, x := range []struct {
		file, totem string
		key         bool
		keys        int
		want        string // in the log, or in the error
	}{
		{"corosync.conf", "crypto_cipher: none", false, 0, "corosync-keygen"},
		{"corosync.conf", "", false, 0, "does not require encryption"},
		{"corosync.conf", "crypto_cipher: none", true, 1, ""},
		{"corosync.conf", "secauth: off", true, 0, "sets secauth: off"},
		{"corosync.conf", "secauth: on", false, -1, "authentication key"},
		{"corosync.conf", "crypto_cipher: aes256\ncrypto_hash: sha256", false, -1, "authentication key"},
		{"cluster.conf", "", false, -1, "authentication key"},
		{"cluster.conf", "", true, 1, ""},
	} {
		dir := t.TempDir()
		cfg := Config{ConfigFile: filepath.Join(dir, x.file)}
		var log bytes.Buffer
		cfg.Log = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		if err := os.WriteFile(cfg.ConfigFile, []byte("totem {\n"+x.totem+"\n}\n"+alone), 0o600); err != nil {
			t.Fatal(err)
		}
		if x.key {
			if err := os.WriteFile(filepath.Join(dir, "authkey"), make([]byte, minKey), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		f, err := load(cfg)
		said := log.String()
		if err != nil {
			said = err.Error()
		}
		if (err != nil) != (x.keys < 0) || err == nil && len(f.keys) != x.keys || !strings.Contains(said, x.want) || x.want == "" && strings.Contains(said, "not encrypted") {
			t.Errorf("%s with %q, key %v: %d keys, %v\n%s", x.file, x.totem, x.key, len(f.keys), err, said)
		}
		if p := KeyProblem(cfg.ConfigFile, f.conf); (p != nil) != (x.want != "" && x.totem != "secauth: off") {
			t.Errorf("%s with %q: config check says %v", x.file, x.totem, p)
		}
	}
}

// TestFindSelf: by name, with or without the domain, then by address; who has no name in
// the list is called as the machine is.
func TestFindSelf(t *testing.T) {
	list := &conf.Config{Nodes: []conf.Node{{ID: 1, Name: "db1.example.org"}, {ID: 2, Name: "db2"}, {ID: 3, Name: "web.a"}, {ID: 4, Name: "web.b"}}}
	for name, want := range map[string]member.NodeID{"db1": 1, "db1.example.org": 1, "db2.example.org": 2, "web.a": 3, "web": 0, "db": 0, "db1.other": 1} {
		if n, ok := nodeNamed(list, name); n.ID != want || ok != (want != 0) {
			t.Errorf("%s is node %v", name, n.ID)
		}
	}
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	bare := func() *conf.Config {
		return &conf.Config{Nodes: []conf.Node{{ID: 1, Name: "192.0.2.1", Addrs: []string{"192.0.2.1"}, Unnamed: true}, {ID: 2, Name: "127.0.0.1", Addrs: []string{"", "127.0.0.1"}, Unnamed: true}}}
	}
	for given, want := range map[string]string{"": host, "mine": "mine"} {
		c := bare()
		if n, err := FindSelf(c, given); err != nil || n.ID != 2 || n.Name != want || c.Nodes[1].Name != want {
			t.Errorf("%q: %+v %v", given, n, err)
		}
	}
	c := bare()
	next := node.WithNames(c, 2, func(id member.NodeID) string { return fmt.Sprint("n", id) })
	if next.Nodes[0].Name != "n1" || next.Nodes[1].Name != "127.0.0.1" || c.Nodes[0].Name != "192.0.2.1" {
		t.Errorf("%+v, before %+v", next.Nodes, c.Nodes)
	}
	if node.WithNames(next, 2, node.NamesFromConfig(next)) != next {
		t.Error("nothing new, and another configuration")
	}
}

// TestDeadNames: a name server that does not answer holds up neither a member's loop nor
// the cluster; the address counts when it is there.
func TestDeadNames(t *testing.T) {
	c := newTestCluster(t, 2)
	answer := make(chan struct{})
	var asked atomic.Int32
	c.find = func(ctx context.Context, _, host string) ([]netip.Addr, error) {
		if asked.Add(1) > 1 { // the sender of the file has it, the members wait
			select {
			case <-answer:
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
		return []netip.Addr{netip.MustParseAddr("127.1.0.2")}, nil
	}
	ds := []*daemon{c.start(1), c.start(2)}
	for _, d := range ds {
		d.member(t, 2)
	}
	own := filepath.Join(c.dir, "t1", "cluster.conf")
	text, err := os.ReadFile(own)
	if err == nil {
		err = os.WriteFile(own, bytes.Replace(text, []byte("ring0_addr: 127.1.0.2"), []byte("ring0_addr: two.test"), 1), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- ds[0].client().Tell(context.Background(), ops.Reload{}) }()
	began := time.Now()
	ds[1].eventually(t, "an answer while names are looked up in vain", func(c *client.Client) bool {
		ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
		defer cancel()
		s, err := c.Node(ctx)
		if err != nil || len(s.View.Members) != 2 || len(s.Links) != 2 || !s.Links[0].Up {
			t.Errorf("after %v: %v %v %v", time.Since(began), s.View, s.Links, err)
		}
		return asked.Load() >= 3 && time.Since(began) > lookupTime+1200*time.Millisecond
	})
	close(answer)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	for _, d := range ds {
		d.eventually(t, "both links", func(c *client.Client) bool {
			s, err := c.Node(context.Background())
			up := 0
			for _, l := range s.Links {
				if l.Up && strings.HasPrefix(l.Addr, "127.1.") {
					up++
				}
			}
			return err == nil && up == 2
		})
	}
	for _, d := range ds {
		d.stop()
		<-d.ended
	}
}

// TestStockFile: a member that has lost its cluster.conf does not run the cluster's
// services alone by the corosync.conf that a distribution installs.
func TestStockFile(t *testing.T) {
	need.Root(t)
	const two = `<node id="1" uname="t1"/><node id="2" uname="t2"/>`
	for _, x := range []struct {
		file, cluster, nodes string
		refused              bool
	}{
		{"corosync.conf", "debian", two, true},
		{"corosync.conf", "shop", two, false},
		{"cluster.conf", "debian", two, false},
		{"corosync.conf", "debian", `<node id="1" uname="t1"/><node id="r" uname="r" type="remote"/>`, false},
	} {
		dir := t.TempDir()
		root, err := cib.Parse([]byte(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="5" num_updates="0"><configuration><crm_config><cluster_property_set id="o">
			<nvpair id="n" name="cluster-name" value="shop"/></cluster_property_set></crm_config><nodes>` + x.nodes + `</nodes><resources/><constraints/></configuration></cib>`))
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(dir, x.file)
		text := fmt.Appendf(nil, "totem {\n cluster_name: %s\n secauth: off\n interface {\n mcastport: %d\n }\n}\n%s", x.cluster, freePort(t), alone)
		if err := errors.Join(os.WriteFile(file, text, 0o600), os.WriteFile(filepath.Join(dir, engine.CIBFile), replica.EncodeFile(root), 0o600)); err != nil {
			t.Fatal(err)
		}
		ctx, leave := context.WithCancel(t.Context())
		leave()
		err = Run(ctx, Config{ConfigFile: file, StateDir: dir, RunDir: filepath.Join(dir, "run"), Socket: filepath.Join(dir, "s"), Name: "t1", Log: slog.New(slog.DiscardHandler)})
		if (err != nil) != x.refused || x.refused && !strings.Contains(err.Error(), `set "cluster_name: shop" in `+file) {
			t.Errorf("%+v: %v", x, err)
		}
	}
}
