package notifier

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"

	"mainstay/internal/adapter/courier"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/internal/pure/incident"
	"mainstay/ops"
)

const (
	maxReceivers = 16
	// removed replaces a receiver's secret. After a deletion, a node that was down would bring it back.
	removed = "{}"
)

// Receivers follows the secrets in which the receivers are stored.
type Receivers struct {
	current atomic.Pointer[[]incident.Receiver]
	changed platform.Signal
}

// NewReceivers returns an empty set.
func NewReceivers() *Receivers { return &Receivers{changed: platform.NewSignal()} }

// Update takes this node's secrets after a change.
func (r *Receivers) Update(s secret.Snapshot) {
	var list []incident.Receiver
	for _, x := range s.All {
		var stored incident.Receiver
		if x.Resource == secret.Receivers && json.Unmarshal(x.Value, &stored) == nil && stored.Name == x.Parameter {
			list = append(list, stored)
		}
	}
	r.current.Store(&list)
	r.changed.Notify()
}

func (r *Receivers) list() []incident.Receiver {
	if list := r.current.Load(); list != nil {
		return *list
	}
	return nil
}

func (r *Receivers) find(name string) (incident.Receiver, error) {
	list := r.list()
	if i := slices.IndexFunc(list, func(x incident.Receiver) bool { return x.Name == name }); i >= 0 {
		return list[i], nil
	}
	return incident.Receiver{}, &ops.Problem{Kind: ops.NotFound, Msg: fmt.Sprintf("receiver %q not found", name),
		Remedy: `list the receivers with "mainstay notify list"`}
}

// Do carries out a request about notifications.
func (s *Service) Do(ctx context.Context, request ops.Request) (any, error) {
	switch q := request.(type) {
	case ops.ReadNotifications:
		return s.describe(), nil
	case ops.AddReceiver:
		return nil, s.add(ctx, q)
	case ops.RemoveReceiver:
		if _, err := s.cfg.Receivers.find(q.Name); err != nil {
			return nil, err
		}
		return nil, s.storeReceiver(ctx, q.Name, removed)
	case ops.TestReceiver:
		return nil, s.sendTest(ctx, q.Name)
	}
	return nil, ops.Problemf(ops.Internal, "request %T is not about notifications", request)
}

func (s *Service) add(ctx context.Context, q ops.AddReceiver) error {
	if err := courier.Check(q.Receiver); err != nil {
		return ops.Problemf(ops.Invalid, "%v", err)
	}
	r, err := s.cfg.Receivers.find(q.Receiver.Name)
	switch exists := err == nil; {
	case exists && !q.Replace && r.Receiver != q.Receiver:
		return &ops.Problem{Kind: ops.Failed,
			Msg:    fmt.Sprintf("receiver %q already exists with other settings", r.Name),
			Remedy: "change it with --replace, or add another one with --name"}
	case !exists && len(s.cfg.Receivers.list()) >= maxReceivers:
		return &ops.Problem{Kind: ops.Failed, Msg: fmt.Sprintf("a cluster can have at most %d receivers", maxReceivers),
			Remedy: "remove one, or use a mailing list"}
	case !exists:
		r.ID, r.Added = s.cfg.Bus.NewID(), s.cfg.Bus.Now()
	}
	r.Receiver = q.Receiver
	return s.storeReceiver(ctx, r.Name, string(bus.Encode(r)))
}

func (s *Service) storeReceiver(ctx context.Context, name, value string) error {
	return s.cfg.StoreSecrets(ctx, []ops.Secret{{Resource: secret.Receivers, Parameter: name, Value: value}})
}

func (s *Service) sendTest(ctx context.Context, name string) error {
	r, err := s.cfg.Receivers.find(name)
	if err != nil {
		return err
	}
	message := incident.ComposeTest(s.cfg.Cluster, s.cfg.Node, s.cfg.Bus.Now())
	if err := s.cfg.Send(ctx, courier.Job{Receiver: r.Receiver, Message: message}); err != nil {
		return &ops.Problem{Kind: ops.Failed,
			Msg: fmt.Sprintf("%s cannot send to receiver %s: %v", s.cfg.Node, name, err),
			Remedy: `check the server and the firewall, ` +
				`or repeat "mainstay notify add" with other settings and --replace`}
	}
	return nil
}

func (s *Service) describe() ops.Notifications {
	nodes, now := s.cfg.State().Peers, s.cfg.Bus.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.machine.SetReceivers(s.cfg.Receivers.list())
	out := s.machine.Describe(now)
	for _, n := range nodes {
		if n.ID == s.machine.Sender(now) && len(out.Receivers) > 0 {
			out.Sender = n.Name
		}
	}
	return out
}

// ListProblems returns the receivers to which this node cannot deliver what is queued.
func (s *Service) ListProblems() (problems []ops.AlertProblem) {
	s.mu.Lock()
	failed := s.machine.ListErrors()
	s.mu.Unlock()
	for _, r := range s.cfg.Receivers.list() {
		if failed[r.Name] != "" {
			problems = append(problems, ops.AlertProblem{Alert: r.Name, Detail: failed[r.Name], Receiver: true})
		}
	}
	return problems
}
