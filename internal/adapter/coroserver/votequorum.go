package coroserver

import (
	"cmp"
	"slices"

	"mainstay/cpg"
	"mainstay/member"
	"mainstay/ops"
)

// The requests of libvotequorum. The others are for a quorum device's client, which is built in.
const (
	votesGet = iota
	votesSetExpected
	votesSet
	votesTrack
	votesUntrack
	votesLastRequest = 9
)

// Its events.
const (
	votesQuorumEvent = 3
	votesNodesEvent  = 5
)

const (
	flagDeviceAlive = 128
	flagDeviceCast  = 256
	deviceNameSize  = 255
)

type votequorumSession struct {
	*client
	subscription
}

func votequorumService(t *quorumTracker) service {
	sizes := []int{votesGet: 4, votesSetExpected: 4, votesSet: 8, votesTrack: 12, votesLastRequest: 0}
	return service{"votequorum", sizes, func(c *client) session { return &votequorumSession{c, subscription{tracker: t}} }}
}

func (s *votequorumSession) handle(id uint32, r *decoder) *encoder {
	switch id {
	case votesGet:
		return s.describe(member.NodeID(r.u32()))
	case votesSetExpected:
		return respond(s.change(ops.ChangeVotes{Expected: new(int(r.u32()))}, errInvalidParam))
	case votesSet:
		return respond(s.change(ops.ChangeVotes{Votes: new(int(r.u32())), Node: member.NodeID(r.u32())}, errInvalidParam))
	case votesTrack:
		return respond(s.start(votequorumEvents{s.client, r.u64()}, r.u32()))
	case votesUntrack:
		if s.listener == nil {
			return respond(errNotExist)
		}
		s.close()
		return respond(ok)
	}
	return respond(errNotSupported)
}

func (s *votequorumSession) describe(id member.NodeID) *encoder {
	now := s.node.Snapshot()
	id = cmp.Or(id, now.State.SelfID)
	if !now.State.View.Has(id) && !slices.Contains(s.tracker.current().seen, id) {
		return respond(errNotExist)
	}
	q := now.State.Quorum
	configured, _ := now.Conf.Node(id)
	voter := ops.Voter{Votes: configured.Votes}
	if i := slices.IndexFunc(q.Voters, func(v ops.Voter) bool { return v.Node == id }); i >= 0 {
		voter = q.Voters[i]
	}
	flags := boolean(voter.DeviceAlive)*flagDeviceAlive | boolean(voter.Cast)*flagDeviceCast
	for bit, name := range []string{"2Node", "Quorate", "WaitForAll", "LastManStanding", "AutoTieBreaker", "AllowDownscale", "Qdevice"} {
		flags |= boolean(slices.Contains(q.Flags, name)) << bit
	}
	deviceVotes, deviceName := 0, ""
	if q.Device != nil {
		deviceVotes, deviceName = q.Device.Votes, "Qdevice"
	}
	return respond(ok).u32(uint32(id), nodeState(now.State.View, id), uint32(voter.Votes), uint32(q.Expected), uint32(max(q.Highest, q.Expected)),
		uint32(q.Votes), uint32(q.Needed), flags, uint32(deviceVotes)).text(deviceName, deviceNameSize)
}

func nodeState(v member.View, id member.NodeID) uint32 {
	const present, dead = 1, 2
	if v.Has(id) {
		return present
	}
	return dead
}

// votequorumEvents encodes notifications with the context that the client has chosen.
type votequorumEvents struct {
	*client
	context uint64
}

func (v votequorumEvents) notifyMembership(m cpg.Membership) {
	v.Notify(newEvent(votesNodesEvent).u64(v.context).ring(m.View.Ring).padded(count(m.View.Members)).nodes(m.View.Members).finish())
}

func (v votequorumEvents) notifyQuorum(s quorumState) {
	e := newEvent(votesQuorumEvent).padded(boolean(s.Quorate)).u64(v.context).padded(count(s.seen))
	for _, id := range s.seen {
		e.u32(uint32(id), nodeState(s.View, id))
	}
	v.Notify(e.finish())
}
