package message

import "time"

// A single message costs a round of the token, which is more than handling it. When hundreds of
// operations are ordered and answered, their messages therefore wait briefly to share a round.
const (
	burstInterval = 2 * time.Millisecond  // messages at longer intervals never form a burst
	burstSize     = 200                   // this many messages above that rate are one
	burstDelay    = 20 * time.Millisecond // how long a message of a burst may wait
)

// burst is a leaky bucket of the orders and results of all members.
type burst struct{ emptyAt time.Duration }

// delay counts a message, and returns how long it may wait for others.
func (b *burst) delay(now time.Duration, m *Message) time.Duration {
	if !isRoutine(m) {
		return 0
	}
	b.emptyAt = min(max(b.emptyAt, now)+burstInterval, now+2*burstSize*burstInterval)
	if b.emptyAt-now > burstSize*burstInterval {
		return burstDelay
	}
	return 0
}

// isRoutine reports whether a message is an order or a result for which no client waits.
func isRoutine(m *Message) bool {
	u := m.Update
	return m.Order != nil || u != nil && u.Seq == 0 && len(u.Attributes)+len(u.Gone) == 0
}
