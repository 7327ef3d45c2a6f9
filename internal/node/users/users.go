// Package users looks up Unix users on the other cluster nodes.
package users

import (
	"context"
	"maps"
	"slices"
	"time"

	"mainstay/engine"
	"mainstay/internal/api/access"
	"mainstay/internal/node/bus"
	"mainstay/member"
	"mainstay/ops"
)

const (
	topicName    = "user"
	queryTimeout = 5 * time.Second
)

// Finder asks the members about a Unix user who is unknown on this node. A console session
// is valid on every node, so only they can tell a user of another node from a deleted one.
type Finder struct {
	bus    *bus.Bus
	topic  *bus.Topic[message]
	lookup func(ctx context.Context, user string) ([]string, error)
}

// message is a query if User is set, and a reply otherwise.
type message struct {
	ID     string   `json:"id"`
	User   string   `json:"user,omitempty"`
	Groups []string `json:"groups,omitempty"` // none: the sender does not accept the user
}

// NewFinder returns a Finder. lookup returns the groups of a user whom this node accepts.
func NewFinder(b *bus.Bus, lookup func(ctx context.Context, user string) ([]string, error)) *Finder {
	f := &Finder{bus: b, lookup: lookup}
	f.topic = bus.Open(b, topicName, f.handle)
	return f
}

// Find implements access.Config.FindUser.
func (f *Finder) Find(ctx context.Context, user string) ([]string, error) {
	ctx, cancel := f.bus.WithTimeout(ctx, queryTimeout)
	defer cancel()
	var responses map[member.NodeID]message
	supported := false
	err := f.bus.InOneMembership(ctx, func(ctx context.Context, s *engine.State) (err error) {
		if supported = s.Capabilities.UserLookup; !supported {
			return nil
		}
		id := f.bus.NewID()
		responses, err = f.topic.Gather(ctx, bus.Request[message]{
			Message: message{ID: id, User: user}, From: s.View.Members,
			IsResponse: func(m message) bool { return m.ID == id && m.User == "" },
			Suffices:   func(m message) bool { return len(m.Groups) > 0 }})
		return err
	})
	switch {
	case err != nil:
		return nil, &ops.Problem{Kind: ops.Unavailable, Remedy: "try again in a moment",
			Msg: "cannot verify user " + user + ": not all cluster nodes replied"}
	case !supported:
		return nil, nil
	}
	for _, id := range slices.Sorted(maps.Keys(responses)) {
		if groups := responses[id].Groups; len(groups) > 0 {
			return groups, nil
		}
	}
	return nil, access.UnknownUser(user)
}

func (f *Finder) handle(_ member.NodeID, m message) {
	if m.User != "" {
		f.bus.Go(func() { f.reply(m) })
	}
}

func (f *Finder) reply(query message) {
	ctx, cancel := f.bus.WithTimeout(context.Background(), queryTimeout)
	defer cancel()
	groups, _ := f.lookup(ctx, query.User) // after any error this node does not accept the user
	f.topic.Send(message{ID: query.ID, Groups: groups})
}
