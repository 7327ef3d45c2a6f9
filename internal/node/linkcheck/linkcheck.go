// Package linkcheck tries the links of a new configuration file before the cluster applies it. A
// member that switches to an address at which the others cannot reach it would be fenced.
//
// The node that received the request leads two rounds over the links in use. In the first, each
// member resolves the file's addresses, checks that it has its own, and binds them. In the second,
// all members send each other probes between the very addresses and ports that they are going to
// use, so that firewalls and routes treat the probes like cluster traffic.
package linkcheck

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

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
	Self      member.NodeID
	Multicast func(payload []byte) // must not block
	Name      func(member.NodeID) string
	// Resolve returns the members' links as this node uses them, and as it would with a file. If it
	// cannot look up a host name, it returns the error and the previous address.
	Resolve func(text []byte, members []member.NodeID) (current, next Table, err error)
	// Send sends a datagram from the daemon's own socket of a link. It is nil if the sockets are
	// those of an installed Corosync; only addresses are checked then.
	Send func(link int, to string, data []byte)

	probeTimeout time.Duration // for tests
}

// Checker is one member's part in all checks.
type Checker struct {
	cfg     Config
	leading sync.Map // ID to chan reply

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

type reply struct {
	from member.NodeID
	message
}

const messagePrefix = "linkcheck\n"

// New returns a Checker.
func New(cfg Config) *Checker {
	cfg.probeTimeout = cmp.Or(cfg.probeTimeout, probeTimeout)
	return &Checker{cfg: cfg}
}

func (c *Checker) send(m message) {
	payload, err := json.Marshal(m)
	if err != nil {
		panic("linkcheck: cannot encode a message: " + err.Error())
	}
	c.cfg.Multicast(append([]byte(messagePrefix), payload...))
}

// Verify tries a configuration file on some members, and returns what they found wrong. A member
// that does not respond is a problem too. The caller says whether it knows that addresses change; even if
// it does not, another member may resolve a host name differently.
func (c *Checker) Verify(ctx context.Context, text []byte, members []member.NodeID, changes bool) (problems []string) {
	id, replies := rand.Text(), make(chan reply, 2*len(members))
	c.leading.Store(id, replies)
	defer c.leading.Delete(id)
	defer c.send(message{ID: id, Kind: end})

	c.send(message{ID: id, Kind: prepare, Text: string(text), Members: members, Changed: changes})
	changed, problems := c.collect(ctx, replies, prepared, members)
	if len(problems) > 0 || !changed && !changes || c.cfg.Send == nil {
		return problems
	}
	c.send(message{ID: id, Kind: probe})
	_, problems = c.collect(ctx, replies, probed, members)
	return problems
}

// collect waits for one round's replies.
func (c *Checker) collect(ctx context.Context, replies <-chan reply, kind string, members []member.NodeID) (changed bool, problems []string) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.probeTimeout+replyMargin)
	defer cancel()
	found := map[member.NodeID][]string{}
	for _, id := range members {
		found[id] = []string{"did not respond"}
	}
	for waiting := slices.Clone(members); len(waiting) > 0 && ctx.Err() == nil; {
		select {
		case <-ctx.Done():
		case r := <-replies:
			if i := slices.Index(waiting, r.from); i >= 0 && r.Kind == kind {
				waiting, found[r.from], changed = slices.Delete(waiting, i, i+1), r.Problems, changed || r.Changed
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(found)) {
		for _, text := range found[id] {
			problems = append(problems, fmt.Sprintf("%s %s", c.cfg.Name(id), text))
		}
	}
	return changed, problems
}

// Deliver handles a multicast message, and ignores those of other services. It runs on the event loop.
func (c *Checker) Deliver(from member.NodeID, payload []byte) {
	text, ours := bytes.CutPrefix(payload, []byte(messagePrefix))
	var m message
	if !ours || json.Unmarshal(text, &m) != nil {
		return
	}
	switch t := c.current(); {
	case m.Kind == prepared || m.Kind == probed:
		if replies, ok := c.leading.Load(m.ID); ok {
			select {
			case replies.(chan reply) <- reply{from, m}:
			default: // there is room for all that members send
			}
		}
	case m.Kind == prepare && slices.Contains(m.Members, c.cfg.Self):
		t = newTrial(c.cfg, m.ID, m.Members)
		c.replace(t)
		go c.prepare(t, m)
	case m.Kind == probe && t != nil && t.id == m.ID:
		go t.probe(func(problems []string) { c.send(message{ID: m.ID, Kind: probed, Problems: problems}) })
	case m.Kind == probe:
		c.send(message{ID: m.ID, Kind: probed, Problems: []string{interrupted}})
	case m.Kind == end && t != nil && t.id == m.ID:
		c.Cancel()
	}
}

func (c *Checker) prepare(t *trial, m message) {
	changed, problems := t.prepare([]byte(m.Text), m.Changed)
	c.send(message{ID: t.id, Kind: prepared, Changed: changed, Problems: problems})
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
