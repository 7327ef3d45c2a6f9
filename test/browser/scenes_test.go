//go:build browser

package browser

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/insight"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/compat/crmsimulate"
	"mainstay/internal/face"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
	"mainstay/status"
)

// scene is a state that a cluster can be in. Its services are configured as text; what
// happened to them is said as crm_simulate takes it, so nothing is made up.
type scene struct {
	config string
	nodes  int
	faults []string            // options of crm_simulate, carried out one after the other
	lost   string              // a node that has just vanished
	then   func(string) string // the document as text, for what no option says
	change func(*ops.State)    // what a daemon knows besides
	past   []ops.Transition    // what the cluster did, every three hours
	still  bool                // nothing is started or stopped by itself
}

const shop = `
primitive power stonith:fence_playground op monitor interval=60
primitive vip IPaddr2 params ip=10.0.0.80 op monitor interval=10s
primitive web systemd:nginx op monitor interval=10s
primitive db ocf:heartbeat:pgsql params pgdata=/srv/pg op monitor interval=10s op start timeout=60s op stop timeout=60s
primitive disk ocf:heartbeat:Filesystem params device=/dev/vg/pg directory=/srv/pg fstype=ext4 op monitor interval=20s
group front vip web
group store disk db
primitive cache ocf:heartbeat:redis op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone caches cache meta promotable=true
primitive probe ocf:heartbeat:ping params host_list=10.0.0.1 op monitor interval=10s
clone probes probe
order store-first Mandatory: store front
colocation front-apart -10: front store
location front-left front 50: node1
property stonith-enabled=true
rsc_defaults migration-threshold=3 resource-stickiness=100
`

// build makes the document of a scene.
func (s scene) build(t *testing.T) *cib.Elem {
	t.Helper()
	var text strings.Builder
	up := []string{}
	for i := range s.nodes {
		fmt.Fprintf(&text, "node %d: node%d\n", i+1, i+1)
		up = append(up, "-u", fmt.Sprintf("node%d", i+1))
	}
	root, _, problems := crm.Load(text.String()+s.config, cib.Empty(), crm.Update)
	for _, p := range problems {
		if p.Severity == cib.Error {
			t.Fatalf("the scene's configuration, line %d: %s", p.Line, p.Msg)
		}
	}
	root = play(t, root.With("have-quorum", "1"), up...)
	for range 3 {
		root = settle(root)
	}
	for _, f := range s.faults {
		root = play(t, root, strings.Fields(f)...)
	}
	if s.lost != "" {
		root = insight.Lose(root, s.lost)
	}
	if s.then != nil {
		next, err := cib.Parse([]byte(s.then(string(root.AppendXML(nil, true)))))
		if err != nil {
			t.Fatal(err)
		}
		root = next
	}
	return root
}

// play has crm_simulate carry out what happened and what the cluster does about it.
func play(t *testing.T, root *cib.Elem, options ...string) *cib.Elem {
	t.Helper()
	out := filepath.Join(t.TempDir(), "cib.xml")
	var said bytes.Buffer
	args := append([]string{"--xml-pipe", "--simulate", "--save-output", out, "--set-datetime", time.Now().Format(time.RFC3339)}, options...)
	if code := crmsimulate.Run(args, bytes.NewReader(root.AppendXML(nil, true)), &said, &said); code != 0 {
		t.Fatalf("crm_simulate %s: exit %d\n%s", strings.Join(options, " "), code, said.String())
	}
	next, err := face.OpenCIB(out)
	if err != nil {
		t.Fatal(err)
	}
	return next
}

// settle carries out what the scheduler plans, and then the next steps of errands.
func settle(root *cib.Elem) *cib.Elem {
	for range 10 {
		in := sched.Input{CIB: root, Now: time.Now()}
		if r := sched.Schedule(in); len(r.Graph.Work()) > 0 {
			root = dryrun.Outcome(in, r.Graph)
			continue
		}
		steps := errand.Next(errand.Input{CIB: root, Rest: errand.Idle, Now: time.Now()})
		if len(steps) == 0 {
			return root
		}
		for _, s := range steps {
			next, err := cib.Apply(root, s.Edits)
			if err != nil {
				panic("the step of an errand: " + err.Error())
			}
			root = next
		}
	}
	return root
}

// cluster brings a scene to life: it does what it is told, as the scheduler says.
func (s scene) cluster(t *testing.T) *fake.Cluster {
	t.Helper()
	root := s.build(t)
	var names []string
	for n := range root.Path("configuration", "nodes").Named("node") {
		names = append(names, n.Get("uname"))
	}
	c := fake.New(root, names...)
	c.Unpack = func(root *cib.Elem) *status.Cluster { return sched.Unpack(sched.Input{CIB: root, Now: time.Now()}) }
	if !s.still {
		c.Settle = settle
	}
	c.Change(func(n *ops.State) {
		n.Cluster = "shop"
		for _, p := range n.Peers[min(1, len(n.Peers)):] {
			n.Links = append(n.Links, ops.Link{Node: p.Name, Addr: fmt.Sprintf("10.0.0.%d", p.ID), Up: true, RTT: 310 * time.Microsecond, MTU: 1400})
		}
		for _, p := range n.Peers {
			n.Quorum.Voters = append(n.Quorum.Voters, ops.Voter{Node: p.ID, Votes: 1})
		}
		if s.change != nil {
			s.change(n)
		}
	})
	for i, past := range s.past {
		at := time.Now().Add(-time.Duration(len(s.past)-i) * 3 * time.Hour)
		past.Number, past.Started, past.Ended, past.Outcome, past.Input = i+1, at, at.Add(1400*time.Millisecond), "complete", root
		c.Keep(past)
	}
	return c
}

// lose marks nodes as gone in what the daemon knows.
func lose(names ...string) func(*ops.State) {
	return func(n *ops.State) {
		n.Peers = slices.Clone(n.Peers)
		for i, p := range n.Peers {
			if slices.Contains(names, p.Name) {
				n.Peers[i].Member = false
				n.Quorum.Votes--
			}
		}
		for i, l := range n.Links {
			n.Links[i].Up = !slices.Contains(names, l.Node)
		}
		n.Quorum.Quorate = n.Quorum.Votes >= n.Quorum.Needed
	}
}
