package node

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
	userQueryMark    = "user\n"
	userQueryVersion = 9 // the first message version whose members reply
	userQueryTimeout = 5 * time.Second
)

// userFinder asks the members about a Unix user who is unknown on this node. A console session
// is valid on every node, so only they can tell a user of another node from a deleted one.
type userFinder struct {
	send   func(userMessage)
	state  func() *engine.State
	lookup func(ctx context.Context, user string) ([]string, error)

	pending sync.Map // query ID to chan []string
}

// userMessage is a query if User is set, and a reply otherwise.
type userMessage struct {
	ID     string   `json:"id"`
	User   string   `json:"user,omitempty"`
	Groups []string `json:"groups,omitempty"` // none: the sender does not accept the user
}

// find implements access.Config.FindUser.
func (f *userFinder) find(ctx context.Context, user string) ([]string, error) {
	unavailable := &ops.Problem{Kind: ops.Unavailable, Msg: "cannot verify user " + user + ": not all cluster nodes replied", Remedy: "try again in a moment"}
	s := f.state()
	switch {
	case s == nil || !s.Synced:
		return nil, unavailable
	case s.Features < userQueryVersion:
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, userQueryTimeout)
	defer cancel()
	id, replies := rand.Text(), make(chan []string, len(s.View.Members))
	f.pending.Store(id, replies)
	defer f.pending.Delete(id)
	f.send(userMessage{ID: id, User: user})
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

// deliver handles a member's message. It runs on the event loop and must not block.
func (f *userFinder) deliver(payload []byte) {
	text, ours := bytes.CutPrefix(payload, []byte(userQueryMark))
	var m userMessage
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

func (f *userFinder) reply(query userMessage) {
	ctx, cancel := context.WithTimeout(context.Background(), userQueryTimeout)
	defer cancel()
	groups, _ := f.lookup(ctx, query.User) // after any error this node does not accept the user
	f.send(userMessage{ID: query.ID, Groups: groups})
}

func newUserFinder(c *Cluster) *userFinder {
	return &userFinder{
		send:  func(m userMessage) { c.ledger.multicast(userQueryMark, m) },
		state: c.state.Load,
		lookup: func(ctx context.Context, user string) ([]string, error) {
			if c.console == nil {
				return nil, nil
			}
			return c.console.gate.LocalGroups(ctx, user)
		},
	}
}
