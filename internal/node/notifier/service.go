// Package notifier connects the incident machine to the bus, the disk and the receivers.
//
// It only reads the states that the event loop has published, so it cannot delay the cluster.
// Without a receiver it sets no timer, sends nothing and writes nothing.
package notifier

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"mainstay/internal/adapter/courier"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/internal/node/workqueue"
	"mainstay/internal/pure/incident"
	"mainstay/member"
	"mainstay/ops"
)

const (
	topicName = "incidents"
	tick      = time.Second
)

// Config is what a Service needs from the daemon.
type Config struct {
	Bus           *bus.Bus
	Dir           string // state directory
	Cluster, Node string
	Receivers     *Receivers

	State      func() *ops.State
	Findings   func(context.Context) ops.Findings
	Outages    func(context.Context, ops.ReadAvailability) (ops.Availability, error)
	Procedures func() ([]ops.Procedure, error)
	Background func(work func()) // runs work at ordinary priority

	StoreSecrets func(context.Context, []ops.Secret) error
	Send         func(context.Context, courier.Job) error
	Recheck      func() // has doctor call ListProblems again
}

// Service sends notifications.
type Service struct {
	cfg     Config
	topic   *bus.Topic[json.RawMessage]
	inbox   workqueue.Queue // keeps the event loop away from mu
	store   store
	watcher watcher

	mu      sync.Mutex
	machine *incident.Machine
	failing int // receivers
}

// New reads the stored incidents, and registers with the bus.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, inbox: workqueue.Queue{Runtime: cfg.Bus}, store: store{bus: cfg.Bus, dir: cfg.Dir}}
	s.machine = incident.New(cfg.Bus.Self, s.store.load())
	s.topic = bus.Open(cfg.Bus, topicName, func(from member.NodeID, body json.RawMessage) {
		s.inbox.Add(func() { s.receive(from, body) })
	})
	return s
}

func (s *Service) receive(from member.NodeID, body []byte) {
	var u incident.Update
	if err := json.Unmarshal(body, &u); err != nil {
		s.cfg.Bus.Log.Warn("ignoring an invalid message", "topic", topicName, "from", from, "error", err)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.machine.Receive(from, u)
}

// Run returns when ctx ends.
func (s *Service) Run(ctx context.Context) {
	for b := s.cfg.Bus; ctx.Err() == nil; {
		if s.step(ctx) {
			platform.Sleep(ctx, b, tick, nil)
		} else {
			b.Wait(ctx, s.cfg.Receivers.changed)
		}
	}
}

// step reports whether there are receivers.
func (s *Service) step(ctx context.Context) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	b, receivers := s.cfg.Bus, s.cfg.Receivers.list()
	s.machine.SetReceivers(receivers)
	if failing := len(s.machine.ListErrors()); failing != s.failing {
		s.failing = failing
		b.Go(s.cfg.Recheck)
	}
	if len(receivers) == 0 {
		return false
	}
	s.share()
	s.startSurvey(ctx)
	for _, d := range s.machine.TakeDeliveries(b.Now()) {
		b.Go(func() { s.deliver(ctx, d) })
	}
	return true
}

// share multicasts and saves what has changed. The caller holds mu.
func (s *Service) share() {
	if state := s.cfg.Bus.State(); state.Synced {
		s.machine.Join(s.cfg.Bus.Now(), state.View, state.Coordinator)
		for _, u := range s.machine.TakeUpdates(incident.DescribeAlarms(s.cfg.Node, state.Alarms)) {
			s.topic.Send(bus.Encode(u))
		}
	}
	if all, changed := s.machine.TakeUnsaved(); changed {
		s.store.save(all)
	}
}

func (s *Service) deliver(ctx context.Context, d incident.Delivery) {
	b := s.cfg.Bus
	message := d.Compose(s.cfg.Cluster, s.cfg.Node, b.Now())
	err := s.cfg.Send(ctx, courier.Job{Receiver: d.Receiver.Receiver, Message: message})
	if ctx.Err() != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if name := d.Receiver.Name; err == nil {
		b.Log.Info("notification sent", "event", "notification", "receiver", name, "subject", message.Subject)
	} else if s.machine.ListErrors()[name] != err.Error() {
		b.Log.Warn("cannot send a notification; it stays queued",
			"event", "notification", "receiver", name, "error", err)
	}
	s.machine.Finish(b.Now(), d, err)
	s.share()
}
