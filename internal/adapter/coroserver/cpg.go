package coroserver

import (
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"mainstay/cpg"
	"mainstay/ops"
)

// The requests of libcpg.
const (
	cpgJoin = iota
	cpgLeave
	cpgMulticast
	cpgMembership
	cpgLocalNode
	cpgIterate
	cpgNext
	cpgEndIteration
	cpgFinalize
	_ // three requests for zero-copy buffers
	_
	_
	cpgFragment
)

const (
	groupNameSize = 8 + cpg.MaxName
	// maxQueued is the size of a client's undelivered messages at which flow control begins.
	maxQueued = 256 << 10
	// streamLength is the number of multicasts, each sent before the client had read the one before,
	// from which throughput matters more than latency.
	streamLength = 16
)

// The kinds of iteration, besides all members of all groups.
const (
	iterateNames    = 1
	iterateOneGroup = 2
)

type cpgSession struct {
	*client
	groups    *groups
	id        cpg.Client
	iterators handles[[]listedGroup]
	warned    bool
	streamed  int // see streamLength
	mustPause atomic.Bool

	// Guarded by groups.mu.
	sinceLagCheck int // bytes of events
	joined        *ops.GroupMember
	wantsRing     bool // after its own join
}

type listedGroup struct {
	name    string
	members []cpg.Process
}

func cpgService(g *groups) service {
	sizes := []int{cpgJoin: groupNameSize + 16, cpgMulticast: 24, cpgMembership: groupNameSize, cpgIterate: groupNameSize + 8, cpgNext: 8, cpgEndIteration: 8, cpgFragment: 40}
	return service{"cpg", sizes, func(c *client) session {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.last++
		g.sessions[g.last] = &cpgSession{client: c, groups: g, id: g.last, iterators: newHandles[[]listedGroup](16)}
		return g.sessions[g.last]
	}}
}

func (s *cpgSession) handle(id uint32, r *decoder) *encoder {
	switch id {
	case cpgJoin:
		return respond(s.join(r))
	case cpgLeave:
		return respond(s.leave())
	case cpgMulticast:
		s.multicast(r)
		return nil
	case cpgFragment:
		return respond(s.sendFragment(r))
	case cpgMembership:
		return s.listMembers(r.groupName())
	case cpgLocalNode:
		return respond(ok).padded(uint32(s.groups.self))
	case cpgIterate:
		return s.iterators.add(s.listGroups(r.groupName(), r.padded()))
	case cpgNext:
		return s.next(r.u64())
	case cpgEndIteration:
		_, res := s.iterators.remove(r.u64(), errLibrary)
		return respond(res)
	case cpgFinalize: // the process may join again before its disconnection is noticed
		s.disconnect()
		return respond(ok)
	}
	return respond(errNotSupported)
}

// close keeps the connection's slot until its queue is empty, which bounds the memory of all queues.
func (s *cpgSession) close() {
	s.disconnect()
	s.groups.awaitQueue(s, 0)
}

func (s *cpgSession) disconnect() {
	s.groups.submit(func(m *cpg.Machine) {
		m.Disconnect(s.id)
		delete(s.groups.sessions, s.id)
		s.groups.publishLocal()
	})
}

func (r *decoder) groupName() string {
	length := min(r.padded(), cpg.MaxName)
	return string(r.take(cpg.MaxName)[:length])
}

func (s *cpgSession) join(r *decoder) (res result) {
	const initialRingFlag = 1
	name, pid, flags := r.groupName(), r.padded(), r.padded()
	s.groups.awaitQueue(s, 0) // an earlier leave
	s.groups.submit(func(m *cpg.Machine) {
		if res = resultOf(m.Join(s.id, name, pid)); res == ok {
			s.joined, s.wantsRing = &ops.GroupMember{Group: strings.TrimRight(name, "\x00"), PID: int(pid)}, flags&initialRingFlag != 0
			s.groups.publishLocal()
		}
	})
	return res
}

func (s *cpgSession) leave() (res result) {
	s.groups.submit(func(m *cpg.Machine) {
		res, s.joined = resultOf(m.Leave(s.id)), nil
		s.groups.publishLocal()
	})
	return res
}

// multicast has no response through which to report an error.
func (s *cpgSession) multicast(r *decoder) {
	r.take(16) // the rest of a longer header, and the guarantee; Corosync also uses agreed order for all
	res := errInvalidParam
	if length := r.padded(); length == count(r.rest) {
		res = s.send(cpg.Payload{Data: r.rest})
	}
	switch {
	case res == errInvalidParam:
		s.Abort(errors.New("a multicast has an invalid length"))
	case res != ok && !s.warned:
		s.warned = true
		s.log.Warn("discarding the multicasts of a library client that is not in a group")
	}
}

func (s *cpgSession) sendFragment(r *decoder) result {
	r.take(16) // as in multicast
	total, length, part := r.padded(), r.padded(), r.padded()
	if length != count(r.rest) || part < uint32(cpg.First) || part > uint32(cpg.Last) {
		return errInvalidParam
	}
	return s.send(cpg.Payload{Part: cpg.Part(part), Total: total, Data: r.rest})
}

func (s *cpgSession) send(p cpg.Payload) (res result) {
	var queued int
	isAhead := s.HasUnreadEvents()
	s.groups.submit(func(m *cpg.Machine) {
		isAhead = isAhead || m.Queued(s.id) > 0
		res = resultOf(m.Send(s.id, p))
		queued = m.Queued(s.id)
	})
	if s.streamed++; !isAhead {
		s.streamed = 0
	} else if s.streamed >= streamLength {
		s.Coalesce()
	}
	if pause := s.mustPause.Swap(false); pause || queued > maxQueued {
		s.Throttle(true)
		if pause {
			time.Sleep(lagPause)
		}
		s.groups.awaitQueue(s, maxQueued/2)
		s.Throttle(false)
	}
	return res
}

func resultOf(err error) result {
	switch err {
	case nil:
		return ok
	case cpg.ErrJoined:
		return errExist
	case cpg.ErrNotJoined:
		return errNotExist
	case cpg.ErrFull:
		return errNoResources
	case cpg.ErrInterrupted:
		return errInterrupt
	}
	return errInvalidParam
}

func (s *cpgSession) listMembers(name string) *encoder {
	s.groups.mu.Lock()
	members := s.groups.machine.Members(name)
	s.groups.mu.Unlock()
	if len(members) > cpg.MaxMembers {
		return respond(errNoResources).padded(0)
	}
	return respond(ok).padded(count(members)).addresses(members, 0)
}

func (s *cpgSession) listGroups(only string, kind uint32) (list []listedGroup) {
	s.groups.mu.Lock()
	defer s.groups.mu.Unlock()
	for _, name := range s.groups.machine.Groups() {
		if kind == iterateNames {
			list = append(list, listedGroup{name, []cpg.Process{{}}})
		} else if kind != iterateOneGroup || name == only {
			list = append(list, listedGroup{name, s.groups.machine.Members(name)})
		}
	}
	return list
}

func (s *cpgSession) next(handle uint64) *encoder {
	list, found := s.iterators.open[handle]
	switch {
	case !found:
		return respond(errLibrary)
	case len(list) == 0:
		return respond(errNoSections)
	}
	g := &list[0]
	response := respond(ok).groupName(g.name).u32(uint32(g.members[0].Node), g.members[0].PID)
	if g.members = g.members[1:]; len(g.members) == 0 {
		s.iterators.open[handle] = list[1:]
	}
	return response
}
