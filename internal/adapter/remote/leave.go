package remote

import "time"

// Leave asks an executor to end when the cluster has moved its services away and ended the
// connection. It is injected into the loop.
type Leave struct{}

// leaving is how far an executor is on its way out.
type leaving struct {
	next      time.Duration // when it tells the member again; 0: it is not leaving
	deadline  time.Duration
	dismissed bool
}

const (
	// remind is how often the member is told: the connection may have moved meanwhile.
	remind = 2 * time.Second
	// escalation is how long services may take to stop, as on members.
	escalation = 20 * time.Minute
)

func (s *Server) beginToLeave() {
	if now := s.cfg.Host.Now(); s.leaving.next == 0 {
		s.leaving = leaving{next: now, deadline: now + escalation}
		s.cfg.Log.Info("shutdown requested; waiting for this node's resources to stop or move")
	}
}

// leave ends an executor that has nothing to wait for any more, or reminds the member of it.
func (s *Server) leave() {
	switch now := s.cfg.Host.Now(); {
	case s.leaving.next == 0:
	case !s.there():
		s.exit = "no cluster node is connected"
	case s.left != 0 && s.lrm.Idle():
		s.exit = "left the cluster"
	case !s.drains, s.leaving.dismissed:
		s.exit = "the cluster is not stopping or moving this node's resources"
	case now >= s.leaving.deadline:
		s.exit = "timed out waiting for resources to stop"
	case now >= s.leaving.next:
		s.leaving.next = now + remind
		s.tell(news{Leaves: true})
	}
}
