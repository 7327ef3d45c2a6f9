package coroserver

import (
	"context"
	"sync"
	"time"
)

// The modes of a shutdown besides a plain request, which any registered client can veto.
const (
	shutdownRegardless = 1 // the clients are asked, but cannot veto
	shutdownImmediate  = 2
)

const (
	shutdownEvent   = 10
	shutdownTimeout = 5 * time.Second // for the replies; silence is a veto
)

// shutdownPoll asks the registered clients of libcfg whether the node may leave the cluster.
type shutdownPoll struct {
	running sync.Mutex

	mu sync.Mutex
	// voters maps the registered clients to the channel that awaits their reply, or nil.
	voters map[*client]chan<- bool
}

func (p *shutdownPoll) register(c *client) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.voters == nil {
		p.voters = map[*client]chan<- bool{}
	}
	if _, known := p.voters[c]; !known {
		p.voters[c] = nil
	}
}

// unregister counts as consent.
func (p *shutdownPoll) unregister(c *client) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if replies := p.voters[c]; replies != nil {
		replies <- true
	}
	delete(p.voters, c)
}

func (p *shutdownPoll) reply(c *client, consent bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if replies := p.voters[c]; replies != nil {
		if !consent {
			c.log.Warn("a library client objects to the shutdown of this node")
		}
		replies <- consent
		p.voters[c] = nil
	}
}

// run returns ok if the shutdown may proceed.
func (p *shutdownPoll) run(origin *client, mode uint32) result {
	if !p.running.TryLock() {
		return errExist
	}
	defer p.running.Unlock()
	ctx, cancel := context.WithTimeout(origin.ctx, shutdownTimeout)
	defer cancel()
	replies, asked := p.ask(origin, mode)
	for range asked {
		consent := false
		select {
		case consent = <-replies:
		case <-ctx.Done():
		}
		if !consent && mode != shutdownRegardless {
			return errBusy
		}
	}
	return ok
}

func (p *shutdownPoll) ask(origin *client, mode uint32) (_ <-chan bool, asked int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	replies := make(chan bool, len(p.voters))
	for c := range p.voters {
		if c != origin {
			p.voters[c] = replies
			c.Notify(newEvent(shutdownEvent).padded(mode).finish())
			asked++
		}
	}
	return replies, asked
}
