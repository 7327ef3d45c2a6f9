//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestLibraries runs one C program and Debian's tools on Corosync and on the built-in ring, and
// compares everything that they print.
func TestLibraries(t *testing.T) {
	seen := map[string][]string{}
	for _, engine := range []string{"corosync", "ring"} {
		t.Run(engine, func(t *testing.T) {
			r := newLibraryRig(t, engine)
			a, b, c := r.start("a", "node1").join(), r.start("b", "node2").join(), r.start("c", "node3").join()
			a.expect("joined "+c.address, 1)
			a.do("join", "group", "quorum", "nodes", "keys")
			useLibraryTools(r)
			exchangeMessages(r, a, b, c)
			endProcesses(r, a, c)
			loseNodes(r, a, b)
			seen[engine] = r.transcript()
		})
	}
	if diff := cmp.Diff(seen["corosync"], seen["ring"]); diff != "" && !t.Failed() {
		t.Errorf("-Corosync +Mainstay:\n%s", diff)
	}
	t.Logf("compared %d lines", len(seen["ring"]))
}

func (r *libraryRig) expectTool(node, command, want string) {
	r.t.Helper()
	if out := r.tool(node, command); !strings.Contains(out, want) {
		r.t.Errorf("%s: want %q in\n%s", command, want, out)
	}
}

const asNobody = "setpriv --reuid 65534 --regid 65534 --clear-groups "

func useLibraryTools(r *libraryRig) {
	for _, c := range [][2]string{
		{"grep -c libcmap.so.4 $(command -v corosync-cmapctl)", "exit 0"}, // it is Debian's
		{"corosync-quorumtool -s | grep -v '^Date\\|^Ring ID'", "node2 (local)"},
		{"corosync-quorumtool -l -i", "exit 0"},
		{"corosync-cpgtool -n | grep probe", "exit 0"},
		{"corosync-cpgtool -d , | grep probe | cut -d, -f1,3- | sort", "probe,3"},
		{"corosync-cmapctl nodelist. quorum.provider", "nodelist.local_node_pos (u32) = 1"},
		{"corosync-cmapctl -m stats -g stats.knet.node1.link0.enabled", "(u8) = 1"},
		{asNobody + "corosync-cmapctl -g totem.version", "CS_ERR_ACCESS"},
		{"corosync-cmapctl -s uidgid.gid.65534 u8 1", "exit 0"},
		{asNobody + "corosync-cmapctl -g totem.version", "(u32) = 2"},
		{libraryProgram + " sam-quorum", "instance 2 is quorate\nexit 0"},
		{libraryProgram + " sam-cmap", "instance 2 is running\nexit 0"},
	} {
		r.expectTool("node2", c[0], c[1])
	}
}

func exchangeMessages(r *libraryRig, clients ...*libraryClient) {
	for i, size := range []string{"0", "101", "1000000", "2500000"} {
		clients[i%3].do("send " + size)
		for _, c := range clients {
			c.expect("cpg message", i+1)
		}
	}
	for _, c := range clients {
		c.begin("send 100 1000")
	}
	for _, c := range clients {
		c.do("await 3000")
		if got, want := c.lastNumbered("call received"), clients[0].lastNumbered("call received"); got != want {
			r.t.Errorf("client %s received concurrent messages in another order", c.name)
		}
	}
}

func endProcesses(r *libraryRig, a, c *libraryClient) {
	leaver := r.start("leaver", "node1")
	leaver.do("leave", "shutdown") // client a vetoes it
	leaver.join().do("send 10", "leave")
	leaver.expect("left "+leaver.address+"/2", 1)
	leaver.do("leave")
	leaver.begin("finalize")

	finalizer := r.start("finalizer", "node2").join()
	finalizer.begin("finalize")
	a.expect("left "+finalizer.address+"/5", 1)

	killed := r.start("killed", "node3").join()
	killed.signal("KILL")
	c.expect("left "+killed.address+"/5", 1)
	a.expect("left "+killed.address+"/5", 1)
}

// loseNodes partitions two nodes and not three, where the intermediate memberships depend on timing.
func loseNodes(r *libraryRig, a, b *libraryClient) {
	check := func(err error) {
		r.t.Helper()
		if err != nil {
			r.t.Fatal(err)
		}
	}
	check(r.PowerOff("node3"))
	r.awaitRing("1 2", a, b)
	a.do("group", "quorum")

	check(r.Cut("node2", 0))
	check(r.Cut("node2", 1))
	r.awaitRing("1", a)
	r.awaitRing("2", b)
	b.do("send 20", "group", "quorum")
	b.expect("size 20 ", 1)
	check(r.Heal("node2"))
	r.awaitRing("1 2", a, b)
	b.do("send 30", "group", "quorum")
	a.expect("size 30 ", 1)

	check(r.PowerOn("node3"))
	r.awaitRing("1 2 3", a, b)
	returned := r.start("returned", "node3").join()
	returned.do("send 40", "group")
	for _, c := range []*libraryClient{a, b, returned} {
		c.expect("size 40 ", 1)
	}
}

// TestLibraryFaults covers what is specific to the built-in ring.
func TestLibraryFaults(t *testing.T) {
	r := newLibraryRig(t, "ring")
	a, b, c := r.start("a", "node1").join(), r.start("b", "node2").join(), r.start("c", "node3").join()
	a.do("device")
	a.expect(`"test") = 19`, 1)

	t.Log("access")
	r.expectTool("node1", "mkdir /etc/mainstay/uidgid.d; printf 'uidgid {\\r\\n uid: nobody\\r\\n}' >/etc/mainstay/uidgid.d/x; "+asNobody+"corosync-cpgtool -n", "probe")
	r.expectTool("node1", "cp "+libraryProgram+" /usr/local/bin/pacemakerd; /usr/local/bin/pacemakerd </dev/null", ") = 11")

	t.Log("the daemon outranks a real-time client")
	r.expectTool("node3", "chrt -r 5 corosync-cpgtool -n", "probe")
	r.expectTool("node3", "ps -o rtprio= -C mainstay", " 6\n")

	t.Log("a client that stops reading is disconnected, and nobody else")
	stuck := r.start("stuck", "node2").join()
	stuck.signal("STOP")
	a.begin("send 100000 800")
	r.run(t, "node1", "crm_attribute", "-n", "during-flood", "-v", "1")
	for _, client := range []*libraryClient{a, b, c} {
		client.do("await 800")
		client.expect("left "+stuck.address+"/5", 1)
	}
	stuck.signal("CONT")
	stuck.expect("disconnected", 1)

	t.Log("a suspect stays in its groups")
	if err := r.Freeze("node3"); err != nil {
		t.Fatal(err)
	}
	a.do("send 50")
	r.eventually(t, time.Minute, "suspicion of node3", func() bool {
		s, err := r.StatusOf(r.ctx, "node1")
		return err == nil && len(s.Node.Suspects) > 0 && len(s.Node.GroupMembers) == 1
	})
	if err := r.Thaw("node3"); err != nil {
		t.Fatal(err)
	}
	c.expect("size 50 ", 1)
	if strings.Contains(a.read(), "left "+c.address) {
		t.Error("node3 left the group")
	}

	t.Log("an expelled daemon ends its connections, and so does a killed one")
	a.do("expel 3")
	c.expect("disconnected", 1)
	a.expect("left "+c.address+"/3", 1)
	r.kill(t, "node2", "mainstay")
	b.expect("disconnected", 1)
	a.expect("left "+b.address+"/3", 1)
	r.awaitDaemon("node2")
	r.expectTool("node2", "ls /dev/shm | grep qb-", "exit 1")
	a.expect("joined "+r.start("next", "node2").join().address, 1)

	t.Log("a running Corosync keeps its sockets")
	besideCorosync(r, "node2")
}

func (r *libraryRig) awaitDaemon(node string) (librariesError string) {
	r.t.Helper()
	r.eventually(r.t, time.Minute, node+" to rejoin", func() bool {
		s, err := r.StatusOf(r.ctx, node)
		if err != nil {
			return false
		}
		librariesError = s.Node.LibrariesError
		return len(s.Node.View.Members) > 1
	})
	return librariesError
}

func besideCorosync(r *libraryRig, node string) {
	const config = `totem {\nversion: 2\ncluster_name: other\n}\nnodelist {\nnode {\nname: x\nnodeid: 9\nring0_addr: 127.0.0.1\n}\n}\n`
	if err := r.StopDaemon(node); err != nil {
		r.t.Fatal(err)
	}
	r.tool(node, "printf '"+config+"' >/run/other.conf; setsid -f corosync -f -c /run/other.conf >/run/other.log 2>&1 </dev/null")
	const query = "corosync-cmapctl -g totem.cluster_name"
	r.eventually(r.t, time.Minute, "Corosync", func() bool { return strings.Contains(r.tool(node, query), "other") })
	if err := r.StartDaemon(node); err != nil {
		r.t.Fatal(err)
	}
	if problem := r.awaitDaemon(node); !strings.Contains(problem, "disable --now corosync") {
		r.t.Errorf("the daemon reports %q", problem)
	}
	r.expectTool(node, query, "other")
	r.expectTool(node, "grep @votequorum /proc/net/unix", "exit 1") // this Corosync leaves it free
}
