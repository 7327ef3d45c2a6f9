package remote

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net"
	"slices"
	"time"
)

// Remote nodes get the cluster's keys from the member that holds their connection: when it
// begins and when they change, so that "mainstay cluster rekey" reaches them.

// markOf names a list of keys without telling them.
func markOf(keys [][]byte) string {
	sum := sha256.Sum256(bytes.Join(keys, nil))
	return hex.EncodeToString(sum[:8])
}

// keysOrder gives a remote node the keys as they are now; nil if they cannot be read.
func (l *Links) keysOrder() (order, string) {
	keys, err := l.Keys()
	if err != nil {
		l.Log.Error("cannot send the authentication keys to remote nodes", "error", err)
		return order{}, ""
	}
	return order{Keys: keys}, markOf(keys)
}

// ShareKeys gives the connected remote nodes the keys as they are now, and returns when they
// have them, or with ctx: then it names those that did not say so.
func (l *Links) ShareKeys(ctx context.Context) []string {
	o, mark := l.keysOrder()
	l.mu.Lock()
	for _, x := range l.links { //order: each has its own
		x.session.say(o)
	}
	l.mu.Unlock()
	tick := time.NewTicker(retry / 10)
	defer tick.Stop()
	for {
		without := l.without(mark)
		if len(without) == 0 {
			return nil
		}
		select {
		case <-ctx.Done():
			return without
		case <-tick.C:
		}
	}
}

// without lists, sorted, the connected remote nodes that have other keys.
func (l *Links) without(mark string) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []string
	for name, x := range l.links { //order: sorted below
		if x.up && x.keys != mark {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

// hasKeys notes which keys a remote node has.
func (l *Links) hasKeys(x *link, mark string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	x.keys = mark
}

// refused tells whether the other end did not take our certificate.
func refused(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "remote error"
}

// StoreKeys stores what a member gave.
func (s *Server) StoreKeys(keys [][]byte) {
	if s.cfg.TakeKeys == nil {
		return
	}
	if err := s.cfg.TakeKeys(keys); err != nil {
		s.cfg.Log.Error("cannot store the new authentication key; cluster nodes will fail to authenticate when they next reconnect", "error", err)
		return
	}
	s.cfg.Host.Inject(keyed{markOf(keys)})
}
