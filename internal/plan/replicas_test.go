package plan_test

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/insight"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/api/client"
	"mainstay/internal/plan"
	"mainstay/internal/pure/forecast"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/sched"
)

// synchronousCluster has a primary on n1 whose commits wait for some of its two standbys.
func synchronousCluster(t *testing.T, needed int) plan.Now {
	root := cluster(t, `property stonith-enabled=false
primitive pg ocf:pacemaker:Stateful
clone db pg meta promotable=true
location first db role=Promoted 20: n1
location second db role=Promoted 10: n2
`)
	state := &ops.State{Facts: &ops.Facts{}, Quorum: ops.Quorum{Quorate: true, Votes: 3, Expected: 3, Needed: 2}}
	for i, node := range []string{"n1", "n2", "n3"} {
		id := member.NodeID(i + 1)
		state.Peers = append(state.Peers, ops.Node{ID: id, Name: node, Member: true})
		state.Quorum.Voters = append(state.Quorum.Voters, ops.Voter{Node: id, Votes: 1})
		state.Facts.Replicas = append(state.Facts.Replicas,
			ops.Replica{Resource: "db", Node: node, State: ops.ReplicaCurrent, Synchronous: &ops.Synchronous{Needed: needed}})
	}
	return plan.Now{CIB: root, Node: state}
}

func classifyOutages(list []ops.Outage) string {
	switch {
	case len(list) == 0:
		return "none"
	case !list[0].ForGood:
		return "brief"
	case list[0].Why == forecast.CommitsBlock:
		return "blocked"
	}
	return "stopped"
}

func TestPlanCountsBlockedCommits(t *testing.T) {
	for _, c := range []struct {
		needed     int
		line, want string
	}{
		{1, "node standby n3", "none"},
		{1, "node standby n1", "brief"},
		{2, "node standby n3", "blocked"},
		{2, "node standby n1", "blocked"},
		{2, "fence n3 --yes", "blocked"},
		{2, "resource restart db", "brief"},
		{2, "resource stop db", "stopped"},
		{3, "node standby n3", "none"}, // they block already
	} {
		q := ops.MakePlan{Command: words("mainstay " + c.line)}
		p, err := maker(true).Make(t.Context(), synchronousCluster(t, c.needed), q)
		if err != nil {
			t.Fatal(err)
		}
		if got := classifyOutages(p.Outages); got != c.want {
			t.Errorf("%s with %d needed standbys: got %s (%s), want %s", c.line, c.needed, got, p.Sentence, c.want)
		}
		if c.want == "blocked" && !strings.Contains(p.Sentence, "commits of db block") {
			t.Errorf("%s: %q does not mention the commits", c.line, p.Sentence)
		}
	}
}

func TestPlanOfFailures(t *testing.T) {
	for want, s := range map[string]ops.Suppose{
		"brief":   {Fail: []string{"pg@n3"}},    // commits wait while the standby restarts
		"stopped": {Down: []string{"n2", "n3"}}, // n1 loses quorum
	} {
		p, err := maker(true).Make(t.Context(), synchronousCluster(t, 2), ops.MakePlan{Suppose: s})
		if err != nil {
			t.Fatal(err)
		}
		if got := classifyOutages(p.Outages); got != want {
			t.Errorf("%+v: got %s (%s), want %s", s, got, p.Sentence, want)
		}
	}
}

func TestSurvivalCountsBlockedCommits(t *testing.T) {
	for needed, want := range map[int]string{1: "[brief none none]", 2: "[blocked blocked blocked]"} {
		now := synchronousCluster(t, needed)
		var got []string
		for _, n := range insight.Survival(sched.Input{CIB: now.CIB, Now: began}, now.Node, insight.PaceOf(now.CIB)).Nodes {
			got = append(got, classifyOutages(n.Outages))
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%d needed standbys: got %v, want %s", needed, got, want)
		}
	}
}

func TestGuardWarnsOfBlockedCommits(t *testing.T) {
	const warning = "this blocks the commits of db, because too few synchronous standbys remain"
	for needed, want := range map[int]string{1: "", 2: warning, 3: ""} {
		now, got := synchronousCluster(t, needed), ""
		c := fake.New(now.CIB, "n1", "n2", "n3")
		c.Change(func(s *ops.State) { s.Facts = now.Node.Facts })
		node := client.New(fake.Serve(t, c), "test")
		g := plan.Guard{Node: node, Now: maker(true).Now, Warn: func(text string) { got += text }}
		if err := g.Approve(t.Context(), ops.Fence{Node: "n3"}); err != nil || got != want {
			t.Errorf("%d needed standbys: got %q and %v, want %q", needed, got, err, want)
		}
	}
}
