// Package query asks the daemons of other members for their current state.
//
// Requests and replies are agreed messages. A member therefore replies after it has handled every
// message that the client's node had handled when the request was made.
package query

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"mainstay/control"
	"mainstay/engine"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/member"
	"mainstay/ops"
)

const topicName = "query"

// Config is what a Service needs from the daemon.
type Config struct {
	Bus *bus.Bus
	// Inspect has the event loop call f with its current state, including Activity, once it has
	// finished and published the step that it is in. It must not block.
	Inspect func(f func(engine.State))
	// Echo waits until a member of an older release has acknowledged a message, or has left.
	Echo func(ctx context.Context, node member.NodeID) error
	// Name returns the name of a node.
	Name func(member.NodeID) string
	// Lockspaces lists the DLM lockspaces in this node's kernel. It may block.
	Lockspaces func() ([]string, error)
	// Keys examines this node's authentication keys. It may block.
	Keys func() KeyState
}

// Service sends requests and answers those of other members.
type Service struct {
	cfg      Config
	topic    *bus.Topic[message]
	rotating atomic.Bool // see ClaimRotation
}

// message is a request if To is set, and a reply otherwise.
type message struct {
	ID          string          `json:"id"`
	To          []member.NodeID `json:"to,omitempty"`
	List        bool            `json:"list,omitempty"` // the request is for Activations
	Busy        bool            `json:"busy,omitempty"`
	Activations ops.Activations `json:"activations,omitzero"`
	Locks       bool            `json:"locks,omitempty"` // the request is for NoLocks, which older releases never set
	NoLocks     bool            `json:"no_locks,omitempty"`
	Keys        bool            `json:"keys,omitempty"` // the request is for KeyState
	KeyState    *KeyState       `json:"key_state,omitempty"`
}

// New returns a Service.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg}
	s.topic = bus.Open(cfg.Bus, topicName, s.handle)
	return s
}

// Ping implements ops.Ping.
func (s *Service) Ping(ctx context.Context, node member.NodeID) (ops.Pong, error) {
	pong := ops.Pong{Node: s.cfg.Name(node)}
	if node == s.cfg.Bus.Self { // it need not wait for a stalled member
		state, err := s.inspect(ctx)
		pong.Busy = isBusy(state)
		return pong, err
	}
	err := s.ask(ctx, func(ctx context.Context, state *engine.State) error {
		switch {
		case !state.View.Has(node):
			return ops.Problemf(ops.NotFound, "%s is not a member of this partition", pong.Node)
		case !state.Capabilities.Echo:
			return tooOld(state)
		case !state.Capabilities.Queries:
			return s.cfg.Echo(ctx, node)
		}
		replies, err := s.collect(ctx, message{To: []member.NodeID{node}})
		pong.Busy = replies[node].Busy
		return err
	})
	return pong, err
}

// ListActivations implements ops.ListActivations.
func (s *Service) ListActivations(ctx context.Context) ([]ops.Activations, error) {
	var list []ops.Activations
	err := s.ask(ctx, func(ctx context.Context, state *engine.State) error {
		if !state.Capabilities.Queries {
			return tooOld(state)
		}
		replies, err := s.collect(ctx, message{To: state.View.Members, List: true})
		list = nil
		for _, id := range slices.Sorted(maps.Keys(replies)) {
			a := replies[id].Activations
			a.Node = s.cfg.Name(id)
			list = append(list, a)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return list, nil
}

// HoldsNoLocks reports whether a node is a member and confirms that it has no DLM lockspaces.
func (s *Service) HoldsNoLocks(ctx context.Context, node member.NodeID) bool {
	var replies map[member.NodeID]message
	err := s.ask(ctx, func(ctx context.Context, state *engine.State) (err error) {
		replies = nil // a node that has left since may have new lockspaces
		if state.View.Has(node) && state.Capabilities.Queries {
			replies, err = s.collect(ctx, message{To: []member.NodeID{node}, Locks: true})
		}
		return err
	})
	return err == nil && replies[node].NoLocks
}

func tooOld(state *engine.State) error {
	return &ops.Problem{Kind: ops.Failed, Msg: fmt.Sprintf("a member that uses message version %d does not support this request", state.Features),
		Remedy: "finish the upgrade of all nodes"}
}

// ask runs a request within one membership. Afterwards, the published CIB includes every message
// that was delivered before the last response.
func (s *Service) ask(ctx context.Context, request func(context.Context, *engine.State) error) error {
	return s.cfg.Bus.InOneMembership(ctx, func(ctx context.Context, state *engine.State) error {
		err := request(ctx, state)
		_, hung := s.inspect(ctx)
		return cmp.Or(hung, err)
	})
}

// inspect makes a round trip to this node's event loop.
func (s *Service) inspect(ctx context.Context) (engine.State, error) {
	return platform.Await(ctx, s.cfg.Bus, s.cfg.Inspect)
}

// collect sends a request and waits for the reply of every recipient.
func (s *Service) collect(ctx context.Context, request message) (map[member.NodeID]message, error) {
	request.ID = s.cfg.Bus.NewID()
	return s.topic.Gather(ctx, bus.Request[message]{Message: request, From: request.To,
		IsResponse: func(m message) bool { return m.ID == request.ID && len(m.To) == 0 }})
}

func (s *Service) handle(_ member.NodeID, m message) {
	if asked := slices.Contains(m.To, s.cfg.Bus.Self); asked && m.Locks {
		s.cfg.Bus.Go(func() {
			names, err := s.cfg.Lockspaces()
			s.topic.Send(message{ID: m.ID, NoLocks: err == nil && len(names) == 0})
		})
	} else if asked && m.Keys {
		s.cfg.Bus.Go(func() {
			state := s.cfg.Keys()
			state.Rotating = s.rotating.Load()
			s.topic.Send(message{ID: m.ID, KeyState: &state})
		})
	} else if asked {
		s.cfg.Inspect(func(state engine.State) {
			answer := message{ID: m.ID, Busy: isBusy(state)}
			if m.List {
				answer.Activations = findActivations(state)
			}
			s.topic.Send(answer)
		})
	}
}

func isBusy(state engine.State) bool {
	return state.Control != control.Idle && state.Control != control.NotCoordinator
}
