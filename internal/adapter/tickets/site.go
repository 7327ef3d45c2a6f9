package tickets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/host/hostcache"
	"mainstay/ticket"
)

// Site has a cluster take part in the decisions about tickets. It runs on each of its
// nodes: all of them see to it that no ticket is used longer than its lease, and the one
// that has the site's address speaks with the other members. When that node dies, the
// address moves, and the next one goes on with what the CIB has.
type Site struct {
	Cluster *Cluster
	Path    string // of the configuration
	Now     func() ticket.Time
	Log     *slog.Logger
	// Only: this process is there to speak, and ends if it cannot. Otherwise it speaks when
	// the address comes, unless a resource of the cluster does so.
	Only bool
	// PidFile is Config's; "" for the usual one.
	PidFile string
	// Hosts resolves the names of the sites; it may be nil.
	Hosts *hostcache.Cache

	guard  ticket.Guard
	conf   *Conf
	read   time.Time // modification of the file that conf is
	said   string    // the last trouble, so that it is logged once
	server *Server

	tolerance    time.Duration
	toleranceDue time.Duration // when it is read again
	warning      atomic.Value  // see StallWarning
}

// idle is how often a cluster without tickets is looked at.
const idle = 10 * time.Second

// Run goes on until ctx ends.
func (s *Site) Run(ctx context.Context) error {
	defer s.silence()
	for {
		tickets, err := s.watch(ctx)
		if err == nil {
			err = s.speak(ctx)
		}
		if ctx.Err() != nil {
			return nil
		}
		if err != nil && s.Only && s.server == nil {
			return err
		}
		s.complain(err)
		pause := s.guard.Pause()
		if err == nil && tickets == nil && s.conf == nil {
			pause = idle
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
	}
}

// complain logs a trouble when it begins.
func (s *Site) complain(err error) {
	text := ""
	if err != nil && !errors.Is(err, client.ErrNoDaemon) { // it starts, or says itself why not
		text = err.Error()
	}
	if text != "" && text != s.said {
		s.Log.Warn("tickets: "+text, "event", "ticket")
	}
	s.said = text
}

// watch takes tickets from the cluster whose lease is over.
func (s *Site) watch(ctx context.Context) (*cib.Elem, error) {
	asked := s.Now()
	tickets, err := s.Cluster.Tickets(ctx)
	if err != nil {
		return nil, err
	}
	var failures []error // one must not keep the other tickets granted
	for _, name := range s.guard.Look(asked, tickets) {
		s.Log.Warn("lease expired; revoking the ticket from this cluster", "event", "ticket", "ticket", name)
		if err := s.Cluster.Revoke(ctx, name); err != nil {
			failures = append(failures, fmt.Errorf("revoke %s: %w", name, err))
		}
	}
	if s.server != nil {
		all := ticket.Attributes{}
		for e := range tickets.Named("ticket_state") {
			all[e.ID()] = ticket.FreeAttrs(e)
		}
		s.server.Take(all)
	}
	return tickets, errors.Join(failures...)
}

// speak starts and ends the member, as the address and the configuration come and go.
func (s *Site) speak(ctx context.Context) error {
	info, err := os.Stat(s.Path)
	if err != nil {
		s.silence()
		s.warning.Store("")
		if s.conf = nil; errors.Is(err, fs.ErrNotExist) && !s.Only {
			return nil
		}
		return err
	}
	if s.conf == nil || !info.ModTime().Equal(s.read) {
		conf, err := LoadWith(ctx, s.Path, s.Hosts)
		if err != nil {
			return err // what was good goes on
		}
		s.silence()
		s.conf, s.read = conf, info.ModTime()
	}
	if err := s.followTolerance(ctx); err != nil {
		return err
	}
	local, err := LocalAddrs()
	if err != nil {
		return err
	}
	self, err := s.conf.HereAs(true, local)
	if err != nil {
		s.silence()
		if s.Only {
			return err
		}
		return nil
	}
	switch taken, err := s.taken(ctx); {
	case err != nil:
		return fmt.Errorf("cannot check for a booth-site resource: %w", err)
	case taken:
		s.silence()
		return errTaken
	case s.server != nil:
		return nil
	}
	return s.begin(ctx, self)
}

// errTaken is for the log.
var errTaken = errors.New("a booth-site resource manages this site's tickets, so the built-in ticket manager is not used")

// taken reports whether a cluster resource other than this process runs a member.
func (s *Site) taken(ctx context.Context) (bool, error) {
	if s.Only {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()
	e, err := orNone(s.Cluster.Client.Query(ctx, "", "//primitive[@type='booth-site']"))
	return e != nil, err
}

// begin starts the member with what the cluster knows. A node without quorum may have old
// promises on its disk.
func (s *Site) begin(ctx context.Context, self *ticket.Member) error {
	asked := s.Now()
	tickets, err := s.Cluster.Agreed(ctx)
	if err != nil {
		return fmt.Errorf("cannot start the ticket manager on this node yet: %w", err)
	}
	s.guard.Look(asked, tickets) // it may be more than there was before
	now := s.Now().Mono
	var memory []ticket.Memory
	for e := range tickets.Named("ticket_state") {
		m := ticket.MemoryOf(e)
		if m.Granted {
			m.Rest = s.guard.Rest(m.Ticket, now)
		}
		memory = append(memory, m)
	}
	server, err := Listen(ctx, Config{Conf: s.conf, Self: self, Memory: memory, Blank: len(memory) == 0, StallTolerance: s.tolerance,
		PidFile: cmp.Or(s.PidFile, PidFile(s.conf.Name)), Place: s.Cluster, Now: s.Now, Log: s.Log})
	if err != nil {
		return err
	}
	s.server = server
	go server.Serve()
	return nil
}

// silence ends the member.
func (s *Site) silence() {
	if s.server != nil {
		s.server.Close()
		s.server = nil
	}
}
