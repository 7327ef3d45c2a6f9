// Package users looks up Unix users on the other cluster nodes.
package users

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"sync"
	"time"

	"mainstay/engine"
	"mainstay/internal/api/access"
	"mainstay/ops"
)

const (
	queryMark    = "user\n"
	queryTimeout = 5 * time.Second
)

// Finder asks the members about a Unix user who is unknown on this node. A console session
// is valid on every node, so only they can tell a user of another node from a deleted one.
type Finder struct {
	send   func(message)
	state  func() *engine.State
	lookup func(ctx context.Context, user string) ([]string, error)

	pending sync.Map // query ID to chan []string
}

// message is a query if User is set, and a reply otherwise.
type message struct {
	ID     string   `json:"id"`
	User   string   `json:"user,omitempty"`
	Groups []string `json:"groups,omitempty"` // none: the sender does not accept the user
}

// NewFinder returns a Finder. state returns the engine's latest state, and lookup the groups of a
// user whom this node accepts.
func NewFinder(multicast func(payload []byte), state func() *engine.State, lookup func(ctx context.Context, user string) ([]string, error)) *Finder {
	return &Finder{state: state, lookup: lookup, send: func(m message) {
		text, err := json.Marshal(m)
		if err != nil {
			panic(err) // strings only
		}
		multicast(append([]byte(queryMark), text...))
	}}
}

// Find implements access.Config.FindUser.
func (f *Finder) Find(ctx context.Context, user string) ([]string, error) {
	unavailable := &ops.Problem{Kind: ops.Unavailable, Msg: "cannot verify user " + user + ": not all cluster nodes replied", Remedy: "try again in a moment"}
	s := f.state()
	switch {
	case s == nil || !s.Synced:
		return nil, unavailable
	case !s.Capabilities.UserLookup:
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	id, replies := rand.Text(), make(chan []string, len(s.View.Members))
	f.pending.Store(id, replies)
	defer f.pending.Delete(id)
	f.send(message{ID: id, User: user})
	for range s.View.Members {
		select {
		case groups := <-replies:
			if len(groups) > 0 {
				return groups, nil
			}
		case <-ctx.Done():
			return nil, unavailable
		}
	}
	return nil, access.UnknownUser(user)
}

// Deliver handles a member's message. It runs on the event loop and must not block.
func (f *Finder) Deliver(payload []byte) {
	text, ours := bytes.CutPrefix(payload, []byte(queryMark))
	var m message
	if !ours || json.Unmarshal(text, &m) != nil {
		return
	}
	if m.User != "" {
		go f.reply(m)
	} else if replies, ok := f.pending.Load(m.ID); ok {
		select {
		case replies.(chan []string) <- m.Groups:
		default: // from a member that joined after the query began
		}
	}
}

func (f *Finder) reply(query message) {
	ctx, cancel := context.WithTimeout(context.Background(), queryTimeout)
	defer cancel()
	groups, _ := f.lookup(ctx, query.User) // after any error this node does not accept the user
	f.send(message{ID: query.ID, Groups: groups})
}
