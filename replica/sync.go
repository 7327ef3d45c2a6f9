package replica

import (
	"bytes"
	"compress/flate"
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/member"
)

// Ending tells whether what is delivered now may reach some members of the view only.
func (r *Replica) Ending() bool { return r.ending }

func (r *Replica) install(now time.Duration, in Install) []Effect {
	r.restart.isolated = r.isolated()
	if r.phase == synced {
		r.fresh = r.blind()
	}
	reigns := r.phase == synced && hasQuorum(r.root) && r.claimed && !in.Parted
	r.overtaken(in.View)
	r.vouch()
	r.beginRace(now, in)
	r.phase, r.view, r.ending, r.claimed, r.rival = heads, in.View, false, false, in.Rival
	r.heads = map[member.NodeID]*Head{}
	r.negotiate()
	r.persisted, r.sick = map[member.NodeID]uint64{}, map[member.NodeID]string{}
	r.parts, r.holder, r.author = nil, 0, 0
	r.partial = in.Partial && r.own.Ancestry
	r.index, r.onDisk, r.inWrite, r.durable = 0, 0, 0, 0
	for i := range r.waiting {
		r.waiting[i].index = 1 // on disk with what the view agrees on
	}
	r.proofs.beginView()
	h := Head{
		Ring: in.View.Ring, Name: r.cfg.Name,
		Version: r.rankedVersion(), Provisional: r.provisional, Hash: hashOf(r.root),
		Coordinator: r.coordinator, Uptime: (now - r.started).Milliseconds(),
		Fresh: r.fresh, Settled: r.settled, Joined: r.joined, SameBoot: r.cfg.SameBoot, Quorate: in.Quorate, Features: r.cfg.Features,
		Lineage: r.lineage.String(), Software: r.cfg.Version, AsksHistory: in.AsksHistory, HistoryLost: in.HistoryLost,
	}
	h.Seen, h.Starting, h.Records = r.tellSeen(), in.Starting, r.records.String()
	if r.vouched != 0 {
		h.Vouched, h.Tickets = r.vouched, tickets(r.root)
	}
	if r.own.DurableTickets && r.vouched == 0 && r.kept.Ring != 0 {
		h.Kept = r.kept.regain(r.cfg.Regain, now-r.started)
	}
	if r.own.Mandates {
		h.Mandate, h.Reigns, h.Nodes, h.Touched = r.mandate, reigns, r.nodelist(), slices.Clone(r.touched)
	}
	if r.own.Ancestry {
		h.Ancestry = r.describeAncestry()
	}
	h.Pledged = r.pledges > 0 && r.own.Pledges
	if r.own.CountedPledges {
		h.Pledges = r.pledges
	}
	if in.LRM != nil {
		h.LRMHash = hashOf(in.LRM)
		if h.LRMHash != r.told.hash { // views often follow each other without an operation between
			r.told.hash, r.told.text = h.LRMHash, string(in.LRM.AppendXML(nil, false))
		}
		h.LRM = r.told.text
	}
	if id, ok := nodeID(r.root, r.cfg.Name); ok && !r.fresh {
		ta := r.root.Child("status").ChildID("node_state", id).Child("transient_attributes")
		h.Attributes = string(ta.AppendXML(nil, false))
	}
	if r.fresh && len(r.cfg.Attributes.Kids()) > 0 {
		h.Attributes = string(r.cfg.Attributes.AppendXML(nil, false))
	}
	if r.restart.isolated { // its status must not outrank that of the peers
		h.Version.NumUpdates = 0
	}
	return slices.Concat(r.resubmitAttributes(), r.dropDeferred(), []Effect{Multicast{Body: h}})
}

func hashOf(root *cib.Elem) string {
	sum := cib.Hash(root)
	return hex.EncodeToString(sum[:])
}

func (r *Replica) headFrom(in HeadFrom) []Effect {
	if r.phase != heads || in.Head.Ring != r.view.Ring {
		return nil
	}
	h := in.Head
	r.heads[in.From] = &h
	r.negotiate()
	if len(r.heads) < len(r.view.Members) {
		return nil
	}
	r.holder = r.best()
	r.author = r.chooseAuthor()
	want := r.heads[r.holder].Hash
	for _, m := range r.view.Members {
		if r.heads[m].Hash != want {
			r.phase = awaiting
			break
		}
	}
	if r.phase == heads {
		return r.agree(nil, false)
	}
	r.parts, r.donors = map[member.NodeID][][]byte{r.holder: nil, r.author: nil}, r.chooseDonors()
	for _, m := range r.donors {
		r.parts[m] = nil
	}
	r.awaited = len(r.parts)
	if _, sends := r.parts[r.cfg.Self]; !sends {
		return nil
	}
	return r.sendWhole()
}

func (r *Replica) sendWhole() []Effect {
	var buf bytes.Buffer
	z, err := flate.NewWriter(&buf, flate.BestSpeed)
	if err == nil {
		_, err = z.Write(r.root.AppendXML(nil, false))
	}
	if err == nil {
		err = z.Close()
	}
	if err != nil {
		panic("replica: compressing into memory failed: " + err.Error())
	}
	data := buf.Bytes()
	of := (len(data) + r.cfg.PartSize - 1) / r.cfg.PartSize
	var out []Effect
	for i := range of {
		end := min(len(data), (i+1)*r.cfg.PartSize)
		out = append(out, Multicast{Body: Part{Ring: r.view.Ring, Index: i, Of: of, Data: data[i*r.cfg.PartSize : end]}})
	}
	return out
}

func (r *Replica) partFrom(in PartFrom) []Effect {
	if _, sends := r.parts[in.From]; r.phase != awaiting || !sends || in.Part.Ring != r.view.Ring {
		return nil
	}
	r.parts[in.From] = append(r.parts[in.From], in.Part.Data)
	if len(r.parts[in.From]) == in.Part.Of {
		r.awaited--
	}
	if r.awaited > 0 {
		return nil
	}
	sameStatus := r.heads[r.cfg.Self].Hash == r.heads[r.holder].Hash
	if sameStatus && len(r.parts) == 1 { // somebody else lacked it
		won := r.historyOf(r.author)
		r.lineage, r.records = won.all, won.records
		return r.agree(nil, false)
	}
	old, root := r.root, r.assemble(r.author)
	if r.author != r.holder {
		root = withStatusOf(root, r.assemble(r.holder))
	}
	won := r.mergeRecords(root)
	root, out := won.root, won.notes
	if r.author != r.holder && r.author != r.mostProvisional() {
		out = append(out, Note{"warning", fmt.Sprintf("%s had quorum with an outdated configuration; continuing with the newer configuration %s from %s",
			r.nameOf(r.holder), cib.VersionOf(root), r.nameOf(r.author))})
	}
	r.root = r.cfg.Shared.same(root)
	out = r.noteDiscarded(out, old)
	if winner := r.findSuperseder(old, won); winner != 0 {
		out = append(out, r.yield(old, r.historyOf(winner).all), Note{"warning", fmt.Sprintf(
			"this node's configuration %s was superseded by %s from %s; a copy of it has been saved",
			cib.VersionOf(old), cib.VersionOf(root), r.nameOf(winner))})
		out = r.abandon(out, false)
	} else if !sameStatus {
		out = r.abandon(out, true)
	}
	if r.partial && len(r.lineage) > 0 && r.lineage.lacks(won.all) { // it shares the author's risk now
		out = r.saveBase(out, old)
	}
	r.lineage, r.records = won.all, won.records
	return r.agree(out, true)
}

// assemble returns the CIB that a member has sent in parts.
func (r *Replica) assemble(from member.NodeID) *cib.Elem {
	doc, err := io.ReadAll(flate.NewReader(bytes.NewReader(slices.Concat(r.parts[from]...))))
	if err != nil {
		panic("replica: the CIB from node " + from.String() + " cannot be decompressed: " + err.Error())
	}
	root, err := cib.Parse(doc)
	if err != nil {
		panic("replica: the CIB from node " + from.String() + " cannot be parsed: " + err.Error())
	}
	return root
}

// agree ends the sync: everybody writes the same membership, and goes on.
func (r *Replica) agree(out []Effect, replaced bool) []Effect {
	old := r.root
	r.phase = synced
	r.mandate = r.inherited() // not before its configuration is here: the view may end first
	r.pledges = pledges(r.heads[r.holder].Pledges, r.heads[r.holder].Pledged)
	r.inheritAncestry()
	if !r.caps.MergedRecords { // an older member would pass on changes without logging them
		r.records = recordLog{}
	}
	r.provisional = r.heads[r.author].Provisional
	r.coordinator = r.choose()
	r.settled = r.settled || r.quorate()
	if r.joined == 0 {
		r.joined = r.view.Ring.Seq
	}
	r.agreeNames()
	r.dropOutdatedAttributes()
	root, config := r.membership(r.absentees(r.withTickets(old)))
	root = r.cfg.Shared.same(root)
	r.root = root
	r.agreeTouched()
	// The first thing of a view that goes to disk is its common base.
	r.index, r.dirty = 1, r.dirty || replaced || config || !sameTickets(old, root)
	r.lineage = r.lineage.add(root, false)
	if r.yields() {
		out = r.giveUp(out, "quorum was lost before all members received the change, so it may be lost; check whether it was applied and try again",
			func(w wait) bool { return !w.force && !r.AllowsWithoutQuorum(w.record) })
	}
	out = append(out,
		Changed{Old: old, New: root, Config: config || replaced},
		InSync{View: r.view, Coordinator: r.coordinator, Heads: r.heads, Before: r.before, Overruled: r.overruled()})
	out = r.claim(out)
	if r.dirty || r.writing && !r.light {
		r.dirty = true
	} else {
		r.onDisk = r.index
		out = append(out, Multicast{Body: Persisted{Ring: r.view.Ring, Index: r.onDisk}})
	}
	out = r.flush(out)
	waited := r.deferred
	r.deferred = nil
	for _, u := range waited {
		out = append(out, r.apply(u)...)
	}
	return out
}

// overruled names the members whose CIB is not the one that the view takes on.
func (r *Replica) overruled() []string {
	var out []string
	for _, m := range r.view.Members {
		if h := r.heads[m]; !h.Fresh && h.Hash != r.heads[r.holder].Hash {
			out = append(out, h.Name)
		}
	}
	return out
}

// choose names the coordinator: whom most of the members that are not fresh
// followed, if it is here; else the member that has been up longest.
func (r *Replica) choose() member.NodeID {
	votes := map[member.NodeID]int{}
	for _, m := range r.view.Members {
		h := r.heads[m]
		if !h.Fresh && h.Coordinator != 0 && r.view.Has(h.Coordinator) && r.mayRemainDC(h.Coordinator) {
			votes[h.Coordinator]++
		}
	}
	var best member.NodeID
	for _, m := range r.view.Members {
		if votes[m] > votes[best] {
			best = m
		}
	}
	if best != 0 {
		return best
	}
	best = r.view.Members[0]
	for _, m := range r.view.Members[1:] {
		a, b := r.heads[m], r.heads[best]
		if b.Fresh != a.Fresh && b.Fresh || a.Fresh == b.Fresh && a.Uptime > b.Uptime+1000 {
			best = m
		}
	}
	return best
}

// returned tells whether a node is a member whose daemon started after its
// fencing was asked for: what was fenced is not what is here now.
func (r *Replica) returned(id string, asked uint64) bool {
	n, err := member.ParseNodeID(id)
	if err != nil || asked == 0 || !r.view.Has(n) {
		return false
	}
	joined := r.heads[n].Joined
	if joined == 0 {
		joined = r.view.Ring.Seq
	}
	return joined > asked
}
