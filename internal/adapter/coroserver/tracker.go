package coroserver

import (
	"slices"
	"sync"

	"mainstay/cpg"
	"mainstay/member"
)

// The flags of a request to track quorum.
const (
	trackCurrent     = 1
	trackChanges     = 2 // implies trackCurrent
	trackChangesOnly = 4
)

// quorumListener is a session of libquorum or libvotequorum. Its methods must not block.
type quorumListener interface {
	notifyMembership(cpg.Membership)
	notifyQuorum(quorumState)
}

type quorumState struct {
	cpg.Quorum
	seen []member.NodeID // present and former members, sorted
}

// quorumTracker passes on the memberships and quorum that the process groups report. DLM recovers
// only when libcpg and libquorum name the same ring.
type quorumTracker struct {
	known chan struct{} // closed at the first report of quorum

	mu        sync.Mutex
	view      member.View // it is ahead of state while the quorum device's vote is pending
	state     quorumState
	listeners map[quorumListener]bool
}

func newQuorumTracker() *quorumTracker {
	return &quorumTracker{known: make(chan struct{}), listeners: map[quorumListener]bool{}}
}

func (t *quorumTracker) observe(event cpg.Event) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch event := event.(type) {
	case cpg.Membership:
		t.view = event.View
		for l := range t.listeners {
			l.notifyMembership(event)
		}
	case cpg.Quorum:
		if t.state.seen == nil {
			close(t.known)
		}
		seen := slices.Concat(t.state.seen, event.View.Members)
		slices.Sort(seen)
		t.state = quorumState{event, slices.Compact(seen)}
		for l := range t.listeners {
			l.notifyQuorum(t.state)
		}
	}
}

func (t *quorumTracker) current() quorumState {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.state
}

// subscription is the tracking of one session.
type subscription struct {
	tracker  *quorumTracker
	listener quorumListener // nil if the session does not track
}

func (s *subscription) start(l quorumListener, flags uint32) result {
	t := s.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	if flags&(trackCurrent|trackChanges) != 0 {
		l.notifyMembership(cpg.Membership{View: t.view})
		l.notifyQuorum(t.state)
	}
	if s.listener != nil {
		return errExist
	}
	if flags&(trackChanges|trackChangesOnly) != 0 {
		s.listener, t.listeners[l] = l, true
	}
	return ok
}

func (s *subscription) close() {
	s.tracker.mu.Lock()
	defer s.tracker.mu.Unlock()
	delete(s.tracker.listeners, s.listener)
	s.listener = nil
}
