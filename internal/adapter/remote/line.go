package remote

import (
	"cmp"
	"time"

	"mainstay/agent"
	"mainstay/internal/host"
	"mainstay/jsonread"
	"mainstay/lrm"
)

// The times of Links, for the user of a Line.
const (
	Silence = silence // after which a link is broken
	Retry   = retry   // between two tries
)

// Line is a member's end of a connection without sockets, goroutines and clocks: a simulator
// says when it is dialled, when it carries and when it breaks. The other end is a Server.
type Line struct {
	link   *link
	server func(host.Completion)
	there  welcome
}

// NewLine makes the line that an operation asks for; see Links.Run. server feeds the Server, and
// passes a []secret.Secret to its StoreSecrets, and a [][]byte to its StoreKeys.
func NewLine(c agent.Call, term uint64, id string, tolerance time.Duration, server func(host.Completion)) *Line {
	x := &Line{link: newLink(c, term, id), server: server}
	x.link.tolerance.Store(int64(tolerance))
	return x
}

// SetTolerance is Links.SetTolerance.
func (x *Line) SetTolerance(t time.Duration) { x.link.setTolerance(t) }

// SendKeys begins Links.ShareKeys.
func (x *Line) SendKeys(keys [][]byte) { x.link.session.say(order{Keys: keys}) }

// HasKeys reports whether the remote node has confirmed these keys.
func (x *Line) HasKeys(keys [][]byte) bool { return x.link.keys == markOf(keys) }

// ReportsOverdue tells whether Overdue precedes the loss of this connection.
func (x *Line) ReportsOverdue() bool { return x.link.reportsOverdue() }

// Dial greets the server. If that accepts, the link before has ended.
func (x *Line) Dial() error {
	answer := make(chan welcome, 1)
	x.server(greeting{x.link.greeting(), nil, answer})
	x.there = <-answer
	err := x.link.welcomed(&x.there.hello)
	x.link.hello.Again = true
	return err
}

// Fail tells that the operation with a tag could not make the connection; 0: that it is lost.
func (x *Line) Fail(tag uint64, err error, tell func(any)) { x.link.lose(tag, err, tell) }

// Serves tells whether an operation finds this line as it would make it, if it is up.
func (x *Line) Serves(c agent.Call, term uint64) bool { return x.link.serves(c, term) }

// Leave is the operation migrate_to.
func (x *Line) Leave() { x.link.leaves = true }

// Detach is the part of the operation stop that needs a working link.
func (x *Line) Detach(stop agent.Call) {
	for more := x.link.sendDetach(stop); more; {
		more = x.Carry(func(any) {})
	}
}

// Break has the server notice that the link has ended.
func (x *Line) Break() { x.server(ended{x.there.link}) }

// Pass is Links.Pass.
func (x *Line) Pass(in lrm.Input, tell func(any)) { x.link.pass(in, tell) }

// Dismiss is the operation agent.Dismiss.
func (x *Line) Dismiss(c agent.Call) { x.link.dismiss(c) }

// Redial is for how long the link that has just broken is tried again.
func (x *Line) Redial() time.Duration { return x.link.redial() }

// Carry takes the next frame to each end, and tells whether there was any. tell is Links.Tell.
func (x *Line) Carry(tell func(any)) bool {
	here, there := x.link.session, x.there.session
	orders, _ := here.after(there.heard)
	told, _ := there.after(here.heard)
	if len(orders) > 0 && there.take(orders[0]) {
		o, err := jsonread.As[order](orders[0].Body)
		if err != nil {
			panic("remote: cannot decode a locally encoded request: " + err.Error())
		}
		if o.Keys != nil {
			x.server(o.Keys)
		}
		if o.Secrets != nil {
			x.server(o.Secrets)
		}
		x.server(asked{there, orders[0].Seq, o})
	}
	if len(told) > 0 && here.take(told[0]) {
		n, err := x.link.hear(told[0].Body, tell)
		if err != nil {
			panic("remote: cannot decode a locally encoded report: " + err.Error())
		}
		x.link.keys = cmp.Or(n.Keys, x.link.keys)
		here.release(told[0].Seq)
		there.take(frame{Ack: told[0].Seq})
	}
	return len(orders)+len(told) > 0
}
