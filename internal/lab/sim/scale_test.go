package sim

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/member"
	"mainstay/ring"
)

// cloud has members, and remote nodes with five services each that may also run on the next one.
func cloud(members, remotes int) Options {
	o := Options{Nodes: members, Token: time.Second, RebootTime: time.Hour, Shared: true, Plain: true}
	var resources, constraints strings.Builder
	for i := range remotes {
		name := fmt.Sprint("far", i)
		o.Remotes = append(o.Remotes, name)
		resources.WriteString(remoteNode(name, "reconnect_interval", "1h"))
		for j := range 5 {
			id := fmt.Sprintf("s%d-%d", i, j)
			resources.WriteString(primitive(id, 60, ""))
			for k := range 2 {
				fmt.Fprintf(&constraints, `<rsc_location id="l%[1]d-%[2]s" rsc="%[2]s" node="far%[3]d" score="%[4]d" resource-discovery="exclusive"/>`,
					k, id, (i+k)%remotes, 200-100*k)
			}
		}
	}
	root := many(members, 0)
	root = root.Put(root.Child("configuration").Append(parse("<rsc_defaults>" + pairs("meta_attributes", "rd", "resource-stickiness", "50") + "</rsc_defaults>")))
	o.CIB = adding(adding(root, "resources", resources.String()), "constraints", constraints.String())
	return o
}

// Remote nodes that come together are entered into the configuration together, and before a
// service starts on them. One that does not answer holds none of them up.
func TestListedTogether(t *testing.T) {
	const members, remotes = 3, 90
	c := newTest(t, 1, cloud(members, remotes))
	c.Boot()
	c.Inject(Fault{Kind: Dead, Node: "far7"})
	epochs := map[int]bool{}
	for ; len(c.Agents.Owners("s0-0")) == 0 && c.Now < upLimit; c.Run(c.Now + time.Millisecond) {
		if s := c.State("n1"); s != nil && s.Synced {
			epochs[cib.VersionOf(s.CIB).Epoch] = true
		}
	}
	if listed := len(c.State("n1").CIB.Path("configuration", "nodes").Kids()); listed != members+remotes-1 || len(epochs) > members+1 {
		t.Errorf("%d nodes are listed after %v, in %d versions of the configuration", listed, c.Now, len(epochs))
	}
}

// BenchmarkRemoteNodes brings up such a cloud, and has a service, a remote node and a member
// die. It reports the processor time that each costs the whole cluster, and what the coordinator
// holds in memory afterwards.
func BenchmarkRemoteNodes(b *testing.B) {
	for _, remotes := range []int{250, 500, 1000} {
		b.Run(fmt.Sprint(remotes), func(b *testing.B) {
			for b.Loop() {
				c, err := NewCluster(1, cloud(16, remotes))
				if err != nil {
					b.Fatal(err)
				}
				costs(b, c)
			}
		})
	}
}

func costs(b *testing.B, c *Cluster) {
	phase := func(name string, do func(), wait time.Duration) time.Duration {
		began := cpu(b)
		do()
		if c.Run(c.Now + wait); !c.Settle(quietLimit) {
			b.Fatalf("%s: no rest: %v", name, c.Broken())
		}
		took := cpu(b) - began
		if i := slices.IndexFunc(c.Agents.services.list, func(s Service) bool { return len(c.Agents.Owners(s.ID)) != 1 }); i >= 0 {
			b.Fatalf("%s: %s does not run once", name, c.Agents.services.list[i].ID)
		}
		b.ReportMetric(took.Seconds(), "cpu-s-"+name)
		return took
	}
	took, results := phase("start", c.Boot, 0), 0
	for _, e := range c.Entries(0) {
		if e.Kind == "operation" {
			results++
		}
	}
	b.ReportMetric(took.Seconds()*1000/float64(results), "cpu-ms/result")
	phase("service", func() { c.Inject(Fault{Kind: Crash, Resource: "s0-0"}) }, time.Second)
	phase("remote", func() { c.Inject(Fault{Kind: Dead, Node: "far1"}) }, 10*time.Second)
	moves := c.Agents.moves
	phase("member", func() { c.Inject(Fault{Kind: Dead, Node: "n2"}) }, 2*time.Second)
	if c.Agents.moves != moves {
		b.Error("the loss of a member touched services")
	}
	c.only(c.planner())
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.HeapAlloc>>20), "MiB-coordinator")
	runtime.KeepAlive(c)
}

// only lets go of everything but one machine's daemon.
func (c *Cluster) only(keep *Machine) {
	for _, m := range c.All() {
		if m.disk, m.boot = newDisk(), nil; m != keep {
			m.daemon = nil
		}
		if m.post != nil {
			*m.post = outpost{}
		}
	}
	c.shared.Forget()
	*c.World = World{Machines: []*Machine{keep}}
	*c = Cluster{World: c.World}
}

// BenchmarkMembers tells what rings of many members cost at rest, and how soon they notice a death.
// "make bench-members" raises the ring's limit for it.
func BenchmarkMembers(b *testing.B) {
	for _, n := range slices.Compact([]int{3, 16, 32, ring.MaxMembers}) {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			file, _, err := plainConf(Options{Nodes: 3, Token: time.Second})
			if err != nil {
				b.Fatal(err)
			}
			for i := 4; i <= n; i++ { // a file may not list so many
				file.Nodes = append(file.Nodes, conf.Node{ID: member.NodeID(i), Name: fmt.Sprint("n", i), Votes: 1, Addrs: []string{fmt.Sprint("10.0.0.", i), fmt.Sprint("10.0.1.", i)}})
			}
			for b.Loop() {
				c, err := NewCluster(1, Options{Conf: file, CIB: many(n, 1), Forgetful: true, Shared: true})
				if err != nil {
					b.Fatal(err)
				}
				if c.Boot(); !c.Settle(upLimit) {
					b.Fatalf("no rest:\n%.4000s", c.Story())
				}
				packets, began := c.Net.sent, cpu(b)
				c.Run(c.Now + 10*time.Second)
				b.ReportMetric(float64(c.Net.sent-packets)/10/float64(n), "packets/s/member")
				b.ReportMetric((cpu(b)-began).Seconds()*10/float64(n), "%core/member")
				died := c.Now
				c.Inject(Fault{Kind: Dead, Node: "n2"})
				for len(c.State("n1").View.Members) == n || !c.State("n1").Synced {
					c.Run(c.Now + time.Millisecond)
				}
				b.ReportMetric((c.Now - died).Seconds(), "s-to-view")
			}
		})
	}
}
