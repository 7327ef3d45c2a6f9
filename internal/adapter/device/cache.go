package device

import (
	"errors"
	"sync"
	"time"
)

const (
	// firstLoadWait is shorter than the default stall tolerance, because a restarting daemon sends no
	// heartbeats meanwhile.
	firstLoadWait = 5 * time.Second
	// reloadInterval is long because an attempt can take seconds of CPU time.
	reloadInterval = time.Minute
)

var errLoading = errors.New("it is still being read")

// CacheIdentity starts load, and returns a function that reports the result without blocking. That
// function repeats a failed load in the background, so that a timeout during a busy boot does not
// leave the node without its quorum device.
func CacheIdentity(load func() (*Identity, error)) func() (*Identity, error) {
	c := &identityCache{load: load, loading: true, err: errLoading}
	loaded := make(chan struct{})
	go func() {
		defer close(loaded)
		c.reload()
	}()
	select {
	case <-loaded:
	case <-time.After(firstLoadWait):
	}
	return c.get
}

type identityCache struct {
	load func() (*Identity, error)

	mu       sync.Mutex
	identity *Identity
	err      error
	loadedAt time.Time
	loading  bool
}

func (c *identityCache) reload() {
	identity, err := c.load()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.identity, c.err, c.loadedAt, c.loading = identity, err, time.Now(), false
}

func (c *identityCache) get() (*Identity, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil && !c.loading && time.Since(c.loadedAt) >= reloadInterval {
		c.loading = true
		go c.reload()
	}
	return c.identity, c.err
}
