package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/engine"
	"mainstay/graph"
	"mainstay/member"
	"mainstay/replica"
)

// The checkers. They look at the world (power, links, what agents did to it), and
// at what the daemons published only where a law is about that.

// state is what all members of a view should have the same CIB of.
type state struct {
	view    viewName
	version cib.Version
}

// viewName tells views apart. A daemon whose disk took nothing may give a ring a name that
// the daemon before it used; no member is in that ring any more.
type viewName struct {
	ring member.RingID
	life int // of the daemon that named it, if a write of its ring names was ever lost
}

// laws remembers what the checkers need.
type laws struct {
	tolerance time.Duration                    // for stalls
	quietTime time.Duration                    // how long it may take a machine to notice that it has no quorum
	wellTime  time.Duration                    // how long nothing may have troubled a machine that counts as well
	held      replica.Recent[state, *cib.Elem] // by the first daemon that came so far
	minuted   time.Duration                    // when the minorities were looked at last
	unfenced  bool                             // fencing is switched off: one owner is not promised
	lax       bool                             // resources may run without quorum: no-quorum-policy says so
	demote    bool                             // promotable resources go on without quorum, but not promoted
	panics    bool                             // nodes without quorum fence themselves
	halves    bool                             // a quorum device may give quorum to half of the nodes
	// excused says that resources may run without quorum or outlive a shutdown: an
	// operator took them out of the cluster's hands.
	excused bool
}

func newLaws(token, tolerance time.Duration) laws {
	// The way back into a view may take two rounds of consensus and the time for which a node is kept out.
	return laws{tolerance: tolerance, quietTime: 3*token + 2*tolerance, wellTime: 5*token + 2*tolerance, held: replica.Recent[state, *cib.Elem]{Limit: heldVersions}}
}

// read takes over what a configuration says of the laws.
func (l *laws) read(root *cib.Elem) {
	options := cib.OptionsAsWritten(root)
	l.unfenced = !option.FencingEnabled.Get(options)
	policy := option.NoQuorumPolicy.Get(options)
	l.lax = policy == "ignore" || policy == "freeze"
	l.demote, l.panics = policy == "demote", policy == "fence"
}

// troubled notes that something happens to a machine that may well make others
// think ill of it.
func (m *Machine) troubled() { m.trouble = m.world.Now }

// reaches tells whether packets pass both ways between two machines whose daemons run.
func (w *World) reaches(a, b *Machine) bool {
	if a == b {
		return true
	}
	for l := range a.Addrs {
		if w.passes(a, b, l) && w.passes(b, a, l) {
			return true
		}
	}
	return false
}

// awake tells whether the machine's daemon runs.
func (m *Machine) awake() bool { return m.powered && !m.frozen && m.daemon != nil }

// side lists the machines that a machine reaches, itself among them, and tells
// whether they all reach each other.
func (w *World) side(m *Machine) (who []*Machine, whole bool) {
	for _, o := range w.Machines {
		if o.awake() && w.reaches(m, o) {
			who = append(who, o)
		}
	}
	for _, a := range who {
		for _, b := range w.Machines {
			if b.awake() && w.reaches(a, b) != slices.Contains(who, b) {
				return who, false
			}
		}
	}
	return who, true
}

// well tells whether a machine has been a sound part of the greater side for so
// long that nobody has a reason to fence it.
func (w *World) well(m *Machine) bool {
	if !m.awake() || w.Now-max(m.trouble, m.torn) < w.laws.wellTime || m.stopFailed || w.Net.rough() {
		return false
	}
	who, whole := w.side(m)
	return whole && 2*len(who) > len(w.Machines)
}

// needless tells why a fencing that a machine begins now has no reason, "" if it may have one.
func (w *World) needless(m, by *Machine) string {
	switch {
	case m.ordered, m.journalLost:
	case m.post != nil:
		if h := m.post.holder; h != nil && h.carries() && !m.stopFailed && w.Now-max(m.trouble, w.lastTrouble()) > stopBound {
			return m.Name + " ran and was connected"
		}
	case w.well(m):
		return fmt.Sprintf("%s ran and was connected for %.1f s", m.Name, (w.Now - m.trouble).Seconds())
	case by.knowsLeft(m):
		return m.Name + " left in order"
	}
	return ""
}

// minority tells for how long a running machine has not reached enough others for
// a quorum, 0 if it reaches them.
func (w *World) minority(m *Machine) time.Duration {
	if !m.awake() {
		return 0
	}
	voters := 0
	for _, o := range w.Machines {
		if !slices.Contains(m.unlisted, o) { // the operator may still wait for the answer
			voters++
		}
	}
	if who, _ := w.side(m); 2*len(who) > voters || w.laws.halves && 2*len(who) == voters {
		return 0
	}
	if voters == 2 && m.sawAll { // two_node with wait_for_all, votequorum(5)
		return 0
	}
	return w.Now - w.lastTrouble()
}

// lastTrouble is when something last happened to a member.
func (w *World) lastTrouble() time.Duration {
	var at time.Duration
	for _, m := range w.Machines {
		at = max(at, m.trouble)
	}
	return at
}

// checkRefencing looks whether a remote node is fenced although the members know that they
// have fenced it, and have not been connected to it since.
func (w *World) checkRefencing(m *Machine, f Fencing) {
	o := m.post
	if o == nil || o.fenced.Done && o.fenced.Device != f.Device { // a level may have several
		return
	}
	if o.fenced.At > w.lastTrouble()+2*w.laws.quietTime && len(w.Net.cut) == 0 {
		w.breakLaw("no loop of fencing", "%s was fenced %.1f s ago", m.Name, (w.Now - o.fenced.At).Seconds())
	}
	o.fenced = f
}

// noteTorn notes who is among machines that do not all reach each other: whom they
// leave out is theirs to choose, and it takes them a while after one of them died. So
// does a minority, when the others come back.
func (w *World) noteTorn() {
	if len(w.Net.cut) == 0 && !slices.ContainsFunc(w.Machines, func(m *Machine) bool { return len(m.unplugged) > 0 || !m.awake() }) {
		return
	}
	for _, m := range w.Machines {
		if _, whole := w.side(m); m.awake() && !whole || w.minority(m) > 0 {
			m.torn = w.Now
		}
	}
}

// unseenStop is the end of a service on a machine that the others could not hear of.
type unseenStop struct {
	machine *Machine
	boots   int
}

// noteStop remembers who had a service last, if it ended where nobody else could see it.
func (w *World) noteStop(service, machine string, r Role) {
	delete(w.unseen, service)
	i := slices.IndexFunc(w.Machines, func(m *Machine) bool { return m.Name == machine })
	if r != Stopped || i < 0 || !w.Machines[i].powered {
		return
	}
	m := w.Machines[i]
	if who, _ := w.side(m); !m.awake() || len(who) <= 1 {
		w.unseen[service] = unseenStop{m, m.boots}
	}
}

// account notes that the others may know what a machine has stopped.
func (w *World) account(m *Machine) {
	maps.DeleteFunc(w.unseen, func(_ string, u unseenStop) bool { return u.machine == m })
}

// checkRecovery looks whether a machine starts what another one may still run for
// all that can be known: that one has to be off first, or to say what it runs.
func (w *World) checkRecovery(m *Machine, c call) {
	s, ok := w.Agents.services.find(c.service)
	if !ok || s.Stateless || w.laws.unfenced && !w.goOn || c.op != "start" || s.Max != 1 && !s.Unique {
		return
	}
	for _, o := range w.Agents.Owners(c.service) {
		if o != m.Name {
			w.breakLaw("fence, then recover", "%s starts %s, which %s still has", m.Name, c.service, o)
		}
	}
	m = m.Governor()
	u, ok := w.unseen[c.service]
	if ok && u.machine != m && u.machine.powered && u.machine.boots == u.boots && !slices.Contains(w.members(m), u.machine) {
		w.breakLaw("fence, then recover", "%s starts %s, which %s had and gave up where nobody could know", m.Name, c.service, u.machine.Name)
	}
}

// checkStart looks whether a machine may start or promote a service.
func (w *World) checkStart(m *Machine, c call) {
	w.checkRecovery(m, c)
	w.checkPendingFencing(m, c)
	if w.laws.lax || w.laws.demote && c.op == "start" && w.Agents.services.promotable[c.rsc] {
		return
	}
	if d := w.minority(m.Governor()); d > w.laws.quietTime {
		w.breakLaw("no quorum, no start", "%s: %s of %s, without quorum for %.1f s", m.Name, c.op, c.service, d.Seconds())
	}
}

// stopBound is how long after the loss of quorum a machine may still run resources:
// detection, a round of plans, and agents that take their time.
const stopBound = 60 * time.Second

// looked is how often the world is searched for minorities.
const looked = 500 * time.Millisecond

// checkMinorities looks for machines that still run something long after they lost quorum.
func (w *World) checkMinorities() {
	if w.Now < w.laws.minuted+looked {
		return
	}
	w.laws.minuted = w.Now
	w.noteTorn()
	if w.laws.lax {
		return
	}
	for _, m := range w.Machines {
		if d := w.minority(m); d < stopBound || m.stopFailed || w.laws.excused || w.laws.panics && w.unfenceable(m) {
			continue
		}
		if held := w.heldWithoutQuorum(m); len(held) > 0 {
			w.breakLaw("no quorum", "%s still runs %s after %.0f s without", m.Name, strings.Join(held, " "), w.minority(m).Seconds())
		}
	}
}

// unfenceable tells whether a device has just failed to switch a machine off. One that is to
// fence itself can do no more than try again, which it does once a minute at least.
func (w *World) unfenceable(m *Machine) bool {
	return slices.ContainsFunc(w.fencing, func(f Fencing) bool { return f.Target == m.Name && !f.OK && w.Now-f.At < time.Minute+stopBound })
}

// heldWithoutQuorum lists what a machine without quorum runs and should not.
func (w *World) heldWithoutQuorum(m *Machine) []string {
	return slices.DeleteFunc(w.Agents.On(m.Name), func(service string) bool {
		rsc, _, _ := strings.Cut(service, ":")
		return w.laws.demote && w.Agents.services.promotable[rsc] && w.Agents.Role(service, m.Name) == Started
	})
}

// check looks at the laws after every event.
func (w *World) check() {
	for _, s := range w.Agents.touched {
		w.checkOwners(s)
	}
	w.Agents.touched = w.Agents.touched[:0]
	for _, look := range w.later {
		look()
	}
	w.later = w.later[:0]
	w.checkMinorities()
}

// checkOwners looks whether a service is on too many machines.
func (w *World) checkOwners(service string) {
	if w.laws.unfenced && !w.goOn {
		return
	}
	s, ok := w.Agents.services.find(service)
	if !ok {
		s = Service{Max: 1}
	}
	most := s.Max
	if s.Unique {
		most = 1
	}
	if have := w.Agents.Owners(service); len(have) > most && !s.Stateless {
		w.breakLaw("one owner", "%s is active on %s", service, strings.Join(have, " and "))
	}
	if have := w.Agents.Promoted(service); len(have) > s.PromotedMax {
		w.breakLaw("one promoted", "%s is promoted on %s", service, strings.Join(have, " and "))
	}
}

// checkLeave looks whether a daemon that left in order left something behind.
func (w *World) checkLeave(m *Machine) {
	if m.post != nil { // it goes as it is if no member is there, and is fenced
		return
	}
	held := w.Agents.On(m.Name)
	m.handedOver = held
	if len(held) > 0 && !m.stopFailed && !w.laws.excused {
		w.breakLaw("a node leaves in order", "%s still runs %s", m.Name, strings.Join(held, " "))
	}
	m.left = w.well(m) && len(held) == 0 && !w.laws.excused // else what has crashed may be on record
	if m.left {
		who, _ := w.side(m)
		m.knowers = map[string]int{}
		for _, o := range who {
			if o != m && (o.view == m.view || w.well(o)) { // a daemon that has just started may not have joined yet
				m.knowers[o.Name] = o.life
			}
		}
	}
}

// knowsLeft tells whether the machine's daemon knows that another machine left in order:
// that is not on any disk.
func (m *Machine) knowsLeft(o *Machine) bool {
	life, ok := o.knowers[m.Name]
	return o.left && ok && m.life == life
}

// spread lets a member of a synced view know who left in order, if another member does.
func (c *Cluster) spread(to *Machine, s *engine.State) {
	for _, m := range c.Machines {
		if m.left && slices.ContainsFunc(s.View.Members, func(id member.NodeID) bool { return c.byID(id).knowsLeft(m) }) {
			m.knowers[to.Name] = to.life
		}
	}
}

// byID is the machine of a node.
func (c *Cluster) byID(id member.NodeID) *Machine {
	n, ok := c.conf.Node(id)
	if !ok {
		panic("sim: no node " + id.String())
	}
	return c.Machine(n.Name)
}

// heldVersions is by how many versions of the CIB a member may lag and still be compared.
const heldVersions = 1024

// checkState looks at what a daemon published.
func (c *Cluster) checkState(m *Machine, s *engine.State) {
	c.operator.apart = c.operator.apart || c.forked(m, s) || c.apart(m, s) || c.unwitnessed(s)
	m.sawAll = m.sawAll || len(s.View.Members) == len(c.Machines)
	if s.Synced && !m.duplicate { // whose rings may have the same names as its original's
		if c.laws.panics && !s.Quorum.Quorate {
			m.torn = c.Now
		}
		c.spread(m, s)
		if len(s.View.Members) > 1 { // whom it meets it tells
			c.account(m)
		}
		if m.view.ring != s.View.Ring {
			m.view = viewName{ring: s.View.Ring}
			if namer := c.byID(s.View.Members[0]); namer.disk.unsure {
				m.view.life = namer.life
			}
		}
		at := state{m.view, cib.VersionOf(s.CIB)}
		if have, ok := c.laws.held.Get(at); !ok {
			c.laws.held.Put(at, s.CIB)
		} else if !have.Equal(s.CIB) {
			c.breakLaw("one history", "%s holds another CIB than others in view %s version %s", m.Name, at.view.ring, at.version)
		}
		c.checkCleared(m, s)
	}
}

// checkCleared looks whether the history of a node that was fenced is cleared. One that left in
// order may have left something running, or have told a last result.
func (c *Cluster) checkCleared(m *Machine, s *engine.State) {
	for _, o := range c.Machines {
		if o.powered || o.everAsked {
			continue
		}
		node := cib.NodeState(s.CIB, o.Name)
		if node.Get("expected") == "down" && node.Get("in_ccm") == "false" && len(node.Path("lrm", "lrm_resources").Kids()) > 0 {
			c.breakLaw("a fenced node has no history", "%s has that of %s on record", m.Name, o.Name)
		}
	}
}

// checkReasons looks whether every action of a plan has a reason.
func (c *Cluster) checkReasons(m *Machine, t *engine.Transition) {
	for _, a := range t.Graph.Actions {
		if a.Kind != graph.Pseudo && a.Reason == "" {
			c.breakLaw("no action without a reason", "%s plans %s on %s", m.Name, a.Key, a.Node)
			return
		}
	}
}

// maxPlans is how many plans may follow each other within a minute.
const maxPlans = 1500

// checkPace ends a history in which the coordinator plans without end.
func (c *Cluster) checkPace() {
	if n := len(c.plans) - maxPlans; n >= 0 && !c.stopped() && c.Now-c.plans[n].at < time.Minute {
		c.breakLaw("it ends", "%d plans within a minute", maxPlans)
	}
}
