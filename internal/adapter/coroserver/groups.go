package coroserver

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mainstay/cpg"
	"mainstay/member"
	"mainstay/ops"
)

// The events of libcpg.
const (
	cpgChangeEvent   = 4
	cpgMessageEvent  = 5
	cpgRingEvent     = 13
	cpgFragmentEvent = 17
)

// groups shares a cpg.Machine between the event loop and the sessions.
type groups struct {
	self  member.NodeID
	wake  func()
	local atomic.Pointer[[]ops.GroupMember] // read by threads of low priority, which must not hold mu

	mu       sync.Mutex
	machine  *cpg.Machine
	view     member.View
	sessions map[cpg.Client]*cpgSession
	waiting  map[cpg.Client]queueWaiter
	last     cpg.Client
	ahead    map[member.NodeID]uint64 // members of cpg.Membership.Ahead, with the ring of that merge
	woken    bool                     // the loop is about to call outgoing
}

// queueWaiter is a session that waits until its queue has shrunk to a limit.
type queueWaiter struct {
	limit int
	done  chan struct{}
}

func newGroups(self member.NodeID, wake func()) *groups {
	g := &groups{self: self, wake: wake, machine: cpg.New(self), sessions: map[cpg.Client]*cpgSession{}, ahead: map[member.NodeID]uint64{}, waiting: map[cpg.Client]queueWaiter{}}
	g.publishLocal()
	return g
}

// step returns the events, which are valid until the next call.
func (g *groups) step(in cpg.Input) []cpg.Event {
	g.mu.Lock()
	defer g.mu.Unlock()
	events := g.machine.Step(in)
	for _, event := range events {
		switch event := event.(type) {
		case cpg.Message:
			g.notifyMessage(event)
		case cpg.Lag:
			for _, id := range event.To {
				if s := g.sessions[id]; s != nil {
					s.mustPause.Store(true)
				}
			}
		case cpg.Change:
			g.notifyChange(event)
		case cpg.Membership:
			g.install(event)
		}
	}
	for id, w := range g.waiting {
		if g.machine.Queued(id) <= w.limit {
			close(w.done)
			delete(g.waiting, id)
		}
	}
	return events
}

func (g *groups) install(m cpg.Membership) {
	g.view = m.View
	for _, id := range m.Left {
		delete(g.ahead, id)
	}
	for _, id := range m.Ahead {
		g.ahead[id] = m.View.Ring.Seq
	}
	for _, s := range g.sessions {
		s.Notify(encodeRing(g.view))
	}
}

// watchMerges returns a function that reports whether a member has merged since this call, after
// it had quorum without this node.
func (g *groups) watchMerges() (isAhead func(member.NodeID) bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	since := g.view.Ring.Seq
	return func(id member.NodeID) bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return g.ahead[id] > since
	}
}

func (g *groups) outgoing() []byte {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.woken = false
	return g.machine.Outgoing()
}

// submit makes a request to the machine, and has the loop send it.
func (g *groups) submit(request func(*cpg.Machine)) {
	g.mu.Lock()
	request(g.machine)
	woken := g.woken
	g.woken = true
	g.mu.Unlock()
	if !woken {
		g.wake()
	}
}

// awaitQueue waits until a session has at most limit bytes of undelivered requests.
func (g *groups) awaitQueue(s *cpgSession, limit int) {
	g.mu.Lock()
	if g.machine.Queued(s.id) <= limit {
		g.mu.Unlock()
		return
	}
	done := make(chan struct{})
	g.waiting[s.id] = queueWaiter{limit, done}
	g.mu.Unlock()
	select {
	case <-done:
	case <-s.ctx.Done():
	}
}

// hasUnreadLockspaceEvents reports whether quorum events for a process must wait. dlm_controld stops a
// lockspace when its group loses a node, and closes the kernel's connection when libquorum reports
// the loss. It reads libquorum first. In that order a lock request can fail, and GFS2 crashes the kernel.
func (g *groups) hasUnreadLockspaceEvents(pid int) bool {
	var lockspaces []*cpgSession
	g.mu.Lock()
	for _, s := range g.sessions {
		if s.joined != nil && s.joined.PID == pid && strings.HasPrefix(s.joined.Group, "dlm:ls:") {
			lockspaces = append(lockspaces, s)
		}
	}
	g.mu.Unlock()
	return slices.ContainsFunc(lockspaces, (*cpgSession).HasUnreadEvents)
}

// publishLocal is called with mu held.
func (g *groups) publishLocal() {
	var list []ops.GroupMember
	for _, s := range g.sessions {
		if s.joined != nil {
			list = append(list, *s.joined)
		}
	}
	slices.SortFunc(list, func(a, b ops.GroupMember) int { return cmp.Or(strings.Compare(a.Group, b.Group), a.PID-b.PID) })
	g.local.Store(&list)
}

func (g *groups) notifyMessage(m cpg.Message) {
	var e *encoder
	if m.Part == cpg.Whole {
		e = newMessage(cpgMessageEvent, ok, groupNameSize+24+len(m.Data)).groupName(m.Group).padded(count(m.Data)).process(m.From)
	} else {
		e = newEvent(cpgFragmentEvent).groupName(m.Group).padded(m.Total).padded(count(m.Data)).process(m.From).padded(uint32(m.Part))
	}
	event := e.bytes(m.Data...).finish()
	for _, id := range m.To {
		if s := g.sessions[id]; s != nil {
			s.Notify(event)
			g.checkLag(s, len(event))
		}
	}
}

// While a client is more than lagThreshold bytes behind, its group's senders pause after each
// lagInterval bytes. They are never stopped, so a client that is stuck cannot block its group.
const (
	lagThreshold = 8 << 20
	lagInterval  = 128 << 10
	lagPause     = 20 * time.Millisecond
)

func (g *groups) checkLag(s *cpgSession, added int) {
	if s.sinceLagCheck += added; s.sinceLagCheck < lagInterval {
		return
	}
	s.sinceLagCheck = 0
	if s.Backlog() > lagThreshold {
		g.machine.ReportLag(s.id)
	}
}

func (g *groups) notifyChange(c cpg.Change) {
	joined, left := count(c.Changed), uint32(0)
	if !c.Reason.Adds() {
		joined, left = left, joined
	}
	event := newEvent(cpgChangeEvent).groupName(c.Group).padded(count(c.Members)).padded(joined).padded(left).
		addresses(c.Members, 0).addresses(c.Changed, c.Reason).finish()
	for _, id := range c.To {
		switch s := g.sessions[id]; {
		case s == nil:
		case len(c.Members) > cpg.MaxMembers: // after a merge; the event would overflow an array in libcpg
			s.Abort(fmt.Errorf("group %q has %d members, but libcpg supports %d", c.Group, len(c.Members), cpg.MaxMembers))
		default:
			s.Notify(event)
			if s.wantsRing {
				s.wantsRing = false
				s.Notify(encodeRing(g.view))
			}
		}
	}
}

func encodeRing(v member.View) []byte {
	return newEvent(cpgRingEvent).ring(v.Ring).u32(count(v.Members)).nodes(v.Members).finish()
}

func (e *encoder) groupName(name string) *encoder {
	return e.padded(uint32(len(name))).text(name, cpg.MaxName)
}

func (e *encoder) process(p cpg.Process) *encoder { return e.padded(uint32(p.Node)).padded(p.PID) }

func (e *encoder) addresses(list []cpg.Process, reason cpg.Reason) *encoder {
	for _, p := range list {
		e.process(p).padded(uint32(reason))
	}
	return e
}
