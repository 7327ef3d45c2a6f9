package insight_test

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
)

// large is a cluster of 16 nodes on which 1,000 services run.
func large(b *testing.B) sched.Input {
	var text strings.Builder
	text.WriteString("property stonith-enabled=false\nrsc_defaults resource-stickiness=100\n")
	for i := range 16 {
		fmt.Fprintf(&text, "node %d: n%d\n", i+1, i+1)
	}
	for i := range 1000 {
		fmt.Fprintf(&text, "primitive r%d ocf:heartbeat:Dummy op monitor interval=10s\n", i)
	}
	root, _, problems := crm.Load(text.String(), cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		b.Fatal(problems)
	}
	root = root.With("have-quorum", "1").With("dc-uuid", "1")
	for i := range 16 {
		root = insight.Return(root, fmt.Sprintf("n%d", i+1))
	}
	for range 2 {
		in := sched.Input{CIB: root, Now: now}
		root = dryrun.Outcome(in, sched.Schedule(in).Graph)
	}
	return sched.Input{CIB: root, Now: now}
}

func BenchmarkSurvival(b *testing.B) {
	in := large(b)
	pace := insight.PaceOf(in.CIB)
	for b.Loop() {
		if s := insight.Survival(in, nil, pace); len(s.Nodes) != 16 || len(s.Nodes[0].Outages) < 50 {
			b.Fatalf("%+v", s.Nodes[0])
		}
	}
}

func BenchmarkOverview(b *testing.B) {
	in := large(b)
	p := new(sched.Planner)
	for b.Loop() {
		if o := insight.See(p, in, &ops.State{Quorum: ops.Quorum{Quorate: true}}).Overview(); o.Level != "ok" {
			b.Fatal(o.Sentence)
		}
	}
}
