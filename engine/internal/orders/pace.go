package orders

import (
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/engine/internal/message"
)

// A plan may order thousands of probes and monitors at once, and the ring sends in order: a start,
// or the first message of a new view, would wait for them all. So the coordinator sends them
// in rounds, still faster than a node runs agents.
const (
	paceRound  = 20 * time.Millisecond
	paceOrders = 16 // for each node in a round
)

// pacer holds the orders of this view that wait for a later round.
type pacer struct {
	lanes []*lane
	due   time.Duration // the end of the round; 0: there is none
}

// lane has the orders for one member.
type lane struct {
	node    string
	room    int // in this round
	held    []message.Order
	heldFor map[string]int // their number, by resource
}

// admit returns the orders to send now that one more is given. As in a node's own queue, only
// an operation that brings a service up overtakes monitors, and only those of other resources.
func (p *pacer) admit(now time.Duration, o message.Order) []message.Order {
	if p.due == 0 {
		p.due = now + paceRound
	}
	l, a := p.lane(o.Node), &o.Action
	switch {
	case a.Task == "monitor" && a.Router == "" && agentOf(a) != agent.Connection(): // connections start together, so that one update adds their nodes to the configuration
		l.hold(o)
		return l.take(l.room)
	case agent.BringsUp(a.Task) && (len(l.held) == 0 || l.heldFor[a.Rsc.ID] == 0):
		return []message.Order{o}
	}
	l.hold(o)
	return l.take(len(l.held))
}

// tick returns the orders of the next round, if that is due.
func (p *pacer) tick(now time.Duration) (out []message.Order) {
	if now < p.due {
		return nil
	}
	p.due, p.lanes = 0, slices.DeleteFunc(p.lanes, func(l *lane) bool { return len(l.held) == 0 })
	for _, l := range p.lanes {
		p.due, l.room = now+paceRound, paceOrders
		out = append(out, l.take(l.room)...)
	}
	return out
}

func (p *pacer) lane(node string) *lane {
	if i := slices.IndexFunc(p.lanes, func(l *lane) bool { return l.node == node }); i >= 0 {
		return p.lanes[i]
	}
	l := &lane{node: node, room: paceOrders, heldFor: map[string]int{}}
	p.lanes = append(p.lanes, l)
	return l
}

func (l *lane) hold(o message.Order) {
	l.held = append(l.held, o)
	l.count(&o, 1)
}

func (l *lane) count(o *message.Order, by int) {
	if r := o.Action.Rsc; r != nil {
		l.heldFor[r.ID] += by
	}
}

// take removes up to n of the oldest orders.
func (l *lane) take(n int) []message.Order {
	out := l.held[:min(n, len(l.held))]
	l.held, l.room = l.held[len(out):], max(0, l.room-len(out))
	for i := range out {
		l.count(&out[i], -1)
	}
	return out
}
