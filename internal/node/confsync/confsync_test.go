package confsync

import (
	"errors"
	"log/slog"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/engine"
	"mainstay/internal/check/bustest"
	"mainstay/member"
	"mainstay/quorum"
)

type testNode struct {
	*Syncer
	dir, disk string
	configDir string
	modified  time.Time
	invalid   error
}

// testCluster has three nodes whose file is "v1".
type testCluster struct {
	nodes   map[member.NodeID]*testNode
	members []member.NodeID
	ring    uint64
	events  chan func()
}

func newTestCluster(t *testing.T) *testCluster {
	c := &testCluster{nodes: map[member.NodeID]*testNode{}, events: make(chan func(), 1000)}
	for id := range member.NodeID(3) {
		c.nodes[id+1] = &testNode{dir: t.TempDir(), configDir: t.TempDir(), disk: "v1"}
		c.restart(id + 1)
	}
	c.form(1, 2, 3)
	return c
}

func (c *testCluster) restart(id member.NodeID) {
	n := c.nodes[id]
	n.Syncer = Open(Config{StateDir: n.dir, Text: []byte(n.disk), Log: slog.New(slog.DiscardHandler),
		Nodes: func() int { return 3 }, Queue: func(work func()) { c.events <- work },
		ReadFile:  func() ([]byte, time.Time, error) { return []byte(n.disk), n.modified, nil },
		Validate:  func([]byte) error { return n.invalid },
		ConfigDir: func() string { return n.configDir },
		Propose:   func(u Update) { n.Accept(u, func() { n.disk = u.Text }) },
		Bus: bustest.NewBus(id, func(payload []byte) {
			c.events <- func() {
				for _, to := range c.members {
					c.nodes[to].cfg.Bus.Deliver(id, payload)
				}
			}
		})})
}

func (c *testCluster) settle() {
	for synctest.Wait(); len(c.events) > 0; synctest.Wait() {
		(<-c.events)()
	}
}

func (c *testCluster) form(members ...member.NodeID) {
	c.ring++
	c.members = members
	for _, id := range members {
		c.nodes[id].follow(engine.State{Synced: true, View: member.View{Ring: member.RingID{Seq: c.ring}, Members: members},
			Quorum: quorum.State{Quorate: len(members) > 1}})
	}
	c.settle()
}

// reload applies files in a partition.
func (c *testCluster) reload(members []member.NodeID, texts ...string) {
	c.form(members...)
	for _, text := range texts {
		for _, id := range members {
			c.nodes[id].disk = text
			c.nodes[id].Reloaded([]byte(text))
		}
		c.settle()
	}
}

func (c *testCluster) editAndRestart(id member.NodeID, text string) {
	c.nodes[id].disk = text
	c.restart(id)
}

// hide makes writes to directories fail.
func hide(t *testing.T, dirs ...string) (restore func()) {
	rename := func(from, to string) {
		for _, dir := range dirs {
			if err := os.Rename(dir+from, dir+to); err != nil {
				t.Error(err)
			}
		}
	}
	rename("", ".hidden")
	return func() { rename(".hidden", "") }
}

func TestCatchUp(t *testing.T) {
	all, majority := []member.NodeID{1, 2, 3}, []member.NodeID{1, 2}
	for _, x := range []struct {
		name string
		do   func(c *testCluster)
		want string // the files of nodes 1 to 3 after they have met
	}{
		{"missed two reloads", func(c *testCluster) { c.reload(majority, "v2", "v3"); c.restart(3) }, "v3 v3 v3"},
		{"all restarted since", func(c *testCluster) { c.reload(majority, "v2"); c.restart(1); c.restart(2); c.restart(3) }, "v2 v2 v2"},
		{"missed a revert", func(c *testCluster) { c.reload(all, "v2"); c.reload(majority, "v1") }, "v1 v1 v1"},
		{"edited while stopped", func(c *testCluster) { c.reload(majority, "v2"); c.editAndRestart(3, "mine") }, "v2 v2 mine"},
		{"edited and not loaded", func(c *testCluster) { c.reload(majority, "v2"); c.nodes[3].disk = "mine" }, "v2 v2 mine"},
		{"reverted by hand", func(c *testCluster) { c.reload(all, "v2"); c.editAndRestart(3, "v1") }, "v2 v2 v1"},
		{"a local edit does not spread", func(c *testCluster) {
			c.reload(majority, "v2")
			c.editAndRestart(1, "mine")
			c.editAndRestart(2, "mine")
			c.form(1, 2)
		}, "mine mine v1"},
		{"edited alike on all nodes, then missed a reload", func(c *testCluster) {
			for _, id := range all {
				c.editAndRestart(id, "ours")
			}
			c.form(all...)
			c.reload(majority, "v2")
		}, "v2 v2 v2"},
		{"reloaded without quorum", func(c *testCluster) { c.reload([]member.NodeID{3}, "alone") }, "v1 v1 alone"},
		{"reloaded on both sides", func(c *testCluster) { c.reload([]member.NodeID{3}, "alone"); c.reload(majority, "v2", "v3") }, "v3 v3 alone"},
		{"no history, and written later", func(c *testCluster) { c.reload(majority, "v2"); c.nodes[3].modified = time.Now().Add(time.Hour) }, "v2 v2 v1"},
		{"reloaded with full state disks", func(c *testCluster) {
			restore := hide(t, c.nodes[1].dir, c.nodes[2].dir)
			c.reload(majority, "v2")
			restore()
			c.restart(1)
			c.restart(2)
		}, "v2 v2 v2"},
		{"recorded when there was room again", func(c *testCluster) {
			restore := hide(t, c.nodes[1].dir, c.nodes[1].configDir)
			c.reload(majority, "v2")
			restore()
			<-time.After(2 * retryInterval)
			c.settle()
			c.restart(1)
			c.editAndRestart(2, "mine")
		}, "v2 mine v2"},
		{"could not write the file", func(c *testCluster) {
			c.reload(majority, "v2")
			c.nodes[3].Reloaded([]byte("v2"))
			c.settle()
			c.restart(3)
		}, "v2 v2 v2"},
		{"unusable here", func(c *testCluster) { c.reload(majority, "v2"); c.nodes[3].invalid = errors.New("no key") }, "v2 v2 v1"},
	} {
		t.Run(x.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t)
				x.do(c)
				c.form(all...)
				if got := c.nodes[1].disk + " " + c.nodes[2].disk + " " + c.nodes[3].disk; got != x.want {
					t.Errorf("files %q, want %q", got, x.want)
				}
			})
		})
	}
}

func TestSettingsDigest(t *testing.T) {
	plain := SettingsDigest([]byte("totem {\ntoken: 1000\n}\n"))
	if plain != SettingsDigest([]byte("# ours\ntotem{\n\n\ttoken:1000 \n}")) || plain == SettingsDigest([]byte("totem {\ntoken: 5000\n}\n")) {
		t.Error("the digest must depend on the settings, and not on comments or layout")
	}
}
