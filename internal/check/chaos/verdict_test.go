package chaos

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/status"
)

func at(second int) time.Time { return time.Unix(int64(1000+second), 0) }

// newSample reads "NODE:RESOURCE,... NODE:...". A quote after a resource marks another instance.
func newSample(second int, text string) Sample {
	s := Sample{At: at(second), Nodes: map[string]Instances{}}
	for word := range strings.FieldsSeq(text) {
		node, list, _ := strings.Cut(word, ":")
		s.Nodes[node] = Instances{Daemon: "1"}
		for id := range strings.SplitSeq(list, ",") {
			s.Nodes[node][strings.TrimSuffix(id, "'")] = id
		}
	}
	return s
}

// verdictCase is a round in which the steps last from second 10 to 20, and all else happens at 15.
type verdictCase struct {
	setup, steps, output string
	code                 int
	then                 string // a second sample
	fenced               string
	lost                 int // the second at which a lost write was acknowledged
	want                 string
}

func (c verdictCase) record(t *testing.T) *Record {
	script := parse(t, "setup "+c.setup+"\nround x\n"+c.steps)
	r := &Record{Setup: script.Setup, Round: script.Rounds[0], Begin: at(0), CIB: "kept", Stored: map[int]bool{},
		Samples: []Sample{newSample(0, "node:app,pg,pg-ip peer:pg")}}
	for _, s := range script.Rounds[0].Steps {
		r.Actions = append(r.Actions, Action{s, s.On, at(10), at(20), at(21), c.code, c.output})
	}
	if c.then != "" {
		r.Samples = append(r.Samples, newSample(15, c.then))
	}
	for node := range strings.FieldsSeq(c.fenced) {
		r.Fencings = append(r.Fencings, Fencing{node, at(15)})
	}
	if c.lost != 0 {
		r.Writes = []Write{{1, at(c.lost), true}}
	}
	return r
}

func TestJudge(t *testing.T) {
	const (
		pair, trio, async = "pair/paf", "trio/paf", "pair/paf-async"
		cut, both         = "node: !power-cut", "node: !power-cut\npeer: !power-cut"
		restarted, twice  = "node:app',pg,pg-ip peer:pg", "node:app peer:app"
	)
	for _, c := range []verdictCase{
		{setup: pair},
		{setup: pair, steps: both, then: twice, want: "two owners"},
		{setup: pair, steps: "peer starts=app: x", then: twice, want: "false success"},
		{setup: pair, steps: "peer starts=app: x", then: twice, code: 1},

		{setup: pair, steps: both, lost: 9, want: "lost writes"},
		{setup: trio, steps: cut, lost: 9, want: "lost writes"},
		{setup: trio, steps: both, lost: 9},
		{setup: trio, steps: cut + "\npeer: !unit-kill", lost: 9, want: "lost writes"},
		{setup: async, steps: "node: !unit-kill", lost: 9, want: "lost writes"},
		{setup: trio, steps: both, lost: -9, want: "lost writes"},
		{setup: trio, steps: "peer overrides: x", lost: 9, want: "lost writes"},
		{setup: async, steps: cut, lost: 9},
		{setup: async, steps: cut, lost: 2, want: "lost writes"},
		{setup: async, then: "peer:pg-ip", lost: 14},
		{setup: async, then: "peer:pg-ip", lost: 5, want: "lost writes"},

		{setup: pair, steps: cut, fenced: "node"},
		{setup: pair, steps: cut, fenced: "peer", want: "needless fencing"},
		{setup: pair, steps: "node: !daemon-kill", fenced: "node", want: "needless fencing"},
		{setup: pair, steps: "node: !isolation", fenced: "peer"},
		{setup: trio, steps: "node: !isolation", fenced: "peer", want: "needless fencing"},
		{setup: pair, steps: "peer fences=node: x", fenced: "node peer", want: "needless fencing"},
		{setup: pair, steps: cut, fenced: "node node node node node", want: "fencing loop"},

		{setup: pair, steps: "peer touches: x", then: restarted, want: "needless stop"},
		{setup: pair, steps: "peer touches=app: x", then: restarted},
		{setup: pair, steps: "peer touches: x\nnode: !unit-kill", then: restarted},
		{setup: pair, steps: "peer: x", output: "no resources are affected", then: restarted, want: "needless stop"},
		{setup: pair, steps: "peer: x", output: "PASSED", want: "false success"},
		{setup: pair, steps: "peer runs=app@node stopped=solo stores=kept: x"},
		{setup: pair, steps: "peer runs=app@peer: x", want: "false success"},
		{setup: pair, steps: "peer runs=app@peer stores=gone serves may-fail: x", code: 1},
		{setup: pair, steps: "peer touches: x", code: 1, want: "needless refusal"},
		{setup: pair, steps: "peer touches: x\nnode: !full-disk", code: 1},
		{setup: pair, steps: "peer stopped=pg: x", want: "false success"},
		{setup: pair, steps: "peer empty=peer: x", want: "false success"},
		{setup: pair, steps: "peer stores=gone: x\n" + both, want: "lost change"},
		{setup: pair, steps: "peer: !await-service", code: -1, want: "no progress"},
		{setup: pair, steps: "peer: !check-status", code: -1, want: "false status"},
	} {
		r := c.record(t)
		got := r.Judge()
		if rule, _, _ := strings.Cut(strings.Join(got, ""), ":"); rule != c.want || len(got) > 1 {
			t.Errorf("%+v: got %q\n%s", c, got, r.FormatTimeline())
		}
	}
}

func TestRemedyMustNotPromoteStaleReplica(t *testing.T) {
	for step, want := range map[string]int{"peer: online": 0, "peer remedy: online": 1} {
		r := verdictCase{setup: "pair/paf-async", steps: "node: !power-cut\n" + step, lost: 2}.record(t)
		r.Samples = []Sample{newSample(0, "node:pg,pg-ip peer:"), newSample(10, "peer:"), newSample(15, "peer:pg-ip")}
		if got := r.Judge(); len(got) != want {
			t.Errorf("%s: got %q", step, got)
		}
	}
}

func TestCompareStatus(t *testing.T) {
	started := func(id, node string, managed bool) *status.Resource {
		return &status.Resource{BaseID: id, Role: status.Started, Managed: managed, Places: []status.Place{{Node: node}}}
	}
	c := &status.Cluster{Quorate: true,
		Nodes: []status.Node{{Name: "a", Online: true}, {Name: "b", Online: true}, {Name: "c", Unclean: true}},
		Resources: []*status.Resource{
			started("app", "a", true), started("solo", "a", true), started("base", "a", false), started("pg", "c", true),
			started("pg", "a", true),
		}}
	findings := []string{"monitor-suspended:pg:a", "monitor-suspended:solo:b"}
	got := parse(t, "setup trio/paf").CompareStatus(c, findings, newSample(0, "a:app"))
	if want := []string{"b is shown online, but has no power", "solo is shown Started on a"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFindRemedies(t *testing.T) {
	const text = `Fix the cause, then run "mainstay resource cleanup pg --node a".
verify that the node is powered off, then run: mainstay fence confirm a
verify that the node is powered off, then run: mainstay fence confirm b
run "mainstay resource confirm-stopped pg --node a", or "mainstay fence a"
When that replica has caught up, run "mainstay resource clear pg a".
run "mainstay resource clear RESOURCE" or "mainstay node remove b"
last set at 08:42:41 by root on a: mainstay resource ban pg a
    mainstay node online a
  remedy: mainstay node online a
`
	var got []string
	for _, s := range FindRemedies(text, newSample(0, "a:pg")) {
		got = append(got, s.String())
	}
	want := []string{"peer remedy: mainstay resource cleanup pg --node a", "peer: mainstay fence confirm b --yes",
		"peer fences=a: mainstay fence a --yes", "peer remedy: mainstay node online a"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
