package checkup

import (
	"context"
	"hash/crc32"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/engine"
	"mainstay/internal/node/platform"
	"mainstay/member"
	"mainstay/ops"
)

const (
	// settleTime lets a burst of changes, or the first moments of a failover, pass before a round.
	settleTime = time.Second
	// dutyCycle is the pause after a round, as a multiple of the time that reading the
	// configuration took.
	dutyCycle = 20
)

// sleep returns false if ctx ended. A nil interrupt never interrupts.
func (s *Service) sleep(ctx context.Context, d time.Duration, interrupt platform.Signal) bool {
	return platform.Sleep(ctx, s.cfg.Bus, d, interrupt)
}

func (s *Service) now() time.Time { return s.cfg.Bus.Now() }

// jitter keeps the members from acting in step.
func (s *Service) jitter(d time.Duration) time.Duration {
	const steps = 1000
	return d - d/5/steps*time.Duration(crc32.ChecksumIEEE([]byte(s.cfg.Bus.NewID()))%steps)
}

// gatherer is the state of the goroutine that gathers the local facts.
type gatherer struct {
	*Service
	configuration, registered *cib.Elem // from which the requirements were read
	requirements              *doctor.Requirements
	took                      time.Duration
	deviceLost                time.Time // zero while the quorum device is connected
	alarmRaised               bool
}

func (s *Service) gatherFacts(ctx context.Context) {
	g := gatherer{Service: s}
	for next := time.Duration(0); s.sleep(ctx, next, s.wakeFacts) &&
		s.sleep(ctx, min(max(settleTime, dutyCycle*g.took), rejoinGrace/2), nil); {
		select {
		case <-s.wakeFacts: // this round covers it
		default:
		}
		g.gather()
		if next = s.jitter(roundInterval); !g.deviceLost.IsZero() && !g.alarmRaised {
			next = deviceAlarmDelay
		}
	}
}

func (g *gatherer) gather() {
	g.mu.Lock()
	now, refresh, stall := g.state, g.refresh, g.stalls.longest(g.now())
	g.mu.Unlock()
	if g.took = 0; !now.Synced || now.CIB == nil {
		return
	}
	if conf, registered := now.CIB.Child("configuration"), cib.Registered(now.CIB); conf != g.configuration || registered != g.registered {
		began := g.now()
		g.cfg.Background(func() {
			r := doctor.Require(now.CIB, began)
			g.requirements = &r
		})
		g.configuration, g.registered, g.took = conf, registered, g.now().Sub(began)
	}
	state := g.cfg.State()
	facts := describeNode(state)
	facts.LongestStall, facts.Resources = ops.InMillis(stall), g.requirements.Inspect(g.cfg.Host())
	g.cfg.Describe(&facts)
	g.reviewQuorumDevice(state)

	g.mu.Lock()
	defer g.mu.Unlock()
	if g.required != g.requirements || g.gathered != refresh || g.own.Report.Inspected == nil {
		wake(g.wakeInspection)
	}
	if g.own.Report.Requirements == g.requirements.Digest { // otherwise the next inspection decides which hold
		facts.Proofs, facts.UnchangedSince = g.own.Report.Facts.Proofs, g.own.Report.Facts.UnchangedSince
	}
	g.required, g.requiredBy, g.gathered = g.requirements, g.configuration, refresh
	g.own.Report.Facts, g.own.Report.Requirements = facts, g.requirements.Digest
	g.publish()
	wake(g.wakeDevice)
}

// describeNode returns the facts that follow from a node's state.
func describeNode(s *ops.State) ops.NodeFacts {
	f := ops.NodeFacts{Node: s.Self, Build: s.Build, StallTolerance: ops.InMillis(s.StallTolerance), StallWarning: s.StallWarning, LibrariesProblem: s.LibrariesError}
	for _, l := range s.Links {
		if !l.Up && slices.ContainsFunc(s.Peers, func(n ops.Node) bool { return n.Name == l.Node && n.Member && n.ID != s.SelfID }) {
			f.LinksDown = append(f.LinksDown, ops.Link{Node: l.Node, Link: l.Link, Addr: l.Addr})
		}
	}
	if d := s.Quorum.Device; d != nil {
		f.DeviceFailure = d.Failure
	}
	for _, a := range s.Alarms {
		switch {
		case a.Kind == "watchdog":
			f.Watchdog = a.Text
		case a.Kind == "journal lost":
			f.JournalProblem = a.Text
		case a.Kind == "disk" && a.Source == s.Self:
			f.DiskProblem = a.Text
		}
	}
	return f
}

// deviceAlarm is the kind of the alarm about an unreachable quorum device.
const deviceAlarm = "quorum device"

// deviceAlarmDelay allows for connecting and reconnecting.
const deviceAlarmDelay = 10 * time.Second

// reviewQuorumDevice raises an alarm, which unlike a finding also reaches the log and event stream.
func (g *gatherer) reviewQuorumDevice(s *ops.State) {
	d := s.Quorum.Device
	switch {
	case d == nil || !slices.ContainsFunc(s.Quorum.Voters, func(v ops.Voter) bool { return v.Node == s.SelfID && !v.DeviceAlive }):
		if g.alarmRaised {
			g.cfg.Raise(engine.ClearAlarm{Kind: deviceAlarm})
		}
		g.deviceLost, g.alarmRaised = time.Time{}, false
	case g.deviceLost.IsZero():
		g.deviceLost = g.now()
	case !g.alarmRaised && g.now().Sub(g.deviceLost) >= deviceAlarmDelay:
		g.alarmRaised = true
		g.cfg.Raise(engine.RaiseAlarm{Alarm: ops.Alarm{Kind: deviceAlarm, Source: d.Host,
			Text: "the quorum device is unreachable, so a node failure can cause a loss of quorum", Remedy: `run "mainstay doctor"`}})
	}
}

// stalls records pauses of this process, and periods in which a member was suspect and came back.
type stalls struct {
	suspected map[member.NodeID]time.Time
	ended     []stall // suspicions; they count as stalls unless a new membership follows
	recent    []stall // each shorter than the one before
}

type stall struct {
	at     time.Time
	length time.Duration
}

// confirmationTime is how long a new membership may take to form after a node has failed or restarted.
const confirmationTime = 10 * time.Second

func (s *stalls) follow(before, now engine.State, at time.Time) {
	if pause := now.Measured.Pauses.Took - before.Measured.Pauses.Took; pause > 0 {
		s.record(stall{at, pause})
	}
	s.confirm(at)
	if now.View.Ring != before.View.Ring {
		s.ended, s.suspected = nil, nil
	}
	for id, since := range s.suspected {
		if !slices.Contains(now.Suspects, id) {
			s.ended = append(s.ended, stall{at, at.Sub(since)})
			delete(s.suspected, id)
		}
	}
	for _, id := range now.Suspects {
		if s.suspected == nil {
			s.suspected = map[member.NodeID]time.Time{}
		}
		if s.suspected[id].IsZero() {
			s.suspected[id] = at
		}
	}
}

func (s *stalls) confirm(now time.Time) {
	for len(s.ended) > 0 && now.Sub(s.ended[0].at) >= confirmationTime {
		s.record(s.ended[0])
		s.ended = s.ended[1:]
	}
}

func (s *stalls) record(x stall) {
	s.recent = append(slices.DeleteFunc(s.recent, func(old stall) bool { return old.length <= x.length }), x)
}

func (s *stalls) longest(now time.Time) time.Duration {
	s.confirm(now)
	if s.recent = slices.DeleteFunc(s.recent, func(x stall) bool { return now.Sub(x.at) > stallWindow }); len(s.recent) == 0 {
		return 0
	}
	return s.recent[0].length
}
