//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// fileOf is where a node of the playground has its configuration file.
const fileOf = "/etc/mainstay/cluster.conf"

// rewrite changes a node's configuration file on its disk.
func (g *rig) rewrite(t *testing.T, node string, change func(string) string) {
	t.Helper()
	p, err := g.Path(node, fileOf)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(p)
	if err == nil {
		err = os.WriteFile(p, []byte(change(string(text))), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// refused runs a command that has to fail, and returns what it says.
func (g *rig) refused(t *testing.T, node string, args ...string) string {
	t.Helper()
	out, err := g.Exec(g.ctx, node, args...)
	if err == nil {
		t.Fatalf("%v was accepted: %s", args, out)
	}
	return string(out) + err.Error()
}

// TestPeoplesCluster: on a running cluster a configuration that no daemon could start
// with is refused, a node gets another address without being missed, and who asks at the
// wrong place is told the right one.
func TestPeoplesCluster(t *testing.T) {
	r := open(t, playground.Options{Plain: true, Engine: "ring"})
	g := &rig{Room: r, ctx: t.Context()}
	g.members(t, "node1", "node2", "node3")

	before := g.run(t, "node1", "cat", fileOf)
	many := ""
	for i := range 30 {
		many += fmt.Sprintf("node {\nname: x%d\nnodeid: %d\nquorum_votes: 0\nring0_addr: 10.107.9.%[1]d\nring1_addr: 172.18.99.%[1]d\n}\n", i+1, i+100)
	}
	for what, x := range map[string]struct{ from, to, want string }{
		"33 nodes":                 {`nodelist \{\n`, "nodelist {\n" + many, "the limit is 32"},
		"a name without address":   {`ring0_addr: 10\.107\.2\.13`, "ring0_addr: nowhere.invalid", "nowhere.invalid"},
		"a member that is missing": {`(?s)    node \{\s*name: node3.*?\}\n`, "", "is online but missing from the new nodelist"},
	} {
		g.rewrite(t, "node1", func(text string) string { return regexp.MustCompile(x.from).ReplaceAllString(text, x.to) })
		if said := g.refused(t, "node1", "mainstay", "cluster", "reload"); !strings.Contains(said, x.want) {
			t.Errorf("%s: %s", what, said)
		}
		g.rewrite(t, "node1", func(string) string { return before })
	}

	views := g.views(t, "node1")
	var fresh []string
	for _, net := range playground.Networks() {
		old := net.Address(2).String()
		fresh = append(fresh, other(old))
		g.run(t, "node2", "sh", "-c", fmt.Sprintf("ip addr add %s/24 dev $(ip -o addr show to %s | awk '{print $2; exit}')", other(old), old))
	}
	refuseBrokenLinks(t, g, fresh)
	g.run(t, "node1", "mainstay", "node", "address", "node2", strings.Join(fresh, ","))
	g.eventually(t, 20*time.Second, "the links to node2 to be up at its new addresses", func() bool {
		s, err := g.StatusOf(g.ctx, "node3")
		if err != nil {
			return false
		}
		up := 0
		for _, l := range s.Node.Links {
			if l.Node == "node2" && l.Up && strings.HasPrefix(l.Addr, fresh[l.Link]) {
				up++
			}
		}
		return up == 2
	})
	if now := g.views(t, "node1"); now != views {
		t.Errorf("the membership changed %d times while node2 got other addresses", now-views)
	}
	for _, n := range g.Nodes() {
		if !strings.Contains(g.run(t, n, "cat", fileOf), fresh[0]) {
			t.Errorf("%s has the old address in its file", n)
		}
	}

	// A machine that has moved already hears of nobody: the command is run on both sides.
	moved := ""
	for _, net := range playground.Networks() {
		old := net.Address(3).String()
		fresh := strings.Replace(other(old), ".222", ".233", 1)
		g.run(t, "node3", "sh", "-c", fmt.Sprintf("d=$(ip -o addr show to %[1]s | awk '{print $2; exit}'); ip addr del %[1]s/24 dev $d; ip addr add %[2]s/24 dev $d", old, fresh))
		moved += "," + fresh
	}
	// A side that has not noticed the split yet refuses the change.
	for _, side := range []struct {
		node    string
		members int
	}{{"node1", 2}, {"node3", 1}} {
		g.eventually(t, 20*time.Second, side.node+" to notice the split", func() bool {
			s, err := g.StatusOf(g.ctx, side.node)
			return err == nil && len(s.Node.View.Members) == side.members
		})
		g.run(t, side.node, "mainstay", "node", "address", "node3", moved[1:])
	}
	g.members(t, "node1", "node2", "node3")

	if said := g.refused(t, "node1", "mainstay", "node", "remove", "node3"); !strings.Contains(said, "systemctl disable --now mainstay") {
		t.Errorf("node remove of a living node: %s", said)
	}
	if said := g.refused(t, "node1", "mainstay", "witness", "status"); !strings.Contains(said, "has no quorum device") || !strings.Contains(said, "witness join") {
		t.Errorf("witness status on a node: %s", said)
	}
}

// other is an address of the same network that nobody has.
func other(addr string) string { return addr[:strings.LastIndex(addr, ".")] + ".222" }

// TestDebiansFile: three machines with the file that Debian's corosync brings, without
// encryption, key or names, become a cluster and are called as they call themselves; a
// warning names the remedy.
func TestDebiansFile(t *testing.T) {
	r := open(t, playground.Options{Plain: true, Engine: "ring"})
	g := &rig{Room: r, ctx: t.Context()}
	text := "totem {\n\tversion: 2\n\tcluster_name: debian\n\tcrypto_cipher: none\n\tcrypto_hash: none\n}\nquorum {\n\tprovider: corosync_votequorum\n}\nnodelist {\n"
	for i := range g.Nodes() {
		text += fmt.Sprintf("\tnode {\n\t\tnodeid: %d\n\t\tring1_addr: %s\n\t}\n", i+1, playground.Networks()[0].Address(i+1))
	}
	text += "}\n"
	for _, n := range g.Nodes() {
		g.run(t, n, "sh", "-c", "mkdir -p /etc/corosync && cat > /etc/corosync/corosync.conf <<'EOF'\n"+text+"EOF")
	}
	for _, n := range g.Nodes() {
		// A second daemon beside the first, as whoever tries it out starts one.
		g.run(t, n, "sh", "-c", fmt.Sprintf("hostname %s.example.org; mkdir -p /tmp/d; nohup mainstay run --config /etc/corosync/corosync.conf --state /tmp/d/s --run-dir /tmp/d/r --socket /tmp/d/sock --log /tmp/d/log --enrol-port 0 >/tmp/d/out 2>&1 &", n))
	}
	g.eventually(t, time.Minute, "three named members", func() bool {
		out, err := g.Exec(g.ctx, "node1", "mainstay", "--socket", "/tmp/d/sock", "status")
		return err == nil && strings.Contains(string(out), "node1.example.org") && strings.Contains(string(out), "node2.example.org") && strings.Contains(string(out), "node3.example.org")
	})
	where := []string{"mainstay", "--socket", "/tmp/d/sock", "node"}
	address := other(playground.Networks()[0].Address(2).String())
	g.run(t, "node2", "ip", "address", "add", address+"/24", "dev", "br-mgmt")
	if _, err := g.Exec(g.ctx, "node1", append(where, "address", "node2.example.org", address)...); err != nil {
		t.Errorf("a node without a name gets another address: %v", err)
	}
	if said := g.refused(t, "node1", append(where, "remove", "node3.example.org")...); !strings.Contains(said, "while it is online") {
		t.Errorf("a node without a name is removed: %s", said)
	}
	if log := g.run(t, "node2", "cat", "/tmp/d/log"); !strings.Contains(log, "cluster traffic is not encrypted") || !strings.Contains(log, "corosync-keygen") {
		t.Errorf("no warning:\n%s", log)
	}
}

// refuseBrokenLinks tries changes that would isolate node2, which already has the addresses in fresh.
func refuseBrokenLinks(t *testing.T, g *rig, fresh []string) {
	before := g.run(t, "node1", "cat", fileOf)
	refused := func(want string, args ...string) {
		t.Helper()
		if said := g.refused(t, "node1", args...); !strings.Contains(said, want) || !strings.Contains(said, "remedy") {
			t.Errorf("%v: want %q and a remedy in:\n%s", args, want, said)
		}
	}
	typo := strings.Replace(fresh[0], ".222", ".221", 1)
	refused("node2 does not have the address "+typo, "mainstay", "node", "address", "node2", typo+","+fresh[1])
	refused("node2 does not have the address "+typo, "mainstay", "crm", "corosync", "link", "update", "0", "node2="+typo)
	g.rewrite(t, "node1", func(text string) string {
		return strings.Replace(text, playground.Networks()[0].Address(2).String(), typo, 1)
	})
	refused("node2 does not have the address "+typo, "mainstay", "cluster", "reload")
	g.rewrite(t, "node1", func(string) string { return before })

	g.sh(t, "node3", "ip route add blackhole %s", fresh[1])
	refused("node2 receives nothing from node3 on link 1", "mainstay", "node", "address", "node2", strings.Join(fresh, ","))
	g.sh(t, "node3", "ip route del blackhole %s", fresh[1])
	for _, n := range g.Nodes() {
		if now := g.run(t, n, "cat", fileOf); now != before {
			t.Errorf("a rejected change is in the file of %s:\n%s", n, now)
		}
		if s, err := g.StatusOf(g.ctx, n); err != nil || slices.ContainsFunc(s.Node.Alarms, func(a ops.Alarm) bool { return strings.HasSuffix(a.Kind, "-packet") }) {
			t.Errorf("%s takes the probes for foreign packets: %v", n, err)
		}
	}
}
