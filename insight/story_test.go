package insight_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
)

var now = time.Unix(1_700_000_000, 0).UTC()

// TestStories runs testdata/*.story. "cluster" takes a configuration in the crm language and
// brings everything up, as the scheduler wants it; each operation took 300 ms. Then:
//
//	survival            what each node's death would cost
//	set RSC NAME VALUE  what a meta attribute would do
//	standby NODE        what that would do
//	die RSC             what the cluster does when it dies
//	failed RSC          it died
//	fencing NODE        it is being cut off
//	gone NODE           it is off from now on
//	vanished NODE [fencing]
//	without NODE…       the votes of these nodes are missing
//	overview            the state in a sentence
//	timings RSC
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := &stage{t: t}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var args []string
			for _, a := range d.CmdArgs {
				args = append(args, a.Key)
			}
			return s.do(d.Cmd, args, d.Input)
		})
	})
}

type stage struct {
	t    *testing.T
	root *cib.Elem
	node *ops.State
}

func (s *stage) do(cmd string, args []string, input string) string {
	var b strings.Builder
	in := sched.Input{CIB: s.root, Now: now}
	switch cmd {
	case "cluster":
		s.up(input)
	case "survival":
		for _, n := range insight.Survival(in, s.node, insight.PaceOf(s.root)).Nodes {
			fmt.Fprintf(&b, "%s %s, fenced by %q: %s\n", n.Node, n.Level, n.Fence, n.Sentence)
			tell(&b, n.Outages)
		}
	case "set":
		s.plan(&b, intent.SetResource(intent.Resource(s.root, args[0]), intent.Meta, args[1], args[2]).Edits)
	case "delete":
		s.plan(&b, []cib.Edit{{Op: cib.OpDeleteAll, XPath: "//resources/*[@id='" + args[0] + "']"}})
	case "standby":
		s.plan(&b, intent.SetNode(intent.Node(s.root, args[0]), intent.Params, "standby", "on").Edits)
	case "die":
		after, err := insight.Die(s.root, intent.Resource(s.root, args[0]).Elem, "", now)
		if err != nil {
			return err.Error()
		}
		s.tellPlan(&b, after)
	case "failed": // its monitor has found it dead
		after, err := insight.Die(s.root, intent.Resource(s.root, args[0]).Elem, "", now)
		if err != nil {
			return err.Error()
		}
		s.root = after
	case "fencing":
		s.node.Fencing = []ops.Fencing{{Node: args[0], Action: "reboot", Started: now}}
	case "gone":
		s.root = s.settle(insight.Off(s.root, args[0]))
	case "vanished": // and is being fenced, or not yet
		s.root = insight.Lose(s.root, args[0])
		if len(args) > 1 {
			s.node.Fencing = []ops.Fencing{{Node: args[0], Action: "reboot", Started: now}}
		}
	case "without":
		s.node.Quorum.Votes, s.node.Quorum.Quorate = 3-len(args), len(args) < 2
		for i := range s.node.Peers {
			s.node.Peers[i].Member = !strings.Contains(strings.Join(args, " "), s.node.Peers[i].Name)
		}
	case "overview":
		o := insight.See(new(sched.Planner), in, s.node).Overview()
		fmt.Fprintf(&b, "%s: %s\n", o.Level, o.Sentence)
		tellWhy(&b, o.Resources)
		for _, f := range o.Failures {
			fmt.Fprintf(&b, "%s of %s on %s: %s %q, count %d; %s\n", f.Task, f.Resource, f.Node, f.Text, f.Reason, f.Count, f.Remedy)
		}
		if text, err := json.Marshal(o); err != nil || strings.Contains(string(text), "null,\"") && strings.Contains(string(text), "s\":null") {
			s.t.Errorf("a list is null: %v %s", err, text)
		}
	case "timings":
		list, err := insight.Timings(s.root, args[0])
		if err != nil {
			return err.Error()
		}
		for _, x := range list {
			fmt.Fprintf(&b, "%s %s/%d on %s: %d of %d ms, rc %d, ok %t\n", x.Resource, x.Task, x.Interval, x.Node, x.Took, x.Timeout, x.RC, x.OK)
		}
	default:
		s.t.Fatalf("unknown command %q", cmd)
	}
	return b.String()
}

// tellWhy tells of everything that does not run why.
func tellWhy(b *strings.Builder, list []ops.ResourceShown) {
	for _, r := range list {
		if r.Why != "" {
			fmt.Fprintf(b, "%s does not run: %s\n", r.ID, r.Why)
		}
		if r.Level == ops.LevelUnknown && len(r.Members) == 0 {
			fmt.Fprintf(b, "%s is in an unknown state\n", r.ID)
		}
		tellWhy(b, r.Members)
	}
}

// up makes a cluster of three members from a configuration.
func (s *stage) up(text string) {
	root, _, problems := crm.Load("node 1: n1\nnode 2: n2\nnode 3: n3\n"+text, cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		s.t.Fatal(problems)
	}
	root = root.With("have-quorum", "1").With("dc-uuid", "1")
	s.node = &ops.State{Self: "n1", Cluster: "story", Quorum: ops.Quorum{Quorate: true, Votes: 3, Expected: 3, Needed: 2}}
	for i, name := range []string{"n1", "n2", "n3"} {
		root = insight.Return(root, name)
		id := member.NodeID(i + 1)
		s.node.Peers = append(s.node.Peers, ops.Node{ID: id, Name: name, Member: true})
		s.node.Quorum.Voters = append(s.node.Quorum.Voters, ops.Voter{Node: id, Votes: 1})
	}
	s.root = s.settle(root)
}

// settle carries out what the scheduler wants until it wants nothing more.
func (s *stage) settle(root *cib.Elem) *cib.Elem {
	for range 10 {
		in := sched.Input{CIB: root, Now: now}
		g := sched.Schedule(in).Graph
		if len(g.Work()) == 0 {
			break
		}
		text := strings.ReplaceAll(dryrun.Outcome(in, g).String(), `exec-time="0"`, `exec-time="300"`)
		var err error
		if root, err = cib.Parse([]byte(text)); err != nil {
			s.t.Fatal(err)
		}
	}
	return root
}

func (s *stage) plan(b *strings.Builder, edits []cib.Edit) {
	after, err := cib.Apply(s.root, edits)
	if err != nil {
		s.t.Fatal(err)
	}
	s.tellPlan(b, after)
}

func (s *stage) tellPlan(b *strings.Builder, after *cib.Elem) {
	p := insight.PlanFor(s.root, after, now, insight.PaceOf(s.root), sched.Schedule(sched.Input{CIB: after, Now: now}))
	fmt.Fprintf(b, "%s\n", p.Sentence)
	for _, a := range p.Actions {
		fmt.Fprintf(b, "%s\n", insight.Line(a))
	}
	tell(b, p.Outages)
	for _, line := range strings.Split(p.Diff, "\n") {
		if line != "" {
			fmt.Fprintf(b, "  %s\n", line)
		}
	}
}

func tell(b *strings.Builder, list []ops.Outage) {
	for _, o := range list {
		if o.ForGood {
			fmt.Fprintf(b, "  %s stays down: %s\n", o.Service, o.Why)
		} else {
			fmt.Fprintf(b, "  %s is away %s, assumed %q, %v\n", o.Service, insight.Seconds(o.Seconds), o.Assumed, o.Phases)
		}
	}
}
