package crmshell

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/ops"
)

// recorded is a cluster that did two things.
type recorded []ops.Transition

func (r recorded) History(context.Context) ([]ops.Transition, error) {
	newest := slices.Clone(r)
	slices.Reverse(newest)
	return newest, nil
}

func (r recorded) Transition(_ context.Context, key string) (*ops.Transition, error) {
	for i := range r {
		if r[i].Key == key {
			return &r[i], nil
		}
	}
	return nil, fmt.Errorf("no %s", key)
}

func (r recorded) CIB(context.Context) (*cib.Elem, error) { return r[len(r)-1].Input, nil }

// The history of a live cluster is told as crmsh tells that of an archive.
func TestCrmHistory(t *testing.T) {
	document := func(ids ...string) *cib.Elem {
		list := ""
		for _, id := range ids {
			list += fmt.Sprintf(`<primitive id="%s" class="ocf" provider="pacemaker" type="Dummy"/>`, id)
		}
		root, err := cib.Parse([]byte(`<cib validate-with="pacemaker-3.9"><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources>` + list + `</resources><constraints/></configuration><status/></cib>`))
		if err != nil {
			t.Fatal(err)
		}
		return root
	}
	operation := func(rsc string) *graph.Graph {
		return &graph.Graph{Actions: []*graph.Action{{ID: 3, Kind: graph.Resource, Task: "start", Key: rsc + "_start_0", Node: "n1", Rsc: &graph.Rsc{ID: rsc}}}}
	}
	at := time.Date(2026, 12, 23, 18, 1, 1, 0, time.UTC)
	r := recorded{
		{Key: "n1-1", Number: 1, Coordinator: "n1", Started: at, Ended: at.Add(time.Second), Trigger: "configuration changed", Outcome: "complete",
			Summary: []string{"  * Start      a     ( n1 )"}, Actions: 1, Input: document("a"), Graph: operation("a")},
		{Key: "n1-2", Number: 2, Coordinator: "n1", Started: at.Add(time.Minute), Trigger: "configuration changed",
			Summary: []string{"  * Start      b     ( n1 )"}, Failed: []string{"b_start_0 on n1"}, Actions: 1, Input: document("a", "b"), Graph: operation("b")},
	}
	for _, c := range []struct{ words, want string }{
		{"transitions", "Time                            Name            Node            Tags\n" +
			"2026-12-23 18:01:01 - 18:01:02: pe-input-1      n1              a\n" +
			"2026-12-23 18:02:01 - --:--:--: pe-input-2      n1              b error\n"},
		{"peinputs", "pe-input-1\npe-input-2\n"},
		{"info", "Source: live\nPeriod: 2026-12-23 18:01:01 - 2026-12-23 18:02:01\nNodes: n1\nResources: a b\nTransitions: 1 2\n"},
		{"resource a", "Dec 23 18:01:01 n1 crmd[1]: notice: Initiating start operation a_start_0 on n1 | action 3\n"},
		{"transition tags 1", "a\n"},
		{"transition tags -1", "a\n"},
		{"transition tags", "b error\n"},
		{"show 1", "primitive a ocf:pacemaker:Dummy\n"},
		{"diff 1 live", "+primitive b ocf:pacemaker:Dummy\n"},
		{"log n1", "Transition 1 (Complete=1"},
		{"latest", "Initiating start operation b_start_0"},
	} {
		var out strings.Builder
		p := &historyLevel{of: r, zone: time.UTC, show: func(f string, args ...any) { fmt.Fprintf(&out, f, args...) }}
		if known, err := p.run(t.Context(), strings.Fields(c.words)); !known || err != nil {
			t.Errorf("%s: known: %t, %v", c.words, known, err)
		}
		if !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: got\n%swant\n%s", c.words, out.String(), c.want)
		}
	}
	p := &historyLevel{of: r, zone: time.UTC, show: func(string, ...any) {}}
	if known, _ := p.run(t.Context(), []string{"n1-2"}); known {
		t.Error("the name of a transition is no command of crmsh")
	}
	if _, err := p.run(t.Context(), []string{"show", "7"}); err == nil {
		t.Error("a transition that there was not is shown")
	}
}
