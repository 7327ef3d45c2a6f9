package selffence

import (
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/protocol"
)

func TestDeviceTimeout(t *testing.T) {
	for _, x := range []struct {
		wait, token, set, want time.Duration
		err                    string
	}{
		{10 * time.Second, time.Second, 0, 3 * time.Second, ""},
		{30 * time.Second, time.Second, 0, 13 * time.Second, ""},
		{30 * time.Second, time.Second, 5 * time.Second, 5 * time.Second, ""},
		{10 * time.Second, time.Second, 5 * time.Second, 0, "set stonith-watchdog-timeout to 12.2s"},
		{4 * time.Second, time.Second, 0, 0, "at least 4.2s"},
		{10 * time.Second, 5 * time.Second, 0, 0, "at least 13s"},
	} {
		f := clustertest.Facts(3)
		f.Conf.Totem.Token, f.Conf.Watchdog.Timeout = x.token, x.set
		if got, err := deviceTimeout(f, x.wait); got != x.want || (err != nil) != (x.err != "") || err != nil && !strings.Contains(err.Error(), x.err) {
			t.Errorf("%+v: %v, %v", x, got, err)
		}
	}
}

func TestHostThatCannotKeepThePromise(t *testing.T) {
	f := clustertest.Facts(3)
	for want, cfg := range map[error]Config{errNoWatchdog: {}, errDisks: {HasWatchdog: true, UsesDisks: true}, nil: {HasWatchdog: true}} {
		if err := New(cfg, f, fence.Setup{Enabled: true}).Check(f); err != nil {
			t.Errorf("%+v without watchdog fencing: %v", cfg, err)
		}
		if err := New(cfg, f, watchdogSetup(20*time.Second)).Check(f); !errors.Is(err, want) {
			t.Errorf("%+v: %v, want %v", cfg, err, want)
		}
	}
}

// An older member would leave the cluster.
func TestRaisedWaitNeedsNewMembers(t *testing.T) {
	for version, refused := range map[int]bool{9: true, 10: false} {
		f := clustertest.Facts(3)
		f.Caps = protocol.For(version, protocol.Ring)
		err := New(Config{HasWatchdog: true}, f, fence.Setup{}).CheckChange(f, watchdogSetup(4*time.Second))
		if (err != nil) != refused || refused && !strings.Contains(err.Error(), "upgrade all nodes") {
			t.Errorf("message version %d: %v", version, err)
		}
	}
}

func TestStates(t *testing.T) {
	f := clustertest.Facts(3)
	m := New(Config{HasWatchdog: true}, f, watchdogSetup(10*time.Second))
	for _, x := range []struct {
		state                 string
		quorate, live, stakes bool
	}{{"idle", false, true, false}, {"feeding", true, true, true}, {"starving", false, false, true}, {"feeding again", true, true, true}} {
		f.Votes.Quorate = x.quorate
		m.Observe(f, lastRound(f.Now))
		if w := m.Watchdog(f, f.Now); w.Live != x.live || w.Stakes != x.stakes || w.Overdue {
			t.Errorf("%s: %+v", x.state, w)
		}
	}
}

func TestOneOfTwoStarvesUntilItsPeerIsFenced(t *testing.T) {
	f := clustertest.Facts(2)
	f.Conf.Quorum.TwoNode, f.Votes.Quorum = true, 1
	m := New(Config{HasWatchdog: true}, f, watchdogSetup(10*time.Second))
	m.Observe(f, lastRound(f.Now))
	if clustertest.Remove(&f, 2); m.Watchdog(f, f.Now).Live {
		t.Error("it feeds the watchdog while its peer may have quorum too")
	}
	if clustertest.SetState(&f, "2", "expected", "down"); !m.Watchdog(f, f.Now).Live {
		t.Error("it starves after its peer was fenced")
	}
}

func TestWatchdogOutlastsAToleratedStall(t *testing.T) {
	f := clustertest.Facts(3)
	f.Tolerance = 8 * time.Second
	r := newRig(t, Config{HasWatchdog: true}, f, watchdogSetup(10*time.Second))
	if r.join(); r.nodes[0].device.Timeout != 11*time.Second {
		t.Errorf("armed as %+v", r.nodes[0].device)
	}
}

func TestSBDTimeoutAwaitsAllReceipts(t *testing.T) {
	for _, provider := range []protocol.Provider{protocol.Ring, protocol.Corosync} {
		for diskFails, want := range map[bool]time.Duration{false: time.Minute, true: 3 * time.Second} {
			f := clustertest.Facts(3)
			f.Caps = protocol.For(protocol.Latest, provider)
			r := newRig(t, Config{HasWatchdog: true, SBDTimeout: time.Minute}, f, watchdogSetup(10*time.Second))
			r.nodes[2].diskFails = diskFails
			if r.join(); r.nodes[0].device.Timeout != want {
				t.Errorf("provider %d, a disk fails: %t: armed as %+v", provider, diskFails, r.nodes[0].device)
			}
		}
	}
}

func TestReceiptForAnEarlierReportDoesNotCount(t *testing.T) {
	f := clustertest.Facts(3)
	m := New(Config{HasWatchdog: true, SBDTimeout: time.Minute}, f, watchdogSetup(10*time.Second))
	report := clustertest.Find[effect.Multicast](m.UpdateReport(f))[0].Message
	m.Receive(f, 1, &report)
	m.Receive(f, 1, &report)
	for i, x := range []struct {
		from member.NodeID
		seq  uint64
		want time.Duration
	}{{1, 1, 0}, {2, 1, 0}, {3, 0, 0}, {3, 1, 57 * time.Second}} {
		m.Receive(f, x.from, &message.Message{Receipts: []message.ArmingReceipt{{Node: "n1", Ring: f.View.Ring.Seq, Seq: x.seq}}})
		if got := m.confirmedExtension(f); got != x.want {
			t.Errorf("receipt %d: the extension is %v", i, got)
		}
	}
}

// An absent node's extension outlasts the tolerance, and an older member must not cut it short.
func TestExtensionOfAbsentNode(t *testing.T) {
	for version, want := range map[int]time.Duration{8: time.Minute, 9: 0} {
		f, setup := clustertest.Facts(3), watchdogSetup(10*time.Second)
		f.Caps = protocol.For(version, protocol.Ring)
		m := New(Config{HasWatchdog: true, Reports: map[string]message.ArmingRecord{"far": {Arming: fence.Arming{Extension: time.Minute}}}}, f, setup)
		m.Configure(f, setup)
		if got := m.ArmingOf(f, "far").Extension; got != time.Minute || m.PlanningDelay(f) != want {
			t.Errorf("message version %d: the fencer waits %v longer, and planning waits %v", version, got, m.PlanningDelay(f))
		}
	}
}

func TestAlarmKeepsItsStart(t *testing.T) {
	f := clustertest.Facts(3)
	m, since := New(Config{}, f, fence.Setup{}), f.Wall
	for _, lost := range []string{"/dev/sdb", "/dev/sdb", ""} {
		m.Receive(f, 2, &message.Message{Arming: &message.ArmingReport{Node: "n2", Arming: fence.Arming{LostDisks: lost}}})
		m.Review(f, fencer{})
		if a := m.Alarms(); (len(a) == 1) != (lost != "") || lost != "" && (a[0].Kind != SBDDiskAlarm || !a[0].Since.Equal(since)) {
			t.Errorf("lost %q: %+v", lost, a)
		}
		clustertest.Advance(&f, time.Minute)
	}
}

func TestHaveWatchdogFollowsTheSetup(t *testing.T) {
	f := clustertest.Facts(3)
	m := New(Config{HasWatchdog: true}, f, fence.Setup{})
	for _, x := range []struct {
		wait time.Duration
		want string
	}{{0, ""}, {10 * time.Second, "true"}, {0, "false"}} {
		m.Configure(f, watchdogSetup(x.wait))
		if err := clustertest.Apply(&f, m.UpdateProperty(f)); err != nil {
			t.Fatal(err)
		}
		if got := cib.StoredProperty(f.CIB, "have-watchdog", ""); got != x.want || m.UpdateProperty(f) != nil {
			t.Errorf("with a wait of %v it is %q, and then asks for %+v", x.wait, got, m.UpdateProperty(f))
		}
	}
}

// confirmed is a cluster whose first node uses an SBD_WATCHDOG_TIMEOUT of a minute.
func confirmed(t *testing.T, f cluster.Facts) (*rig, *node) {
	r := newRig(t, Config{HasWatchdog: true, SBDTimeout: time.Minute}, f, watchdogSetup(10*time.Second))
	r.join()
	return r, r.nodes[0]
}

// With last_man_standing, the absent node could later have quorum with none of those that confirmed.
func TestReceiptsMustOverlapEveryQuorum(t *testing.T) {
	for shrinks, want := range map[bool]time.Duration{false: time.Minute, true: 3 * time.Second} {
		f := clustertest.Facts(3)
		f.Conf.Quorum.LastManStanding = shrinks
		clustertest.Remove(&f, 3)
		if _, n := confirmed(t, f); n.device.Timeout != want {
			t.Errorf("last_man_standing: %t: armed as %+v", shrinks, n.device)
		}
	}
}

func TestWithdrawnExtensionMustBeConfirmedAgain(t *testing.T) {
	r, n := confirmed(t, clustertest.Facts(3))
	configure := func(version int) {
		n.f.Caps = protocol.For(version, protocol.Ring)
		_, out := n.Configure(n.f, n.setup)
		r.apply(n, out)
	}
	configure(9)
	out, _ := n.arm()
	r.apply(n, out)
	r.run(math.MaxInt, true)
	if configure(protocol.Latest); n.Extension(n.f) != 0 {
		t.Errorf("an extension of %v is used before the others know of it again", n.Extension(n.f))
	}
	if r.run(math.MaxInt, true); n.device.Timeout != time.Minute {
		t.Errorf("in the end it is armed as %+v", n.device)
	}
}

// joining is a Contact whose peers all look for a new membership.
type joining struct{ lastRound }

func (joining) GathersSince(member.NodeID, time.Duration) bool { return true }

// Join messages that are read just after a stall may be as old as the stall.
func TestJoinsRenewTheLeaseOnlyWellAfterAStall(t *testing.T) {
	f := clustertest.Facts(3)
	f.Tolerance, f.Operational = 8*time.Second, false
	m := New(Config{HasWatchdog: true}, f, watchdogSetup(10*time.Second))
	m.Resumed(f.Now)
	for _, live := range []bool{false, false, true} {
		clustertest.Advance(&f, f.Conf.Totem.Token/2)
		if m.Observe(f, joining{}); m.Watchdog(f, f.Now).Live != live {
			t.Errorf("%v after the stall, it is fed: %t", f.Now-m.lease.resumed, !live)
		}
	}
}

// This node may have missed the other's latest report.
func TestOthersWaitAtLeastTheTolerance(t *testing.T) {
	f := clustertest.Facts(3)
	f.Tolerance = 8 * time.Second
	m := New(Config{HasWatchdog: true, Reports: map[string]message.ArmingRecord{"n2": {}}}, f, watchdogSetup(10*time.Second))
	for _, node := range []string{"n2", "n3", "far"} {
		if got := m.ArmingOf(f, node).Extension; got != f.Tolerance {
			t.Errorf("the wait for %s is extended by %v", node, got)
		}
	}
}

func TestInheritedExpiry(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		since, expiry time.Duration // from the daemon's start
		members       int
		lastFeed      time.Duration // 0: none
		overdueAfter  time.Duration
	}{
		"alone":                   {0, 10 * s, 1, 7 * s, 10 * s},
		"joined without a quorum": {0, 10 * s, 2, 0, 3 * s},
		"crash loop":              {-2 * s, 3 * s, 1, 0, s},
	} {
		f := clustertest.Facts(5)
		f.Votes.Quorate, f.Synced, f.View.Members = false, false, f.View.Members[:c.members]
		m := New(Config{HasWatchdog: true, SameBoot: true, Abandoned: true, AbandonedSince: f.Now + c.since,
			Expiry: f.Now + c.expiry}, f, watchdogSetup(10*s))
		m.Observe(f, nil)
		for at := s; at < 15*s; at += s {
			w := m.Watchdog(f, f.Now+at)
			if w.Live || w.Inherited != (at <= c.lastFeed) || w.Overdue != (at > c.overdueAfter) {
				t.Errorf("%s, after %v: %+v", name, at, w)
			}
		}
	}
}
