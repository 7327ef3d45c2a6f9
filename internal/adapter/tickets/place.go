package tickets

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/api/client"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
	"mainstay/ops"
	"mainstay/ticket"
	"mainstay/ticket/outlook"
)

// Cluster is the place of a site: the CIB's status, which all nodes have.
type Cluster struct {
	Client *client.Client
	Log    *slog.Logger // reports what delays the release of a ticket; may be nil

	mu      sync.Mutex
	waiting []recording
	writing bool
	took    time.Duration // by the last write
}

// recording is a state that waits to be written.
type recording struct {
	ticket.Record
	since time.Time
	done  chan error

	repeated bool // see repeatLate
}

// Tickets reads the states of the tickets, nil if there is none.
func (c *Cluster) Tickets(ctx context.Context) (*cib.Elem, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()
	return orNone(c.Client.Query(ctx, "", ticketsPath))
}

// Agreed reads them as all members of a partition with quorum have them. A cluster that goes
// on without quorum (no-quorum-policy=ignore) may do so here, too.
func (c *Cluster) Agreed(ctx context.Context) (*cib.Elem, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()
	root, err := c.Client.CIB(ctx)
	if err != nil {
		return nil, err
	}
	if option.NoQuorumPolicy.Get(cib.Options(root, time.Now())) == "ignore" {
		return c.Tickets(ctx)
	}
	return orNone(c.Client.Agreed(ctx, "", ticketsPath))
}

const ticketsPath = "/cib/status/tickets"

func orNone(e *cib.Elem, err error) (*cib.Elem, error) {
	var p *ops.Problem
	if errors.As(err, &p) && p.Kind == ops.NotFound {
		return nil, nil
	}
	return e, err
}

// Record implements Place. States that come while others are written share the next write.
func (c *Cluster) Record(ctx context.Context, r ticket.Record) error {
	x := recording{Record: r, since: time.Now(), done: make(chan error, 1)}
	c.mu.Lock()
	c.waiting = append(c.waiting, x)
	first := !c.writing
	c.writing = true
	c.mu.Unlock()
	if first {
		go c.write()
	}
	select {
	case err := <-x.done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// write writes until nothing waits.
func (c *Cluster) write() {
	for {
		c.mu.Lock()
		batch := c.waiting
		c.waiting = nil
		c.writing = len(batch) > 0
		c.mu.Unlock()
		if len(batch) == 0 {
			return
		}
		err := c.writeAll(batch)
		for _, x := range batch {
			x.done <- err
		}
	}
}

// writeAll makes one change of several states. Nodes hold a lease to what is left of it when
// they see it, so the time until then is taken off.
func (c *Cluster) writeAll(batch []recording) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTime)
	defer cancel()
	all, err := c.Tickets(ctx)
	if err != nil {
		return err
	}
	var states []*cib.Elem
	begin := time.Now()
	for _, x := range batch {
		if x.Granted && x.Rest > 0 {
			x.Rest = max(x.Rest-begin.Sub(x.since)-c.took, time.Millisecond)
		}
		states = append(states, ticket.StateElem(x.Record, all.ChildID("ticket_state", x.Ticket), time.Now()))
	}
	err = c.put(ctx, states...)
	if c.took = time.Since(begin); c.took > stalledWrite {
		c.took = stalledWrite // a stall says nothing about the next write
		c.repeatLate(batch)
	}
	return err
}

// put merges attributes into the states of tickets.
func (c *Cluster) put(ctx context.Context, states ...*cib.Elem) error {
	_, err := c.Client.Edit(ctx, change(states...), nil)
	return err
}

func change(states ...*cib.Elem) []cib.Edit {
	return []cib.Edit{{Op: cib.OpModify, Scope: "status", Elem: cib.New("tickets").Append(states...)}}
}

// Revoke takes a ticket away from the cluster, also in a part of it that has no quorum: what
// runs on there (no-quorum-policy=freeze) may run at another site by now.
func (c *Cluster) Revoke(ctx context.Context, name string) error {
	state := cib.New("ticket_state", cib.Attr{Name: "id", Value: name}, cib.Attr{Name: "granted", Value: "false"})
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()
	_, err := c.Client.Forced(true).Edit(ctx, change(state), nil)
	return err
}

// Change implements Place.
func (c *Cluster) Change(ctx context.Context, x ticket.Change) error {
	state := cib.New("ticket_state", cib.Attr{Name: "id", Value: x.Ticket})
	if !x.Gone {
		return c.put(ctx, state.With(x.Name, x.Value))
	}
	all, err := c.Tickets(ctx)
	if err != nil {
		return err
	}
	had := all.ChildID("ticket_state", x.Ticket)
	if had == nil {
		return nil
	}
	path := "/cib/status/tickets/ticket_state[@id='" + x.Ticket + "']"
	_, err = c.Client.Edit(ctx, []cib.Edit{{Op: cib.OpReplace, XPath: path, Elem: had.Without(x.Name)}}, nil)
	return err
}

// Foresee implements Place.
func (c *Cluster) Foresee(ctx context.Context, name string, granted bool) (*outlook.Outlook, error) {
	root, err := c.Client.CIB(ctx)
	if err != nil {
		return nil, err
	}
	return outlook.Of(root, time.Now(), name, granted), nil
}

// File is the place of an arbitrator: nothing runs there.
type File struct {
	Path string

	mu    sync.Mutex
	known []ticket.Memory
}

// Load reads what was written; blank if there is nothing.
func (f *File) Load() (memory []ticket.Memory, blank bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	text, err := bounded.ReadFile(f.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, true, os.MkdirAll(filepath.Dir(f.Path), 0o700)
	}
	if err == nil {
		err = json.Unmarshal(text, &f.known)
	}
	return slices.Clone(f.known), err != nil, err
}

// Record implements Place.
func (f *File) Record(_ context.Context, r ticket.Record) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.known = slices.DeleteFunc(f.known, func(m ticket.Memory) bool { return m.Ticket == r.Ticket })
	f.known = append(f.known, r.Memory)
	text, err := json.Marshal(f.known)
	if err != nil {
		return err
	}
	return hostfs.WriteFile(f.Path, text, 0o600)
}

// Drained implements Place.
func (f *File) Drained(context.Context, string) error { return nil }

// Change implements Place.
func (f *File) Change(context.Context, ticket.Change) error { return nil }

// Foresee implements Place.
func (f *File) Foresee(context.Context, string, bool) (*outlook.Outlook, error) {
	return &outlook.Outlook{}, nil
}
