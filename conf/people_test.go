package conf

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"mainstay/member"
)

// debian is the file that Debian's corosync comes with, without its comments.
const debian = `totem {
	version: 2
	cluster_name: debian
	crypto_cipher: none
	crypto_hash: none
}
logging {
	fileline: off
	to_stderr: yes
	to_logfile: yes
	logfile: /var/log/corosync/corosync.log
	to_syslog: yes
	debug: off
	logger_subsys {
		subsys: QUORUM
		debug: off
	}
}
quorum {
	provider: corosync_votequorum
}
nodelist {
	node {
		name: node1
		nodeid: 1
		ring0_addr: 127.0.0.1
	}
}
`

// trio is three nodes as pcs writes them.
const trio = `totem {
    version: 2
    cluster_name: c
    transport: knet
}
nodelist {
    node {
        ring0_addr: 10.0.0.1
        name: n1
        nodeid: 1
    }
    node {
        ring0_addr: 10.0.0.2
        name: n2
        nodeid: 2
    }
    node {
        ring0_addr: 10.0.0.3
        name: n3
        nodeid: 3
    }
}
quorum {
    provider: corosync_votequorum
}
`

// TestPeoplesFiles: what Corosync 3.1.7 starts with ("corosync -t", and its map and its
// count of votes when it runs) is usable, and means the same.
func TestPeoplesFiles(t *testing.T) {
	device := "votequorum\n device {\n model: net\n %s\n net {\n host: q\n %s\n }\n %s\n }"
	withDevice := func(keys, net, heuristics string) string {
		return "votequorum|" + fmt.Sprintf(device, keys, net, heuristics)
	}
	for _, x := range []struct {
		edit string // of trio: what is there|what people have in its place
		get  func(*Config) any
		want any
	}{
		{"ring0|ring1", func(c *Config) any { return fmt.Sprint(c.Nodes[0].Addrs, c.LinkNumbers(), c.Port(1)) }, "[ 10.0.0.1] [1] 5406"},
		{"knet|knet\n interface {\n knet_link_priority: 5\n }\n interface {\n knet_link_priority: 7\n}", func(c *Config) any { return c.Interface(0).Priority }, 7},
		{"knet|knet\n interface {\n linknumber: 1\n mcastport: 7000\n }\n interface {\n mcastport: 0\n}", func(c *Config) any { return c.Port(0) }, 5405},
		{"knet|knet", func(c *Config) any { return c.Interface(0).Priority }, 1},
		{"knet|knet\n interface {\n knet_link_priority: 0\n knet_ping_interval: 0\n knet_pong_count: 0\n }", func(c *Config) any { return c.Interface(0) }, Interface{}},
		{"knet|knet\n cluster_uuid: 3f2a\n netmtu: 65536", func(c *Config) any { return c.Totem.MTU }, 0},
		{"knet|knet\n netmtu: 0\n knet_mtu: 65536", func(c *Config) any { return c.Totem.MTU }, 0},
		{"knet|knet\n netmtu: 9000\n knet_mtu: 0", func(c *Config) any { return c.Totem.MTU }, 9000},
		{"knet|knet\n token: 0\n hold: 0\n join: 0\n consensus: 0\n merge: 0\n token_retransmit: 0\n window_size: 0\n max_messages: 0",
			func(c *Config) any { return c.Totem.Token }, time.Second},
		{"knet|knet\n hold: 9000", func(c *Config) any { return c.Totem.Hold }, time.Duration(0)},
		{"votequorum|votequorum\n two_node: 1", func(c *Config) any { return c.Quorum.TwoNode }, false},
		{"votequorum|votequorum\n two_node: 1\n expected_votes: 2", func(c *Config) any { return c.Quorum.TwoNode }, false},
		{"votequorum|votequorum\n expected_votes: 0\n two_node: 0\n last_man_standing_window: 0", func(c *Config) any { return c.Quorum.ExpectedVotes }, 0},
		{"votequorum|votequorum\n auto_tie_breaker: 1\n auto_tie_breaker_node: 7 1", func(c *Config) any { return c.Quorum.AutoTieBreaker }, true},
		{"votequorum|votequorum\n device {\n votes: 1\n}", func(c *Config) any { return c.Quorum.Device == nil }, true},
		{withDevice("timeout: 0\n sync_timeout: 0", "connect_timeout: 0\n port: 0", ""), func(c *Config) any { return c.Quorum.Device.Net.Port }, 5403},
		{withDevice("", "tls: no", ""), func(c *Config) any { return c.Quorum.Device.Net.TLS }, "off"},
		{withDevice("", "tls: yes\n keep_active_partition_tie_breaker: yes", ""), func(c *Config) any { return c.Quorum.Device.Net.TLS }, "on"},
		{withDevice("", "", "heuristics {\n mode: yes\n timeout: 0\n interval: 0\n exec_a: /bin/true\n}"), func(c *Config) any { return c.Quorum.Device.Heuristics.Mode }, "on"},
		{"totem {|resources {\n watchdog_device:\n watchdog_timeout: 0\n}\ntotem {", func(c *Config) any { return c.Watchdog.Asked() }, false},
		{"name: n2|name:", func(c *Config) any { return c.Nodes[1].Unnamed }, true},
		{"ring0_addr: 10.0.0.2\n        name: n2|ring0_addr: db2.example.org", func(c *Config) any { return c.Nodes[1].Name }, "db2.example.org"},
	} {
		from, to, _ := strings.Cut(x.edit, "|")
		text := strings.ReplaceAll(trio, from, to)
		c, ps := Parse([]byte(text), "corosync.conf")
		if Failed(ps) {
			t.Errorf("%s: %v", to, ps)
			continue
		}
		if got := x.get(c); !reflect.DeepEqual(got, x.want) {
			t.Errorf("%s: got %v, want %v", to, got, x.want)
		}
		again, ps := Parse(c.Format(), "corosync.conf")
		if Failed(ps) || !reflect.DeepEqual(c, again) {
			t.Errorf("%s: written and read it is another: %v\n%+v\n%+v", to, ps, c, again)
		}
	}
}

// TestDebiansFile: the file that the package brings starts, with a warning about the
// protection that it switches off.
func TestDebiansFile(t *testing.T) {
	c, ps := Parse([]byte(debian), "/etc/corosync/corosync.conf")
	if Failed(ps) || !c.Totem.KeyOptional || !strings.Contains(fmt.Sprint(ps), "corosync-keygen") {
		t.Errorf("%+v\n%v", c.Totem, ps)
	}
}

// TestTooManyNodes: a cluster of more nodes than the ring takes is refused, wherever a
// file is read, and on an installed Corosync is that one's to judge.
func TestTooManyNodes(t *testing.T) {
	text := "totem {\n version: 2\n}\nnodelist {\n"
	for i := range MaxNodes + 1 {
		text += fmt.Sprintf(" node {\n name: n%d\n nodeid: %d\n ring0_addr: 10.0.0.%d\n }\n", i+1, i+1, i+1)
		_, ps := Parse([]byte(text+"}\n"), "f")
		if Failed(ps) != (i+1 > MaxNodes) {
			t.Fatalf("%d nodes: %v", i+1, ps)
		}
		if i+1 > MaxNodes && !strings.Contains(fmt.Sprint(ps), "the limit is 32") {
			t.Errorf("the limit is not named: %v", ps)
		}
	}
	if _, ps := Parse([]byte(text+"}\nsystem {\n engine: corosync\n}\n"), "f"); Failed(ps) {
		t.Errorf("on an installed Corosync: %v", ps)
	}
}

// TestPairs: a cluster has two_node exactly while it has two nodes, and nothing else
// decides between equal halves.
func TestPairs(t *testing.T) {
	one := strings.NewReplacer("debian", "lab").Replace(debian)
	add := func(text string, id int) string {
		out, err := AddNode([]byte(text), Node{ID: member.NodeID(id), Name: fmt.Sprint("x", id), Addrs: []string{fmt.Sprint("127.0.0.", id)}, Votes: 1})
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	remove := func(text string, id int) string {
		out, err := RemoveNode([]byte(text), fmt.Sprint("x", id))
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	two := add(one, 2)
	three := add(two, 3)
	for name, x := range map[string]struct {
		text string
		want bool
	}{
		"one": {one, false}, "two": {two, true}, "three": {three, false}, "two again": {remove(three, 3), true}, "one again": {remove(two, 2), false},
		"two that have a tie breaker": {remove(strings.Replace(three, "votequorum", "votequorum\n auto_tie_breaker: 1", 1), 3), false},
		"three that expected two":     {add(strings.Replace(two, "votequorum", "votequorum\n expected_votes: 2", 1), 3), false},
	} {
		c, ps := Parse([]byte(x.text), "f")
		if Failed(ps) || c.Quorum.TwoNode != x.want || strings.Contains(x.text, "two_node") != x.want || c.Quorum.ExpectedVotes != 0 {
			t.Errorf("%s: two_node %v, want %v; %v\n%s", name, c.Quorum.TwoNode, x.want, ps, x.text)
		}
	}
}

// TestSetAddress: a node's addresses are changed where they stand.
func TestSetAddress(t *testing.T) {
	got, err := SetAddress([]byte(trio), "n2", []string{"10.0.0.22"})
	if want := strings.Replace(trio, "10.0.0.2", "10.0.0.22", 1); err != nil || string(got) != want {
		t.Errorf("%v\n%s", err, got)
	}
	for name, addrs := range map[string][]string{"n4": {"10.0.0.9"}, "n2": {"10.0.0.8", "10.1.0.8"}, "n1": {"10.0.0.3"}, "n3": {"fd00::3"}} {
		if got, err := SetAddress([]byte(trio), name, addrs); err == nil {
			t.Errorf("%s %v was taken:\n%s", name, addrs, got)
		}
	}
}
