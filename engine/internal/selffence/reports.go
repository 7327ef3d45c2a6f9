package selffence

import (
	"cmp"
	"maps"
	"slices"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/ring"
)

// Kinds of the alarms that follow from the reports.
const (
	UnarmedAlarm = "self-fencing not armed"
	SBDDiskAlarm = "sbd disk"
)

// reports holds each node's latest fence.Arming. A report matters when its node is absent, so it is
// passed on to members that join, and stored for the next start of the cluster.
type reports struct {
	own     fence.Arming // as last sent; it may not have been delivered yet
	latest  map[string]message.ArmingRecord
	stored  map[string]message.ArmingRecord // nil if there is no file
	joined  bool                            // the membership has new members, which may lack reports
	changed bool                            // a Review is due
	alarms  []ops.Alarm                     // as of the last Review

	passedOn map[string]fence.Arming // for remote nodes, as last sent; they may not have been delivered yet
}

// Fencer is what a Review asks the fencer; see fence.Machine.
type Fencer interface {
	UsesSelfFencing() bool
	Unarmed(target string, wall int64) string
}

// SetArmed records how the host has armed the watchdog.
func (m *Machine) SetArmed(f cluster.Facts, armed Armed) effect.List {
	next := m.reports.own
	m.armed, next.NoWatchdog, next.WatchdogTimeout = armed, armed.For == 0, armed.For
	return m.report(f, next)
}

// SetDisks records the identities of the SBD disks that this node uses.
func (m *Machine) SetDisks(f cluster.Facts, disks fence.DiskIDs) effect.List {
	next := m.reports.own
	next.Disks = disks
	return m.report(f, next)
}

// SetWatcher records the state of this node's SBD watcher.
func (m *Machine) SetWatcher(f cluster.Facts, unwatched bool, lostDisks string) effect.List {
	next := m.reports.own
	next.NoSBD, next.LostDisks = unwatched, lostDisks
	return m.report(f, next)
}

// UpdateReport reports this node's extension if the facts have changed it.
func (m *Machine) UpdateReport(f cluster.Facts) effect.List { return m.report(f, m.reports.own) }

func (m *Machine) report(f cluster.Facts, next fence.Arming) effect.List {
	next.Extension = 0
	if m.terms.fenceWait > 0 { // it covers both the extension in use and the one that is wanted
		next.Extension = max(f.Tolerance, waitFor(f, m.armed.Extension), m.sbdWait(f)) + m.wantedRaceTime()
	}
	if next.Extension != m.reports.own.Extension {
		m.confirmation.supersede(next.Extension)
	}
	if next.Confirm = 0; m.needsReceipts() && next.Extension > f.Tolerance {
		next.Confirm = m.confirmation.changes + 1
	}
	if next == m.reports.own {
		return nil
	}
	m.reports.own = next
	return multicastReport(f.Name, next)
}

// ReportRemote passes on the report of a remote node. It is repeated on a new connection, because the
// member that had the previous one may have been lost before it could send it.
func (m *Machine) ReportRemote(node string, a fence.Arming, newConnection bool) effect.List {
	previous, wasSent := m.reports.passedOn[node]
	if a != m.reports.latest[node].Arming || wasSent && a != previous || newConnection && a != (fence.Arming{}) {
		m.reports.passedOn[node] = a
		return multicastReport(node, a)
	}
	return nil
}

func multicastReport(node string, a fence.Arming) effect.List {
	return effect.List{effect.Multicast{Message: message.Message{Arming: &message.ArmingReport{Node: node, Arming: a}, Remember: &fence.Remember{}},
		Safe: a.Disarm != 0}}
}

// RecordedDisarm returns a remote node's request to disarm its watchdog, once every quorum has a member
// that will not count on that watchdog. Otherwise it returns 0.
func (m *Machine) RecordedDisarm(f cluster.Facts, node string) uint64 {
	if !f.Synced || !f.Votes.Quorate || f.Votes.Pending || !overlapsEveryQuorum(f) {
		return 0
	}
	return m.reports.latest[node].Arming.Disarm
}

// Install begins a membership.
func (m *Machine) Install(x ring.Install) { m.reports.joined = len(x.Joined) > 0 }

// HeadReport is sent with this node's Head, so that the node cannot get resources before it has reported.
func (m *Machine) HeadReport(f cluster.Facts) *message.ArmingReport {
	r := &message.ArmingReport{Node: f.Name, Arming: m.reports.own}
	if m.reports.joined {
		r.Others = maps.Clone(m.reports.latest)
	}
	return r
}

// Receive records the reports and receipts of a delivered message.
func (m *Machine) Receive(f cluster.Facts, from member.NodeID, msg *message.Message) {
	m.countReceipts(f, from, msg.Receipts)
	r, latest := msg.Arming, m.reports.latest
	if r == nil && msg.Head == nil {
		return
	}
	if r == nil { // an older release, perhaps after a downgrade
		r = &message.ArmingReport{Node: f.NameOf(from)}
	}
	for node, theirs := range r.Others { //order: each node has its own record
		if ours := latest[node]; !f.IsMember(node) && cmp.Or(cmp.Compare(theirs.Ring, ours.Ring), cmp.Compare(theirs.Seq, ours.Seq)) > 0 {
			latest[node] = theirs
		}
	}
	record := message.ArmingRecord{Arming: r.Arming, Ring: f.View.Ring.Seq}
	if latest[r.Node].Ring == record.Ring {
		record.Seq = latest[r.Node].Seq + 1
	}
	latest[r.Node], m.reports.changed = record, true
	if c := &m.confirmation; r.Arming.Confirm != 0 {
		c.owed = append(c.owed, message.ArmingReceipt{Node: r.Node, Ring: record.Ring, Seq: record.Seq})
	}
}

// Review updates the alarms and the stored reports if the reports or the setup have changed.
func (m *Machine) Review(f cluster.Facts, fencer Fencer) (out effect.List) {
	r, c := &m.reports, &m.confirmation
	if !r.changed && !c.isDue(f.Now) || !f.Synced {
		return nil
	}
	r.changed, r.alarms = false, m.deriveAlarms(f, fencer)
	out.Add(effect.PublishReports{Reports: maps.Clone(r.latest)})
	sameArming := func(a, b message.ArmingRecord) bool { return a.Arming == b.Arming }
	switch {
	case c.isDue(f.Now):
		c.owed, c.storing = nil, c.owed
		out.Add(r.store(true))
	case (r.stored != nil || fencer.UsesSelfFencing()) && !maps.EqualFunc(r.latest, r.stored, sameArming):
		out.Add(r.store(false))
	}
	return out
}

func (r *reports) store(await bool) effect.Effect {
	r.stored = maps.Clone(r.latest)
	return effect.StoreReports{Reports: r.stored, Await: await}
}

// Alarms lists the nodes that cannot self-fence, or have lost an SBD disk.
func (m *Machine) Alarms() []ops.Alarm { return m.reports.alarms }

func (m *Machine) deriveAlarms(f cluster.Facts, fencer Fencer) (alarms []ops.Alarm) {
	configured := map[string]bool{}
	for n := range f.CIB.Path("configuration", "nodes").Named("node") {
		configured[n.Get("uname")] = true
	}
	raise := func(kind, node, text, remedy string) {
		a := ops.Alarm{Kind: kind, Source: node, Text: text, Remedy: remedy, Since: f.Wall, Last: f.Wall, Count: 1}
		if i := slices.IndexFunc(m.reports.alarms, func(old ops.Alarm) bool { return old.Text == text }); i >= 0 {
			a.Since = m.reports.alarms[i].Since
		}
		alarms = append(alarms, a)
	}
	for _, node := range slices.Sorted(maps.Keys(m.reports.latest)) {
		if !configured[node] || !f.IsMember(node) && f.RemoteState(node) == nil {
			continue
		}
		if why := fencer.Unarmed(node, f.Unix()); why != "" {
			raise(UnarmedAlarm, node, why+", so it cannot self-fence", "set SBD_DEVICE in /etc/default/sbd or configure the watchdog on that node, and restart its daemon")
		}
		if lost := m.reports.latest[node].Arming.LostDisks; lost != "" {
			raise(SBDDiskAlarm, node, node+" cannot read SBD disk "+lost, "restore the node's access to the storage")
		}
	}
	return alarms
}
