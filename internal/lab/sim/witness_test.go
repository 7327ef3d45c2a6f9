package sim

import (
	"testing"
	"time"

	"mainstay/conf"
)

const witnessed = `totem {
 cluster_name: w
 token: 1000
}
nodelist {
 node {
  name: n1
  nodeid: 1
  ring0_addr: 10.0.0.1
 }
 node {
  name: n2
  nodeid: 2
  ring0_addr: 10.0.0.2
 }
}
quorum {
 provider: corosync_votequorum
 device {
  model: net
  net {
   host: 192.0.2.9
   algorithm: ffsplit
  }
 }
}
`

// Two nodes with a witness: who is alone with it goes on, who is cut off from it and the
// other does not, and without the witness both go on as long as they see each other.
func TestSimWitness(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		file, problems := conf.Parse([]byte(witnessed), "corosync.conf")
		if conf.Failed(problems) {
			t.Fatal(problems)
		}
		c := newTest(t, seed, Options{Conf: file, Log: *logs})
		c.Boot()
		quorate := func(name string) bool { s := c.State(name); return s.Quorum.Quorate && !s.Quorum.Pending }
		look := func(what string, n1, n2 bool) {
			t.Helper()
			c.Run(c.Now + 10*time.Second)
			if quorate("n1") != n1 || quorate("n2") != n2 {
				t.Errorf("seed %d: %s: n1 quorate: %v, n2: %v", seed, what, quorate("n1"), quorate("n2"))
			}
		}
		look("all is well", true, true)
		c.LoseWitness(true)
		look("without the witness", true, true)
		c.LoseWitness(false)
		for _, f := range []Fault{{Kind: LinkCut, Node: "n1", Link: AllLinks}, {Kind: LinkCut, Node: "n2", Link: AllLinks}} {
			look("before "+f.String(), true, true)
			c.Inject(f)
			look(f.String(), f.Node != "n1", f.Node != "n2")
			c.Repair(f)
		}
		dead := Fault{Kind: Dead, Node: "n2"}
		look("before "+dead.String(), true, true)
		c.Inject(dead)
		c.Run(c.Now + 10*time.Second)
		if !quorate("n1") {
			t.Errorf("seed %d: n1 is alone with the witness and has no quorum", seed)
		}
		c.LoseWitness(true)
		c.Run(c.Now + 10*time.Second)
		if quorate("n1") {
			t.Errorf("seed %d: n1 is alone without the witness and has quorum", seed)
		}
	})
}
