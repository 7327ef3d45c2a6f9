package engine

import "time"

// A lone message costs the cluster a round of the token, which is more than all else that
// is done with it. When hundreds of operations are ordered and answered, their messages
// therefore wait a moment for each other.
const (
	crowdPace  = 2 * time.Millisecond  // messages that follow each other more slowly never crowd
	crowdSize  = 200                   // so many more than that are a crowd
	crowdWaits = 20 * time.Millisecond // how long each of them may wait
)

// crowd is a leaky bucket of the orders and results of all members: when it will be empty.
type crowd struct{ over time.Duration }

// count adds a message, and tells whether it is one of a crowd.
func (c *crowd) count(now time.Duration) bool {
	c.over = min(max(c.over, now)+crowdPace, now+2*crowdSize*crowdPace)
	return c.over-now > crowdSize*crowdPace
}

// routine tells the messages of which there can be thousands, and for which no client waits.
func routine(m message) bool {
	u := m.Update
	return m.Order != nil || u != nil && u.Seq == 0 && len(u.Attributes)+len(u.Gone) == 0
}

// company is how long a message of this node may wait for others.
func (e *Engine) company(m message) time.Duration {
	if routine(m) && e.crowd.count(e.now.Mono) {
		return crowdWaits
	}
	return 0
}
