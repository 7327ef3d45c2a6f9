package selffence

import (
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/conf"
	"mainstay/engine/internal/cluster"
	"mainstay/fence"
)

// A node of a pair that has lost its peer cannot tell whether the peer is waiting for its watchdog. To
// live long enough for its fencing delay and its device, it adds a race time to the extension that it
// reports, and goes on feeding for as much of that time as the members have confirmed. The device's
// timeout stays the same, so a node whose daemon hangs or dies is reset no later.

// raceDeviceTime is the default of stonith-timeout. The configured value can be a quarter of an hour,
// for which a split without a working device would then last.
const raceDeviceTime = time.Minute

// hasRival reports whether the other of two nodes, which has quorum too, may be waiting for this node's
// watchdog. After a restart, that includes a peer that the previous daemon had not given up yet.
func (m *Machine) hasRival(f cluster.Facts) bool {
	if !f.Conf.Quorum.TwoNode {
		return false
	}
	mayBeWaiting := func(n conf.Node) bool {
		return !f.View.Has(n.ID) && !f.IsDown(n.ID) && m.outlivesItsWait(n.Name, f.Name)
	}
	return f.AnyLost() || m.abandoned && slices.ContainsFunc(f.Conf.Nodes, mayBeWaiting) &&
		option.StartupFencing.Get(cib.Options(f.CIB, f.Wall))
}

// outlivesItsWait reports whether a peer that has lost this node can see the end of its wait for the
// watchdog, by the reports that the previous daemon stored. With equal terms, it is reset before.
func (m *Machine) outlivesItsWait(peer, self string) bool {
	record, wasMember := m.cfg.Reports[peer]
	theirs, ours := record.Arming, m.cfg.Reports[self].Arming
	return wasMember &&
		(theirs.WatchdogTimeout == 0 || theirs.WatchdogTimeout+theirs.Extension > ours.WatchdogTimeout+ours.Extension)
}

// CheckWaitFor returns the reason why this node must not wait for the watchdog of its absent peer, or nil.
func (m *Machine) CheckWaitFor(f cluster.Facts, node string) error {
	peer, isClusterNode := f.Conf.ByName(node)
	switch {
	case !f.Conf.Quorum.TwoNode || !isClusterNode || f.View.Has(peer.ID):
		return nil
	case !f.IsLost(peer.ID) && !f.IsDown(peer.ID):
		// It starves its watchdog only if it has lost this node.
		return fmt.Errorf("%s may be running alone, in which case its watchdog does not reset it: "+
			"power it off, and confirm the fencing", node)
	case m.terms.raceTime > 0 && m.ResetsUnlessItWins(f) &&
		m.LongestRace() <= m.terms.clusterWait+m.ArmingOf(f, node).Extension:
		// The time is better spent on further attempts with the devices.
		return fmt.Errorf("%s would be reset before its wait for the watchdog of %s ends", f.Name, node)
	}
	return nil
}

// readRaceTime returns how long a node of a pair may need to fence its peer. It is 0 unless both are
// fenced by devices, because the extension delays every failover that relies on the watchdog. It is
// also 0 with tickets: the reset of a site that cannot fence must precede the end of a short lease.
func readRaceTime(f cluster.Facts, s fence.Setup) time.Duration {
	q, nodes := &f.Conf.Quorum, f.Conf.Nodes
	if !q.TwoNode || len(nodes) != 2 || f.CIB.Path("configuration", "constraints").Child("rsc_ticket") != nil ||
		!s.PrefersDevice(nodes[0].ID, nodes[1].Name) || !s.PrefersDevice(nodes[1].ID, nodes[0].Name) {
		return 0
	}
	return 2*q.PairFenceDelay + raceDeviceTime // a node that should lose doubles its delay
}

// wantedRaceTime is the race time that this node asks the members to confirm.
func (m *Machine) wantedRaceTime() time.Duration {
	if m.noReceiptsSince != 0 {
		return 0
	}
	return m.terms.raceTime
}

// confirmedRaceTime is the part of the confirmed extension that the device's timeout does not use.
func (m *Machine) confirmedRaceTime(f cluster.Facts) time.Duration {
	unused := m.confirmation.extension - max(f.Tolerance, waitFor(f, m.armed.Extension))
	return max(min(m.wantedRaceTime(), unused), 0)
}

// mayFeedInRace extends mayFeed by the confirmed race time, which postpones the reset by no more than that.
func (m *Machine) mayFeedInRace(f cluster.Facts, now time.Duration) bool {
	return m.hasRival(f) && f.Votes.Quorate && m.lastSafe != 0 && now < m.lastSafe+m.confirmedRaceTime(f)
}

// LimitRaceDelay shortens the delay of a two-node fencing race to a third of the time until the reset.
// Twice the delay then still leaves a third for the fence device.
func (m *Machine) LimitRaceDelay(f cluster.Facts, delay time.Duration) time.Duration {
	if m.terms.fenceWait == 0 {
		return delay
	}
	raceTime := m.confirmedRaceTime(f)
	// The node with the lower ID waits only to lose, and its peer may have the confirmation that it lacks.
	if m.terms.raceTime > 0 && f.Self == min(f.Conf.Nodes[0].ID, f.Conf.Nodes[1].ID) {
		raceTime = m.wantedRaceTime()
	}
	return min(delay, (baseTimeout(f, m.terms.fenceWait)+raceTime)/3)
}

// ResetsUnlessItWins reports whether this node of a pair will be reset unless its peer is fenced or returns.
func (m *Machine) ResetsUnlessItWins(f cluster.Facts) bool {
	return m.terms.fenceWait > 0 && m.mayRunResources && m.hasRival(f)
}

// LongestRace is about how long such a node lives after the loss of its peer; 0 without watchdog fencing.
func (m *Machine) LongestRace() time.Duration {
	if m.terms.fenceWait == 0 {
		return 0
	}
	return m.armed.Timeout + m.wantedRaceTime()
}
