package shutdown

import (
	"fmt"
	"strings"
	"testing"

	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
	"mainstay/ring"
)

func goodbyeIn(t *testing.T, effects effect.List) message.Goodbye {
	t.Helper()
	list := clustertest.Find[effect.Multicast](effects)
	if len(list) != 1 || list[0].Message.Goodbye == nil {
		t.Fatalf("want one goodbye, got %+v", effects)
	}
	return *list[0].Message.Goodbye
}

func leaves(effects effect.List) bool { return clustertest.Has(effects, effect.Ring{In: ring.Leave{}}) }

func TestNodeLeavesWhenAllKnowAndItIsOnDisk(t *testing.T) {
	var m Machine
	f := clustertest.Facts(3)
	if err := clustertest.Apply(&f, m.Begin(f, true)); err != nil || !isShuttingDown(f, 1) || m.SaidGoodbye() || m.Begin(f, true) != nil {
		t.Fatalf("after the request: %+v, %v", m, err)
	}
	g := goodbyeIn(t, m.Drained(f))
	m.WritingQuorum()
	if leaves(m.Goodbye(f, 1, g)) || leaves(m.Farewell(f, 2, g)) || leaves(m.Farewell(f, 3, g)) || !m.QuorumFileOutdated() {
		t.Error("it does not wait for its disk")
	}
	if !leaves(m.QuorumWritten(f, nil)) || !g.Clean || !m.Acknowledged() || m.QuorumFileOutdated() {
		t.Errorf("in the end: %+v", m)
	}
}

func TestGoodbyeIsRepeatedInANewMembership(t *testing.T) {
	var m Machine
	f := clustertest.Facts(3)
	if m.Install(f) != nil {
		t.Error("a running node says goodbye")
	}
	g := goodbyeIn(t, m.Drained(f))
	m.Goodbye(f, 1, g)
	m.Farewell(f, 2, g)
	clustertest.Remove(&f, 3)
	again := goodbyeIn(t, m.Install(f))
	if leaves(m.Farewell(f, 2, g)) || leaves(m.Goodbye(f, 1, again)) || leaves(m.Farewell(f, 2, message.Goodbye{Node: "n3"})) {
		t.Error("an acknowledgement of another goodbye counts")
	}
	if !leaves(m.Farewell(f, 2, again)) {
		t.Error("it does not leave")
	}
}

func TestTimeouts(t *testing.T) {
	var m Machine
	f := clustertest.Facts(3)
	m.Begin(f, true)
	if clustertest.Advance(&f, drainTimeout-1); m.Tick(f) != nil {
		t.Error("it gives up early")
	}
	f.Now = m.Wake()
	if g := goodbyeIn(t, m.Tick(f)); g.Clean || m.Drained(f) != nil || m.Clean() {
		t.Errorf("a node that may run resources says %+v", g)
	}
	f.Now = m.Wake()
	if out := m.Tick(f); !leaves(out) || m.Acknowledged() || clustertest.Find[effect.Exit](out) == nil {
		t.Errorf("without acknowledgements: %+v", out)
	}
}

func TestNodeThatWasNotAdmittedLeavesAtOnce(t *testing.T) {
	if g := goodbyeIn(t, new(Machine).Begin(clustertest.Facts(3), false)); !g.Clean {
		t.Errorf("got %+v", g)
	}
}

func TestOnlyACleanGoodbyeIsRecorded(t *testing.T) {
	for _, clean := range []bool{true, false} {
		g := message.Goodbye{Node: "n2", Clean: clean}
		out := new(Machine).Goodbye(clustertest.Facts(3), 2, g)
		if (clustertest.Find[effect.Replica](out) != nil) != clean || !clustertest.Has(out, effect.Multicast{Message: message.Message{Farewell: &g}}) {
			t.Errorf("clean: %t: %+v", clean, out)
		}
	}
}

func majorityOfThree(ids []member.NodeID) bool { return len(ids) >= 2 }

func TestStopRequests(t *testing.T) {
	for name, c := range map[string]struct {
		stop    ops.Stop
		version int
		want    string // the number of attributes, or a part of the error
	}{
		"another node":             {ops.Stop{Nodes: []string{"n2"}}, protocol.Latest, "1 attributes"},
		"the majority":             {ops.Stop{Nodes: []string{"n2", "n3"}}, protocol.Latest, "loss of quorum"},
		"the majority, forced":     {ops.Stop{Nodes: []string{"n2", "n3"}, Force: true}, protocol.Latest, "2 attributes"},
		"all":                      {ops.Stop{All: true}, protocol.Latest, "6 attributes"},
		"all, with an old member":  {ops.Stop{All: true}, 9, "older version"},
		"the same, forced":         {ops.Stop{All: true, Force: true}, 9, "3 attributes"},
		"a node that is not known": {ops.Stop{Nodes: []string{"n9"}}, protocol.Latest, "not a cluster node"},
	} {
		f := clustertest.Facts(3)
		f.Caps = protocol.For(c.version, protocol.Ring)
		got := ""
		switch x := new(Machine).RequestStop(f, Stop{Stop: c.stop, QuorateWith: majorityOfThree, ResetsWithoutQuorum: true})[0].(type) {
		case effect.Reply:
			got = fmt.Sprint(x.Err)
		case effect.SubmitAndReply:
			got = fmt.Sprint(len(x.Update.Attributes), " attributes")
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyAPartialStopHasADeadline(t *testing.T) {
	for _, all := range []bool{true, false} {
		f := clustertest.Facts(3)
		r := Stop{Stop: ops.Stop{All: all, Force: true}, QuorateWith: majorityOfThree}
		if !all {
			r.Nodes = []string{"n1", "n2"}
		}
		var m Machine
		u := clustertest.Find[effect.SubmitAndReply](m.RequestStop(f, r))[0].Update
		if err := clustertest.Apply(&f, effect.List{effect.Submit{Update: u}}); err != nil {
			t.Fatal(err)
		}
		if m.Updated(f, &u); (m.Wake() == 0) != all {
			t.Errorf("full stop: %t; the deadline is %v", all, m.Wake())
		}
	}
}

func TestOnlyADaemonThatNeverJoinedExitsWithoutADC(t *testing.T) {
	for _, joins := range []string{"never", "before", "after"} {
		var m Machine
		f := clustertest.Facts(3)
		if f.Synced = false; joins == "before" {
			m.Install(f)
		}
		m.Begin(f, true)
		if m.AbandonJoin(f); joins == "after" {
			m.Install(f)
		}
		clustertest.Advance(&f, joinGrace)
		if out := m.Tick(f); (out != nil) != (joins == "never") || out != nil && out[0] != (effect.ExitUnjoined{}) {
			t.Errorf("joins %s: got %+v", joins, out)
		}
	}
}
