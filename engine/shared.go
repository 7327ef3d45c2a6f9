package engine

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"strconv"

	"mainstay/engine/internal/message"
	"mainstay/replica"
)

// Shared is what the engines of one process have in common, where a whole cluster
// runs in one (simulations): a message that is large or frequent goes from hand to
// hand and only its number over the links, the others are read once for all, and
// what an update makes of the CIB is worked out once. All may do without it, and
// none decides anything else with it; it is not for use by several goroutines.
type Shared struct {
	unread   map[uint64]*message.Message              // given ones that nobody has taken yet, by number
	given    replica.Recent[uint64, *message.Message] // the others
	large    replica.Recent[uint64, *message.Message] // heads and parts, which are of use in one view only
	last     uint64
	read     replica.Recent[uint64, reading] // by a checksum of what was sent
	replicas *replica.Shared                 // nil: each works out by itself what an update makes of the CIB
	readings *replica.Shared                 // in place of it
	// Met counts which events came to which deciders in which states; nil: nobody wants to know.
	Met map[Met]int
}

// reading is a message and what was sent for it.
type reading struct {
	payload []byte
	*message.Message
}

// Bounds of what is remembered, in messages: of a view's members the last takes a
// message a few packets after the first. One that waits to be sent is never forgotten;
// while maxUnread do, others are sent whole.
const (
	sharedGiven = 1 << 13
	sharedLarge = 1 << 7
	sharedRead  = 1 << 10
	maxUnread   = sharedGiven / 4
)

// numbered begins a payload that is a message's number; JSON cannot begin so.
const numbered = '#'

// NewReadings makes a Shared by which engines have nothing in common but that what a
// message says is read once for all of them. Its meaning follows from its bytes, so
// each comes to what it would come to alone, and a copy of the CIB that went another
// way is seen.
func NewReadings() *Shared {
	return &Shared{read: replica.Recent[uint64, reading]{Limit: sharedRead}, readings: replica.NewReadings()}
}

// NewShared makes an empty Shared.
func NewShared() *Shared {
	return &Shared{unread: map[uint64]*message.Message{}, given: replica.Recent[uint64, *message.Message]{Limit: sharedGiven}, large: replica.Recent[uint64, *message.Message]{Limit: sharedLarge}, read: replica.Recent[uint64, reading]{Limit: sharedRead},
		replicas: replica.NewShared()}
}

// encode is what is sent for a message. The message must not be changed any more.
func (s *Shared) encode(m message.Message) []byte {
	large := m.Head != nil || m.Part != nil
	if s == nil || s.replicas == nil || !large && (m.Update == nil && m.Order == nil || len(s.unread) >= maxUnread) {
		return message.Encode(m)
	}
	s.pair(m)
	s.last++
	if large {
		s.large.Put(s.last, &m)
	} else {
		s.unread[s.last] = &m
	}
	return strconv.AppendUint([]byte{numbered}, s.last, 10)
}

// pair marks a message so that what it makes of the CIB is worked out once.
func (s *Shared) pair(m message.Message) {
	switch {
	case s.replicas == nil:
	case m.Update != nil:
		m.Update.Twin = s.replicas.Twin()
	case m.Order != nil:
		m.Order.Twin = s.replicas.Twin()
	}
}

// decode reads a message, or remembers it. Everything that the message points to is shared.
func (s *Shared) decode(payload []byte) (message.Message, error) {
	if s == nil {
		return message.Decode(payload)
	}
	if number, ok := bytes.CutPrefix(payload, []byte{numbered}); ok {
		n, err := strconv.ParseUint(string(number), 10, 64)
		if m, have := s.large.Get(n); err == nil && have {
			return *m, nil
		}
		if m := s.unread[n]; m != nil {
			delete(s.unread, n)
			s.given.Put(n, m)
		}
		if m, have := s.given.Get(n); err == nil && have {
			return *m, nil
		}
		return message.Message{}, fmt.Errorf("message %s is no longer cached", payload)
	}
	key := uint64(len(payload))<<32 | uint64(crc32.ChecksumIEEE(payload))
	if r, ok := s.read.Get(key); ok && bytes.Equal(r.payload, payload) {
		return *r.Message, nil
	}
	m, err := message.Decode(payload)
	if err != nil {
		return m, err
	}
	s.pair(m)
	s.read.Put(key, reading{payload, &m})
	return m, nil
}

// Forget lets go of all that is remembered, also where replicas hold it.
func (s *Shared) Forget() {
	if s.replicas != nil {
		*s.replicas = replica.Shared{}
	}
	*s = Shared{}
}

// ofReplicas is the part for the replicas; nil if nothing is shared.
func (s *Shared) ofReplicas() *replica.Shared {
	switch {
	case s == nil:
		return nil
	case s.replicas == nil:
		return s.readings
	}
	return s.replicas
}
