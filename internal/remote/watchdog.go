package remote

import (
	"errors"
	"time"
)

// A remote node without a fence device can have a watchdog instead. The members then take it
// for reset some time after they lost it: twelve seconds at least (fence.remoteReset), which
// begin no sooner than five seconds after the last word between the two. It is surely reset
// by then: it is fed for at most eight seconds after that word (a link is broken after three
// of silence), is reset one timeout later, and another one later if this process was started
// anew in between.
const (
	resetAfter = 3 * time.Second          // without food
	feedEvery  = resetAfter / 4           //
	fedAlone   = patience - silence       // from the end of a link
	overdue    = resetAfter + time.Second // since it was found abandoned
)

// guard begins to feed the machine's watchdog, if that is asked for.
func (s *Server) guard() error {
	if !s.cfg.Watchdog {
		return nil
	}
	found := s.cfg.Host.WatchdogState()
	if !found.Present {
		return errors.New("there is no such device: load its driver (modprobe softdog, where there is no hardware), or name another device")
	}
	if _, err := s.cfg.Host.Arm(resetAfter, 0, true); err != nil {
		return err
	}
	if s.abandoned = found.Abandoned; s.abandoned {
		s.since = found.Since
	}
	s.meal = s.cfg.Host.Now()
	return nil
}

// feedWatchdog feeds the watchdog when it is time, unless members may count on a reset.
func (s *Server) feedWatchdog() {
	now := s.cfg.Host.Now()
	if s.meal == 0 || now < s.meal {
		return
	}
	s.meal = now + feedEvery
	linked := s.session != nil && s.left == 0
	stakes := s.lrm != nil && !s.lrm.Idle()
	switch {
	case linked, !stakes:
		s.abandoned = false
	case s.abandoned && now-s.since > overdue:
		s.cfg.Host.Panic("the watchdog was not fed in time: the cluster may have taken over this node's services", true)
		return
	case s.abandoned, now-s.left > fedAlone:
		if !s.hungry {
			s.cfg.Log.Error("no member is connected and services run here: the watchdog is not fed any more, and resets this machine", "event", "watchdog")
		}
		s.hungry = true
		return
	}
	s.hungry = false
	s.cfg.Host.Feed(stakes)
}

// unguard stops the watchdog of a process that ends and leaves no service running.
func (s *Server) unguard() {
	if s.meal != 0 && (s.lrm == nil || s.lrm.Idle()) {
		s.cfg.Host.Disarm()
	}
}
