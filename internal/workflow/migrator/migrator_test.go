package migrator

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/migration/cutover"
)

// modelNode is a node as far as the order of the steps matters.
type modelNode struct {
	units, running cutover.Manager
	journal        *cutover.Journal
}

// modelState is what a manager stores. Version 0 is the blank configuration.
type modelState struct {
	version               int
	maintenance, disarmed bool
}

// model is a cluster that fails the test when a request would do harm.
type model struct {
	sync.Mutex
	t      *testing.T
	name   string
	nodes  map[string]*modelNode
	states map[cutover.Manager]*modelState
	// The request with the number failAt fails, after taking effect if late is set.
	requests, failAt int
	late             bool
	objection        string
	commands         int
	// remote is nil unless the cluster has the remote node "r". connected says that the running
	// manager has a connection to it, and believed that its CIB says so.
	remote              *modelNode
	connected, believed bool
}

const modelVersion = 7

func newModel(t *testing.T, m cutover.Manager, maintenance bool) *model {
	return &model{t: t, nodes: map[string]*modelNode{"a": {units: m, running: m}, "b": {units: m, running: m}},
		states: map[cutover.Manager]*modelState{m: {version: modelVersion, maintenance: maintenance}, m.Other(): {version: 1}}}
}

func (m *model) call(_ context.Context, name string, r Request) (Response, error) {
	m.Lock()
	defer m.Unlock()
	m.requests++
	fails := m.requests == m.failAt
	if fails && !m.late {
		return Response{}, errors.New("interrupted")
	}
	var out Response
	if r.Remote != nil {
		out = m.executeOnRemote(r)
	} else {
		out = m.execute(m.nodes[name], r)
	}
	if fails {
		return Response{}, errors.New("interrupted")
	}
	return out, nil
}

func (m *model) require(ok bool, what string) {
	if !ok {
		m.t.Errorf("%s: %s", m.name, what)
	}
}

func (m *model) runsEverywhere(manager cutover.Manager) bool {
	return m.nodes["a"].running == manager && m.nodes["b"].running == manager
}

func (m *model) execute(n *modelNode, r Request) (out Response) {
	if r.Step == inspect {
		out.Facts = cutover.Facts{Running: n.running, Configured: n.running != "" && m.states[n.running].version != 0, Journal: n.journal}
		out.Facts.SelfFencing = out.Facts.Configured && n.running == cutover.Mainstay && !m.states[n.running].disarmed
		m.addRemoteFacts(n, &out.Facts)
	}
	if r.Step == inspect || r.Step == readKey {
		return out
	}
	j := r.Journal
	source, target := m.states[j.Target.Other()], m.states[j.Target]
	switch r.Step {
	case check:
		out.Original = cutover.Original{InMaintenance: source.maintenance, SelfFencing: j.Target == cutover.Pacemaker && !source.disarmed}
	case record:
		stored := *j
		n.journal = &stored
	case cutover.Hold:
		m.require(m.runsEverywhere(j.Target.Other()), "the former manager is not running")
		source.maintenance = true
	case cutover.Save:
		m.require(m.remote == nil || m.connected && len(j.Remotes) == 1, "the snapshot lacks the remote node's resources")
		out.Snapshot = cib.New("cib", cib.Attr{Name: "epoch", Value: fmt.Sprint(source.version)})
	case cutover.Disarm:
		source.disarmed = source.disarmed || n.running == cutover.Mainstay
	case cutover.Stop:
		if s := m.states[n.running]; s != nil && s.version != 0 {
			m.require(s.maintenance, "the resources were stopped")
			m.require(s.disarmed || n.running == cutover.Pacemaker, "a node reset itself")
		}
		m.require(m.remote == nil || m.remote.running == "", "the remote node reset itself")
		n.running, m.believed = "", false
	case cutover.Switch:
		m.require(m.runsEverywhere(""), "a node was switched while a manager was running")
		n.units, *target = j.Target, modelState{maintenance: true}
	case cutover.Start:
		m.require(n.units == j.Target, "the node was not switched")
		n.running = j.Target
	case cutover.Connect:
		m.require(m.remote.running == j.Target, "the remote node runs another daemon")
		if target.version == 0 {
			m.connected, m.believed = true, true
		}
	case cutover.Load:
		m.require(m.runsEverywhere(j.Target), "the new manager is not running")
		if j.Snapshot == nil && j.SelfFencing {
			target.disarmed = false
		} else if j.Snapshot != nil && target.version == 0 {
			target.version = cib.VersionOf(j.Snapshot).Epoch
		}
	case cutover.Verify, cutover.Release:
		if m.objection != "" && target.maintenance {
			out.Objections = []string{m.objection}
		} else if r.Step == cutover.Release {
			target.maintenance = false
		}
	}
	a, b := m.nodes["a"].running, m.nodes["b"].running
	m.require(a == "" || b == "" || a == b, "two managers are running")
	return out
}

func (m *model) addRemoteFacts(n *modelNode, f *cutover.Facts) {
	if f.PacemakerKey = "key"; m.remote == nil || !f.Configured {
		return
	}
	f.Remotes = &cutover.RemoteFacts{All: []cutover.Remote{{Name: "r", Server: "r"}}}
	f.Unchanged = n.journal != nil && n.journal.Snapshot != nil && m.states[n.running].maintenance
	if m.believed {
		f.Remotes.Connected = []string{"r"}
	}
}

func (m *model) executeOnRemote(r Request) (out Response) {
	switch n := m.remote; r.Step {
	case inspect:
		out.Facts = cutover.Facts{Running: n.running, PacemakerKey: "key"}
	case cutover.Detach:
		if s := m.states[n.running]; m.connected && s.version != 0 {
			m.require(s.maintenance, "the remote node's resources were stopped")
			m.require(s.disarmed || n.running == cutover.Pacemaker, "the members count on a disarmed watchdog")
		}
		// Only Pacemaker notices at once.
		n.running, m.connected, m.believed = "", false, m.believed && n.running == cutover.Mainstay
	case cutover.Switch:
		m.require(n.running == "", "the remote node was switched while its daemon was running")
		n.units = r.Journal.Target
	case cutover.Start:
		m.require(n.units == r.Journal.Target, "the remote node was not switched")
		n.running = r.Journal.Target
	}
	return out
}

// command runs "migrate run" or "migrate rollback", and reports whether it finished.
func (m *model) command(target cutover.Manager, failAt int, late bool) bool {
	m.requests, m.failAt, m.late = 0, failAt, late
	m.commands++
	m.name += fmt.Sprintf(" %s(fail at %d, late %v)", target, failAt, late)
	c := &Coordinator{Call: m.call, Now: func() time.Time { return time.Unix(1, 0) }}
	p, err := c.Prepare(m.t.Context(), Options{Target: target, Owner: fmt.Sprint(m.commands), Nodes: []cutover.Node{{Name: "a", ID: "1"}, {Name: "b", ID: "2"}}})
	if err == nil && p.Journal.Next != cutover.Done {
		_, err = c.Execute(m.t.Context(), p.Journal, func(cutover.Step) {})
	}
	return err == nil && p.Journal.Next == cutover.Done
}

func (m *model) finish(target cutover.Manager, maintenance bool) {
	m.require(m.command(target, 0, false), "the command failed")
	m.require(m.runsEverywhere(target), "the target is not running")
	m.require(m.remote == nil || m.remote.running == target && m.connected, "the remote node is not connected")
	m.require(*m.states[target] == modelState{version: modelVersion, maintenance: maintenance}, fmt.Sprintf("the state is %+v", *m.states[target]))
}

// TestInterruptions interrupts a command at every request, interrupts a second command in either
// direction at every request, and then finishes in either direction.
func TestInterruptions(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: repeats the migration for each of its steps")
	}
	t.Run("members", func(t *testing.T) { interruptEverywhere(t, 38, false) })
	t.Run("remote", func(t *testing.T) { interruptEverywhere(t, 54, true) })
}

// interruptEverywhere needs more requests than a command sends.
func interruptEverywhere(t *testing.T, requests int, remote bool) {
	both := []cutover.Manager{cutover.Mainstay, cutover.Pacemaker}
	for variant := range 16 {
		first, second, last, late := both[variant&1], both[variant>>1&1], both[variant>>2&1], variant&8 != 0
		for i := 1; i <= requests && !t.Failed(); i++ {
			for k := 1; k <= requests; k++ {
				maintenance := (i+k)%3 == 0
				m := newModel(t, first.Other(), maintenance)
				if remote {
					m.remote, m.connected, m.believed = &modelNode{units: first.Other(), running: first.Other()}, true, true
				}
				done := m.command(first, i, late)
				m.require(done || i < requests, "the command has more requests than are tested")
				done = m.command(second, k, late)
				m.finish(last, maintenance)
				if done {
					break
				}
			}
		}
	}
}

func TestObjectionsKeepMaintenanceMode(t *testing.T) {
	for _, target := range []cutover.Manager{cutover.Mainstay, cutover.Pacemaker} {
		m := newModel(t, cutover.Pacemaker, false)
		m.objection = "would stop db on a"
		for range 2 {
			m.require(!m.command(cutover.Mainstay, 0, false) && m.states[cutover.Mainstay].maintenance, "maintenance mode ended")
		}
		m.objection = ""
		m.finish(target, false)
	}
}

// TestResumeAfterOperator ends maintenance mode by hand between an interruption and the next command.
func TestResumeAfterOperator(t *testing.T) {
	for i := 1; ; i++ {
		m := newModel(t, cutover.Pacemaker, false)
		if m.command(cutover.Mainstay, i, false) {
			return
		}
		for manager, s := range m.states {
			if m.runsEverywhere(manager) && s.version != 0 {
				s.maintenance = false
			}
		}
		m.finish(cutover.Mainstay, false)
	}
}

func TestRollbackWithOneDaemonDown(t *testing.T) {
	for _, down := range []string{"a", "b"} {
		for i := 1; ; i++ {
			m := newModel(t, cutover.Pacemaker, false)
			if m.command(cutover.Mainstay, i, false) {
				break
			}
			if m.runsEverywhere(cutover.Mainstay) && m.states[cutover.Mainstay].maintenance {
				m.nodes[down].running = ""
				m.finish(cutover.Pacemaker, false)
			}
		}
	}
}
