package query

import (
	"context"
	"errors"
	"reflect"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/control"
	"mainstay/engine"
	"mainstay/graph"
	"mainstay/internal/check/bustest"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
)

type network struct {
	*bustest.Network
	services map[member.NodeID]*Service
	echoes   atomic.Int32
}

func newNetwork(features int) *network {
	n := &network{Network: bustest.NewNetwork(features, 1, 2, 3), services: map[member.NodeID]*Service{}}
	for id, b := range n.Buses {
		n.services[id] = New(Config{Bus: b, Name: func(id member.NodeID) string { return "n" + id.String() },
			Inspect: func(f func(engine.State)) { go f(*b.State()) },
			Echo:    func(context.Context, member.NodeID) error { n.echoes.Add(1); return nil }})
	}
	return n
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
		n.Deaf.Store(member.NodeID(2), true)
		if err := errors.Join(ping(1), ping(3)); err != nil {
			t.Errorf("healthy members: %v", err)
		}
		if err := ping(2); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("silent member: %v", err)
		}
		time.AfterFunc(time.Second, func() { n.Deaf.Clear(); n.Install(1, 2, 3) })
		if err := ping(2); err != nil {
			t.Errorf("a member that missed the request and returned: %v", err)
		}
		n.Deaf.Store(member.NodeID(2), true)
		time.AfterFunc(time.Second, func() { n.Install(1, 3) })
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
	n.services[1].cfg.Echo = func(context.Context, member.NodeID) error { n.Install(1, 3); return nil }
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
		n.Buses[1].State().Activity = []lrm.Activity{{Rsc: "db", Op: "start", State: "waiting"}}
		list, err := n.services[1].ListActivations(t.Context())
		if err != nil || len(list) != 3 || !reflect.DeepEqual(list[2], ops.Activations{Node: "n3", Starts: []string{"db"}}) {
			t.Errorf("%+v, %v", list, err)
		}
		n.Deaf.Store(member.NodeID(3), true)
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
