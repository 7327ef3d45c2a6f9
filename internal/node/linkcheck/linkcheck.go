// Package linkcheck tries the links of a new configuration file before the cluster applies it. A
// member that switches to an address at which the others cannot reach it would be fenced.
//
// The node that received the request leads two rounds over the links in use. In the first, each
// member resolves the file's addresses, checks that it has its own, and binds them. In the second,
// all members send each other probes between the very addresses and ports that they are going to
// use, so that firewalls and routes treat the probes like cluster traffic.
package linkcheck

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"mainstay/engine"
	"mainstay/internal/node/bus"
	"mainstay/member"
)

const (
	// probeTimeout allows for several address resolution retries.
	probeTimeout = 4 * time.Second
	// replyMargin is added to it for each round.
	replyMargin = 6 * time.Second
)

// Table lists the "address:port" of members by link, with "" for a link that a member is not on.
type Table map[member.NodeID][]string

// Config is what a Checker needs from the daemon.
type Config struct {
	Bus  *bus.Bus
	Name func(member.NodeID) string
	// Resolve returns the members' links as this node uses them, and as it would with a file. If it
	// cannot look up a host name, it returns the error and the previous address.
	Resolve func(text []byte, members []member.NodeID) (current, next Table, err error)
	// Send sends a datagram from the daemon's own socket of a link. It is nil if the sockets are
	// those of an installed Corosync; only addresses are checked then.
	Send func(link int, to string, data []byte)
	// Addresses is net.InterfaceAddrs, except in the simulator.
	Addresses func() ([]net.Addr, error)

	probeTimeout time.Duration // for tests
}

// Checker is one member's part in all checks.
type Checker struct {
	cfg   Config
	topic *bus.Topic[message]

	mu    sync.Mutex
	trial *trial // the latest one; nil once it has ended
}

// The kinds of messages.
const (
	prepare  = "prepare"
	prepared = "prepared"
	probe    = "probe"
	probed   = "probed"
	end      = "end"
)

type message struct {
	ID       string
	Kind     string
	Text     string          `json:",omitempty"` // prepare
	Members  []member.NodeID `json:",omitempty"` // prepare
	Changed  bool            `json:",omitempty"` // prepare, prepared: the sender would use other addresses
	Problems []string        `json:",omitempty"` // prepared, probed
}

const topicName = "linkcheck"

// New returns a Checker.
func New(cfg Config) *Checker {
	cfg.probeTimeout = cmp.Or(cfg.probeTimeout, probeTimeout)
	c := &Checker{cfg: cfg}
	c.topic = bus.Open(cfg.Bus, topicName, c.handle)
	return c
}

// Verify tries a configuration file on some members, and returns what they found wrong. A member
// that does not respond is a problem too. The caller says whether it knows that addresses change; even if
// it does not, another member may resolve a host name differently.
func (c *Checker) Verify(ctx context.Context, text []byte, members []member.NodeID, changes bool) (problems []string) {
	request := message{Kind: prepare, Text: string(text), Members: members, Changed: changes}
	ctx, cancel := c.cfg.Bus.WithTimeout(ctx, c.cfg.trialTimeout())
	defer cancel()
	err := c.cfg.Bus.InOneMembership(ctx, func(ctx context.Context, _ *engine.State) error {
		problems = c.runRounds(ctx, request)
		return nil
	})
	if err != nil {
		return []string{"the membership is changing"}
	}
	return problems
}

func (c Config) trialTimeout() time.Duration { return 2 * (c.probeTimeout + replyMargin) }

func (c *Checker) runRounds(ctx context.Context, request message) []string {
	request.ID = c.cfg.Bus.NewID()
	defer c.topic.Send(message{ID: request.ID, Kind: end})
	changed, problems := c.runRound(ctx, request, prepared, request.Members)
	if len(problems) > 0 || !changed && !request.Changed || c.cfg.Send == nil {
		return problems
	}
	_, problems = c.runRound(ctx, message{ID: request.ID, Kind: probe}, probed, request.Members)
	return problems
}

// runRound sends a request, and waits for responses of a kind.
func (c *Checker) runRound(ctx context.Context, request message, kind string, members []member.NodeID,
) (changed bool, problems []string) {
	ctx, cancel := c.cfg.Bus.WithTimeout(ctx, c.cfg.probeTimeout+replyMargin)
	defer cancel()
	// After an error, some responses are missing.
	responses, _ := c.topic.Gather(ctx, bus.Request[message]{Message: request, From: members,
		IsResponse: func(m message) bool { return m.ID == request.ID && m.Kind == kind }})
	for _, id := range slices.Sorted(slices.Values(members)) {
		r, responded := responses[id]
		if !responded {
			r.Problems = []string{"did not respond"}
		}
		changed = changed || r.Changed
		for _, text := range r.Problems {
			problems = append(problems, fmt.Sprintf("%s %s", c.cfg.Name(id), text))
		}
	}
	return changed, problems
}

func (c *Checker) handle(_ member.NodeID, m message) {
	switch t := c.current(); {
	case m.Kind == prepare && slices.Contains(m.Members, c.cfg.Bus.Self):
		t = newTrial(c.cfg, m.ID, m.Members)
		c.replace(t)
		c.cfg.Bus.Go(func() { c.prepare(t, m) })
	case m.Kind == probe && t != nil && t.id == m.ID:
		c.cfg.Bus.Go(func() {
			t.probe(func(problems []string) { c.topic.Send(message{ID: m.ID, Kind: probed, Problems: problems}) })
		})
	case m.Kind == probe:
		c.topic.Send(message{ID: m.ID, Kind: probed, Problems: []string{interrupted}})
	case m.Kind == end && t != nil && t.id == m.ID:
		c.Cancel()
	}
}

func (c *Checker) prepare(t *trial, m message) {
	changed, problems := t.prepare([]byte(m.Text), m.Changed)
	c.topic.Send(message{ID: t.id, Kind: prepared, Changed: changed, Problems: problems})
}

func (c *Checker) current() *trial {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.trial
}

func (c *Checker) replace(next *trial) {
	c.mu.Lock()
	old := c.trial
	c.trial = next
	c.mu.Unlock()
	if old != nil {
		old.close()
	}
}

// Cancel ends the check in progress and closes its sockets. The daemon must call it before it binds
// the addresses of a new file.
func (c *Checker) Cancel() { c.replace(nil) }

// Receive takes a datagram with ProbePrefix that arrived at the daemon's own socket of a link.
func (c *Checker) Receive(link int, from string, data []byte) {
	if t := c.current(); t != nil {
		t.receive(link, from, data)
	}
}
