package coroserver

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"mainstay/internal/adapter/cmapkeys"
)

// maxKeys bounds the keys that clients can add.
const maxKeys = 4096

// keyStore is the node's configuration database: read-only keys that reflect its state, and keys
// that clients have written. As in Corosync, those stay on the node and end with the daemon.
type keyStore struct {
	node    Node
	current atomic.Bool // the derived keys are computed only on demand
	watched atomic.Bool
	changed chan struct{}

	mu       sync.Mutex
	values   map[string]value
	names    []string // sorted
	derived  map[string]value
	watchers map[*cmapSession]bool
}

func newKeyStore(node Node) *keyStore {
	return &keyStore{node: node, changed: make(chan struct{}, 1), values: map[string]value{}, watchers: map[*cmapSession]bool{}}
}

// invalidate never blocks.
func (k *keyStore) invalidate() {
	k.current.Store(false)
	if k.watched.Load() {
		select {
		case k.changed <- struct{}{}:
		default:
		}
	}
}

// follow notifies the watchers of changes in the node's state, until ctx ends.
func (k *keyStore) follow(ctx context.Context) {
	for {
		select {
		case <-k.changed:
			k.lockAndRefresh()
			k.mu.Unlock()
		case <-ctx.Done():
			return
		}
	}
}

func (k *keyStore) lockAndRefresh() {
	k.mu.Lock()
	if k.current.Swap(true) {
		return
	}
	now := k.node.Snapshot()
	before := k.derived
	k.derived = valuesOf(cmapkeys.Main(now.State, now.Conf, now.Text))
	for _, name := range slices.Sorted(maps.Keys(before)) {
		k.put(name, k.derived[name])
	}
	for _, name := range slices.Sorted(maps.Keys(k.derived)) {
		k.put(name, k.derived[name])
	}
}

// put is called with mu held. The zero value deletes the key.
func (k *keyStore) put(name string, v value) {
	old := k.values[name]
	if old == v {
		return
	}
	k.values[name] = v
	if i, found := slices.BinarySearch(k.names, name); !found {
		k.names = slices.Insert(k.names, i, name)
	} else if v == (value{}) {
		k.names = slices.Delete(k.names, i, i+1)
		delete(k.values, name)
	}
	for w := range k.watchers {
		w.notify(name, old, v)
	}
}

func (k *keyStore) get(name string) (_ value, found bool) {
	k.lockAndRefresh()
	defer k.mu.Unlock()
	v, found := k.values[name]
	return v, found
}

func (k *keyStore) seek(from string) (name string, _ value) {
	k.lockAndRefresh()
	defer k.mu.Unlock()
	if i, _ := slices.BinarySearch(k.names, from); i < len(k.names) {
		name = k.names[i]
	}
	return name, k.values[name]
}

// update replaces a key with the result of edit, on behalf of a client.
func (k *keyStore) update(name string, edit func(old value) (value, result)) result {
	k.lockAndRefresh()
	defer k.mu.Unlock()
	if _, derived := k.derived[name]; derived || isSetting(name) {
		return errAccess
	}
	old, exists := k.values[name]
	v, res := edit(old)
	switch {
	case res != ok:
		return res
	case !isValidKey(name):
		return errNameTooLong
	case !exists && len(k.values)-len(k.derived) >= maxKeys:
		return errNoMemory
	}
	k.put(name, v)
	return ok
}

// isSetting reports whether Corosync would act on a key. To store it would pretend that it takes effect.
func isSetting(name string) bool {
	prefixes := []string{"totem.", "nodelist.", "quorum.", "logging.", "system.", "runtime.", "config.", "cfg.", "nozzle.", "uidgid.config.",
		"resources.watchdog", "resources.system.", "internal_configuration."}
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
}

// editTrackers calls a function that changes the trackers of a session.
func (k *keyStore) editTrackers(s *cmapSession, edit func()) {
	k.lockAndRefresh()
	defer k.mu.Unlock()
	edit()
	if k.watchers[s] = true; len(s.trackers.open) == 0 {
		delete(k.watchers, s)
	}
	k.watched.Store(len(k.watchers) > 0)
	if !k.current.Load() { // a change that came before the store above
		k.invalidate()
	}
}

// statistics is the read-only map of link statistics.
type statistics struct{ *client }

func (s statistics) read() map[string]value {
	state := *s.node.Snapshot().State
	state.Links = s.node.Links(s.ctx)
	return valuesOf(cmapkeys.Stats(&state))
}

func (s statistics) get(name string) (_ value, found bool) {
	v, found := s.read()[name]
	return v, found
}

func (s statistics) seek(from string) (first string, _ value) {
	values := s.read()
	for name := range values {
		if name >= from && (first == "" || name < first) {
			first = name
		}
	}
	return first, values[first]
}
