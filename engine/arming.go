package engine

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
)

// Every member keeps each node's last fence.Arming. It matters when the node is absent, so it is
// passed on to members that join, and saved for the next start of the cluster.

// ArmingFile holds the nodes' last reports.
const ArmingFile = "arming.json"

// Kinds of alarms that follow from the reports.
const (
	UnarmedAlarm = "self-fencing not armed"
	SBDDiskAlarm = "sbd disk"
)

type (
	// WatchdogArmed is an input: the stonith-watchdog-timeout that this node's watchdog now
	// satisfies, 0 if none.
	// Extension is the one that it was armed with, Timeout the one that the device accepted.
	WatchdogArmed struct{ For, Extension, Timeout time.Duration }
	// SBDDisks is an input: the identities of the SBD disks that this node uses.
	SBDDisks fence.DiskIDs
	// SBDState is an input: the state of this node's SBD watcher.
	SBDState struct {
		Unwatched bool
		LostDisks string
	}
)

func (WatchdogArmed) input() {}
func (SBDDisks) input()      {}
func (SBDState) input()      {}

// ArmingRecord is a report, with the ring in which it was delivered and its place among the node's reports.
type ArmingRecord struct {
	Arming    fence.Arming
	Ring, Seq uint64
}

// DecodeArming reads ArmingFile.
func DecodeArming(file []byte) (map[string]ArmingRecord, error) {
	var out map[string]ArmingRecord
	if len(file) == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(file, &out); err != nil {
		return nil, fmt.Errorf("watchdog and SBD reports: %w", err)
	}
	return out, nil
}

type arming struct {
	own         fence.Arming
	last, saved map[string]ArmingRecord
	published   map[string]ArmingRecord // a copy of last as of the last review; never changed
	joined      bool                    // the membership has members that may lack reports
	alarms      []ops.Alarm             // as of the last review
	stale       bool                    // a review is due

	confirmation confirmation
}

// newArming relies on the daemon not starting unless it can arm the watchdog that the saved CIB asks for.
func newArming(cfg Config, watchdog time.Duration) arming {
	a := arming{last: map[string]ArmingRecord{}, saved: cfg.Arming,
		own: fence.Arming{NoWatchdog: watchdog == 0, WatchdogTimeout: watchdog, NoSBD: cfg.NoSBD}}
	if watchdog > 0 && !OnCorosync(cfg.Conf) {
		a.own.Extension = cfg.Conf.StallTolerance()
	}
	maps.Copy(a.last, cfg.Arming)
	return a
}

func (e *Engine) armingOf(node string) fence.Arming { return e.arming.last[node].Arming }

// armingForFencer is a node's report, extended by at least the tolerance in force: this node may
// have missed the latest one.
func (e *Engine) armingForFencer(node string) fence.Arming {
	record, reported := e.arming.last[node]
	a := record.Arming
	_, isMember := e.cfg.Conf.ByName(node)
	if isMember && !reported { // it may still run sbd, with the SBD_WATCHDOG_TIMEOUT of the others
		a.Extension = e.longestConfirmed(func(string) bool { return true })
	}
	if !isMember || e.replica.Capabilities().Suspicion { // otherwise Corosync has done the waiting
		a.Extension = max(a.Extension, e.RemoteTolerance())
	}
	return a
}

// armingChanged reports a change on this node.
func (e *Engine) armingChanged(in Input) {
	a := e.arming.own
	switch in := in.(type) {
	case WatchdogArmed:
		a.NoWatchdog, a.WatchdogTimeout = in.For == 0, in.For
		e.lifeline.armed = in
	case SBDDisks:
		a.Disks = fence.DiskIDs(in)
	case SBDState:
		a.NoSBD, a.LostDisks = in.Unwatched, in.LostDisks
	}
	a.Extension = e.extensionToReport()
	e.requestConfirmation(&a)
	if a != e.arming.own {
		e.arming.own = a
		e.reportArming(e.name, a)
	}
}

func (e *Engine) reportArming(node string, a fence.Arming) {
	e.multicast(message.Message{Arming: &message.ArmingReport{Node: node, Arming: a}, Remember: &fence.Remember{}})
}

// withArming adds this node's report to its Head, so that it cannot get resources unreported.
func (e *Engine) withArming(m message.Message) message.Message {
	if m.Head != nil {
		m.Arming = &message.ArmingReport{Node: e.name, Arming: e.arming.own}
		if e.arming.joined {
			m.Arming.Others = map[string]message.ArmingRecord{}
			for node, r := range e.arming.last {
				m.Arming.Others[node] = message.ArmingRecord(r)
			}
		}
	}
	return m
}

// receiveArming records the reports that a message carries.
func (e *Engine) receiveArming(from member.NodeID, m *message.Message) {
	e.countReceipts(from, m.Receipts)
	r, last := m.Arming, e.arming.last
	if r == nil && m.Head == nil {
		return
	}
	if r == nil { // an older release, perhaps after a downgrade
		r = &message.ArmingReport{Node: e.nameOf(from)}
	}
	for _, node := range slices.Sorted(maps.Keys(r.Others)) {
		theirs, ours := ArmingRecord(r.Others[node]), last[node]
		if !e.facts().IsMember(node) && cmp.Or(cmp.Compare(theirs.Ring, ours.Ring), cmp.Compare(theirs.Seq, ours.Seq)) > 0 {
			last[node] = theirs
		}
	}
	record := ArmingRecord{Arming: r.Arming, Ring: e.view.Ring.Seq}
	if last[r.Node].Ring == record.Ring {
		record.Seq = last[r.Node].Seq + 1
	}
	last[r.Node], e.arming.stale = record, true
	if c := &e.arming.confirmation; r.Arming.Confirm != 0 {
		c.owed = append(c.owed, message.ArmingReceipt{Node: r.Node, Ring: record.Ring, Seq: record.Seq})
	}
}

// reviewArming updates the file and the alarms after the reports or the configuration changed.
func (e *Engine) reviewArming() {
	a := &e.arming
	if !a.stale || !e.replica.Synced() {
		return
	}
	a.stale, e.dirty, a.published = false, true, maps.Clone(a.last)
	nodes := map[string]bool{}
	for n := range e.replica.Root().Path("configuration", "nodes").Named("node") {
		nodes[n.Get("uname")] = true
	}
	before := a.alarms
	a.alarms = nil
	raise := func(x ops.Alarm) {
		x.Since, x.Last, x.Count = e.now.Wall, e.now.Wall, 1
		if i := slices.IndexFunc(before, func(old ops.Alarm) bool { return old.Text == x.Text }); i >= 0 {
			x.Since = before[i].Since
		}
		a.alarms = append(a.alarms, x)
	}
	for _, node := range slices.Sorted(maps.Keys(a.last)) {
		if !nodes[node] || !e.facts().IsMember(node) && e.facts().RemoteState(node) == nil {
			continue
		}
		if why := e.fence.Unarmed(node, e.wall()); why != "" {
			raise(ops.Alarm{Kind: UnarmedAlarm, Source: node, Text: why + ", so it cannot self-fence",
				Remedy: "set SBD_DEVICE in /etc/default/sbd or configure the watchdog on that node, and restart its daemon"})
		}
		if lost := e.armingOf(node).LostDisks; lost != "" {
			raise(ops.Alarm{Kind: SBDDiskAlarm, Source: node, Text: node + " cannot read SBD disk " + lost, Remedy: "restore the node's access to the storage"})
		}
	}
	e.storeOwedReports()
	e.saveArming()
}

func (e *Engine) saveArming() {
	a := &e.arming
	same := func(x, y ArmingRecord) bool { return x.Arming == y.Arming }
	if a.saved == nil && !e.fence.UsesSelfFencing() || maps.EqualFunc(a.last, a.saved, same) {
		return
	}
	e.writeArming(0)
}

func (e *Engine) writeArming(tag uint64) {
	a := &e.arming
	text, err := json.Marshal(a.last)
	if err != nil {
		panic("engine: cannot encode the watchdog and SBD reports: " + err.Error())
	}
	a.saved = maps.Clone(a.last)
	e.emit(Write{Tag: tag, Name: ArmingFile, Data: text})
}
