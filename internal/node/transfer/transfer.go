// Package transfer sends a request to one member and fetches its response, over the cluster's
// ordered messages. With it, crm_report and "mainstay openstack" need no ssh.
package transfer

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"mainstay/internal/node/bus"
	"mainstay/member"
)

const (
	// MaxArchive is the largest archive that is transferred, in bytes.
	MaxArchive = 16 << 20
	// The client requests one chunk at a time, so that the cluster's own messages never wait behind many.
	chunkSize = 64 << 10

	replyTimeout = 10 * time.Second

	busyRefusal = "the node is busy with another such request"
	busyPause   = time.Second
)

// Config is what a Collector needs from the daemon.
type Config[Q any] struct {
	Service    string        // distinguishes the messages of Collectors
	Timeout    time.Duration // limits Collect
	Concurrent bool          // a node serves several requests at a time
	Bus        *bus.Bus
	// Collect makes this node's response.
	Collect func(context.Context, Q) ([]byte, error)
}

// Collector is both the client and the server of the transfer.
type Collector[Q any] struct {
	cfg   Config[Q]
	busy  atomic.Bool // this node is serving a request
	topic *bus.Topic[message[Q]]
}

// message goes to the server if Request or Next is set, and to the client otherwise.
type message[Q any] struct {
	ID      string `json:"id"`
	Request *Q     `json:"request,omitempty"`
	Next    bool   `json:"next,omitempty"`
	Data    []byte `json:"data,omitempty"`
	Last    bool   `json:"last,omitempty"`
	Error   string `json:"error,omitempty"`
}

// New returns a Collector.
func New[Q any](cfg Config[Q]) *Collector[Q] {
	c := &Collector[Q]{cfg: cfg}
	c.topic = bus.OpenAddressed(cfg.Bus, cfg.Service, c.handle)
	return c
}

func (m message[Q]) isForServer() bool { return m.Request != nil || m.Next }

func (c *Collector[Q]) handle(from member.NodeID, m message[Q]) {
	if m.Request != nil {
		c.cfg.Bus.Go(func() { c.serve(from, m) })
	}
}

// call sends a message to the other end of a transfer, and waits for its next one.
func (c *Collector[Q]) call(ctx context.Context, peer member.NodeID, m message[Q], timeout time.Duration,
) (message[Q], error) {
	limited, cancel := c.cfg.Bus.WithTimeout(ctx, timeout)
	defer cancel()
	response, err := c.topic.Call(limited, peer, m, func(r message[Q]) bool {
		return r.ID == m.ID && r.isForServer() != m.isForServer()
	})
	switch {
	case err != nil && limited.Err() != nil && ctx.Err() == nil:
		err = fmt.Errorf("no response within %v; the node may have left the cluster or run an older release", timeout)
	case response.Error != "":
		err = errors.New(response.Error)
	}
	return response, err
}

// Fetch returns a member's response.
func (c *Collector[Q]) Fetch(ctx context.Context, node member.NodeID, q Q) ([]byte, error) {
	id := c.cfg.Bus.NewID()
	if err := c.submit(ctx, node, message[Q]{ID: id, Request: &q}); err != nil {
		return nil, err
	}
	var archive []byte
	for timeout := c.cfg.Timeout + replyTimeout; len(archive) <= MaxArchive; timeout = replyTimeout {
		m, err := c.call(ctx, node, message[Q]{ID: id, Next: true}, timeout)
		if err != nil {
			return nil, err
		}
		if archive = append(archive, m.Data...); m.Last {
			return archive, nil
		}
	}
	return nil, fmt.Errorf("the node sent more than %d bytes", MaxArchive)
}

// submit waits for a busy member, so that one operator's query does not abort another's change halfway.
// A refused request has had no effect.
func (c *Collector[Q]) submit(ctx context.Context, node member.NodeID, request message[Q]) error {
	for waited := time.Duration(0); ; waited += busyPause {
		response, err := c.call(ctx, node, request, replyTimeout)
		if response.Error != busyRefusal || waited >= c.cfg.Timeout {
			return err
		}
		pause, cancel := c.cfg.Bus.WithTimeout(ctx, busyPause)
		<-pause.Done()
		if cancel(); ctx.Err() != nil {
			return err
		}
	}
}

func (c *Collector[Q]) serve(client member.NodeID, request message[Q]) {
	if !c.cfg.Concurrent && !c.busy.CompareAndSwap(false, true) {
		c.topic.SendTo(client, message[Q]{ID: request.ID, Error: busyRefusal})
		return
	}
	rest, err := c.transfer(client, request)
	c.busy.Store(false)
	last := message[Q]{ID: request.ID, Data: rest, Last: true}
	if err != nil {
		last = message[Q]{ID: request.ID, Error: err.Error()}
	}
	c.topic.SendTo(client, last)
}

// transfer acknowledges a request, and sends all chunks of the response but the last, which it returns.
func (c *Collector[Q]) transfer(client member.NodeID, request message[Q]) ([]byte, error) {
	send := func(data []byte) error {
		_, err := c.call(context.Background(), client, message[Q]{ID: request.ID, Data: data}, replyTimeout)
		return err
	}
	if err := send(nil); err != nil {
		return nil, err
	}
	ctx, cancel := c.cfg.Bus.WithTimeout(context.Background(), c.cfg.Timeout)
	defer cancel()
	archive, err := c.cfg.Collect(ctx, *request.Request)
	if err == nil && len(archive) > MaxArchive {
		err = fmt.Errorf("the archive is %d bytes; the limit is %d", len(archive), MaxArchive)
	}
	for ; err == nil && len(archive) > chunkSize; archive = archive[chunkSize:] {
		err = send(archive[:chunkSize])
	}
	return archive, err
}
