package tickets

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/ticket"
	"mainstay/ticket/outlook"
)

// Place is where a member's state outlives it, and where its tickets are used.
type Place interface {
	// Record writes a state down.
	Record(ctx context.Context, r ticket.Record) error
	// Drained waits until nothing that needs a ticket runs.
	Drained(ctx context.Context, name string) error
	// Change sets an attribute or takes it away.
	Change(ctx context.Context, c ticket.Change) error
	// Foresee tells what would happen with a ticket, or without it.
	Foresee(ctx context.Context, name string, granted bool) (*outlook.Outlook, error)
}

// Server is a running member.
type Server struct {
	conf    *Conf
	place   Place
	now     func() ticket.Time
	log     *slog.Logger
	machine *ticket.Machine
	udp     *net.UDPConn
	tcp     net.Listener
	work    chan func()
	life    context.Context
	end     context.CancelFunc
	ended   chan struct{}
	pidFile string

	conns    map[uint64]chan ticket.Answer // of the loop's goroutine
	lastConn uint64
	draining map[string]bool        // tickets for which drain is running
	lines    map[string]chan func() // what is to be done about a ticket, in order
	writers  sync.WaitGroup         // work off the lines
	foresees chan struct{}          // one at a time: it is work for the scheduler
}

// Config says how a member serves.
type Config struct {
	Conf           *Conf
	Self           *ticket.Member
	Memory         []ticket.Memory
	Blank          bool          // see ticket.Setup
	StallTolerance time.Duration // likewise
	// PidFile tells "booth status" who serves; "" for none.
	PidFile string
	Place   Place
	Now     func() ticket.Time
	Log     *slog.Logger
}

// limits of what clients may do.
const (
	maxClients  = 64
	requestTime = 10 * time.Second
)

// Listen opens a member's sockets.
func Listen(ctx context.Context, cfg Config) (*Server, error) {
	at := netip.AddrPortFrom(cfg.Self.Addr, cfg.Self.Port)
	udp, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(at))
	if err != nil {
		return nil, failure.Wrap(failure.Failed, err).
			WithRemedy("check whether another booth daemon is running; \"ss -lunp\" shows which process uses the port")
	}
	tcp, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(at))
	if err != nil {
		udp.Close()
		return nil, err
	}
	life, end := context.WithCancel(ctx)
	s := &Server{conf: cfg.Conf, place: cfg.Place, now: cfg.Now, log: cfg.Log, udp: udp, tcp: tcp, life: life, end: end, ended: make(chan struct{}), pidFile: cfg.PidFile,
		work: make(chan func()), conns: map[uint64]chan ticket.Answer{}, lines: map[string]chan func(){}, foresees: make(chan struct{}, 1),
		draining: map[string]bool{},
		machine:  ticket.New(ticket.Setup{Config: cfg.Conf.Config, Self: cfg.Self.ID, Key: cfg.Conf.Key, Memory: cfg.Memory, Blank: cfg.Blank, StallTolerance: cfg.StallTolerance})}
	for _, n := range cfg.Conf.Notes {
		s.log.Warn(n.Text, "event", "ticket", "file", cfg.Conf.Path, "line", n.Line)
	}
	if cfg.Conf.Key == nil {
		s.log.Warn("booth messages are not authenticated: anyone who can reach the port can grant and revoke tickets; set authfile", "event", "ticket")
	}
	if err := s.tellStatus(cfg.Self); err != nil {
		s.log.Warn("\"booth status\" will not detect this daemon", "event", "ticket", "error", err)
	}
	s.log.Info("ticket manager listening", "event", "ticket", "address", at, "site", cfg.Self.Site)
	return s, nil
}

// Serve answers until Close, or until the context of Listen ends.
func (s *Server) Serve() {
	defer close(s.ended)
	if s.pidFile != "" {
		defer os.Remove(s.pidFile)
	}
	go s.packets()
	go s.clients()
	defer s.tcp.Close()
	defer s.udp.Close()
	timer := time.NewTimer(0)
	defer timer.Stop()
	s.step(ticket.Begin{})
	for {
		if w := s.machine.Wake(); w != 0 {
			timer.Reset(max(w-s.now().Mono, 0))
		} else {
			timer.Stop()
		}
		select {
		case <-s.life.Done():
			return
		case <-timer.C:
			s.step(ticket.Tick{})
		case f := <-s.work:
			f()
		}
	}
}

// Close ends the member and waits until its port is free and it writes nothing more. A ticket
// that it had stays with the cluster until the lease ends.
func (s *Server) Close() {
	s.end()
	<-s.ended
	s.writers.Wait()
}

// tellStatus writes down who serves, in the words of installed booth daemons.
func (s *Server) tellStatus(self *ticket.Member) error {
	if s.pidFile == "" {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(s.pidFile), 0o755); err != nil {
		return err
	}
	role := map[bool]string{true: "site", false: "arbitrator"}[self.Site]
	text := fmt.Sprintf("booth_pid=%d booth_state=started booth_type=%s booth_cfg_name='%s' booth_id=%d booth_addr_string='%s' booth_port=%d\n",
		os.Getpid(), role, s.conf.Name, self.ID, self.Addr, self.Port)
	return hostfs.WriteFile(s.pidFile, []byte(text), 0o644)
}

// Take gives the member an input.
func (s *Server) Take(in ticket.Input) { s.do(func() { s.step(in) }) }

func (s *Server) do(f func()) {
	select {
	case s.work <- f:
	case <-s.life.Done():
	}
}

func (s *Server) step(in ticket.Input) {
	for _, e := range slices.Clone(s.machine.Step(s.now(), in)) {
		switch e := e.(type) {
		case ticket.Send:
			if _, err := s.udp.WriteToUDPAddrPort(e.Data, e.To); err != nil {
				s.log.Debug("cannot send to a site or arbitrator", "event", "ticket", "address", e.To, "error", err)
			}
		case ticket.Answer:
			s.answer(e)
		case ticket.Record:
			s.record(e)
		case ticket.Drain:
			if !s.draining[e.Ticket] { // every lease renewal requests it again
				s.draining[e.Ticket] = true
				go s.drain(e.Ticket)
			}
		case ticket.Change:
			s.queue(e.Ticket, func() { s.change(e) })
		case ticket.Foresee:
			go s.foresee(e)
		case ticket.Check:
			go func() { s.Take(ticket.Checked{Ticket: e.Ticket, Err: s.check(e)}) }()
		case ticket.Say:
			level := slog.LevelInfo
			if e.Warn {
				level = slog.LevelWarn
			}
			s.log.Log(s.life, level, e.Text, "event", "ticket", "ticket", e.Ticket)
		}
	}
}

// queue has something done beside the loop, after all that came before it for the same
// ticket. It refuses if the cluster has not answered for so long that too much waits.
func (s *Server) queue(name string, f func()) bool {
	line := s.lines[name]
	if line == nil {
		line = make(chan func(), 64)
		s.lines[name] = line
		s.writers.Go(func() {
			for {
				select {
				case f := <-line:
					f()
				case <-s.life.Done():
					return
				}
			}
		})
	}
	select {
	case line <- f:
		return true
	default:
		return false
	}
}

// Why a state is not written down.
var (
	errLate = errors.New("the lease expired before the grant was recorded")
	errBusy = errors.New("too many earlier requests are still pending")
)

// record writes a state down. A grant is good for the time it had when it was decided.
func (s *Server) record(r ticket.Record) {
	asked := s.now().Mono
	done := func(err error) { s.Take(ticket.Recorded{Ticket: r.Ticket, Seq: r.Seq, Err: err}) }
	taken := s.queue(r.Ticket, func() {
		ctx, cancel := context.WithTimeout(s.life, requestTime)
		defer cancel()
		err := errLate
		leased := r.Granted && r.Rest != 0
		if r.Rest -= s.now().Mono - asked; !leased {
			r.Rest = 0
		}
		if !leased || r.Rest > 0 {
			err = s.place.Record(ctx, r)
		}
		done(err)
	})
	if !taken {
		go done(errBusy)
	}
}

// drain waits until nothing needs a ticket.
func (s *Server) drain(name string) {
	err := s.place.Drained(s.life, name)
	s.do(func() {
		delete(s.draining, name)
		if err == nil {
			s.step(ticket.Stopped{Ticket: name})
		}
	})
}

func (s *Server) change(c ticket.Change) {
	if err := s.place.Change(s.life, c); err != nil {
		s.log.Error("cannot update ticket attribute", "event", "ticket", "ticket", c.Ticket, "name", c.Name, "error", err)
	}
}

// packets reads what members send.
func (s *Server) packets() {
	buf := make([]byte, ticket.MaxMessage+1)
	for {
		n, _, err := s.udp.ReadFromUDPAddrPort(buf)
		switch {
		case err == nil:
			s.Take(ticket.Packet{Data: slices.Clone(buf[:n])})
		case s.life.Err() != nil || errors.Is(err, net.ErrClosed):
			return
		}
	}
}

// clients takes people's requests.
func (s *Server) clients() {
	free := make(chan struct{}, maxClients)
	for {
		c, err := s.tcp.Accept()
		if err != nil {
			return
		}
		select {
		case free <- struct{}{}:
			go func() {
				defer func() { <-free }()
				s.client(c)
			}()
		default:
			c.Close()
		}
	}
}

// client reads one request and writes its answers.
func (s *Server) client(c net.Conn) {
	defer c.Close()
	c.SetReadDeadline(time.Now().Add(requestTime))
	data, err := readMessage(c, ticket.MaxMessage)
	if err != nil {
		return // nobody of ours
	}
	answers := make(chan ticket.Answer, 64)
	id := uint64(0)
	s.do(func() {
		s.lastConn++
		id = s.lastConn
		s.conns[id] = answers
		s.step(ticket.Asked{Conn: id, Data: data})
	})
	defer s.do(func() {
		delete(s.conns, id)
		s.step(ticket.Left{Conn: id})
	})
	for {
		select {
		case a := <-answers:
			c.SetWriteDeadline(time.Now().Add(requestTime))
			if _, err := c.Write(a.Data); err != nil || a.Last {
				return
			}
		case <-s.life.Done():
			return
		}
	}
}

func (s *Server) answer(a ticket.Answer) {
	select {
	case s.conns[a.Conn] <- a:
	default: // it does not read, or is gone
	}
}

// readMessage reads a message of the length that it says it has.
func readMessage(r io.Reader, limit int) ([]byte, error) {
	b := make([]byte, ticket.HeaderSize)
	if _, err := io.ReadFull(r, b); err != nil {
		return nil, err
	}
	n := ticket.Length(b)
	if n < len(b) || n > limit {
		return nil, ticket.ErrFormat
	}
	b = append(b, make([]byte, n-len(b))...)
	_, err := io.ReadFull(r, b[ticket.HeaderSize:])
	return b, err
}
