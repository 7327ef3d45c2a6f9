// Package secrets replicates the secret parameters of resources (cibsecret) to all cluster nodes.
package secrets

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/adapter/secret"
	"mainstay/member"
	"mainstay/ops"
)

// Replicator keeps the secrets of all members equal. They travel in ordered multicast messages,
// which are encrypted like all cluster traffic. Members of older releases ignore them.
type Replicator struct {
	store     secret.Store
	self      member.NodeID
	log       *slog.Logger
	multicast func(payload []byte)
	cib       func() *cib.Elem

	mu      sync.Mutex
	busy    bool     // somebody carries out what is in work
	work    []parcel // in the order in which it came
	next    int
	waiting map[string]*delivery // by parcel
	view    []member.NodeID
}

// Config is what a Replicator needs from the daemon.
type Config struct {
	Dir       string // of the secrets; "" for the default
	Self      member.NodeID
	Log       *slog.Logger
	Multicast func(payload []byte) // must not block
	CIB       func() *cib.Elem     // returns the current CIB
}

// New returns a Replicator.
func New(c Config) *Replicator {
	return &Replicator{store: secret.Store{Dir: cmp.Or(c.Dir, secret.Dir)}, self: c.Self, log: c.Log, cib: c.CIB,
		multicast: c.Multicast, waiting: map[string]*delivery{}}
}

// parcel is what members send each other.
type parcel struct {
	ID      string          // of a request that wants receipts, "" for none
	Secrets []secret.Secret `json:",omitempty"`
	// Newer: only what is newer than the receiver's is taken. Offer: these are all that
	// the sender has, and who has newer ones sends them back.
	Newer   bool     `json:",omitempty"`
	Offer   bool     `json:",omitempty"`
	Receipt *receipt `json:",omitempty"`
}

// receipt says that a member has what a parcel brought on its disk, or why not.
type receipt struct {
	Node member.NodeID
	Err  string `json:",omitempty"`
}

// delivery is a parcel that this node wants receipts for.
type delivery struct {
	missing []member.NodeID // members that have not answered yet
	failed  []string
	over    chan struct{} // closed when nobody is missing
}

// lose stops waiting for the members that are chosen.
func (d *delivery) lose(gone func(member.NodeID) bool) {
	if len(d.missing) == 0 {
		return
	}
	if d.missing = slices.DeleteFunc(d.missing, gone); len(d.missing) == 0 {
		close(d.over)
	}
}

// parcelMark begins a payload with a parcel.
const parcelMark = "secrets\n"

// receiptTimeout is how long a member may take to put secrets on its disk.
const receiptTimeout = 10 * time.Second

func (k *Replicator) send(p parcel) {
	payload, err := json.Marshal(p)
	if err != nil {
		panic(err) // strings, numbers and times
	}
	k.multicast(append([]byte(parcelMark), payload...))
}

// Deliver handles a multicast message, and ignores those of other services. It runs on the event
// loop, and leaves disk writes to another goroutine.
func (k *Replicator) Deliver(from member.NodeID, payload []byte) {
	text, ours := bytes.CutPrefix(payload, []byte(parcelMark))
	var p parcel
	if !ours || json.Unmarshal(text, &p) != nil {
		return // of another program
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if p.Receipt != nil {
		if d := k.waiting[p.ID]; d != nil {
			if p.Receipt.Err != "" {
				d.failed = append(d.failed, fmt.Sprintf("node %s: %s", p.Receipt.Node, p.Receipt.Err))
			}
			d.lose(func(m member.NodeID) bool { return m == p.Receipt.Node })
		}
		return
	}
	if from == k.self && p.ID == "" {
		return
	}
	k.work = append(k.work, p)
	if !k.busy {
		k.busy = true
		go k.carryOut()
	}
}

// carryOut puts what came on the disk, one after the other, until nothing is left.
func (k *Replicator) carryOut() {
	for {
		k.mu.Lock()
		if len(k.work) == 0 {
			k.busy = false
			k.mu.Unlock()
			return
		}
		p := k.work[0]
		k.work = k.work[1:]
		k.mu.Unlock()
		err := k.take(p)
		if err != nil {
			k.log.Error("cannot store resource secrets", "event", "secrets", "error", err)
		}
		if p.ID != "" {
			r := receipt{Node: k.self}
			if err != nil {
				r.Err = err.Error()
			}
			k.send(parcel{ID: p.ID, Receipt: &r})
		}
	}
}

func (k *Replicator) take(p parcel) error {
	var errs []error
	for _, x := range p.Secrets {
		if p.Newer {
			if have, err := k.store.Get(x.Resource, x.Parameter); err == nil && !x.Changed.After(have.Changed) {
				continue
			}
		}
		errs = append(errs, k.store.Put(x))
	}
	if p.Offer {
		errs = append(errs, k.answerOffer(p))
	}
	return errors.Join(errs...)
}

// answerOffer sends what this node has newer. A secret that the sender does not have at all
// may have been deleted while this node was away; the CIB tells whether it is in use.
func (k *Replicator) answerOffer(p parcel) error {
	own, err := k.store.All()
	newer := slices.DeleteFunc(own, func(x secret.Secret) bool {
		i := slices.IndexFunc(p.Secrets, func(o secret.Secret) bool { return o.Resource == x.Resource && o.Parameter == x.Parameter })
		if i < 0 {
			return !inUse(k.cib(), x)
		}
		return !x.Changed.After(p.Secrets[i].Changed)
	})
	if len(newer) > 0 {
		k.send(parcel{Secrets: newer, Newer: true})
	}
	return err
}

// inUse tells whether the CIB refers to a secret.
func inUse(root *cib.Elem, x secret.Secret) bool {
	found := false
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if e.ID() == x.Resource {
			for set := range e.Named("instance_attributes") {
				for nv := range set.Named("nvpair") {
					found = found || nv.Get("name") == x.Parameter && nv.Get("value") == secret.Mark
				}
			}
		}
		return !found
	})
	return found
}

// Follow tracks the membership. After a node joins, the DC offers its secrets to all members.
// Follow runs on the event loop.
func (k *Replicator) Follow(s engine.State) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !s.Synced || slices.Equal(k.view, s.View.Members) {
		return
	}
	joined := slices.ContainsFunc(s.View.Members, func(m member.NodeID) bool { return !slices.Contains(k.view, m) })
	k.view = slices.Clone(s.View.Members)
	for _, d := range k.waiting {
		d.lose(func(m member.NodeID) bool { return !slices.Contains(k.view, m) })
	}
	if !joined || len(k.view) < 2 || s.Coordinator != k.self {
		return
	}
	go func() {
		all, err := k.store.All()
		if err != nil {
			k.log.Error("cannot read resource secrets", "event", "secrets", "error", err)
		}
		k.send(parcel{Secrets: all, Newer: true, Offer: true})
	}()
}

// AwaitReceipt sends an empty parcel, and waits until a member has acknowledged it or has left.
// It is the only round trip that members of older releases offer.
func (k *Replicator) AwaitReceipt(ctx context.Context, node member.NodeID) error {
	if d := k.deliver(ctx, nil, []member.NodeID{node}); len(d.missing) > 0 {
		return ctx.Err()
	}
	return nil
}

// deliver sends secrets, and collects the receipts of some members until ctx ends.
func (k *Replicator) deliver(ctx context.Context, list []secret.Secret, members []member.NodeID) *delivery {
	k.mu.Lock()
	k.next++
	id := fmt.Sprintf("%s.%d.%d", k.self, time.Now().UnixNano(), k.next)
	if members == nil { // all
		members = slices.Clone(k.view)
	}
	d := &delivery{missing: members, over: make(chan struct{})}
	k.waiting[id] = d
	k.mu.Unlock()
	k.send(parcel{ID: id, Secrets: list})
	select {
	case <-d.over:
	case <-ctx.Done():
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.waiting, id)
	return d
}

// spread has all members keep secrets, and waits until they do.
func (k *Replicator) spread(ctx context.Context, list []secret.Secret) error {
	ctx, cancel := context.WithTimeout(ctx, receiptTimeout)
	defer cancel()
	d := k.deliver(ctx, list, nil)
	for _, m := range d.missing {
		d.failed = append(d.failed, fmt.Sprintf("node %s did not respond", m))
	}
	if len(d.failed) > 0 {
		return &ops.Problem{Kind: ops.Failed, Msg: "cannot store the secrets on all nodes: " + strings.Join(d.failed, "; "),
			Remedy: "fix the problem, then run \"cibsecret sync\" on this node"}
	}
	return nil
}

// Store stores secrets on all members and waits for their confirmation. An empty list stands for
// all secrets of this node. The caller must make sure that cluster traffic is encrypted.
func (k *Replicator) Store(ctx context.Context, list []ops.Secret) error {
	var out []secret.Secret
	for _, x := range list {
		s := secret.Secret{Resource: x.Resource, Parameter: x.Parameter, Value: []byte(x.Value), Gone: x.Gone, Changed: time.Now()}
		if have, err := k.store.Get(x.Resource, x.Parameter); err == nil && !s.Changed.After(have.Changed) {
			s.Changed = have.Changed.Add(1) // the clock was set back
		}
		out = append(out, s)
	}
	if len(list) == 0 {
		all, err := k.store.All()
		if err != nil {
			return err
		}
		out = all
	}
	return k.spread(ctx, out)
}
