package fencing

import (
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/engine/internal/effect"
	"mainstay/fence"
	"mainstay/intent"
	"mainstay/member"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/takeover"
)

// fencer is a Fencer whose answers the test sets.
type fencer struct {
	events []fence.Event
	held   []string
	delays bool

	wouldRepeat bool
}

func (f *fencer) History() []fence.Event             { return f.events }
func (f *fencer) Cleared() []fence.Forget            { return nil }
func (f *fencer) Held() []string                     { return slices.Clone(f.held) }
func (f *fencer) HasDelays() bool                    { return f.delays }
func (f *fencer) Rejoined(string) bool               { return false }
func (f *fencer) WouldRepeat(string, string) bool    { return f.wouldRepeat }
func (f *fencer) Unconfirmed(string) (int64, string) { return 1, "no route to host" }

// afterLoss is the DC of three nodes, of which n3 is lost.
func afterLoss() (*Machine, *fencer, cluster.Facts) {
	f, x := clustertest.Facts(3), &fencer{}
	clustertest.Remove(&f, 3)
	return New(Config{Fencer: x, UUID: "run", Started: f.Wall}), x, f
}

func sent(t *testing.T, effects effect.List) fence.Request {
	t.Helper()
	list := clustertest.Find[effect.Multicast](effects)
	if len(list) != 1 || list[0].Message.Fence == nil {
		t.Fatalf("want one request, got %+v", effects)
	}
	return *list[0].Message.Fence
}

func succeeded(r fence.Request) fence.Outcome {
	return fence.Outcome{ID: r.ID, Target: r.Target, Action: r.Action, Origin: r.Origin, OK: true}
}

func record(node string, ring uint64) effect.Effect {
	return effect.Submit{Update: replica.Update{Gone: []string{node}, Asked: ring}}
}

func rebootN3() control.Fence { return control.Fence{Target: "n3", Action: "reboot"} }

// The node may have returned by the time of the outcome, and be the target of a later request.
func TestRecordNamesTheMembershipOfTheRequest(t *testing.T) {
	m, _, f := afterLoss()
	r, ring := sent(t, m.RequestForDC(f, rebootN3(), Race{})), f.View.Ring.Seq
	if out := m.Delivered(f, r); !clustertest.Has(out, effect.Fence{In: r}) {
		t.Fatalf("the fencer does not get the request: %+v", out)
	}
	f.View.Ring.Seq += 4
	m.Delivered(f, fence.Request{ID: "later", Target: "n3", Action: "reboot", Origin: 2})
	if out := m.Ended(f, succeeded(r)); !clustertest.Has(out, record("n3", ring)) {
		t.Errorf("got %+v", out)
	}
}

func TestWhoRecordsASuccess(t *testing.T) {
	for origin, records := range map[member.NodeID]bool{1: true, 2: false, 3: true} {
		m, _, f := afterLoss()
		out := m.Ended(f, fence.Outcome{ID: "a", Target: "n3", Action: "off", Origin: origin, OK: true})
		if clustertest.Has(out, record("n3", f.View.Ring.Seq)) != records {
			t.Errorf("requested by n%s: %+v", origin, out)
		}
	}
}

func TestFailureRecordsNothing(t *testing.T) {
	m, _, f := afterLoss()
	r := sent(t, m.RequestForClient(f, rebootN3(), 7))
	m.Delivered(f, r)
	out := m.Ended(f, fence.Outcome{ID: r.ID, Target: "n3", Action: "reboot", Origin: 1, Reason: "timeout"})
	if replies := clustertest.Find[effect.Reply](out); len(replies) != 1 || replies[0].ID != 7 || replies[0].Err == nil ||
		clustertest.Find[effect.Submit](out) != nil || len(m.requests) != 0 {
		t.Errorf("got %+v, with %+v left", out, m.requests)
	}
}

func TestNoSecondFencingWhileTheRecordIsOnItsWay(t *testing.T) {
	for name, end := range map[string]func(*Machine, *cluster.Facts){
		"recorded": func(m *Machine, f *cluster.Facts) { m.Recorded(*f, "n3") },
		"overdue":  func(_ *Machine, f *cluster.Facts) { clustertest.Advance(f, recordTimeout+1) },
		"its recorder is lost": func(m *Machine, f *cluster.Facts) {
			clustertest.Remove(f, 2)
			m.Install(*f, ring.Install{View: f.View, Left: []member.NodeID{2}})
		},
	} {
		m, _, f := afterLoss()
		crossing := sent(t, m.RequestForDC(f, rebootN3(), Race{}))
		m.Ended(f, fence.Outcome{ID: "a", Target: "n3", Action: "reboot", Origin: 2, OK: true})
		if out := append(m.RequestForDC(f, rebootN3(), Race{}), m.Delivered(f, crossing)...); out != nil {
			t.Errorf("before it is %s: %+v", name, out)
		}
		end(m, &f)
		sent(t, m.RequestForDC(f, rebootN3(), Race{}))
	}
}

// The DC may plan before the withdrawal that it sent for the new membership is delivered.
func TestWithdrawalEndsTheWaitForAnEarlierRequest(t *testing.T) {
	m, x, f := afterLoss()
	x.wouldRepeat = true
	w := fence.Withdraw{Origin: 1, Reason: "quorum was regained"}
	if out := append(m.RequestForDC(f, rebootN3(), Race{}), m.Withdrawn(f, fence.Withdraw{Origin: 2})...); out != nil {
		t.Errorf("while the earlier request is under way: %+v", out)
	}
	x.wouldRepeat = false
	failed := effect.Control{In: control.Fenced{Target: "n3", Action: "reboot", Reason: w.Reason}}
	if out := m.Withdrawn(f, w); !clustertest.Has(out, failed) {
		t.Errorf("got %+v", out)
	}
	sent(t, m.RequestForDC(f, rebootN3(), Race{}))
	if out := m.Withdrawn(f, w); out != nil {
		t.Errorf("after the DC has sent its own request: %+v", out)
	}
}

// The fenced node may have drawn the traffic of an address that this node holds.
func TestAddressesAreAnnouncedOnceAfterAFencing(t *testing.T) {
	announce := effect.Takeover{In: takeover.Fenced{}}
	m, _, f := afterLoss()
	if out := m.Recorded(f, "n3"); !clustertest.Has(out, announce) {
		t.Errorf("without an outcome: %+v", out)
	}
	out := m.Ended(f, fence.Outcome{ID: "a", Target: "n3", Action: "reboot", Origin: 2, OK: true})
	if later := m.Recorded(f, "n3"); !clustertest.Has(out, announce) || later != nil {
		t.Errorf("the outcome gives %+v, and its record %+v", out, later)
	}
}

func TestStaleRequestOfTheDCIsIgnored(t *testing.T) {
	m, _, f := afterLoss()
	r := sent(t, m.RequestForDC(f, rebootN3(), Race{}))
	f.View.Ring.Seq++
	if out := m.Delivered(f, r); clustertest.Find[effect.Fence](out) != nil {
		t.Errorf("got %+v", out)
	}
}

func TestRequestWaitsUntilSynced(t *testing.T) {
	m, _, f := afterLoss()
	f.Synced = false
	r := sent(t, m.RequestForClient(f, rebootN3(), 7))
	if out := m.Delivered(f, r); clustertest.Find[effect.Fence](out) != nil {
		t.Errorf("before the sync: %+v", out)
	}
	again := sent(t, m.Install(f, ring.Install{View: f.View}))
	m.Delivered(f, again)
	f.Synced = true
	if out := m.Synced(f, replica.InSync{}); again.ID != r.ID || !clustertest.Has(out, effect.Fence{In: again}) {
		t.Errorf("after it: %+v", out)
	}
}

func TestDelayOfTwoNodes(t *testing.T) {
	const pair = 2 * time.Second
	for name, c := range map[string]struct {
		self         member.NodeID
		planned      time.Duration
		off          []string
		deviceDelays bool
		standby      []member.NodeID
		want         time.Duration
	}{
		"the lower ID wins":          {self: 1},
		"the higher ID waits":        {self: 2, want: pair},
		"the target is off":          {self: 2, off: []string{"bmc"}, want: -1},
		"a planned delay":            {self: 2, planned: time.Minute, want: time.Minute},
		"a device has a delay":       {self: 2, deviceDelays: true},
		"the lower ID is in standby": {self: 1, standby: []member.NodeID{1}, want: 2 * pair},
		"its peer keeps its delay":   {self: 2, standby: []member.NodeID{1}, want: pair},
		"both are in standby":        {self: 1, standby: []member.NodeID{1, 2}},
	} {
		f := clustertest.Facts(2)
		f.Self, f.Conf.Quorum.TwoNode, f.Conf.Quorum.PairFenceDelay = c.self, true, pair
		clustertest.Remove(&f, 3-c.self)
		for _, id := range c.standby {
			change := intent.SetNode(intent.Node(f.CIB, f.NameOf(id)), intent.Params, "standby", "on")
			f.CIB, _ = cib.Apply(f.CIB, change.Edits)
		}
		m := New(Config{Fencer: &fencer{delays: c.deviceDelays}})
		r := sent(t, m.RequestForDC(f, control.Fence{Target: f.NameOf(3 - c.self), Action: "reboot", Delay: c.planned}, Race{c.off, pair, false}))
		if r.Delay != c.want {
			t.Errorf("%s: the delay is %v, want %v", name, r.Delay, c.want)
		}
	}
}

func TestConfirmationDoesNotApplyToAMember(t *testing.T) {
	m, _, f := afterLoss()
	if m.Confirmed(f, "n2") != nil || !clustertest.Has(m.Confirmed(f, "n3"), record("n3", f.View.Ring.Seq)) {
		t.Error("want a record of the lost node only")
	}
}

func TestNodeThatOutlivesItsFencingExits(t *testing.T) {
	for _, sawRequest := range []bool{true, false} {
		m, _, f := afterLoss()
		r := fence.Request{ID: "a", Target: "n1", Action: "off", Origin: 2}
		if sawRequest {
			m.Delivered(f, r)
		}
		if out := m.Ended(f, succeeded(r)); (clustertest.Find[effect.ExitFenced](out) != nil) != sawRequest {
			t.Errorf("saw the request: %t: %+v", sawRequest, out)
		}
	}
}

func TestWithdrawal(t *testing.T) {
	m, x, f := afterLoss()
	r := sent(t, m.RequestForClient(f, rebootN3(), 7))
	x.events = []fence.Event{{ID: r.ID, Target: "n3", Action: "reboot", State: "pending"}}
	rejoined := replica.InSync{View: member.View{Members: []member.NodeID{3}}, Heads: map[member.NodeID]*replica.Head{3: {Fresh: true, SameBoot: true}}}
	if out := m.WithdrawForRebooted(f, rejoined); out != nil {
		t.Errorf("after a restart of the daemon only: %+v", out)
	}
	rejoined.Heads[3].SameBoot = false
	w := clustertest.Find[effect.Multicast](m.WithdrawForRebooted(f, rejoined))[0].Message.Withdraw
	if replies := clustertest.Find[effect.Reply](m.Withdrawn(f, *w)); len(replies) != 1 || replies[0].Err != nil || m.Withdrawn(f, *w) != nil {
		t.Errorf("after a reboot: %+v", replies)
	}
}

// The alarm pages an operator, so a failure that belongs to an earlier loss must not raise it.
func TestOnlyCurrentFailuresRaiseAnAlarm(t *testing.T) {
	for _, sawLoss := range []bool{true, false} {
		for age, want := range map[time.Duration]int{time.Hour: 0, 0: 1} {
			m, x, f := afterLoss()
			x.events = []fence.Event{{Target: "n3", Action: "reboot", State: "failed", Completed: f.Wall.Add(-age).Unix()}}
			if got := m.Alarms(f, func(member.NodeID) (time.Time, bool) { return f.Wall, sawLoss }); len(got) != want {
				t.Errorf("saw the loss: %t; a failure %v ago: %+v", sawLoss, age, got)
			}
		}
	}
}

func TestHoldsOfAbsentNodesAreLeftOut(t *testing.T) {
	m, x, f := afterLoss()
	x.held = []string{"n2", "n3"}
	if out := m.UpdateHolds(f); !clustertest.Has(out, effect.Control{In: control.Held{Nodes: []string{"n2"}}}) || m.UpdateHolds(f) != nil {
		t.Errorf("got %+v", out)
	}
}

func TestOnlyCompletedHistoryIsStored(t *testing.T) {
	m, x, _ := afterLoss()
	if x.events = []fence.Event{{ID: "a", State: "pending"}}; m.StoreHistory() != nil {
		t.Error("a pending request is stored")
	}
	if x.events = []fence.Event{{ID: "a", State: "success"}}; len(m.StoreHistory()) != 1 || m.StoreHistory() != nil {
		t.Error("a completed request is not stored exactly once")
	}
}

func TestPairDelayWherePrioritiesDoNotDecide(t *testing.T) {
	const pair = 10 * time.Second
	for isEqual, want := range map[bool]time.Duration{true: pair, false: 0} {
		f := clustertest.Facts(2)
		f.Self, f.Conf.Quorum.TwoNode, f.Conf.Quorum.PairFenceDelay = 2, true, pair
		clustertest.Remove(&f, 1)
		set, _ := cib.ParseString(`<cluster_property_set id="p">
			<nvpair id="q" name="priority-fencing-delay" value="15s"/></cluster_property_set>`)
		f.CIB, _ = cib.Apply(f.CIB, []cib.Edit{{Op: cib.OpCreate, Scope: "crm_config", Elem: set}})
		x := control.Fence{Target: f.NameOf(1), Action: "reboot", EqualPriorities: isEqual}
		if r := sent(t, New(Config{Fencer: &fencer{}}).RequestForDC(f, x, Race{PairDelay: pair})); r.Delay != want {
			t.Errorf("equal priorities: %t; the delay is %v", isEqual, r.Delay)
		}
	}
}
