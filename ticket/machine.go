// Package ticket decides which site has a ticket: a permission that one of several
// clusters may hold at a time. It does booth's job, reads its configuration and speaks
// its protocol, so members of both kinds can decide together. All of it is pure: sockets,
// clocks, files and the cluster are the hands'.
//
// A site has a ticket by a lease. It asks all members for their votes, and with a majority
// of them sends a heartbeat; who acknowledges it promises to serve no other site for the
// length of the lease and acquire-after. The promises of a majority are the lease: two
// majorities share a member, so nothing else has to be right for a ticket to have one
// owner, neither votes nor terms nor the time of day. A promise outlives a restart,
// because its maker first writes down whom it is for; how long it holds is not written
// down, it begins anew.
//
// The owner stops earlier than the promises end: by a tenth, so that clocks may differ in
// rate by 5 % each, and by the time that its services need to stop.
package ticket

import (
	"errors"
	"net/netip"
	"slices"
	"time"
)

// Time is a moment: on a clock that only goes forward, and by the calendar, which is
// shown and stamped on messages but decides nothing.
type Time struct {
	Mono time.Duration
	Wall time.Time
}

// Setup is what a member starts with.
type Setup struct {
	Config *Config
	Self   ID
	Key    []byte // nil: nothing is signed
	Memory []Memory
	// Blank: the memory is old, was lost, or there never was one. For the length of a lease
	// such a member votes only for what people ask for.
	Blank bool
	// StallTolerance is that of the site's cluster. It may be changed between steps.
	StallTolerance time.Duration
}

// Memory is what a member must know of a ticket after a restart.
type Memory struct {
	Ticket  string
	Owner   ID // whom a promise was given to, Nobody if none is open
	Revoked bool
	Term    uint32
	Why     Code // the owner got it; 0: not known
	// Granted: this site's cluster has the ticket; it has to give it up within Rest
	// unless the lease is renewed.
	Granted bool
	Rest    time.Duration
	Had     bool // the cluster had the ticket since it was promised, though it may not have it now
	Attrs   []Attr
}

// Attr is an attribute of a ticket at this site.
type Attr struct {
	Name, Value string
	Since       time.Time
}

// Input is what happens to a member.
type Input interface{ input() }

// The inputs.
type (
	// Begin is the first one.
	Begin struct{}
	// Tick says that the time of Wake has come.
	Tick struct{}
	// Packet came from a member.
	Packet struct{ Data []byte }
	// Asked is a client's request; it is answered by Answer.
	Asked struct {
		Conn uint64
		Data []byte
	}
	// Left says that a client is gone.
	Left struct{ Conn uint64 }
	// Recorded answers Record.
	Recorded struct {
		Ticket string
		Seq    uint64
		Err    error
	}
	// Stopped says that nothing that needs the ticket runs here any more, after a Record
	// that took it away.
	Stopped struct{ Ticket string }
	// Checked answers Check.
	Checked struct {
		Ticket string
		Err    error // why the site cannot take the ticket
	}
	// Foreseen answers Foresee.
	Foreseen struct {
		Conn uint64
		Text string
		Err  error
	}
	// Attributes are what the cluster has by now, by ticket.
	Attributes map[string][]Attr
)

// Effect is what the hands do.
type Effect interface{ effect() }

// The effects.
type (
	// Send is a datagram to a member.
	Send struct {
		To   netip.AddrPort
		Data []byte
	}
	// Answer is for a client; Last ends the connection.
	Answer struct {
		Conn uint64
		Data []byte
		Last bool
	}
	// Record has a ticket's state written where it outlives a restart, at a site in the
	// cluster's CIB. Records of one ticket are written in their order.
	Record struct {
		Memory
		Seq     uint64
		Expires time.Time // end of the lease, by the calendar
	}
	// Drain waits until nothing that needs the ticket runs here; Stopped answers it. It
	// follows a Record that took the ticket away.
	Drain struct{ Ticket string }
	// Check runs the ticket's handler.
	Check struct {
		Ticket  string
		Handler []string
		Expires time.Time
	}
	// Foresee finds out what the cluster would do if it got the ticket, or had to give it up.
	Foresee struct {
		Conn    uint64
		Ticket  string
		Granted bool
		Unmet   string   // why the site would not take it, "" if nothing is known against it
		Handler []string // that would be asked first
	}
	// Change sets an attribute, or takes it away, in the cluster.
	Change struct {
		Ticket string
		Attr
		Gone bool
	}
	// Say is for the log.
	Say struct {
		Warn         bool
		Ticket, Text string
	}
)

func (Begin) input()      {}
func (Tick) input()       {}
func (Packet) input()     {}
func (Asked) input()      {}
func (Left) input()       {}
func (Recorded) input()   {}
func (Stopped) input()    {}
func (Checked) input()    {}
func (Foreseen) input()   {}
func (Attributes) input() {}

func (Send) effect()    {}
func (Answer) effect()  {}
func (Record) effect()  {}
func (Drain) effect()   {}
func (Check) effect()   {}
func (Foresee) effect() {}
func (Change) effect()  {}
func (Say) effect()     {}

// Machine is one member.
type Machine struct {
	Setup
	now    Time
	self   int // its place among the members
	peers  []Peer
	worlds []*world
	out    []Effect
	seq    uint64
	renews bool // a ticket is renewed in this step
}

// Peer is what is known of a member's messages.
type Peer struct {
	Heard                  time.Time // zero: never
	stamp                  time.Time // of the newest signed message
	Sent, Resent           int
	Received, Auth, Broken int
}

// New makes a member; Self must be one of the configuration's.
func New(s Setup) *Machine {
	m := &Machine{Setup: s, peers: make([]Peer, len(s.Config.Members))}
	m.self = m.index(s.Self)
	for i := range s.Config.Tickets {
		w := &world{m: m, set: &s.Config.Tickets[i], leader: Nobody, vote: Nobody, heir: Nobody}
		m.worlds = append(m.worlds, w)
	}
	return m
}

// Site tells whether this member can have tickets.
func (m *Machine) Site() bool { return m.me().Site }

func (m *Machine) me() *Member { return &m.Config.Members[m.self] }

func (m *Machine) index(id ID) int {
	return slices.IndexFunc(m.Config.Members, func(o Member) bool { return o.ID == id })
}

func (m *Machine) world(ticket string) *world {
	for _, w := range m.worlds {
		if w.set.Name == ticket {
			return w
		}
	}
	return nil
}

// majority is how many members it takes.
func (m *Machine) majority() int { return len(m.Config.Members)/2 + 1 }

// Step takes an input; the effects are valid until the next one.
func (m *Machine) Step(now Time, in Input) []Effect {
	m.now, m.out = now, m.out[:0]
	switch in := in.(type) {
	case Begin:
		for _, w := range m.worlds {
			w.begin()
		}
	case Packet:
		m.packet(in.Data)
	case Asked:
		m.asked(in)
	case Left:
		for _, w := range m.worlds {
			w.wish.clients = slices.DeleteFunc(w.wish.clients, func(c client) bool { return c.conn == in.Conn })
		}
	case Recorded:
		if w := m.world(in.Ticket); w != nil {
			w.recorded(in)
		}
	case Stopped:
		if w := m.world(in.Ticket); w != nil && w.phase == leaving {
			w.farewell()
		}
	case Checked:
		if w := m.world(in.Ticket); w != nil {
			w.checked(in.Err)
		}
	case Foreseen:
		m.foreseen(in)
	case Attributes:
		for _, w := range m.worlds {
			w.seeAttrs(in[w.set.Name])
		}
	}
	m.renews = slices.ContainsFunc(m.worlds, (*world).renews)
	for _, w := range m.worlds {
		w.tick()
	}
	return m.out
}

// Wake is when the next Tick is due; 0: not before something else happens.
func (m *Machine) Wake() time.Duration {
	var next time.Duration
	for _, w := range m.worlds {
		if t := w.wake(); t != 0 && (next == 0 || t < next) {
			next = t
		}
	}
	return next
}

func (m *Machine) do(e Effect) { m.out = append(m.out, e) }

// packet judges whether a datagram is to be heeded, and gives it to its ticket.
func (m *Machine) packet(data []byte) {
	if len(data) < HeaderSize {
		return
	}
	msg, err := Decode(data, m.Key)
	from := -1
	if msg != nil {
		from = m.index(msg.From)
	} else if from = m.index(sender(data)); from >= 0 {
		m.reject(from, err)
		return
	}
	if from < 0 || from == m.self {
		return
	}
	p := &m.peers[from]
	if msg.Body != TicketBody || m.world(msg.Ticket) == nil {
		p.Broken++
		return
	}
	if len(m.Key) > 0 {
		if !msg.Sent.After(p.stamp) && m.stale(msg) {
			p.Auth++
			return
		}
		if msg.Sent.After(p.stamp) {
			p.stamp = msg.Sent
		}
	}
	p.Received++
	p.Heard = m.now.Wall
	m.world(msg.Ticket).hear(from, msg)
}

// reject counts what a member sent in vain, and says so when it begins.
func (m *Machine) reject(from int, err error) {
	p := &m.peers[from]
	if !errors.Is(err, ErrDigest) {
		p.Broken++
		return
	}
	if p.Auth++; p.Auth == 1 {
		m.do(Say{Warn: true, Text: m.Config.Members[from].Host + " failed authentication; check that authfile is identical on all members"})
	}
}

// stale tells whether a signed message is older than is allowed.
func (m *Machine) stale(msg *Message) bool {
	return len(m.Key) > 0 && m.now.Wall.Sub(msg.Sent) > m.Config.MaxSkew
}

// send sends a message to the member at a place.
func (m *Machine) send(to int, msg Message) {
	msg.Sent, msg.From, msg.Body = m.now.Wall, m.Self, TicketBody
	o := &m.Config.Members[to]
	m.peers[to].Sent++
	m.do(Send{To: netip.AddrPortFrom(o.Addr, o.Port), Data: msg.Encode(m.Key)})
}

// unit is that of the leases on the wire.
func (m *Machine) unit() time.Duration {
	if m.Config.Millis {
		return time.Millisecond
	}
	return time.Second
}

// Address is this member's.
func (m *Machine) Address() netip.Addr { return m.me().Addr }
