// Package query asks the daemons of other members for their current state.
//
// Requests and replies are agreed messages. A member therefore replies after it has handled every
// message that the client's node had handled when the request was made.
package query

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mainstay/control"
	"mainstay/engine"
	"mainstay/member"
	"mainstay/ops"
)

const (
	messagePrefix = "query\n"
	// membershipPoll is how often a waiting request looks for a new membership.
	membershipPoll = 20 * time.Millisecond
)

// Config is what a Service needs from the daemon.
type Config struct {
	Self      member.NodeID
	Multicast func(payload []byte) // must not block
	// State returns the state that the event loop published last.
	State func() *engine.State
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
	pending  sync.Map    // request ID to chan reply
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

type reply struct {
	from member.NodeID
	message
}

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Ping implements ops.Ping.
func (s *Service) Ping(ctx context.Context, node member.NodeID) (ops.Pong, error) {
	pong := ops.Pong{Node: s.cfg.Name(node)}
	if node == s.cfg.Self { // it need not wait for a stalled member
		state, err := s.inspect(ctx)
		pong.Busy = isBusy(state)
		return pong, err
	}
	err := s.retryInEachMembership(ctx, func(ctx context.Context, state *engine.State) error {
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
	err := s.retryInEachMembership(ctx, func(ctx context.Context, state *engine.State) error {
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
	err := s.retryInEachMembership(ctx, func(ctx context.Context, state *engine.State) (err error) {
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

// retryInEachMembership repeats a request until it has finished within one membership. A change
// can lose the request, and a node that replied before it may be gone.
func (s *Service) retryInEachMembership(ctx context.Context, request func(context.Context, *engine.State) error) error {
	tick := time.NewTicker(membershipPoll)
	defer tick.Stop()
	for {
		if state := s.cfg.State(); state.Synced {
			err := s.runUntilChange(ctx, tick.C, state, request)
			now, hung := s.inspect(ctx)
			if hung == nil && now.View.Ring == state.View.Ring {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}

func (s *Service) runUntilChange(ctx context.Context, tick <-chan time.Time, state *engine.State, request func(context.Context, *engine.State) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- request(ctx, state) }()
	for {
		select {
		case err := <-done:
			return err
		case <-tick:
			if s.cfg.State().View.Ring != state.View.Ring {
				cancel()
			}
		}
	}
}

// inspect makes a round trip to this node's event loop. Afterwards, the published CIB includes
// every message that was delivered before the call.
func (s *Service) inspect(ctx context.Context) (engine.State, error) {
	done := make(chan engine.State, 1)
	s.cfg.Inspect(func(state engine.State) { done <- state })
	select {
	case state := <-done:
		return state, nil
	case <-ctx.Done():
		return engine.State{}, ctx.Err()
	}
}

// collect sends a request and waits for the reply of every recipient.
func (s *Service) collect(ctx context.Context, request message) (map[member.NodeID]message, error) {
	request.ID = rand.Text()
	incoming, replies := make(chan reply, len(request.To)), map[member.NodeID]message{}
	s.pending.Store(request.ID, incoming)
	defer s.pending.Delete(request.ID)
	s.send(request)
	for len(replies) < len(request.To) {
		select {
		case r := <-incoming:
			if slices.Contains(request.To, r.from) {
				replies[r.from] = r.message
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return replies, nil
}

func (s *Service) send(m message) {
	text, err := json.Marshal(m)
	if err != nil {
		panic(err) // strings and numbers only
	}
	s.cfg.Multicast(append([]byte(messagePrefix), text...))
}

// Deliver handles a member's message. It runs on the event loop and does not block.
func (s *Service) Deliver(from member.NodeID, payload []byte) {
	text, ours := bytes.CutPrefix(payload, []byte(messagePrefix))
	var m message
	if !ours || json.Unmarshal(text, &m) != nil {
		return
	}
	if asked := slices.Contains(m.To, s.cfg.Self); asked && m.Locks {
		go func() {
			names, err := s.cfg.Lockspaces()
			s.send(message{ID: m.ID, NoLocks: err == nil && len(names) == 0})
		}()
	} else if asked && m.Keys {
		go func() {
			state := s.cfg.Keys()
			state.Rotating = s.rotating.Load()
			s.send(message{ID: m.ID, KeyState: &state})
		}()
	} else if asked {
		s.cfg.Inspect(func(state engine.State) {
			answer := message{ID: m.ID, Busy: isBusy(state)}
			if m.List {
				answer.Activations = findActivations(state)
			}
			s.send(answer)
		})
	} else if incoming, ok := s.pending.Load(m.ID); ok && len(m.To) == 0 {
		select {
		case incoming.(chan reply) <- reply{from, m}:
		default: // a duplicate
		}
	}
}

func isBusy(state engine.State) bool {
	return state.Control != control.Idle && state.Control != control.NotCoordinator
}
