package engine

import (
	"strings"
	"testing"
	"time"

	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
)

// A report counts once every member has stored that very report.
func TestExtensionAwaitsReceipts(t *testing.T) {
	e := newRig(t).nodes[1].e
	e.cfg.SBDTimeout, e.lifeline.patience = time.Minute, 10*time.Second
	e.arming.own = fence.Arming{Extension: e.sbdWait(), Confirm: 1}
	e.arming.last[e.name] = ArmingRecord{Arming: e.arming.own, Ring: 8, Seq: 2}
	for i, x := range []struct {
		from member.NodeID
		seq  uint64
		want time.Duration
	}{{1, 2, 0}, {2, 2, 0}, {3, 1, 0}, {3, 2, 57 * time.Second}} {
		if e.countReceipts(x.from, []message.ArmingReceipt{{e.name, 8, x.seq}}); e.confirmedExtension() != x.want {
			t.Errorf("receipt %d: the extension is %v", i, e.confirmedExtension())
		}
	}
}

// Without a lease, the others' wait must cover the whole timeout twice.
func TestSBDTimeoutOnCorosync(t *testing.T) {
	e := newSeat(t).e
	e.cfg.SBDTimeout, e.lifeline.patience, e.lifeline.olderSince = time.Minute, 20*time.Second, 0
	e.arming.last[e.name] = ArmingRecord{Arming: fence.Arming{Extension: e.extensionToReport(), Confirm: 1}}
	timeout := e.baseTimeout(e.lifeline.patience) + e.sbdExtension()
	wait := e.lifeline.patience + e.armingForFencer(e.name).Extension
	if timeout != time.Minute || wait < 2*timeout+e.cfg.Conf.Totem.Token+consensusIn(e.cfg.Conf) {
		t.Errorf("the others wait %v for a timeout of %v", wait, timeout)
	}
}

// An older member would leave the cluster.
func TestRaisedWaitNeedsNewMembers(t *testing.T) {
	for _, features := range []int{10 - 1, 10} {
		e := newMixedRig(t, "", features).nodes[1].e
		e.cfg.Watchdog = true
		err := e.checkWatchdogTerms(fence.Setup{Enabled: true, Watchdog: 4 * time.Second})
		if (err != nil) != (features < 10) || err != nil && !strings.Contains(err.Error(), "upgrade all nodes") {
			t.Errorf("message version %d: %v", features, err)
		}
	}
}
