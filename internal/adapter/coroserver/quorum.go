package coroserver

import "mainstay/cpg"

// The requests of libquorum.
const (
	quorumGet = iota
	quorumTrack
	quorumUntrack
	quorumGetType
	quorumSetModel
)

// Its events.
const (
	quorumEventV0    = 3
	quorumEventV1    = 6
	quorumNodesEvent = 7
)

// quorumTypeEnabled says that the cluster has a quorum provider.
const quorumTypeEnabled = 1

type quorumSession struct {
	subscription
	events quorumEvents
}

func quorumService(t *quorumTracker) service {
	return service{"quorum", []int{quorumTrack: 4, quorumSetModel: 4}, func(c *client) session {
		return &quorumSession{subscription{tracker: t}, quorumEvents{client: c}}
	}}
}

func (s *quorumSession) handle(id uint32, r *decoder) *encoder {
	switch id {
	case quorumGet:
		return respond(ok).u32(boolean(s.tracker.current().Quorate))
	case quorumTrack:
		return respond(s.start(s.events, r.u32()))
	case quorumUntrack:
		s.close()
		return respond(ok)
	case quorumSetModel:
		model := r.u32()
		if model > 1 {
			return respond(errInvalidParam)
		}
		s.events.model = model
	case quorumGetType:
	}
	return respond(ok).u32(quorumTypeEnabled)
}

// quorumEvents encodes notifications for one version of libquorum's callbacks.
type quorumEvents struct {
	*client
	model uint32
}

func (q quorumEvents) notifyMembership(m cpg.Membership) {
	if q.model > 0 {
		q.Notify(newEvent(quorumNodesEvent).ring(m.View.Ring).padded(count(m.View.Members)).padded(count(m.Joined)).u32(count(m.Left)).
			nodes(m.View.Members).nodes(m.Joined).nodes(m.Left).finish())
	}
}

func (q quorumEvents) notifyQuorum(s quorumState) {
	e := newEvent(quorumEventV1).padded(boolean(s.Quorate)).ring(s.View.Ring)
	if q.model == 0 {
		e = newEvent(quorumEventV0).padded(boolean(s.Quorate)).u64(s.View.Ring.Seq)
	}
	q.Notify(e.u32(count(s.View.Members)).nodes(s.View.Members).finish())
}
