package sim

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/cpg"
	"mainstay/internal/node"
	"mainstay/member"
	"mainstay/protocol"
)

// groupChecker gives every daemon clients of one process group, and checks what they are told.
type groupChecker struct {
	t       *testing.T
	seed    uint64
	daemons []*groupDaemon
	epochs  map[member.RingID][]*groupEpoch
	ringOf  map[string]member.RingID // in which an event was delivered
	pids    uint32
	idle    bool
	downs   int
}

// groupEpoch is what the permanent client of a daemon saw in one membership.
type groupEpoch struct {
	node     member.NodeID
	began    cpg.Membership
	members  []cpg.Process // at its beginning
	partial  bool          // the client joined later
	events   []string
	previous *groupEpoch
}

const (
	simGroup  = "group"
	permanent = cpg.Client(1)
	visitor   = cpg.Client(2) // it joins and leaves all the time
)

type groupDaemon struct {
	*cpg.Machine
	*groupChecker
	host           *Machine
	life           int
	id             member.NodeID
	epoch          *groupEpoch
	quorum         cpg.Quorum
	members        []cpg.Process
	sent, returned uint32
}

func newGroupChecker(t *testing.T, seed uint64) *groupChecker {
	return &groupChecker{t: t, seed: seed, epochs: map[member.RingID][]*groupEpoch{}, ringOf: map[string]member.RingID{}}
}

func (g *groupChecker) attach(m *Machine, id member.NodeID) node.ProcessGroups {
	if !protocol.For(cmp.Or(m.features, protocol.Latest), protocol.Ring).ProcessGroups {
		return nil
	}
	d := &groupDaemon{Machine: cpg.New(id), groupChecker: g, host: m, life: m.life, id: id}
	g.daemons = append(g.daemons, d)
	d.require(d.join(permanent) == nil, "cannot join")
	m.world.after(0, d.act)
	return d
}

func (d *groupDaemon) require(holds bool, format string, args ...any) {
	if !holds {
		d.t.Fatalf("seed %d, %v, node %s: %s", d.seed, d.host.world.Now, d.id, fmt.Sprintf(format, args...))
	}
}

func (d *groupDaemon) isAlive() bool { return d.host.life == d.life && d.host.daemon != nil }

func (d *groupDaemon) join(c cpg.Client) error {
	d.pids++
	return d.Join(c, simGroup, d.pids)
}

func (d *groupDaemon) act() {
	if !d.isAlive() || d.idle {
		return
	}
	rng := d.host.world.rng
	for range rng.IntN(4) {
		switch rng.IntN(8) {
		case 0:
			if d.join(visitor) != nil {
				d.require(d.Leave(visitor) == nil, "cannot leave")
			}
		case 1:
			d.Disconnect(visitor)
		default:
			data := make([]byte, 4<<rng.IntN(12)) // up to several packets
			binary.BigEndian.PutUint32(data, d.sent)
			if d.Send(permanent+cpg.Client(rng.IntN(2)), cpg.Payload{Data: data}) == nil {
				d.sent++
			}
		}
	}
	d.host.Inject(node.GroupsReady{})
	d.host.world.after(time.Millisecond<<rng.IntN(12), d.act)
}

func (d *groupDaemon) Step(in cpg.Input) {
	for _, event := range d.Machine.Step(in) {
		switch e := event.(type) {
		case cpg.Message:
			number := binary.BigEndian.Uint32(e.Data)
			d.require(slices.Contains(d.members, e.From), "message from %v, which is no member", e.From)
			if e.From.Node == d.id {
				d.require(number == d.returned, "own message %d came in place of %d", number, d.returned)
				d.returned++
			}
			d.record(fmt.Sprint("message ", e.From, number))
		case cpg.Change:
			d.checkChange(e)
		case cpg.Membership:
			d.beginEpoch(e)
		case cpg.Quorum:
			d.require(e.View.Ring == d.epoch.began.View.Ring, "quorum for %v in %v", e.View, d.epoch.began.View)
			d.quorum = e
		}
	}
}

func (d *groupDaemon) record(event string) {
	now := d.epoch.began.View.Ring
	first, known := d.ringOf[event]
	d.require(!known || first == now, "%s was delivered in %v and in %v", event, first, now)
	d.ringOf[event], d.epoch.events = now, append(d.epoch.events, event)
}

func (d *groupDaemon) checkChange(c cpg.Change) {
	smaller, larger := c.Members, d.members
	if c.Reason.Adds() {
		smaller, larger = larger, smaller
	}
	rest := slices.DeleteFunc(slices.Clone(larger), func(p cpg.Process) bool { return slices.Contains(c.Changed, p) })
	d.require(d.members == nil || slices.Equal(rest, smaller) && len(rest)+len(c.Changed) == len(larger), "%+v does not follow from %v", c, d.members)
	d.members = c.Members
	if c.Reason == cpg.NodeDown {
		d.downs++
	} else if c.Reason != cpg.NodeUp {
		d.record(fmt.Sprint("change ", c.Reason, c.Changed))
	}
}

func (d *groupDaemon) beginEpoch(m cpg.Membership) {
	d.require(d.epoch == nil || d.quorum.View.Ring == d.epoch.began.View.Ring, "no quorum report for the membership before %v", m.View)
	d.require(m.Ahead == nil || !d.quorum.Quorate, "still quorate, although %v went on without it", m.Ahead)
	own := &groupEpoch{node: d.id, began: m, members: d.Members(simGroup), partial: d.members == nil, previous: d.epoch}
	for _, other := range d.epochs[m.View.Ring] {
		d.require(slices.Equal(own.members, other.members), "members %v, but %v on node %s", own.members, other.members, other.node)
		together := !slices.Contains(m.Joined, other.node)
		d.require(together != slices.Contains(other.began.Joined, d.id), "only one of this node and node %s saw the other join", other.node)
		if !together {
			continue
		}
		short, long := own.previous, other.previous
		if len(short.events) > len(long.events) {
			short, long = long, short
		}
		missed := len(long.events) - len(short.events)
		d.require(short.began.View.Ring == long.began.View.Ring && (missed == 0 || short.partial) && slices.Equal(short.events, long.events[missed:]),
			"node %s stayed, but saw other events before %v", other.node, m.View)
	}
	d.epoch, d.epochs[m.View.Ring] = own, append(d.epochs[m.View.Ring], own)
}

// finish checks that a repaired cluster delivers everything, and that all epochs had one order.
func (g *groupChecker) finish(c *Cluster) {
	g.idle = true
	c.Run(c.Now + 5*time.Second)
	for _, d := range g.daemons {
		if s := c.state[d.host.Name]; d.isAlive() {
			d.require(d.returned == d.sent && d.members != nil, "%d of %d messages were delivered", d.returned, d.sent)
			d.require(d.quorum.View.Ring == s.View.Ring && d.quorum.Quorate == s.Quorum.Quorate, "reported %+v in %v", d.quorum, s.View)
		}
		for own := d.epoch; own != nil; own = own.previous {
			position := map[string]int{}
			for i, event := range own.events {
				position[event] = i + 1
			}
			for _, other := range g.epochs[own.began.View.Ring] {
				last := 0
				for _, event := range other.events {
					d.require(position[event] == 0 || position[event] > last, "%s is repeated or out of order on node %s", event, other.node)
					last = max(last, position[event])
				}
			}
		}
	}
}

// TestSimProcessGroups checks virtual synchrony under the faults, operations and upgrades of "mainstay sim".
func TestSimProcessGroups(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		s, g := Draw(seed, Usual(seed)), newGroupChecker(t, seed)
		s.Options.ProcessGroups = g.attach
		c := newTest(t, seed, s.Options)
		if problems := c.play(s); problems != nil {
			t.Fatalf("seed %d: %v", seed, problems)
		}
		g.finish(c)
		t.Logf("seed %d: %d events in %d memberships", seed, len(g.ringOf), len(g.epochs))
	})
}

func TestSimSuspectStaysInGroups(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		g := newGroupChecker(t, seed)
		c := newTest(t, seed, Options{Nodes: 3, Tolerance: testTolerance, CIB: Sample(3), ProcessGroups: g.attach})
		c.Boot()
		awaitQuiet(t, c)
		for range 5 {
			if violation := c.checkStall(); violation != "" || g.downs > 0 {
				t.Fatalf("seed %d: %d reports of lost nodes; %s", seed, g.downs, violation)
			}
		}
		timeToFence(c, Fault{Kind: Dead, Node: c.Machines[seed%3].Name})
		if g.finish(c); g.downs != 2 {
			t.Errorf("seed %d: the two survivors made %d reports of lost nodes", seed, g.downs)
		}
	})
}
