package sim

import (
	"maps"
	"os"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/host"
	"mainstay/lrm"
)

// connections are those of a daemon to outposts, as remote.Links has them; they end with it.
type connections struct {
	*Machine
	to        map[string]*connection
	tolerance time.Duration
	secrets   secret.Snapshot
}

// connection is one to an outpost, from its start to its stop.
//
//	dialling ⇄ linked
//	    ↓        ↓
//	      closed
type connection struct {
	*remote.Line
	from     *Machine
	life     int // of the daemon that made it
	node     string
	state    linkState
	tag      uint64        // of its start, until that has ended
	monitors []uint64      // tags of those that wait for the start
	executor int           // life of the one that it is linked to
	heard    time.Duration // when the link carried last
	stirred  bool
	links    int // counts them
}

// ConnectionLoss is how long a member takes at most to notice that a connection is lost.
func ConnectionLoss(tolerance time.Duration) time.Duration {
	return remote.LossTimeout(tolerance) + 3*remote.Retry
}

type linkState int

const (
	dialling linkState = iota
	linked
	closed
)

// Run implements node.Remotes.
func (l *connections) Run(tag uint64, c agent.Call, term uint64, id string) {
	have, res := l.to[c.Rsc], agent.Result{}
	fresh := &connection{from: l.Machine, life: l.life, node: c.Rsc, tag: tag}
	fresh.Line = remote.NewLine(c, term, id, l.tolerance, func(in host.Completion) { fresh.post().feed(in) })
	fresh.SetSecrets(l.secrets)
	up := have != nil && have.tag == 0 && have.state != closed
	switch {
	case up && have.Serves(c, term):
	case c.Op == "start", c.Op == "migrate_from":
		have.close()
		l.to[c.Rsc] = fresh
		limit := l.world.Now + c.Timeout
		l.after(usualLatency, func() { fresh.dial(limit) })
		return
	case c.Op == "stop":
		if have != nil && have.carries() {
			have.Detach(c)
		}
		have.close()
		delete(l.to, c.Rsc)
	case c.Op == "monitor" && have != nil && have.tag != 0 && have.state != closed:
		have.monitors = append(have.monitors, tag)
		return
	case c.Op == agent.Knock && !(fresh.reaches() && fresh.Dial() == nil),
		c.Op == "monitor" && !up:
		res = agent.Result{RC: agent.NotRunning, Reason: "there is no connection to " + c.Rsc}
	case c.Op == agent.Dismiss && have != nil:
		have.Dismiss(c)
		have.stir()
	case c.Op == "migrate_to" && have != nil:
		have.Leave()
	}
	l.Inject(remote.Ended{Tag: tag, Result: res})
}

// SetTolerance implements node.Remotes.
func (l *connections) SetTolerance(t time.Duration) {
	l.tolerance = t
	for _, n := range slices.Sorted(maps.Keys(l.to)) {
		l.to[n].SetTolerance(t)
		l.to[n].stir()
	}
}

func (l *connections) setSecrets(s secret.Snapshot) {
	l.secrets = s
	for _, n := range slices.Sorted(maps.Keys(l.to)) {
		l.to[n].SetSecrets(s)
		l.to[n].stir()
	}
}

// Pass implements node.Remotes.
func (l *connections) Pass(node string, in lrm.Input) {
	nodes := []string{node}
	if node == "" {
		nodes = slices.Sorted(maps.Keys(l.to))
	}
	for _, n := range nodes {
		if x := l.to[n]; x != nil {
			x.Pass(in, func(what any) { l.Inject(what) })
			x.stir()
		}
	}
}

// post is the other end, nil if there is no such machine.
func (x *connection) post() *outpost { return x.from.world.outpostNamed[x.node] }

// passes tells whether the two machines reach each other.
func (x *connection) passes() bool {
	w, o := x.from.world, x.post()
	return o != nil && o.powered && !o.frozen && !o.silent && x.from.powered && !x.from.frozen && w.reaches(x.from, w.outer(o.Machine))
}

// reaches tells whether an executor would answer.
func (x *connection) reaches() bool { return x.passes() && x.post().daemon != nil && x.authenticates() }

// carries tells whether the link is whole.
func (x *connection) carries() bool {
	return x.state == linked && x.passes() && x.from.life == x.life && x.post().life == x.executor && x.post().holder == x
}

// dial links as soon as the executor answers, or gives up at a time.
func (x *connection) dial(limit time.Duration) {
	w := x.from.world
	switch {
	case x.state != dialling || x.from.life != x.life:
	case !x.reaches() && w.Now < limit:
		if left := limit - w.Now; x.tag == 0 && x.ReportsOverdue() && left <= remote.OverdueLead && left > remote.OverdueLead-remote.Retry {
			x.from.Inject(remote.Overdue{Node: x.node})
		}
		x.from.after(remote.Retry, func() { x.dial(limit) })
	case !x.reaches():
		x.fail(os.ErrDeadlineExceeded)
	default:
		if err := x.Dial(); err != nil {
			x.refused(err)
			return
		}
		o := x.post()
		x.state, x.executor, x.heard, o.holder, o.fenced = linked, o.life, w.Now, x, Fencing{}
		if x.links++; x.links == 1 {
			x.sendKeys()
		}
		x.stir()
		x.watch(x.links)
	}
}

// refused is fail, after the pause that remote.Links makes for a start.
func (x *connection) refused(err error) {
	if x.tag == 0 {
		x.fail(err)
		return
	}
	x.from.after(remote.Retry, func() {
		if x.from.life == x.life {
			x.fail(err)
		}
	})
}

// fail tells the daemon that the connection could not be made, or is lost.
func (x *connection) fail(err error) {
	x.state = closed
	x.endMonitors()
	x.Fail(x.tag, err, func(what any) { x.from.feed(what) })
}

// watch breaks a link that was silent for long, or of which one machine says that it has ended.
func (x *connection) watch(link int) {
	w := x.from.world
	switch {
	case x.state != linked || x.links != link:
		return
	case x.carries():
		x.heard = w.Now
		x.carry()
	case x.passes() || w.Now-x.heard >= remote.Silence:
		x.close()
		x.state = dialling
		x.from.after(0, func() { x.dial(w.Now + x.Redial()) })
		return
	}
	w.after(remote.Retry, func() { x.watch(link) })
}

// close ends a connection, if there is one.
func (x *connection) close() {
	if x == nil {
		return
	}
	was := x.state
	if x.state = closed; was == linked && x.post().life == x.executor {
		if w, noticed := x.from.world, x.heard+remote.Silence; !x.passes() && w.Now < noticed {
			w.after(noticed-w.Now, x.Break) // the close is lost
		} else {
			x.Break()
		}
	}
	x.endMonitors()
}

// endMonitors ends the monitors that waited for the start of the connection.
func (x *connection) endMonitors() {
	var res agent.Result
	if x.state == closed {
		res = agent.Result{RC: agent.NotRunning, Reason: "there is no connection to " + x.node}
	}
	for _, tag := range x.monitors {
		if x.from.life == x.life {
			x.from.Inject(remote.Ended{Tag: tag, Result: res})
		}
	}
	x.monitors = nil
}

// stir has what was said arrive, if there is a connection.
func (x *connection) stir() {
	if x != nil && !x.stirred {
		x.stirred = true
		x.from.world.after(usualLatency, func() {
			x.stirred = false
			x.carry()
		})
	}
}

func (x *connection) carry() {
	if x.carries() && x.Carry(x.tell) {
		x.stir()
	}
}

// tell has the daemon hear something; the start ends when it has heard what runs there.
func (x *connection) tell(what any) {
	x.from.feed(what)
	if tag := x.tag; tag != 0 {
		x.tag = 0
		x.from.feed(remote.Ended{Tag: tag})
		x.endMonitors()
	}
}
