package takeover

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"mainstay/agent"
)

// Machine is one node's part in takeovers.
type Machine struct {
	cfg          Config
	cluster      Cluster
	silentSince  map[string]time.Duration
	overdueUntil map[string]time.Duration
	addresses    map[string]*address
	runs         map[uint64]*address
	tag, seq     uint64
	now, wake    time.Duration
	out          []Effect
}

type address struct {
	id   string
	plan Plan       // zero unless it moves on suspicion
	call agent.Call // with which it was added here

	// The intention (election.go).
	owned         bool // the executor has it running here
	claim         *claim
	yielding      bool
	isolatedUntil time.Duration
	unableUntil   time.Duration
	claimantLost  bool // since the owner fell silent
	term, mark    int

	// The interface (operation.go).
	added, removed bool // without the executor's knowledge
	announce       bool
	running        *operation
	waiting        *Execute
	retryAt        time.Duration

	// Advertisements (advertise.go).
	peers             map[string]peerState
	sent              Advertisement
	sendAt, sendUntil time.Duration
}

// New makes a Machine that knows no address.
func New(cfg Config) *Machine {
	return &Machine{cfg: cfg, silentSince: map[string]time.Duration{}, overdueUntil: map[string]time.Duration{},
		addresses: map[string]*address{}, runs: map[uint64]*address{}}
}

// Wake is when the next Tick is wanted, 0 if never.
func (m *Machine) Wake() time.Duration { return m.wake }

// Step takes an input at a monotonic time and returns what is to be done.
func (m *Machine) Step(now time.Duration, in Input) []Effect {
	m.now, m.out = now, nil
	switch in := in.(type) {
	case Tick:
		if m.wake != 0 && now >= m.wake {
			m.updateAll()
		}
	case Plans:
		m.setPlans(in)
	case PlanChanges:
		m.changePlans(in)
	case Cluster:
		m.setCluster(in)
	case Overdue:
		m.overdueUntil[in.Node] = now + in.For
	case Fenced:
		m.announceAll()
	case Received:
		m.receive(in)
	case Execute:
		a := m.address(in.Call.Rsc)
		a.waiting = &in
		m.update(a)
	case Done:
		m.done(in)
	case Resume:
		a := m.address(in.Call.Rsc)
		a.call, a.added, a.claim = in.Call, true, &claim{offering: true, graceUntil: now + in.For}
		m.wakeAt(now + 1)
	}
	return m.out
}

func (m *Machine) address(id string) *address {
	if m.addresses[id] == nil {
		m.addresses[id] = &address{id: id, peers: map[string]peerState{}}
	}
	return m.addresses[id]
}

func (a *address) optedIn() bool { return a.plan.Call.Rsc != "" }

func (m *Machine) setPlans(plans Plans) {
	for _, id := range slices.Sorted(maps.Keys(plans)) {
		m.address(id)
	}
	for id, a := range m.addresses { //order: each is changed by itself
		a.setPlan(plans[id])
	}
	m.updateAll()
}

func (m *Machine) changePlans(changes PlanChanges) {
	for _, id := range slices.Sorted(maps.Keys(changes)) {
		a := m.address(id)
		a.setPlan(changes[id])
		m.update(a)
	}
}

func (a *address) setPlan(plan Plan) {
	a.announce = a.announce || a.plan.Copies > 1 && plan.Copies == 1
	if plan.Mark != a.plan.Mark {
		a.mark = cmp.Or(a.mark, plan.Mark) // the previous daemon may have set it
	}
	a.plan, a.term = plan, max(a.term, plan.Term)
}

func (m *Machine) setCluster(c Cluster) {
	for name, liveness := range c.Peers { //order: each is changed by itself
		if liveness == Silent && m.cluster.Peers[name] != Silent {
			m.silentSince[name] = m.now
		}
	}
	m.cluster = c
	m.announceAll()
}

// announceAll corrects the clients' caches, which may point to a node that this one cannot hear.
func (m *Machine) announceAll() {
	for _, a := range m.addresses { //order: each is changed by itself
		a.announce = a.announce || a.optedIn()
	}
	m.updateAll()
}

func (m *Machine) updateAll() {
	m.wake = 0
	for _, id := range slices.Sorted(maps.Keys(m.addresses)) {
		m.update(m.addresses[id])
	}
}

func (m *Machine) update(a *address) {
	m.expirePeers(a)
	m.elect(a)
	m.operate(a)
	m.updateMark(a)
	m.advertise(a)
	if !a.optedIn() && !a.owned && !a.added && a.running == nil && m.now >= a.sendUntil {
		delete(m.addresses, a.id)
	}
}

// before reports whether t lies ahead, and asks for a Tick then.
func (m *Machine) before(t time.Duration) bool {
	m.wakeAt(t)
	return m.now < t
}

func (m *Machine) wakeAt(t time.Duration) {
	if t > m.now && (m.wake == 0 || t < m.wake) {
		m.wake = t
	}
}

func (m *Machine) emit(x Effect) { m.out = append(m.out, x) }

func (m *Machine) report(a *address, action, reason string) {
	m.emit(Report{a.id, fmt.Sprintf("%s %s %s: %s", m.cfg.Self, action, a.id, reason)})
}
