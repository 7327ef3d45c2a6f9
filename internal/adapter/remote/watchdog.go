package remote

import (
	"errors"
	"time"
)

// A remote node without a fence device can have a watchdog instead. The members then take it
// for reset some time after they lost it: seventeen seconds at least (fence.remoteReset), which
// begin no sooner than the last word between the two. It is surely reset
// by then: it is fed for at most eight seconds after that word (a link is broken after three
// of silence), is reset one timeout later, and another one later if this process was started
// anew in between.
//
// A stall tolerance T adds T to the members' wait (fence.Arming.Extension), and less than T + 2 s
// to the device's timeout. A new process arms it without that, so the reset comes within
// 8 + (3 + T + 2) + 3 s of the last word, and the members act after 17 + T s. If the member
// with the connection hangs, the next one connects after T and has 10 s to spare.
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
		return errors.New("device not found: load its driver (modprobe softdog if the machine has no hardware watchdog), or specify another device")
	}
	if _, err := s.cfg.Host.Arm(resetAfter, 0, true); err != nil {
		return err
	}
	if s.abandoned = found.Abandoned; s.abandoned {
		s.since = found.Since
	}
	s.meal, s.unreported = s.cfg.Host.Now(), true
	return nil
}

// extendWatchdog has the watchdog outlast a stall, and tells whether that changed its timeout.
// Setting it feeds the device, so a member must be connected.
func (s *Server) extendWatchdog(tolerance time.Duration) bool {
	if s.meal == 0 || tolerance == s.extension {
		return false
	}
	want := resetAfter
	if tolerance > 0 { // whole seconds, and one more to connect again
		want += (tolerance + 2*time.Second - 1).Truncate(time.Second)
	}
	got, err := s.cfg.Host.Arm(want, 0, true)
	if err != nil {
		s.cfg.Log.Error("cannot adapt the watchdog to the stall tolerance", "event", "watchdog", "error", err)
		return false
	}
	s.extension, s.shortfall = tolerance, want-got
	return true
}

// noticePause ends the link as of the start of a pause that only an extended watchdog survives.
// Otherwise the link would count as alive, and feed the watchdog for a second extension.
func (s *Server) noticePause() {
	if s.extension == 0 || s.left != 0 || s.cfg.Host.Now()-s.meal <= silence {
		return
	}
	if s.hangUp != nil {
		s.hangUp()
	}
	s.left = s.meal
	s.link++
	s.way.cut()
}

// feedWatchdog feeds the watchdog when it is time, unless members may count on a reset.
func (s *Server) feedWatchdog() {
	now := s.cfg.Host.Now()
	if s.meal == 0 || now < s.meal {
		return
	}
	s.meal = now + feedEvery
	linked := s.session != nil && s.left == 0
	stakes := s.mayRunResources()
	switch {
	case linked, !stakes, s.released:
		s.abandoned = false
	case s.abandoned && now-s.since > overdue:
		s.cfg.Host.Panic("the watchdog was not fed in time: the cluster may have recovered this node's resources elsewhere", true)
		return
	case s.abandoned, now-s.left > fedAlone+s.shortfall:
		if !s.hungry {
			s.cfg.Log.Error("resources may be active but no cluster node is connected; no longer feeding the watchdog, which will reset this machine", "event", "watchdog")
		}
		s.hungry = true
		return
	}
	s.hungry = false
	s.cfg.Host.Feed(stakes)
}

func (s *Server) mayRunResources() bool { return s.attached || !s.Idle() }

// unguard stops the watchdog of a process that ends, unless the members may count on it.
func (s *Server) unguard() {
	if s.meal != 0 && (!s.mayRunResources() || s.released) {
		s.cfg.Host.Disarm()
	}
}
