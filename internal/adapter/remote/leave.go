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
	disarm    uint64 // see fence.Arming.Disarm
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

// takeDismissal lets an executor exit that has been told to leave its resources running. If they
// depend on its watchdog, it first reports the watchdog as disarmed, and waits until the cluster has
// recorded that. Without this confirmation the watchdog stays armed, and resets the node.
func (s *Server) takeDismissal(recorded *uint64) {
	switch now := s.cfg.Host.Now(); {
	case recorded == nil || s.meal == 0 || !s.mayRunResources():
		s.leaving.dismissed = true
	case s.leaving.disarm == 0:
		s.leaving.disarm = uint64(now) // unlike that of any earlier process
		s.leaving.deadline = now + remind + LossTimeout(s.tolerance)
		s.tellHistory()
	case *recorded == s.leaving.disarm:
		s.leaving.dismissed, s.released = true, true
	}
}

// leave ends an executor that has nothing to wait for any more, or reminds the member of it.
func (s *Server) leave() {
	switch now := s.cfg.Host.Now(); {
	case s.leaving.next == 0:
	case !s.there():
		s.exit = "no cluster node is connected"
	case s.left != 0 && s.lrm.Idle() && !s.attached:
		s.exit = "left the cluster"
	case !s.drains, s.leaving.dismissed:
		s.exit = "the cluster is not stopping or moving this node's resources"
	case now >= s.leaving.deadline && s.leaving.disarm != 0:
		s.exit = "the cluster has not confirmed that the watchdog may be disarmed"
	case now >= s.leaving.deadline:
		s.exit = "timed out waiting for resources to stop"
	case now >= s.leaving.next:
		s.leaving.next = now + remind
		s.tell(news{Leaves: true})
	}
}
