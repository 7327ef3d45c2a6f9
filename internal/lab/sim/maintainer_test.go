package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine"
	"mainstay/errand"
	"mainstay/ops"
	"mainstay/procedure"
	"mainstay/replicacheck"
	"mainstay/shell/crm"
)

const maintainedCluster = `property dc-deadtime=5s
primitive power stonith:fence_sim params pcmk_host_list="n1 n2 n3"
primitive db ocf:heartbeat:redis op monitor interval=5s role=Promoted op monitor interval=6s role=Unpromoted
clone dbs db meta promotable=true
primitive api ocf:sim:Api op monitor interval=5s
clone apis api
primitive www ocf:sim:Web meta client-probe=192.0.2.1:80 op monitor interval=5s
rsc_defaults resource-stickiness=100 failure-timeout=30s
`

// maintainer stands in for the daemon's services that run procedures and check replicas, and for
// the hosts that perform their tasks.
type maintainer struct {
	*Cluster
	t *testing.T

	stale       string // the node whose replica is broken, which its agent does not notice
	unreachable string // the node on which www starts, but serves no client

	leader   string
	leading  time.Time
	commands map[string]procedure.Commands // by procedure
	tasks    map[string]taskStart          // by key
	reports  map[string]ops.Procedure
}

type taskStart struct {
	at   time.Duration
	boot int
}

func newMaintainer(t *testing.T, seed uint64) *maintainer {
	t.Helper()
	root, _, problems := crm.Load(maintainedCluster, cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		t.Fatal(problems)
	}
	c := newTest(t, seed, Options{Nodes: 3, Token: time.Second, CIB: root, Log: *logs})
	c.Boot()
	c.Run(c.Now + 10*time.Second)
	if !c.Settle(time.Minute) || len(c.Agents.Promoted("db")) != 1 {
		t.Fatalf("the cluster does not come up: %v", c.Broken())
	}
	return &maintainer{Cluster: c, t: t, commands: map[string]procedure.Commands{}, tasks: map[string]taskStart{},
		reports: map[string]ops.Procedure{}}
}

// findDC returns nil while no node leads a quorate partition.
func (m *maintainer) findDC() (*Machine, *engine.State) {
	for _, x := range m.Running() {
		s := m.state[x.Name]
		if s != nil && s.Synced && s.Quorum.Quorate && s.Coordinator != 0 && m.byID(s.Coordinator) == x {
			return x, s
		}
	}
	return nil, nil
}

func (m *maintainer) submit(on *Machine, root *cib.Elem, edits []cib.Edit) {
	if base := cib.VersionOf(root); len(edits) > 0 {
		m.change(on.Name, ops.Edit{Edits: edits, Base: &base}, func(error) {})
	}
}

// requestRoll begins a rolling restart unless it is refused.
func (m *maintainer) requestRoll(resources ...string) {
	if dc, s := m.findDC(); dc != nil {
		plan, err := errand.PlanRoll(s.CIB, resources, dc.Wall(), 30*time.Second)
		if err != nil {
			m.t.Fatal(err)
		}
		if len(plan.Obstacles) == 0 {
			m.submit(dc, s.CIB, plan.Edits)
		}
	}
}

// requestProcedure begins a procedure unless it is refused.
func (m *maintainer) requestProcedure(q ops.StartProcedure) {
	dc, s := m.findDC()
	if dc == nil {
		return
	}
	q.Timeout = ops.InMillis(time.Minute)
	p := procedure.Proposal{StartProcedure: q, ID: fmt.Sprint("p", len(m.commands)), State: &ops.State{CIB: s.CIB},
		Now: dc.Wall(), Hosts: map[string]procedure.Result{}}
	for _, task := range procedure.ListInspections(s.CIB, p.Now) {
		p.Hosts[task.Node] = m.perform(task)
	}
	r, err := procedure.Plan(p)
	if err != nil {
		m.t.Fatal(err)
	}
	if r.MayBegin(false) {
		m.commands[p.ID] = procedure.Commands{ID: p.ID, Command: q.Command, Probes: q.Probes}
		m.submit(dc, s.CIB, r.Begin(s.CIB, p.Now))
	}
}

// tick lets half a second pass, and gives the DC's services a turn.
func (m *maintainer) tick() {
	m.Run(m.Now + 500*time.Millisecond)
	dc, s := m.findDC()
	if dc == nil {
		return
	}
	if leader := fmt.Sprint(dc.Name, dc.life); leader != m.leader {
		m.leader, m.leading = leader, dc.Wall()
	}
	idle := s.Control == control.Idle || s.Control == control.Holding
	if check := errand.PlanReplicaCheck(s.CIB, dc.Wall()); check != nil && idle {
		check.Results, check.At = m.checkReplicas(check.Probes), dc.Wall()
		dc.Inject(engine.ReplicasChecked{Check: check})
	}
	r, _ := procedure.Read(s.CIB)
	if r == nil {
		return
	}
	m.reports[r.ID] = r.Procedure
	in := procedure.Input{State: &ops.State{CIB: s.CIB}, Idle: idle, Now: dc.Wall(), Leading: m.leading,
		Commands: m.commands[r.ID], Results: map[string]procedure.Result{}}
	for _, id := range s.Suspects {
		in.State.Suspects = append(in.State.Suspects, m.byID(id).Name)
	}
	d := procedure.Next(in)
	for ; len(d.Tasks) > 0; d = procedure.Next(in) {
		for _, task := range d.Tasks {
			in.Results[task.Key()] = m.perform(task)
		}
	}
	m.submit(dc, s.CIB, d.Edits)
}

func (m *maintainer) checkReplicas(probes []replicacheck.Probe) (results []ops.Replica) {
	for _, p := range probes {
		state := ops.ReplicaCurrent
		if p.Kind != "" && (p.Node == m.stale || len(m.Agents.Promoted("db")) == 0) {
			state = ops.ReplicaBroken
		}
		results = append(results, p.Result(state, "simulated"))
	}
	return results
}

func (m *maintainer) perform(task procedure.Task) procedure.Result {
	if task.Kind == procedure.Diagnose {
		return procedure.Result{}
	}
	host := m.Machine(task.Node)
	if !slices.Contains(m.Running(), host) {
		return procedure.Result{Error: "no response"}
	}
	began, known := m.tasks[task.Key()]
	if !known {
		began = taskStart{m.Now, host.boots}
		m.tasks[task.Key()] = began
	}
	r := procedure.Result{Boot: fmt.Sprint(host.boots), Replicas: m.checkReplicas(task.Replicas)}
	switch {
	case task.Kind == procedure.Reprobe:
		m.Ask(task.Node, ops.Refresh{Node: task.Node}, func(engine.Reply) {})
	case task.Kind == procedure.Watch:
		r.WatchBegan = time.Unix(int64(host.life), 0)
		r.Watched, r.Responses = m.Now-began.at, map[string]procedure.Response{}
		for _, target := range task.Targets {
			r.Responses[target.Name] = m.probe(target)
		}
	case task.Kind != procedure.Run:
	case began.boot != host.boots:
		r.Job = procedure.JobInterrupted
	case m.Now-began.at < 4*time.Second:
		r.Job = procedure.JobRunning
	default:
		r.Job = procedure.JobExited
	}
	return r
}

func (m *maintainer) probe(target procedure.Target) procedure.Response {
	on := slices.DeleteFunc(m.Agents.Owners("www"), func(n string) bool { return n == m.unreachable })
	if target.Address.Port() != 80 {
		on = m.Agents.Promoted("db")
	}
	if len(on) == 0 {
		return procedure.Response{Down: time.Minute, Failure: "connection refused"}
	}
	return procedure.Response{Up: true}
}

// awaitRoll returns the rolling restart when it has reached a state.
func (m *maintainer) awaitRoll(reached func(*errand.Rolling) bool) *errand.Rolling {
	m.t.Helper()
	for end := m.Now + 5*time.Minute; m.Now < end; m.tick() {
		if e, found := errand.FindRoll(m.state["n1"].CIB); found && reached(e.Rolling) {
			return e.Rolling
		}
	}
	m.t.Fatal("the rolling restart is stuck")
	return nil
}
