package remote

import (
	"context"
	"maps"
	"slices"

	"mainstay/agent"
)

// A remote node cannot conclude from its own records that nothing runs on it: a live migration can
// arrive over another network, and a cleanup erases the records of running resources. A node with
// a watchdog is therefore attached from the time a member connects until a member stops the
// connection. While it is attached, it resets itself if it loses the cluster.

// detach handles the member's order. Closing the link confirms it.
func (s *Server) detach(unscheduled bool) {
	if unscheduled && len(s.unverified) > 0 {
		s.cfg.Log.Warn("the connected cluster node exited during a cleanup or migration; the watchdog will reset this machine unless another connects",
			"event", "watchdog", "resources", slices.Sorted(maps.Keys(s.unverified)))
	} else {
		s.attached, s.unverified = false, nil
	}
	s.store()
	if s.hangUp != nil {
		s.hangUp()
	}
}

// sendDetach detaches the node as part of a stop, and reports whether that was needed and allowed.
func (x *link) sendDetach(stop agent.Call) bool {
	if !x.attached.Load() || stop.Param(agent.StayAttached) != "" {
		return false
	}
	x.detaching.Store(true)
	x.session.say(order{Detach: true, Unscheduled: stop.Param(agent.Unscheduled) != ""})
	return true
}

// stop ends a connection. It does not wait for a broken link, because another member may have to
// connect before the node's watchdog expires. The caller holds the lock.
func (l *Links) stop(x *link, tag uint64, c agent.Call) {
	delete(l.links, x.node)
	finish := func() {
		x.end()
		l.Tell(Ended{Tag: tag})
	}
	if x.present == nil || !x.sendDetach(c) {
		finish()
		return
	}
	if x.present.Err() != nil && !x.leaves {
		l.Log.Warn("stopped the connection to an unreachable remote node; its watchdog will reset it unless another cluster node connects", "node", x.node)
	}
	closed, cancel := context.WithTimeout(x.present, silence)
	l.stops.Go(func() {
		defer cancel()
		<-closed.Done()
		finish()
	})
}

// AwaitStops waits for the stops in progress. A daemon calls it before it exits.
func (l *Links) AwaitStops() { l.stops.Wait() }
