package peers

import (
	"slices"
	"testing"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/protocol"
	"mainstay/ring"
	"mainstay/takeover"
)

func healthy(nodes int) (*Tracker, cluster.Facts) {
	f := clustertest.Facts(nodes)
	f.Tolerance = 8 * time.Second
	tr := New(f.Tolerance, nil)
	for _, id := range f.View.Members[1:] {
		tr.MarkReachable(id)
	}
	return tr, f
}

func queried(effects effect.List) (targets []string) {
	for _, x := range clustertest.Find[effect.Fence](effects) {
		if check, ok := x.In.(fence.CheckPower); ok {
			targets = append(targets, check.Likely.Target)
		}
	}
	return targets
}

func TestSuspicionEndsWithoutConsequence(t *testing.T) {
	tr, f := healthy(3)
	out := tr.MarkSuspect(f, 2, time.Second, false, false)
	if clustertest.Has(out, effect.GiveUp{Node: 2}) || !slices.Equal(queried(out), []string{"n2"}) || tr.Liveness(f.View, 2) != takeover.Silent {
		t.Errorf("a new suspect: %+v", out)
	}
	if a := tr.Absences(f); len(a) != 1 || !a[0].Since.Equal(f.Wall.Add(-time.Second)) {
		t.Errorf("absences: %+v", a)
	}
	if again := tr.MarkSuspect(f, 2, time.Second, false, false); len(clustertest.Find[effect.Event](again)) != 0 {
		t.Errorf("the same suspicion is reported twice: %+v", again)
	}
	out = tr.ClearSuspicion(f, 2)
	if !clustertest.Has(out, effect.Fence{In: fence.EndPowerCheck{Target: "n2"}}) || tr.Suspects(f.View) != nil || tr.Absences(f) != nil ||
		tr.Liveness(f.View, 2) != takeover.Responsive {
		t.Errorf("after its return: %+v, %+v", out, tr.peers[2])
	}
}

func TestTargetOfFencingIsGivenUpAtOnce(t *testing.T) {
	tr, f := healthy(3)
	if out := tr.MarkSuspect(f, 2, time.Second, false, true); !clustertest.Has(out, effect.GiveUp{Node: 2}) || queried(out) != nil {
		t.Errorf("got %+v", out)
	}
}

func TestDevicesAreNotQueriedInVain(t *testing.T) {
	for name, suspect := range map[string]func(*Tracker, cluster.Facts) effect.List{
		"the host is up": func(tr *Tracker, f cluster.Facts) effect.List { return tr.MarkSuspect(f, 2, 0, true, false) },
		"no quorum": func(tr *Tracker, f cluster.Facts) effect.List {
			f.CIB = f.CIB.With("have-quorum", "0")
			return tr.MarkSuspect(f, 2, 0, false, false)
		},
		"most members are silent": func(tr *Tracker, f cluster.Facts) effect.List {
			tr.MarkSuspect(f, 3, 0, false, false)
			return tr.MarkSuspect(f, 2, 0, false, false)
		},
	} {
		if out := suspect(healthy(3)); queried(out) != nil || !clustertest.Has(out, effect.Fence{In: fence.EndPowerCheck{Target: "n2"}}) {
			t.Errorf("%s: %+v", name, out)
		}
	}
}

func TestEvidenceOfPowerLoss(t *testing.T) {
	report := message.PoweredOff{Node: 2, Devices: []string{"bmc"}}
	for name, c := range map[string]struct {
		then  func(*Tracker, *cluster.Facts)
		holds bool
	}{
		"fresh":           {func(*Tracker, *cluster.Facts) {}, true},
		"expired":         {func(_ *Tracker, f *cluster.Facts) { clustertest.Advance(f, EvidenceLifetime) }, false},
		"heard again":     {func(tr *Tracker, _ *cluster.Facts) { tr.MarkReachable(2) }, false},
		"an older member": {func(_ *Tracker, f *cluster.Facts) { f.Caps = protocol.For(8, protocol.Ring) }, false},
	} {
		tr, f := healthy(3)
		if out := append(tr.FoundOff(f, fence.PoweredOff{Target: "n2"}), tr.ReportedOff(f, 3, report)...); out != nil {
			t.Errorf("a peer that is heard is taken to be off: %+v", out)
		}
		tr.MarkSuspect(f, 2, time.Second, false, false)
		if out := tr.ReportedOff(f, 3, report); !clustertest.Has(out, effect.GiveUp{Node: 2}) || tr.DevicesReportingOff(f, "n2") != nil {
			t.Errorf("while it is a member: %+v", out)
		}
		clustertest.Remove(&f, 2)
		if c.then(tr, &f); (tr.DevicesReportingOff(f, "n2") != nil) != c.holds {
			t.Errorf("%s: the evidence holds: %t", name, !c.holds)
		}
	}
}

func TestPlanningDelay(t *testing.T) {
	for name, c := range map[string]struct {
		before func(*Tracker, *cluster.Facts)
		want   time.Duration
	}{
		"still heard":     {func(*Tracker, *cluster.Facts) {}, time.Second},
		"silent":          {func(tr *Tracker, f *cluster.Facts) { tr.MarkGivenUp(*f, 2, time.Second) }, 0},
		"daemon restarts": {func(tr *Tracker, f *cluster.Facts) { tr.MarkDaemonDown(*f, 2) }, RestartGracePeriod},
		"restart after suspicion": {func(tr *Tracker, f *cluster.Facts) {
			tr.MarkSuspect(*f, 2, time.Second, true, false)
			tr.MarkDaemonDown(*f, 2)
		}, RestartGracePeriod - time.Second},
		"shut down cleanly":      {func(_ *Tracker, f *cluster.Facts) { clustertest.SetState(f, "2", "expected", "down") }, 0},
		"quorum device is asked": {func(_ *Tracker, f *cluster.Facts) { f.Votes.Pending, f.Votes.Until = true, f.Now+time.Minute }, time.Minute},
		"no quorum": {func(_ *Tracker, f *cluster.Facts) {
			clustertest.Remove(f, 3)
			f.CIB = f.CIB.With("have-quorum", "0")
		}, 0},
	} {
		tr, f := healthy(3)
		c.before(tr, &f)
		if clustertest.Remove(&f, 2); tr.PlanningDelay(f) != c.want {
			t.Errorf("%s: the DC waits %v, want %v", name, tr.PlanningDelay(f), c.want)
		}
	}
}

func TestLossIsRememberedUntilTheReturn(t *testing.T) {
	tr, f := healthy(3)
	all := f.View
	tr.MarkGivenUp(f, 2, 2*time.Second)
	clustertest.Remove(&f, 2)
	clustertest.Remove(&f, 3)
	tr.Install(f, ring.Install{View: f.View, Left: []member.NodeID{2, 3}, Goodbye: []member.NodeID{3}})
	if a := tr.Absences(f); len(a) != 1 || a[0] != (Absence{Node: "n2", Since: f.Wall.Add(-2 * time.Second)}) {
		t.Errorf("absences: %+v", a)
	}
	f.View.Ring.Seq, f.View.Members = f.View.Ring.Seq+1, all.Members
	if tr.Install(f, ring.Install{View: f.View}); tr.Absences(f) != nil || tr.Liveness(f.View, 2) != takeover.Responsive {
		t.Errorf("after the return: %+v", tr.peers[2])
	}
}
