// Package rekey replaces the cluster's key so that any node can restart at any step, and rejoin.
//
// A node keeps two keys. Both adding a key and retiring one therefore drop the previous key, and
// either is safe only when every node has the newest key on its disk.
package rekey

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"mainstay/conf"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/query"
	"mainstay/internal/node/workqueue"
	"mainstay/ops"
)

// shareTimeout is how long remote nodes may take to store a new key until the members change over without them.
const shareTimeout = 10 * time.Second

// Host is a node's key files and links. Lists of keys begin with the newest.
type Host interface {
	NewKey() ([]byte, error)
	Path() string
	Read() ([][]byte, error)
	Store(keys [][]byte) error
	DeletePrevious() error
	// Share sends the stored keys to this node's remote nodes, and returns those that lack them when ctx ends.
	Share(ctx context.Context) []string

	InUse() [][]byte
	// Adopt has the event loop use the keys that Apply returns. It does not block.
	Adopt(key []byte)
	// Announce submits an engine.Rekey.
	Announce(ctx context.Context, key []byte) error
	// PeersHaveNewest reports whether the links are known to work with the newest key.
	PeersHaveNewest(ctx context.Context) bool
}

// Service is one member's part in key rotations.
type Service struct {
	Bus         *bus.Bus
	Host        Host
	Queries     *query.Service
	Queue       *workqueue.Queue // for disk writes
	DiskTimeout time.Duration
	File        func() *conf.Config
	// Members of release 0.1.0 report on their key files only in their readiness checks.
	RepeatChecks    func(context.Context) error
	ReportedProblem func(node string) (problem string, reported bool)
}

// Rotate replaces the key on all nodes.
func (r *Service) Rotate(ctx context.Context) error {
	for _, n := range r.File().Nodes {
		if !r.Bus.State().View.Has(n.ID) {
			return &ops.Problem{Kind: ops.Unavailable, Remedy: "start the node, or remove it from the cluster",
				Msg: fmt.Sprintf("node %s is offline and would not receive the new key", n.Name)}
		}
	}
	release, err := r.Queries.ClaimRotation(ctx)
	if err != nil {
		return err
	}
	defer release()
	return r.run(ctx)
}

// Receive handles an announced key, and runs on the event loop. The key is used only after it is on
// the disk, so that a daemon that restarts has the key that the others use.
func (r *Service) Receive(key []byte) {
	r.Queue.Add(func() {
		if err := r.store(key); err != nil {
			r.Bus.Log.Error("cannot update the authentication key file; "+
				"copy it from another node before this daemon restarts", "error", err)
		}
		r.Host.Adopt(key) // even after an error, or this node could not remain a member
	})
}

func (r *Service) store(key []byte) error {
	if len(key) == 0 {
		if err := r.Host.DeletePrevious(); err != nil {
			return err
		}
		ctx, cancel := r.Bus.WithTimeout(context.Background(), shareTimeout)
		cancel() // nothing depends on the remote nodes' confirmation
		r.Host.Share(ctx)
		return nil
	}
	if err := r.Host.Store(Apply(r.Host.InUse(), key)); err != nil {
		return err
	}
	ctx, cancel := r.Bus.WithTimeout(context.Background(), shareTimeout)
	defer cancel()
	if without := r.Host.Share(ctx); len(without) > 0 {
		r.Bus.Log.Error("remote nodes did not receive the new authentication key; "+
			"copy it to them, or they will be unable to reconnect", "nodes", without)
	}
	return nil
}

// Apply puts an announced key before the newest one. An empty key retires the previous one.
// Repeating either changes nothing.
func Apply(keys [][]byte, key []byte) [][]byte {
	switch {
	case len(key) == 0:
		return keys[:1]
	case bytes.Equal(keys[0], key):
		return keys
	}
	return [][]byte{key, keys[0]}
}

// Digests identify keys without revealing them.
func Digests(keys [][]byte) (digests []string) {
	for _, key := range keys {
		digests = append(digests, fmt.Sprintf("%x", sha256.Sum256(append([]byte("mainstay key record\n"), key...))))
	}
	return digests
}
