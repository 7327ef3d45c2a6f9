package sim

import (
	"slices"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/member"
	"mainstay/qdevice"
	"mainstay/quorum"
)

// witness is the arbiter of a cluster whose configuration has a quorum device: a machine
// in a third place, and the nodes' connections to it. Both sides are the shipped ones.
type witness struct {
	world   *World
	arbiter *qdevice.Arbiter
	seats   []*seat
	last    qdevice.Conn
	turn    int  // counts the times for which a Tick was planned: only the last counts
	away    bool // nobody reaches it
	forks
}

// now is the witness's clock, which stands still with all others.
func (w *witness) now() time.Duration { return w.world.Now - w.world.stood }

// seat is the client of one node's daemon.
type seat struct {
	*witness
	m      *Machine
	life   int
	client *qdevice.Client
	conn   qdevice.Conn
	ring   member.RingID
	heard  []qdevice.ClientInput // from the loop, not told yet
	turn   int
	busy   time.Duration // until when the last message is on its way: none overtakes it
}

// LoseWitness cuts the way from all nodes to the witness, or mends it.
func (c *Cluster) LoseWitness(lost bool) {
	if c.witness != nil {
		c.witness.away = lost
	}
}

// wayToWitness is how long a message takes: it is in another place.
const wayToWitness = time.Millisecond

func newWitness(w *World) *witness {
	return &witness{world: w, arbiter: qdevice.NewArbiter(qdevice.ArbiterConfig{}, w.Now-w.stood)}
}

// seat gives a daemon that starts its client; the loop tells that where the node stands.
func (w *witness) seat(m *Machine, c *conf.Config, self member.NodeID) func(engine.QuorumChanged) {
	config := node.DeviceClient(c, self)
	config.TLS = qdevice.TLSOff
	s := &seat{witness: w, m: m, life: m.life, client: qdevice.NewClient(config)}
	w.seats = append(w.seats, s)
	return func(x engine.QuorumChanged) {
		if x.View.Ring.IsZero() {
			return
		}
		q := qdevice.Quorum{Quorate: x.Votes.Quorate}
		for _, n := range c.Nodes {
			state := qdevice.Dead
			if x.View.Has(n.ID) {
				state = qdevice.Member
			}
			q.Nodes = append(q.Nodes, qdevice.NodeInfo{Node: n.ID, State: state})
		}
		s.heard = append(s.heard, qdevice.Suspend{Is: x.Votes.Excluded}, qdevice.View{View: x.View}, q)
		m.after(0, s.listen) // not inside of the step that says so
	}
}

// listen tells the client where the node stands.
func (s *seat) listen() {
	heard := s.heard
	s.heard = nil
	for _, in := range heard {
		if v, ok := in.(qdevice.View); ok {
			if v.View.Ring == s.ring {
				continue
			}
			s.ring = v.View.Ring
		}
		s.step(in)
	}
}

// reached tells whether the node's daemon lives and its packets arrive at the witness.
// A node that is cut off from all others is cut off from here.
func (s *seat) reached() bool {
	return !s.away && s.m.life == s.life && s.m.daemon != nil && s.m.apart == 0 && len(s.m.unplugged) < len(s.m.Addrs)
}

// send lets bytes or the end of a connection travel, in order.
func (s *seat) send(do func()) {
	conn := s.conn
	s.busy = max(s.now()+wayToWitness, s.busy+1)
	s.world.after(s.busy-s.now(), func() {
		if conn == s.conn && s.reached() {
			do()
		}
	})
}

// step has the client do something, if its daemon lives.
func (s *seat) step(in qdevice.ClientInput) {
	if s.m.life != s.life || s.m.daemon == nil {
		return
	}
	for _, e := range slices.Clone(s.client.Step(s.m.Now(), in)) {
		switch e := e.(type) {
		case qdevice.Dial:
			s.dial(e.Timeout)
		case qdevice.Send:
			b := slices.Clone(e.Bytes)
			s.send(func() { s.decide(qdevice.Received{Conn: s.conn, Bytes: b}) })
		case qdevice.Hangup:
			s.leave()
		case qdevice.Check: // nodes are taken to be well
			s.m.after(wayToWitness, func() { s.step(qdevice.Checked{Passed: true}) })
		case qdevice.Verdict:
			v := map[qdevice.Vote]quorum.Verdict{qdevice.Ack: quorum.Granted, qdevice.Nack: quorum.Denied}[e.Vote]
			s.m.feed(node.DeviceVote{Device: quorum.Device{Until: e.Until, Ring: e.Ring, Verdict: v}, Counted: make(chan struct{})})
			s.step(qdevice.Applied{Number: e.Number})
		}
	}
	s.plan()
}

// dial connects, or fails after the timeout.
func (s *seat) dial(timeout time.Duration) {
	s.last++
	conn := s.last
	s.conn = conn
	s.send(func() {
		s.decide(qdevice.Opened{Conn: conn})
		s.m.after(wayToWitness, func() { s.step(qdevice.Connected{}) })
	})
	s.m.after(timeout, func() {
		if s.conn == conn && s.client.State() == qdevice.Dialing {
			s.step(qdevice.Closed{Why: "timed out"})
		}
	})
}

// leave ends the connection: the witness hears of it if it can.
func (s *seat) leave() {
	if conn := s.conn; conn != 0 {
		s.conn = 0
		if s.reached() || s.m.life != s.life && s.m.powered {
			s.world.after(wayToWitness, func() { s.decide(qdevice.Ended{Conn: conn}) })
		}
	}
}

// plan arranges for the client's next Tick. The kernel closes the connection of a daemon
// that has ended; a machine without power just falls silent.
func (s *seat) plan() {
	at := s.client.Wake()
	if at == 0 {
		return
	}
	s.turn++
	turn := s.turn
	s.world.after(max(s.m.clock.at(at)-s.world.Now, time.Microsecond), func() {
		switch {
		case s.m.life != s.life || s.m.daemon == nil:
			s.leave()
			s.seats = slices.DeleteFunc(s.seats, func(x *seat) bool { return x == s })
		case s.turn == turn:
			s.m.after(0, func() { s.step(qdevice.Tick{}) })
		}
	})
}

// decide has the arbiter do something.
func (w *witness) decide(in qdevice.ArbiterInput) {
	for _, e := range slices.Clone(w.arbiter.Step(w.now(), in)) {
		switch e := e.(type) {
		case qdevice.Reply:
			b := slices.Clone(e.Bytes)
			w.answer(e.Conn, func(s *seat) { s.step(qdevice.Data{Bytes: b}) })
		case qdevice.Drop:
			w.answer(e.Conn, func(s *seat) { s.step(qdevice.Closed{Why: "the arbiter closed the connection"}) })
		case qdevice.Note:
			w.world.tell("witness: %s", e.Text)
		}
	}
	at := w.arbiter.Wake()
	if at == 0 {
		return
	}
	w.turn++
	turn := w.turn
	w.world.after(max(at-w.now(), time.Microsecond), func() {
		if w.turn == turn {
			w.decide(qdevice.Tick{})
		}
	})
}

// answer lets something travel to the node at the other end of a connection.
func (w *witness) answer(conn qdevice.Conn, do func(*seat)) {
	for _, s := range w.seats {
		if s.conn == conn {
			s.send(func() { s.m.after(0, func() { do(s) }) })
		}
	}
}
