package cpg

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"mainstay/member"
)

// network is a ring that delivers only when it is asked to.
type network struct {
	nodes map[member.NodeID]*Machine
	views map[member.NodeID]member.View
	held  map[member.NodeID][][]byte // submitted frames
	seq   uint64
	out   strings.Builder
}

func newNetwork() *network {
	return &network{nodes: map[member.NodeID]*Machine{1: New(1), 2: New(2), 3: New(3)}, views: map[member.NodeID]member.View{}, held: map[member.NodeID][][]byte{}}
}

func (n *network) step(id member.NodeID, in Input) {
	for _, event := range n.nodes[id].Step(in) {
		switch e := event.(type) {
		case Message:
			fmt.Fprintf(&n.out, "%d: clients %v get %d bytes from %v\n", id, e.To, len(e.Data), e.From)
		case Change:
			reason := []string{"", "joined", "left", "node down", "node up", "process down"}[e.Reason]
			fmt.Fprintf(&n.out, "%d: clients %v get %s %v, members %v\n", id, e.To, reason, e.Changed, e.Members)
		default:
			fmt.Fprintf(&n.out, "%d: %+v\n", id, e)
		}
	}
}

func (n *network) install(ids ...member.NodeID) {
	n.seq++
	for _, id := range ids {
		n.views[id] = member.View{Ring: member.RingID{Rep: ids[0], Seq: n.seq}, Members: ids}
		n.step(id, Install{n.views[id]})
	}
}

func (n *network) submit(id member.NodeID) {
	for frame := n.nodes[id].Outgoing(); frame != nil; frame = n.nodes[id].Outgoing() {
		n.held[id] = append(n.held[id], frame)
	}
}

// deliver exchanges frames among some nodes until none is left.
func (n *network) deliver(ids ...member.NodeID) {
	for busy := true; busy; {
		busy = false
		for _, from := range ids {
			n.submit(from)
			for _, frame := range n.held[from] {
				busy = true
				for _, to := range ids {
					n.step(to, Frame{from, frame})
				}
			}
			n.held[from] = nil
		}
	}
}

// execute runs a line of a story. A client's number is also its process ID.
func (n *network) execute(verb string, a []member.NodeID) error {
	m := n.nodes[a[0]]
	switch verb {
	case "install":
		n.install(a...)
	case "deliver":
		n.deliver(a...)
	case "submit":
		n.submit(a[0])
	case "restart":
		n.nodes[a[0]], n.held[a[0]] = New(a[0]), nil
	case "unsupported":
		n.step(a[0], Unsupported{a[1], n.views[a[0]].Ring})
	case "votes":
		n.step(a[0], Votes{Quorate: a[1] == 1, Pending: a[2] == 1})
	case "join":
		return m.Join(Client(a[1]), "g", uint32(a[1]))
	case "leave":
		return m.Leave(Client(a[1]))
	case "disconnect":
		m.Disconnect(Client(a[1]))
	case "send":
		return m.Send(Client(a[1]), Payload{Data: make([]byte, a[2])})
	case "fragment":
		return m.Send(Client(a[1]), Payload{Part(a[2]), uint32(a[3]), make([]byte, a[4])})
	default:
		panic(verb)
	}
	return nil
}

func TestStories(t *testing.T) {
	n := newNetwork()
	datadriven.RunTest(t, "testdata/groups.story", func(t *testing.T, d *datadriven.TestData) string {
		n.out.Reset()
		for line := range strings.Lines(d.Input) {
			words := strings.Fields(line)
			var args []member.NodeID
			for _, word := range words[1:] {
				number, err := strconv.Atoi(word)
				if err != nil {
					t.Fatal(err)
				}
				args = append(args, member.NodeID(number))
			}
			if err := n.execute(words[0], args); err != nil {
				fmt.Fprintf(&n.out, "%s: %v\n", strings.TrimSpace(line), err)
			}
		}
		return n.out.String()
	})
}

func TestWindowLimitsWhatTheRingHolds(t *testing.T) {
	n := newNetwork()
	n.install(1)
	m := n.nodes[1]
	if err := m.Join(1, "g", 1); err != nil {
		t.Fatal(err)
	}
	n.deliver(1)
	for range 1000 {
		if err := m.Send(1, Payload{Data: make([]byte, 1000)}); err != nil {
			t.Fatal(err)
		}
	}
	n.submit(1)
	if size := len(bytes.Join(n.held[1], nil)); size < window || size > window+2*batchSize {
		t.Errorf("the ring holds %d bytes", size)
	}
	n.deliver(1)
	if got := strings.Count(n.out.String(), "1000 bytes"); got != 1000 || m.Queued(1) != 0 {
		t.Errorf("%d messages were delivered, and %d bytes remain", got, m.Queued(1))
	}
}

func TestFullGroup(t *testing.T) {
	m := New(1)
	for i := range uint32(MaxMembers + 1) {
		if err := m.Join(Client(i), "g", i); (err == ErrFull) != (i == MaxMembers) {
			t.Fatalf("join %d: %v", i, err)
		}
	}
}

func FuzzFrame(f *testing.F) {
	for k := range kindSummary + 1 {
		f.Add(appendRecord(newFrame(member.RingID{Rep: 1, Seq: 1}, 0), record{k, "g", 7, Payload{Data: []byte("data")}}))
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		id, records := parseFrame(frame, nil)
		again := newFrame(id, 0)
		for _, r := range records {
			again = appendRecord(again, r)
		}
		if records != nil && !bytes.Equal(again, frame) {
			t.Fatalf("%x was read as %x", frame, again)
		}
		n := newNetwork()
		n.install(1, 2)
		n.step(1, Frame{2, frame})
		n.deliver(1, 2)
		n.step(1, Frame{2, frame})
	})
}
