package query

import (
	"context"
	"errors"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/control"
	"mainstay/engine"
	"mainstay/graph"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
)

// network delivers each message to the members whose daemons are not frozen.
type network struct {
	services map[member.NodeID]*Service
	state    atomic.Pointer[engine.State]
	frozen   sync.Map
	echoes   atomic.Int32
}

func newNetwork(features int) *network {
	n := &network{services: map[member.NodeID]*Service{}}
	n.state.Store(&engine.State{Synced: true, Features: features, Capabilities: protocol.For(features, protocol.Ring), Control: control.NotCoordinator})
	n.install(1, 2, 3)
	for id := member.NodeID(1); id <= 3; id++ {
		n.services[id] = New(Config{Self: id, State: n.state.Load, Name: func(id member.NodeID) string { return "n" + id.String() },
			Inspect: func(f func(engine.State)) { go f(*n.state.Load()) },
			Echo:    func(context.Context, member.NodeID) error { n.echoes.Add(1); return nil },
			Multicast: func(payload []byte) {
				for to, s := range n.services {
					if _, frozen := n.frozen.Load(to); !frozen {
						s.Deliver(id, payload)
					}
				}
			}})
	}
	return n
}

func (n *network) install(members ...member.NodeID) {
	s := *n.state.Load()
	s.View.Members = members
	s.View.Ring.Seq++
	n.state.Store(&s)
}

func kindOf(err error) ops.ProblemKind {
	if p := new(ops.Problem); errors.As(err, &p) {
		return p.Kind
	}
	return ""
}

func TestPingNeedsReplyOfThatNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(11)
		ping := func(node member.NodeID) error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			_, err := n.services[1].Ping(ctx, node)
			return err
		}
		n.frozen.Store(member.NodeID(2), true)
		if err := errors.Join(ping(1), ping(3)); err != nil {
			t.Errorf("healthy members: %v", err)
		}
		if err := ping(2); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("silent member: %v", err)
		}
		time.AfterFunc(time.Second, func() { n.frozen.Clear(); n.install(1, 2, 3) })
		if err := ping(2); err != nil {
			t.Errorf("a member that missed the request and returned: %v", err)
		}
		n.frozen.Store(member.NodeID(2), true)
		time.AfterFunc(time.Second, func() { n.install(1, 3) })
		if err := ping(2); kindOf(err) != ops.NotFound {
			t.Errorf("lost member: %v", err)
		}
	})
}

func TestPingOfOlderMembers(t *testing.T) {
	n := newNetwork(10)
	if _, err := n.services[1].Ping(t.Context(), 2); err != nil || n.echoes.Load() != 1 {
		t.Errorf("%v after %d echoes", err, n.echoes.Load())
	}
	if _, err := n.services[1].ListActivations(t.Context()); kindOf(err) != ops.Failed {
		t.Errorf("activations: %v", err)
	}
	n.services[1].cfg.Echo = func(context.Context, member.NodeID) error { n.install(1, 3); return nil }
	if _, err := n.services[1].Ping(t.Context(), 2); kindOf(err) != ops.NotFound {
		t.Errorf("the wait for the echo ended because the node left: %v", err)
	}
	if _, err := newNetwork(4).services[1].Ping(t.Context(), 2); kindOf(err) != ops.Failed {
		t.Errorf("without an echo: %v", err)
	}
}

func TestListActivationsNeedsAllMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(11)
		n.state.Load().Activity = []lrm.Activity{{Rsc: "db", Op: "start", State: "waiting"}}
		list, err := n.services[1].ListActivations(t.Context())
		if err != nil || len(list) != 3 || !reflect.DeepEqual(list[2], ops.Activations{Node: "n3", Starts: []string{"db"}}) {
			t.Errorf("%+v, %v", list, err)
		}
		n.frozen.Store(member.NodeID(3), true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if list, err := n.services[1].ListActivations(ctx); err == nil {
			t.Errorf("with a silent member: %+v", list)
		}
	})
}

func TestFindActivations(t *testing.T) {
	plan := &graph.Graph{Actions: []*graph.Action{{Task: "promote", Rsc: &graph.Rsc{ID: "remote-db"}}, {Task: "stop", Rsc: &graph.Rsc{ID: "old"}}, {Task: "stonith"}}}
	queue := []lrm.Activity{{Rsc: "vm", Op: "migrate_from"}, {Rsc: "db", Op: "start"}, {Rsc: "web", Op: "monitor"}}
	for name, c := range map[string]struct {
		state engine.State
		want  ops.Activations
	}{
		"executor":            {engine.State{Synced: true, Activity: queue}, ops.Activations{Starts: []string{"db", "vm"}}},
		"transition":          {engine.State{Synced: true, Transitions: []*engine.Transition{{Graph: plan}}}, ops.Activations{Promotes: []string{"remote-db"}}},
		"finished transition": {engine.State{Synced: true, Transitions: []*engine.Transition{{Graph: plan, Ended: time.Unix(1, 0)}}}, ops.Activations{}},
		"restarting member":   {engine.State{Synced: true, Control: control.Settling}, ops.Activations{Unsettled: true}},
		"new membership":      {engine.State{}, ops.Activations{Unsettled: true}},
	} {
		if got := findActivations(c.state); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestHoldsNoLocksNeedsConfirmation(t *testing.T) {
	n := newNetwork(protocol.Latest)
	n.services[1].cfg.Lockspaces = func() ([]string, error) { return nil, errors.New("too many open files") }
	n.services[2].cfg.Lockspaces = func() ([]string, error) { return []string{"data"}, nil }
	n.services[3].cfg.Lockspaces = func() ([]string, error) { return nil, nil }
	for id := member.NodeID(1); id <= 4; id++ {
		if got := n.services[1].HoldsNoLocks(t.Context(), id); got != (id == 3) {
			t.Errorf("node %s: got %v", id, got)
		}
	}
}
