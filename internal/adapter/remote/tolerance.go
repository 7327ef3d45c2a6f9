package remote

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"time"

	"mainstay/internal/host"
	"mainstay/lrm"
)

// A link breaks after 3 s of silence, or at once if the executor ends. That is harmless, since the
// session outlives it. The member then redials for the stall tolerance and a second, at least 5 s.
// After a stall of the full tolerance that leaves 3.5 s, and attempts are at most 2.5 s apart.

// OverdueLead is how long before Down a member reports Overdue.
const OverdueLead = time.Second

// Overdue says that a remote node has been unreachable for the stall tolerance.
type Overdue struct{ Node string }

// LossTimeout is how long a remote node may be silent until it counts as lost.
func LossTimeout(tolerance time.Duration) time.Duration {
	return max(patience, silence+tolerance+OverdueLead)
}

// SetTolerance sets the stall tolerance of all present and future connections.
func (l *Links) SetTolerance(t time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tolerance = t
	for _, x := range l.links { //order: each has its own
		x.setTolerance(t)
	}
}

func (x *link) setTolerance(t time.Duration) {
	x.tolerance.Store(int64(t))
	x.session.say(order{Tolerance: &t})
}

// greeting is what the member says first on each link.
func (x *link) greeting() hello {
	h := x.hello
	h.Tolerance = time.Duration(x.tolerance.Load())
	return h
}

// reportsOverdue tells whether another member could take the connection over. That of a guest
// stays with its host.
func (x *link) reportsOverdue() bool { return x.hello.Drains && x.tolerance.Load() > 0 }

// reconnect tries to replace a link that has just broken.
func (l *Links) reconnect(ctx context.Context, x *link) (net.Conn, *json.Decoder, error) {
	c, from, err := l.reach(ctx, x, x.redial()-OverdueLead)
	if err == nil || errors.Is(err, errMoved) || ctx.Err() != nil {
		return c, from, err
	}
	if x.reportsOverdue() {
		l.Tell(Overdue{x.node})
	}
	return l.reach(ctx, x, OverdueLead)
}

// setTolerance takes the tolerance of the connected member, and tells whether the cluster needs
// a new report on the watchdog.
func (s *Server) setTolerance(t time.Duration) bool {
	s.tolerance = t
	s.way.tolerance.Store(int64(t))
	return s.extendWatchdog(t)
}

// excuseTimeout has a recurring monitor repeated if the link was down while it ran. Its agent may
// have waited in a cluster tool for a member that stalls.
func (s *Server) excuseTimeout(x host.Exited) {
	if x.TimedOut && (s.left != 0 || s.cfg.Host.Now()-s.linked < x.Took) {
		s.step(lrm.Stalled{Tolerance: s.tolerance})
	}
}
