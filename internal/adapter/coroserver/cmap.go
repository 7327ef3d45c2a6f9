package coroserver

import (
	"encoding/binary"
	"strings"

	"mainstay/ops"
)

// The requests of libcmap.
const (
	cmapSet = iota
	cmapDelete
	cmapGet
	cmapAdjust
	cmapIterate
	cmapNext
	cmapEndIteration
	cmapTrack
	cmapUntrack
	cmapSelect
)

// The kinds of change that a tracker selects and an event reports.
const (
	keyDeleted  = 1
	keyModified = 2
	keyAdded    = 4
	byPrefix    = 8
)

const (
	cmapEvent      = 9
	keyNameSize    = 256
	keyFieldSize   = 8 + keyNameSize
	maxCmapHandles = 256
)

// Writing one of these keys is a command. The value is not stored.
const (
	cancelWaitKey    = "quorum.cancel_wait_for_all"
	expectedVotesKey = "quorum.expected_votes"
)

// keyReader is one of the maps that a client can select.
type keyReader interface {
	get(name string) (_ value, found bool)
	// seek returns the first key that is not less than from, or "".
	seek(from string) (name string, _ value)
}

type cmapSession struct {
	*client
	store     *keyStore
	selected  keyReader
	iterators handles[*keyIterator]
	trackers  handles[keyTracker] // changed only through store.editTrackers
}

type keyIterator struct{ prefix, from string }

type keyTracker struct {
	name   string
	flags  uint32
	cookie uint64 // the library's own handle
}

func cmapService(store *keyStore) service {
	sizes := []int{cmapSet: keyFieldSize + 16, cmapDelete: keyFieldSize, cmapGet: keyFieldSize + 8, cmapAdjust: keyFieldSize + 4, cmapIterate: keyFieldSize,
		cmapNext: 8, cmapEndIteration: 8, cmapTrack: keyFieldSize + 16, cmapUntrack: 8, cmapSelect: 4}
	return service{"cmap", sizes, func(c *client) session {
		return &cmapSession{c, store, store, newHandles[*keyIterator](maxCmapHandles), newHandles[keyTracker](maxCmapHandles)}
	}}
}

func (s *cmapSession) handle(id uint32, r *decoder) *encoder {
	switch id {
	case cmapGet:
		return s.get(r.keyName(), r.u64())
	case cmapIterate:
		prefix := r.keyName()
		return s.iterators.add(&keyIterator{prefix, prefix})
	case cmapNext:
		return s.next(r.u64())
	case cmapEndIteration:
		_, res := s.iterators.remove(r.u64(), errBadHandle)
		return respond(res)
	case cmapSelect:
		return respond(s.selectMap(r.u32()))
	}
	if s.selected != s.store {
		return respond(errNotSupported)
	}
	switch id {
	case cmapSet:
		return respond(s.set(r))
	case cmapDelete:
		return respond(s.remove(r.keyName()))
	case cmapAdjust:
		return respond(s.adjust(r.keyName(), int32(r.u32())))
	case cmapTrack:
		return s.track(keyTracker{r.keyName(), r.padded(), r.u64()})
	}
	return s.untrack(r.u64())
}

func (s *cmapSession) close() { s.store.editTrackers(s, func() { clear(s.trackers.open) }) }

func (r *decoder) keyName() string {
	r.take(8) // the length
	return r.text(keyNameSize)
}

func (e *encoder) keyName(name string) *encoder {
	return e.bytes(binary.NativeEndian.AppendUint16(nil, uint16(len(name)))...).align().text(name, keyNameSize)
}

func (e *encoder) lengthAndType(v value) *encoder {
	return e.u64(uint64(len(v.data))).bytes(byte(v.kind)).align()
}

func (s *cmapSession) selectMap(number uint32) result {
	all := []keyReader{s.store, statistics{s.client}}
	switch {
	case len(s.iterators.open)+len(s.trackers.open) > 0:
		return errBusy
	case number >= count(all):
		return errNotExist
	}
	s.selected = all[number]
	return ok
}

// get returns only the length and type if the client has no room for a value.
func (s *cmapSession) get(name string, room uint64) *encoder {
	v, found := s.selected.get(name)
	switch {
	case !found:
		return respond(errNotExist)
	case room == 0:
		return respond(ok).lengthAndType(v)
	case room < uint64(len(v.data)):
		return respond(errInvalidParam)
	}
	return respond(ok).lengthAndType(v).bytes([]byte(v.data)...)
}

func (s *cmapSession) next(handle uint64) *encoder {
	it := s.iterators.open[handle]
	if it == nil {
		return respond(errBadHandle)
	}
	name, v := s.selected.seek(it.from)
	if name == "" || !strings.HasPrefix(name, it.prefix) {
		return respond(errNoSections)
	}
	it.from = name + "\x00"
	return respond(ok).keyName(name).lengthAndType(v)
}

func (s *cmapSession) set(r *decoder) result {
	name, length, kind := r.keyName(), r.u64(), valueType(r.take(8)[0])
	v, valid := newValue(kind, r.rest)
	switch {
	case !valid || length != uint64(len(r.rest)):
		return errInvalidParam
	case (name == cancelWaitKey || name == expectedVotesKey) && !kind.isInteger():
		return errInvalidParam
	case name == cancelWaitKey:
		return s.change(ops.ChangeVotes{Unblock: v.bits() != 0}, errInvalidParam)
	case name == expectedVotesKey:
		return s.change(ops.ChangeVotes{Expected: new(int(v.bits()))}, errInvalidParam)
	}
	return s.store.update(name, func(value) (value, result) { return v, ok })
}

func (s *cmapSession) remove(name string) result {
	return s.store.update(name, func(old value) (value, result) {
		if old == (value{}) {
			return old, errNotExist
		}
		return value{}, ok
	})
}

func (s *cmapSession) adjust(name string, step int32) result {
	return s.store.update(name, func(old value) (value, result) {
		switch {
		case old == value{}:
			return old, errNotExist
		case !old.kind.isInteger():
			return old, errInvalidParam
		}
		return newNumber(old.kind, old.bits()+uint64(step)), ok
	})
}

func (s *cmapSession) track(t keyTracker) (response *encoder) {
	if t.flags&^(keyDeleted|keyModified|keyAdded|byPrefix) != 0 {
		return respond(errInvalidParam)
	}
	s.store.editTrackers(s, func() { response = s.trackers.add(t) })
	return response
}

func (s *cmapSession) untrack(handle uint64) (response *encoder) {
	s.store.editTrackers(s, func() {
		t, res := s.trackers.remove(handle, errBadHandle)
		response = respond(res).u64(t.cookie)
	})
	return response
}

// notify is called with the store's lock held.
func (s *cmapSession) notify(name string, before, after value) {
	kind := uint32(keyModified)
	if before == (value{}) {
		kind = keyAdded
	} else if after == (value{}) {
		kind = keyDeleted
	}
	for _, t := range s.trackers.open {
		if t.flags&kind != 0 && (name == t.name || t.flags&byPrefix != 0 && strings.HasPrefix(name, t.name)) {
			s.Notify(newEvent(cmapEvent).u64(t.cookie).keyName(name).padded(kind).bytes(byte(after.kind)).align().bytes(byte(before.kind)).align().
				u64(uint64(len(after.data))).u64(uint64(len(before.data))).bytes([]byte(after.data + before.data)...).finish())
		}
	}
}
