package engine

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/conf"
	"mainstay/ring"
)

// TestParseConfig: what the parts of a node know of a file is said where it is read.
func TestParseConfig(t *testing.T) {
	if conf.MaxNodes != ring.MaxMembers {
		t.Errorf("a file may name %d nodes, the ring takes %d", conf.MaxNodes, ring.MaxMembers)
	}
	const nodes = "nodelist {\n node {\n name: a\n nodeid: 1\n ring0_addr: 10.0.0.1\n }\n node {\n nodeid: 2\n ring0_addr: 10.0.0.2\n }\n}\n"
	for quorum, want := range map[string]string{
		"last_man_standing: 1":            "last_man_standing without wait_for_all",
		"two_node: 1\n wait_for_all: 0":   "fence each other",
		"allow_downscale: 1":              "allow_downscale assumes",
		"provider: corosync_votequorum":   "",
		"two_node: 1\n expected_votes: 3": "requires expected_votes to be 2",
	} {
		_, ps := ParseConfig([]byte(nodes+"quorum {\n "+quorum+"\n}\n"), "f")
		said := fmt.Sprint(ps)
		if !strings.Contains(said, want) || conf.Failed(ps) != strings.Contains(quorum, "votes: 3") || want == "" && strings.Contains(said, "quorum:") {
			t.Errorf("%s: %s", quorum, said)
		}
	}
	c, _ := ParseConfig([]byte(nodes), "f")
	if got := names(c); got[1] != "a" || got[2] != "" {
		t.Errorf("a node that has not said its name is called %v", got)
	}
}

// A number that was cut short on its way to the disk is no smaller number.
func TestDecodeNumber(t *testing.T) {
	if n, err := DecodeNumber([]byte("42\n")); n != 42 || err != nil {
		t.Errorf("42: %d, %v", n, err)
	}
	for _, text := range []string{"4", "", "\n", "x\n"} {
		if n, err := DecodeNumber([]byte(text)); err == nil {
			t.Errorf("%q is read as %d", text, n)
		}
	}
}
