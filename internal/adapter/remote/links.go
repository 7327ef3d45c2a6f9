package remote

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/fence"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/host/hostcache"
	"mainstay/internal/host/hostnet"
	"mainstay/journal"
	"mainstay/jsonread"
	"mainstay/lrm"
	"mainstay/ops"
)

// patience is how long a remote node may be out of reach at least until it counts as lost:
// long enough for its executor to be started again.
const patience = 8 * time.Second

// retry is the pause between two attempts to connect.
const retry = 500 * time.Millisecond

// What Links tell the node's loop.
type (
	// Ended ends an operation on a connection.
	Ended struct {
		Tag    uint64
		Result agent.Result
	}
	// Up says that there is a connection, and what the remote node has run. Again says that it
	// has told that before in this session, so that it has lost no order.
	Up struct {
		Node    string
		LRM     *cib.Elem
		Again   bool
		Arming  fence.Arming
		Journal journal.State
		Leaving bool
	}
	// Told is news of a remote node: an lrm.Record, lrm.Erase or lrm.Answer.
	Told struct {
		Node string
		What lrm.Effect
	}
	// Leaves says that a remote node asks to leave; Addr is where it will be back.
	Leaves struct{ Node, Addr string }
	// Down says that a connection was lost; Moved, that another member has it.
	Down struct {
		Node, Reason string
		Moved        bool
		Addr         string // where the node may return
	}
)

// Links are a member's connections to remote nodes.
type Links struct {
	Keys Keys
	Tell func(any) // takes what is told above; it must not wait
	Log  *slog.Logger
	API  func(node string) http.Handler // answers the users of a remote node; nil: nobody does
	// Hosts resolves the names of remote nodes; it may be nil.
	Hosts *hostcache.Cache
	// Failed receives the evidence of a failed operation. It must not block, and may be nil.
	Failed func(node string, f ops.FailureRecord)

	mu        sync.Mutex
	links     map[string]*link
	tolerance time.Duration
	secrets   secret.Snapshot
	stops     sync.WaitGroup
}

// link is one connection, from its start to its stop.
type link struct {
	node, addr string
	hello      hello
	session    *session
	end        context.CancelFunc
	up         bool
	connecting bool     // the start has neither succeeded nor failed yet
	monitors   []uint64 // tags of those that wait for the start
	told       bool     // its history, in this session
	leaves     bool     // it is on its way to another member
	untold     error    // why it was lost meanwhile
	answering  atomic.Bool
	tolerance  atomic.Int64 // a time.Duration
	secrets    secretFeed
	keys       string // names those that it has

	present   context.Context // ends with the latest link; nil before the first
	attached  atomic.Bool     // see Server.detach
	detaching atomic.Bool
}

// newLink makes the link that an operation asks for. A guest is not drained: it ends with the
// resource that it is.
func newLink(c agent.Call, term uint64, id string) *link {
	return &link{node: c.Rsc, addr: address(c), session: newSession(), secrets: secretFeed{resources: map[string]bool{}},
		hello: hello{Node: c.Rsc, Session: id, Term: term, Attach: true, Knock: c.Op == agent.Knock, Drains: c.Param("CRM_meta_container") == ""}}
}

// Run carries out an operation of a connection's resource; Ended follows. Term is the
// number of the ring in which it was ordered, id is of this operation alone.
func (l *Links) Run(tag uint64, c agent.Call, term uint64, id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.links == nil {
		l.links = map[string]*link{}
	}
	have := l.links[c.Rsc]
	res := agent.Result{}
	switch c.Op {
	case "start", "migrate_from":
		if have != nil && have.up && have.serves(c, term) {
			break
		}
		if have != nil {
			have.end()
		}
		ctx, end := context.WithCancel(context.Background())
		x := newLink(c, term, id)
		x.end, x.connecting = end, true
		x.tolerance.Store(int64(l.tolerance))
		x.setSecrets(l.secrets)
		l.links[c.Rsc] = x
		go l.start(ctx, x, tag, c.Timeout)
		return
	case agent.Knock:
		go l.knock(newLink(c, term, id), tag)
		return
	case agent.Dismiss:
		if have != nil {
			have.dismiss(c)
		}
	case "migrate_to":
		if have != nil {
			have.leaves = true
		}
	case "stop":
		if have != nil {
			l.stop(have, tag, c)
			return
		}
	case "monitor":
		if have != nil && have.connecting { // a restarted daemon reconnects to its guests by itself
			have.monitors = append(have.monitors, tag)
			return
		}
		res = monitorResult(c.Rsc, have != nil && have.up)
	}
	l.Tell(Ended{tag, res})
}

func monitorResult(node string, up bool) agent.Result {
	if up {
		return agent.Result{}
	}
	return agent.Result{RC: agent.NotRunning, Reason: "not connected to remote node " + node}
}

// endConnecting records the result of a link's start, and ends the monitors that waited for it.
func (l *Links) endConnecting(x *link, up bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, tag := range x.monitors {
		l.Tell(Ended{tag, monitorResult(x.node, up)})
	}
	x.up, x.connecting, x.monitors = up, false, nil
}

// serves tells whether a link that is up is the one that an operation would make. A plan
// may repeat the start of the plan before it, and a new link would lose the orders on this one.
func (x *link) serves(c agent.Call, term uint64) bool {
	return c.Op == "start" && !x.leaves && x.addr == address(c) && x.hello.Term == term
}

func (x *link) dismiss(c agent.Call) {
	disarm, _ := strconv.ParseUint(c.Param("disarm"), 10, 64) // 0 confirms nothing
	x.session.say(order{Dismiss: true, Disarm: &disarm})
}

// redial is for how long the link that has just broken is tried again.
func (x *link) redial() time.Duration {
	return LossTimeout(time.Duration(x.tolerance.Load())) - silence
}

// knock looks whether a remote node that left is back.
func (l *Links) knock(x *link, tag uint64) {
	c, _, err := l.dial(context.Background(), x)
	if err != nil {
		l.Tell(Ended{tag, agent.Result{RC: agent.NotRunning, Reason: err.Error()}})
		return
	}
	c.Close()
	l.Tell(Ended{Tag: tag})
}

// address is where a connection's parameters say that the remote node is.
func address(c agent.Call) string {
	if at := c.Param("at"); c.Op == agent.Knock && at != "" {
		return at
	}
	server, port := c.Param("server"), c.Param("port")
	if server == "" {
		server = c.Param("addr")
	}
	if server == "" {
		server = c.Rsc
	}
	if port == "" {
		port = strconv.Itoa(Port)
	}
	return net.JoinHostPort(server, port)
}

// Pass hands an order to a remote node's executor, if the connection to it is here.
func (l *Links) Pass(node string, in lrm.Input) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if x := l.links[node]; x != nil {
		x.pass(in, l.Tell)
	} else if node == "" {
		for _, x := range l.links { //order: each has its own
			x.pass(in, l.Tell)
		}
	}
}

func (x *link) pass(in lrm.Input, tell func(any)) {
	switch in.(type) {
	case lrm.Void:
		x.session.void()
	case lrm.Order: // a move to another member was given up, so the coordinator waits for this link again
		if x.leaves = false; x.untold != nil {
			x.failed(0, x.untold, tell)
			x.untold = nil
		}
	}
	x.session.say(x.secrets.attach(wrap(in)))
}

// start connects, as long as the operation may take, and then keeps the connection.
func (l *Links) start(ctx context.Context, x *link, tag uint64, limit time.Duration) {
	if limit <= 0 {
		limit = patience
	}
	c, from, err := l.reach(ctx, x, limit)
	if errors.Is(err, errMoved) { // that is no failure, so the coordinator orders the start again at once
		select {
		case <-ctx.Done():
		case <-time.After(retry):
		}
	}
	if l.endConnecting(x, err == nil); err != nil {
		x.failed(tag, err, l.Tell)
		return
	}
	if o, _ := l.keysOrder(); o.Keys != nil {
		x.session.say(o)
	}
	for err == nil {
		present, broken := context.WithCancel(ctx)
		l.mu.Lock()
		x.present = present
		l.mu.Unlock()
		err = x.session.carry(present, c, from, func(seq uint64, text json.RawMessage) {
			if x.detaching.Load() { // a report would make the connection count as up again
				return
			}
			l.news(present, x, text)
			x.session.release(seq)
			if tag != 0 { // the cluster first hears what runs there
				l.Tell(Ended{Tag: tag})
				tag = 0
			}
		})
		broken()
		if ctx.Err() != nil || x.detaching.Load() {
			return
		}
		x.hello.Again = true
		l.Log.Warn("lost the connection to a remote node", "node", x.node, "error", err)
		c, from, err = l.reconnect(ctx, x)
	}
	if ctx.Err() == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		x.lose(tag, err, l.Tell)
	}
}

// failed tells that a connection could not be made by the operation with a tag or, if that is 0,
// that it is lost. One that another member has made instead is no failure.
func (x *link) failed(tag uint64, err error, tell func(any)) {
	moved := errors.Is(err, errMoved)
	if tag != 0 {
		res := agent.Result{RC: agent.GenericError, Reason: fmt.Sprintf("cannot connect to remote node %s: %v", x.node, err)}
		if moved {
			res.Status = agent.Cancelled
		}
		tell(Ended{tag, res})
	}
	if tag == 0 || moved {
		tell(Down{x.node, fmt.Sprintf("lost the connection to remote node %s: %v", x.node, err), moved, x.addr})
	}
}

// lose is failed, except for a link that is on its way to another member: that one ends it.
func (x *link) lose(tag uint64, err error, tell func(any)) {
	if x.up = false; x.leaves {
		x.untold = err
		return
	}
	x.failed(tag, err, tell)
}

func (l *Links) news(ctx context.Context, x *link, text json.RawMessage) {
	n, err := x.hear(text, l.Tell)
	switch {
	case err != nil:
		l.Log.Error("cannot decode a message from a remote node", "node", x.node, "error", err)
	case n.Failure != nil && l.Failed != nil:
		l.Failed(x.node, *n.Failure)
	case n.Call:
		go l.answer(ctx, x)
	case n.Keys != "":
		l.hasKeys(x, n.Keys)
	}
}

// hear reads news, and tells what is for the node's loop.
func (x *link) hear(text json.RawMessage, tell func(any)) (news, error) {
	n, err := jsonread.As[news](text)
	switch {
	case err != nil:
	case n.LRM != "":
		var history *cib.Elem
		if history, err = cib.ParseString(n.LRM); err == nil {
			x.resumeSecrets(history)
			tell(Up{x.node, history, x.told, n.Arming, n.Journal, n.Leaves})
			x.told = true
		}
	case n.Leaves:
		tell(Leaves{x.node, x.addr})
	case n.Record != nil:
		tell(Told{x.node, *n.Record})
	case n.Erase != nil:
		tell(Told{x.node, *n.Erase})
	case n.Answer != nil:
		tell(Told{x.node, *n.Answer})
	}
	return n, err
}

// errMoved refuses a member whose connection another one has taken over.
var errMoved = errors.New("another cluster node has taken over the connection")

// reach tries to connect until it succeeds, or until the limit has passed.
func (l *Links) reach(ctx context.Context, x *link, limit time.Duration) (net.Conn, *json.Decoder, error) {
	ctx, end := context.WithTimeout(ctx, limit)
	defer end()
	for {
		c, from, err := l.dial(ctx, x)
		if err == nil {
			return c, from, nil
		}
		if errors.Is(err, errMoved) {
			return nil, nil, err
		}
		select {
		case <-ctx.Done():
			return nil, nil, err
		case <-time.After(retry):
		}
	}
}

// dial makes one link and greets the remote node.
func (l *Links) dial(ctx context.Context, x *link) (net.Conn, *json.Decoder, error) {
	return l.meet(ctx, x, l.Keys)
}

func (l *Links) meet(ctx context.Context, x *link, keys Keys) (net.Conn, *json.Decoder, error) {
	c, err := l.open(ctx, x, keys)
	if err != nil {
		return nil, nil, err
	}
	from, err := greet(c, x)
	if err != nil {
		c.Close()
		return nil, nil, err
	}
	return c, from, nil
}

// open makes a connection to a remote node, for a protocol if not for this package's own.
func (l *Links) open(ctx context.Context, x *link, keys Keys, speaks ...string) (net.Conn, error) {
	conf, err := secure(keys, memberEnd, remoteEnd, speaks...)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, silence)
	defer cancel()
	plain, err := l.Hosts.Dial(ctx, "tcp", x.addr, silence)
	if err != nil {
		return nil, hostnet.ExplainDial(err, x.node, x.addr)
	}
	c := tls.Client(plain, conf)
	if err := c.HandshakeContext(ctx); err != nil {
		plain.Close()
		return nil, err
	}
	return c, nil
}

func greet(c net.Conn, x *link) (*json.Decoder, error) {
	if err := c.SetDeadline(time.Now().Add(silence)); err != nil {
		return nil, err
	}
	h := x.greeting()
	if err := json.NewEncoder(c).Encode(frame{Hello: &h}); err != nil {
		return nil, err
	}
	from := json.NewDecoder(c)
	var f frame
	if err := from.Decode(&f); err != nil {
		return nil, err
	}
	return from, x.welcomed(f.Hello)
}

// welcomed takes the answer to a greeting.
func (x *link) welcomed(h *hello) error {
	switch {
	case h == nil:
		return errors.New("unexpected handshake: the peer is not a Mainstay remote node")
	case h.Moved:
		return errMoved
	case h.Leaves:
		return errors.New("the remote node is shutting down")
	case !h.Known:
		if x.hello.Again { // it has booted, and the coordinator plans anew
			x.session.voidAfterReboot()
		}
		x.session.restart()
		x.told = false
	}
	x.attached.Store(h.Attach)
	return nil
}
