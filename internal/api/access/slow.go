package access

import (
	"fmt"
	"time"

	"mainstay/ops"
)

// wait slows somebody down who gives wrong passwords.
type wait struct {
	wrong int
	until time.Time
}

const (
	longestWait = time.Minute
	// watched is how many names and addresses are watched at most: a flood of drawn names
	// must not fill the memory. It slows down everybody who is not watched.
	watched = 10_000
)

// places are under what a try is counted: a name that many addresses try, and an address
// that tries many names. Nobody is locked out for good.
func places(user, from string) []string { return []string{"user " + user, "address " + from} }

// mayTry refuses a try that comes too early after wrong ones.
func (g *Gate) mayTry(user, from string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.cfg.Now()
	for _, at := range places(user, from) {
		if left := g.slow[at].until.Sub(now); left > 0 {
			return &ops.Problem{Kind: ops.Denied, Msg: fmt.Sprintf("too many failed login attempts; try again in %d s", int(left/time.Second)+1),
				Remedy: "wait, or get a login link with: mainstay console open"}
		}
	}
	// Counted as wrong until it proves right: tries at the same time are no way around.
	g.count(now, user, from)
	return nil
}

// tried takes over how a try ended.
func (g *Gate) tried(right bool, user, from string) {
	if !right {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, at := range places(user, from) {
		delete(g.slow, at)
	}
}

func (g *Gate) count(now time.Time, user, from string) {
	if len(g.slow) > watched {
		for at, w := range g.slow { //order: each by itself
			if w.until.Add(longestWait).Before(now) {
				delete(g.slow, at)
			}
		}
	}
	for _, at := range places(user, from) {
		w := g.slow[at]
		if w.until.Add(longestWait).Before(now) {
			w.wrong = 0
		}
		w.wrong++
		w.until = now
		if w.wrong > freeTries {
			w.until = now.Add(min(time.Second<<min(w.wrong-freeTries-1, 10), longestWait))
		}
		g.slow[at] = w
	}
}

// freeTries is how many wrong passwords are forgiven at once.
const freeTries = 3
