package remote

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"mainstay/agent"
	"mainstay/fence"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/host"
	"mainstay/journal"
	"mainstay/lrm"
	"mainstay/ops"
)

// ServerConfig says how a remote node serves.
type ServerConfig struct {
	Keys     Keys
	Host     host.Host
	Runner   runner.Config        // Node is set when a member has said how the cluster calls it
	Parallel int                  // operations at once
	TakeKeys func([][]byte) error // stores the cluster's keys, the newest first; nil: they are not changed
	Watchdog bool                 // feed the machine's watchdog
	Arming   fence.Arming         // reported to the cluster; inject a new one to change it
	Secrets  secret.ReadWriter    // where Runner reads them
	Records  Records
	Boot     string // names this life of the machine: records of another one are void
	// Restarted says that Begun was called before in this boot, so that Records must not be missing.
	Restarted bool
	Begun     func() error // called once there are records; may be nil
	Log       *slog.Logger
	// Handle responds to Links.Request with JSON; it may be nil.
	Handle func(ctx context.Context, request []byte) ([]byte, error)
	// Operating is called with the number of running operations other than recurring monitors. It may be nil.
	Operating func(count int)
	// Operated is called at the end of each operation, and may be nil. An ops.FailureRecord that is
	// injected into Host goes to Links.Failed.
	Operated func(agent.Call, agent.Result, host.Exited)
	// Stepped is called after each event, and must not block. It may be nil.
	Stepped func()
}

// Server is a remote node's executor. One goroutine drives it: that of Run, or a simulator's.
type Server struct {
	cfg     ServerConfig
	lrm     *lrm.Machine // nil until a member has come
	runner  *runner.Runner
	name    string
	runs    map[host.Tag]run
	tags    map[uint64]host.Tag
	next    host.Tag
	session *session // of the member that holds the connection, nil: none came yet
	id      string
	term    uint64
	hangUp  func()        // ends its link
	link    int           // counts links; the last is the present one
	left    time.Duration // when that ended, 0: it is there
	linked  time.Duration // when that began
	way     *way          // to the member, for who asks here
	drains  bool          // see hello
	leaving leaving
	exit    string // why it has ended

	tolerance time.Duration // as the last member said

	// The watchdog; see feedWatchdog.
	meal      time.Duration // when it wants food, 0: there is none
	abandoned bool          // by the process before this one, and no member was here since
	since     time.Duration // …at the latest then
	attached  bool          // see detach
	hungry    bool
	extension time.Duration // the tolerance that it is armed for
	shortfall time.Duration // by which the device's timeout is shorter than that needs
	released  bool          // the members do not count on it until they get the next report

	unreported bool // this process has armed the watchdog, and has not told the members
	unverified unverified

	// Keep has to make this good.
	changed bool
	news    []any       // to be told
	done    uint64      // the last order that was taken
	begun   []lrm.Order // queued by the process before this one
	starts  []lrm.Run   // wait until they are stored
	history journal.State
}

type run struct {
	tag  uint64
	call agent.Call
}

// The links inject these into the loop.
type (
	greeting struct {
		hello  hello
		hangUp func()
		answer chan<- welcome
	}
	asked struct {
		session *session
		seq     uint64
		order   order
	}
	ended struct{ link int }
	call  struct{}
	keyed struct{ mark string }
	stop  struct{}
)

// welcome answers a greeting; without a session it is refused.
type welcome struct {
	hello   hello
	session *session
	link    int
}

// NewServer makes an executor that has run nothing.
func NewServer(cfg ServerConfig) *Server {
	return &Server{cfg: cfg, history: journal.Complete, way: newWay(func() { cfg.Host.Inject(call{}) })}
}

// Members carries HTTP requests to the member that holds the connection.
func (s *Server) Members() http.RoundTripper { return s.way }

// Begin takes up what the process before this one left.
func (s *Server) Begin() error {
	if err := s.resume(); err != nil {
		s.cfg.Log.Error("cannot restore saved state; using the cluster's records and probes", "error", err)
		s.lrm, s.history = nil, journal.Lost
	}
	s.store()
	if s.cfg.Begun != nil {
		if err := s.cfg.Begun(); err != nil {
			s.cfg.Log.Warn("cannot record this boot; a loss of the saved state would go unnoticed", "error", err)
		}
	}
	if err := s.guard(); err != nil {
		return fmt.Errorf("watchdog: %w", err)
	}
	s.feedWatchdog()
	return nil
}

// Wake is when Feed wants a host.Timeout, 0: never.
func (s *Server) Wake() time.Duration {
	at := sooner(s.meal, s.leaving.next)
	if s.lrm != nil {
		at = sooner(at, s.lrm.Wake())
	}
	return at
}

// sooner is the earlier of two times, of which 0 is never.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// Activities lists what runs, waits and recurs.
func (s *Server) Activities() []lrm.Activity {
	if s.lrm == nil {
		return nil
	}
	return s.lrm.Activities()
}

// Idle reports whether no resource is known to run here.
func (s *Server) Idle() bool { return s.history != journal.Lost && (s.lrm == nil || s.lrm.Idle()) }

// Exited tells whether the executor has ended, and why.
func (s *Server) Exited() (string, bool) { return s.exit, s.exit != "" }

// Feed handles one completion.
func (s *Server) Feed(c host.Completion) {
	s.noticePause()
	switch c := c.(type) {
	case host.Timeout:
		s.step(lrm.Tick{Wall: s.wall()})
	case host.Exited:
		r := s.runs[c.Tag]
		delete(s.runs, c.Tag)
		delete(s.tags, r.tag)
		s.countOperations()
		s.excuseTimeout(c)
		result := s.runner.Result(r.call, c)
		if s.cfg.Operated != nil {
			s.cfg.Operated(r.call, result, c)
		}
		s.step(lrm.Done{Tag: r.tag, Result: result, Wall: s.wall()})
	case ops.FailureRecord:
		s.tell(news{Failure: &c})
	case host.Stirred:
		s.step(lrm.Check{Rsc: c.About, Wall: s.wall()})
	case greeting:
		c.answer <- s.greet(c)
	case asked:
		s.obey(c)
	case ended:
		if c.link == s.link {
			s.left = s.cfg.Host.Now()
			s.way.cut()
		}
	case call:
		if !s.there() {
			s.way.nobody()
		}
		s.tell(news{Call: true})
	case fence.Arming:
		if s.cfg.Arming = c; s.session != nil {
			s.tellHistory()
		}
	case keyed:
		s.tell(news{Keys: c.mark})
	case Leave:
		s.beginToLeave()
	case stop:
		s.exit = "immediate exit requested"
	}
	s.leave()
	s.keep()
	s.feedWatchdog()
	if s.cfg.Stepped != nil {
		s.cfg.Stepped()
	}
	if s.exit != "" {
		s.unguard()
	}
}

// obey takes an order of the member that has the connection.
func (s *Server) obey(c asked) {
	if c.session != s.session {
		return
	}
	s.done, s.changed = c.seq, true
	if c.order.Dismiss && s.leaving.next != 0 {
		s.takeDismissal(c.order.Disarm)
	}
	if c.order.Detach {
		s.detach(c.order.Unscheduled)
	}
	if in := c.order.input(); in != nil {
		if s.attached {
			s.unverified.note(in, s.lrm.History)
		}
		s.step(in)
	}
	if c.order.Recall != nil {
		s.history = s.history.Answered()
	}
	if t := c.order.Tolerance; t != nil && s.left == 0 && s.setTolerance(*t) {
		s.tellHistory()
	}
	if c.order.Void != nil { // the CIB may be that of members who did not hear of all
		s.tellHistory()
	}
}

func (s *Server) tellHistory() {
	arming := s.cfg.Arming
	arming.Extension, arming.Disarm = s.extension, s.leaving.disarm
	arming.NoWatchdog = arming.NoWatchdog || arming.Disarm != 0
	s.released, s.unreported = false, false
	s.tell(news{LRM: string(s.lrm.History().AppendXML(nil, false)), Arming: arming, Journal: s.history,
		Leaves: s.leaving.next != 0})
}

func (s *Server) wall() int64 { return s.cfg.Host.Wall().Unix() }

// there tells whether a member has the connection, or had it a moment ago.
func (s *Server) there() bool {
	return s.session != nil && (s.left == 0 || s.cfg.Host.Now()-s.left < LossTimeout(s.tolerance))
}

// greet lets a member have the connection: the one that has it already, when its link
// broke, or whom a later view of the cluster told to take it.
func (s *Server) greet(g greeting) welcome {
	h := g.hello
	if h.Knock {
		return welcome{hello: hello{Leaves: s.leaving.next != 0}}
	}
	known := s.session != nil && h.Session == s.id
	if !known && (h.Again || h.Term < s.term) && s.there() {
		return welcome{hello: hello{Moved: true}}
	}
	if s.hangUp != nil {
		s.hangUp()
	}
	s.hangUp, s.left, s.drains = g.hangUp, 0, h.Drains
	s.attached, s.changed = h.Attach && h.Drains && s.cfg.Watchdog, true // a guest is fenced through its host
	s.way.cut()
	s.link++
	s.linked = s.cfg.Host.Now()
	s.meal = min(s.meal, s.cfg.Host.Now()) // a starving watchdog is fed at once
	s.again(known)
	if rearmed := s.setTolerance(h.Tolerance); known {
		if rearmed || s.unreported {
			s.tellHistory()
		}
		return welcome{hello{Known: true, Attach: s.attached}, s.session, s.link}
	}
	if s.lrm == nil || h.Node != s.name {
		s.called(h.Node)
		s.lrm = lrm.New(s.executor())
	}
	s.session, s.id, s.term, s.done = newSession(), h.Session, h.Term, 0
	s.step(lrm.Void{Any: true})
	s.news = nil // the history has it
	s.tellHistory()
	s.cfg.Log.Info("cluster node connected", "event", "connected", "node", h.Node, "term", h.Term)
	return welcome{hello{Attach: s.attached}, s.session, s.link}
}

// called notes how the cluster calls this node.
func (s *Server) called(name string) {
	s.name, s.cfg.Runner.Node = name, name
	s.runner = runner.New(s.cfg.Runner)
	s.runs, s.tags = map[host.Tag]run{}, map[uint64]host.Tag{} // nobody knows what they were for
}

func (s *Server) executor() lrm.Config {
	return lrm.Config{NodeID: s.name, NodeName: s.name, Parallel: s.cfg.Parallel}
}

// tell has the member learn something.
func (s *Server) tell(n news) {
	if s.session != nil {
		s.news, s.changed = append(s.news, n), true
	}
}

// step feeds the executor and does what it wants.
func (s *Server) step(in lrm.Input) {
	if s.lrm == nil {
		return
	}
	for _, x := range s.lrm.Step(s.cfg.Host.Now(), in) {
		switch x := x.(type) {
		case lrm.Run:
			if x.Call.RunID == "" {
				s.start(x)
			} else {
				s.starts, s.changed = append(s.starts, x), true
			}
		case lrm.Kill:
			if t, ok := s.tags[x.Tag]; ok {
				s.cfg.Host.Kill(t)
			}
		case lrm.Record:
			if !x.Pending {
				s.unverified.verify(x)
				s.cfg.Log.Info("operation", "rsc", x.Rsc, "key", x.Elem.Get("operation_key"), "rc", x.Elem.Get("rc-code"), "reason", x.Elem.Get("exit-reason"))
			}
			s.tell(news{Record: &x})
		case lrm.Erase:
			s.tell(news{Erase: &x})
		case lrm.Answer:
			s.tell(news{Answer: &x})
		default:
			panic(fmt.Sprintf("remote: unknown effect %T", x))
		}
	}
}

// start runs an agent; what cannot be run ends at once.
func (s *Server) start(x lrm.Run) {
	cmd, err := s.runner.Command(x.Call)
	if err != nil {
		s.step(lrm.Done{Tag: x.Tag, Result: runner.Failed(err), Wall: s.wall()})
		return
	}
	cmd.About = x.Call.Rsc
	s.next++
	s.runs[s.next] = run{x.Tag, x.Call}
	s.tags[x.Tag] = s.next
	s.countOperations()
	s.cfg.Host.Start(s.next, cmd)
}

func (s *Server) countOperations() {
	if s.cfg.Operating == nil {
		return
	}
	count := 0
	for _, r := range s.runs { //order: they are only counted
		if r.call.Interval == 0 {
			count++
		}
	}
	s.cfg.Operating(count)
}
