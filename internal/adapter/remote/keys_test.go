package remote

import (
	"slices"
	"sync"
	"testing"

	"mainstay/agent"
)

// ring is a key file.
type ring struct {
	mu   sync.Mutex
	keys [][]byte
}

func (r *ring) read() ([][]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.keys), nil
}

func (r *ring) write(keys [][]byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.keys = keys
	return nil
}

// A new key reaches the remote node, and then the old one is good for nobody. One that was
// out of reach when the key was made is known by the old one as long as members have it.
func TestKeysChange(t *testing.T) {
	there := &ring{keys: [][]byte{[]byte("old")}}
	addr, _, _ := serveIn(t, t.TempDir(), "127.0.0.1:0", func(c *ServerConfig) { c.Keys, c.TakeKeys = there.read, there.write })
	member := func(keys ...string) *member {
		r := &ring{}
		for _, k := range keys {
			r.keys = append(r.keys, []byte(k))
		}
		m := newMember("")
		m.Keys = r.read
		return m
	}
	m := member("new", "old")
	m.start(addr, 1, "m")
	if e := await[Ended](t, m); e.Result.RC != agent.OK {
		t.Fatalf("by the old key: %+v", e.Result)
	}
	if without := m.ShareKeys(t.Context()); len(without) > 0 {
		t.Errorf("the new key did not reach %v", without)
	}
	m.Keys = (&ring{keys: [][]byte{[]byte("new")}}).read
	if without := m.ShareKeys(t.Context()); len(without) > 0 {
		t.Errorf("the old key is kept by %v", without)
	}
	m.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 6, "")
	for key, want := range map[string]agent.Code{"old": agent.GenericError, "new": agent.OK} {
		m := member(key)
		m.start(addr, 2, key)
		if e := await[Ended](t, m); e.Result.RC != want {
			t.Errorf("key %s: %+v", key, e.Result)
		}
		m.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 6, "")
	}
}
