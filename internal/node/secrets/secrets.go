// Package secrets replicates the secret parameters of resources (cibsecret) to all cluster nodes.
package secrets

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mainstay/engine"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/internal/node/workqueue"
	"mainstay/member"
	"mainstay/ops"
)

// Replicator keeps the secrets of all members equal. They travel in ordered multicast messages,
// which are encrypted like all cluster traffic. Members of older releases ignore them.
type Replicator struct {
	// Encrypted reports whether cluster traffic is. If not, this node offers no secrets.
	Encrypted func() bool

	bus   *bus.Bus
	topic *bus.Topic[parcel]
	store *secret.Retrying
	work  workqueue.Queue // parcels reach the disk in the agreed order

	toRemotes func(secret.Snapshot)
	caughtUp  atomic.Pointer[platform.Signal] // closed when the latest catchUp has ended
	writes    sync.Map                        // its keys are the *pendingWrite of this node
	arrivals  bus.Arrivals                    // belongs to the event loop
}

// New returns a Replicator. It calls toRemotes at the start and after each change.
func New(b *bus.Bus, disk secret.ReadWriter, toRemotes func(secret.Snapshot)) *Replicator {
	k := &Replicator{bus: b, toRemotes: toRemotes, work: workqueue.Queue{Runtime: b}}
	k.Encrypted = func() bool { return true }
	k.store = &secret.Retrying{Disk: disk,
		AfterFunc: func(d time.Duration, work func()) { b.AfterFunc(d, func() { k.work.Add(work) }) }}
	k.work.Add(func() { k.forward(parcel{}) })
	k.topic = bus.Open(b, topicName, k.handle)
	b.Follow(k.follow)
	return k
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

const topicName = "secrets"

// receiptTimeout is how long a member may take to put secrets on its disk.
const receiptTimeout = 10 * time.Second

func (k *Replicator) handle(from member.NodeID, p parcel) {
	if p.Receipt != nil || from == k.bus.Self && p.ID == "" {
		return
	}
	for w := range k.writes.Range {
		w.(*pendingWrite).observe(p)
	}
	k.work.Add(func() {
		r := receipt{Node: k.bus.Self}
		if err := k.take(p); err != nil {
			k.bus.Log.Error("cannot store resource secrets", "event", "secrets", "error", err)
			r.Err = err.Error()
		}
		if len(p.Secrets) > 0 {
			k.forward(p)
		}
		if p.ID != "" {
			k.topic.Send(parcel{ID: p.ID, Receipt: &r})
		}
	})
}

func (k *Replicator) take(p parcel) error {
	var errs []error
	for _, x := range p.Secrets {
		if !p.Newer || secret.IsNewer(k.store, x) || k.isRepetition(p, x) {
			errs = append(errs, k.store.Put(x))
		}
	}
	if p.Offer && k.Encrypted() {
		errs = append(errs, k.answerOffer(p))
	}
	return errors.Join(errs...)
}

// isRepetition reports whether a command asks again for a secret that this node may have only in memory.
func (k *Replicator) isRepetition(p parcel, x secret.Secret) bool {
	have, _ := k.store.Get(x.Resource, x.Parameter) // an unreadable one is replaced anyway
	return p.ID != "" && !p.Offer && have.Changed.Equal(x.Changed)
}

// answerOffer sends what this node has newer. A secret that the sender does not have at all
// may have been deleted while this node was away; the CIB tells whether it is in use.
func (k *Replicator) answerOffer(p parcel) error {
	own, err := k.store.All()
	used := listReferences(k.bus.State().CIB)
	newer := slices.DeleteFunc(own, func(x secret.Secret) bool {
		i := slices.IndexFunc(p.Secrets, func(o secret.Secret) bool { return o.Resource == x.Resource && o.Parameter == x.Parameter })
		if i < 0 {
			return !used[x.Name()] && x.Resource != secret.Receivers
		}
		return !x.Changed.After(p.Secrets[i].Changed)
	})
	if len(newer) > 0 {
		k.topic.Send(parcel{Secrets: newer, Newer: true})
	}
	return err
}

// follow has the DC offer its secrets to all members after a node joins.
func (k *Replicator) follow(s engine.State) {
	if !k.arrivals.Observe(s) || len(s.View.Members) < 2 || !k.Encrypted() {
		return
	}
	k.catchUp(s)
	if s.Coordinator == k.bus.Self {
		k.work.Add(func() { k.topic.Send(parcel{Secrets: k.readAll(), Newer: true, Offer: true}) })
	}
}

// AwaitReceipt sends an empty parcel, and waits until a member has acknowledged it. It is the only
// round trip that members of older releases offer. Call it within Bus.InOneMembership.
func (k *Replicator) AwaitReceipt(ctx context.Context, node member.NodeID) error {
	_, err := k.gatherReceipts(ctx, parcel{}, []member.NodeID{node})
	return err
}

func (k *Replicator) gatherReceipts(ctx context.Context, p parcel, from []member.NodeID,
) (map[member.NodeID]parcel, error) {
	if p.ID == "" {
		p.ID = k.bus.NewID()
	}
	return k.topic.Gather(ctx, bus.Request[parcel]{Message: p, From: from,
		IsResponse: func(r parcel) bool { return r.ID == p.ID && r.Receipt != nil }})
}

// spread has all members keep secrets, and waits until they do.
func (k *Replicator) spread(ctx context.Context, list []secret.Secret) error {
	ctx, cancel := k.bus.WithTimeout(ctx, receiptTimeout)
	defer cancel()
	write, sent := &pendingWrite{last: parcel{Secrets: list}}, false
	k.writes.Store(write, nil)
	defer k.writes.Delete(write)
	var failed []string
	err := k.bus.InOneMembership(ctx, func(ctx context.Context, s *engine.State) error {
		if sent { // after this round trip, the previous attempt has been delivered or lost
			if err := k.AwaitReceipt(ctx, k.bus.Self); err != nil {
				return err
			}
		}
		sent = true
		receipts, err := k.gatherReceipts(ctx, write.nextParcel(k.bus.NewID()), s.View.Members)
		failed = nil
		for _, id := range s.View.Members {
			if r := receipts[id].Receipt; r == nil {
				failed = append(failed, fmt.Sprintf("node %s did not respond", id))
			} else if r.Err != "" {
				failed = append(failed, fmt.Sprintf("node %s: %s", id, r.Err))
			}
		}
		return err
	})
	if err != nil && len(failed) == 0 {
		failed = []string{"the membership is changing"}
	}
	if len(failed) > 0 {
		return &ops.Problem{Kind: ops.Failed, Msg: "cannot store the secrets on all nodes: " + strings.Join(failed, "; "),
			Remedy: "fix the problem, then run \"cibsecret sync\" on this node"}
	}
	return nil
}

// Store stores secrets on all members and waits for their confirmation. An empty list stands for
// all secrets of this node. The caller must make sure that cluster traffic is encrypted.
func (k *Replicator) Store(ctx context.Context, list []ops.Secret) error {
	var out []secret.Secret
	for _, x := range list {
		s := secret.Secret{Resource: x.Resource, Parameter: x.Parameter, Value: []byte(x.Value), Gone: x.Gone, Changed: k.bus.Now()}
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
