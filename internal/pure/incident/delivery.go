package incident

import (
	"cmp"
	"slices"
	"time"

	"mainstay/ops"
)

const (
	// SendTimeout limits one attempt.
	SendTimeout = 20 * time.Second
	// AcceptTimeout is added once a mail server has the whole message. It may be scanning it, and would
	// deliver a copy for every attempt that gives up (RFC 5321, 4.5.3.2.6).
	AcceptTimeout = 10 * time.Minute
	// shareTime lets a record reach the disks before its notice is sent. Otherwise the loss of the
	// sender could leave a receiver with a beginning whose end nobody reports.
	shareTime = time.Second
	// turnTime is how long each member leaves a notice to the one before it, which may have no
	// route to the receiver. It exceeds burstPause plus SendTimeout.
	turnTime               = 90 * time.Second
	firstRetry, lastRetry  = 5 * time.Second, 2 * time.Minute
	burstSize, burstWindow = 10, time.Hour
	burstPause             = time.Minute // between the messages after a burst
	noticesPerMessage      = 200
)

// outbox is this member's progress with one receiver.
type outbox struct {
	Receiver
	sending   bool
	queued    map[noticeID]time.Time // since when
	notBefore time.Time
	retry     time.Duration
	lastError string
	sent      []time.Time // within burstWindow
}

type noticeID struct {
	incident string
	stage    stage
}

// Delivery is a message that has to be sent. Its result goes to Machine.Finish.
type Delivery struct {
	Receiver  Receiver
	incidents []Incident
}

// SetReceivers takes the configured receivers. One that has changed is tried again at once.
func (m *Machine) SetReceivers(list []Receiver) {
	var outboxes []*outbox
	for _, r := range list {
		b := cmp.Or(m.findOutbox(r), &outbox{})
		if b.Receiver.Receiver != r.Receiver {
			*b = outbox{Receiver: r, sending: b.sending}
		}
		outboxes = append(outboxes, b)
	}
	m.outboxes = outboxes
	if len(list) == 0 {
		m.tracker = tracker{}
	}
}

func (m *Machine) findOutbox(r Receiver) *outbox {
	if i := slices.IndexFunc(m.outboxes, func(b *outbox) bool { return b.ID == r.ID }); i >= 0 {
		return m.outboxes[i]
	}
	return nil
}

func (m *Machine) enqueue(x *Incident) {
	for _, b := range m.outboxes {
		if x.advance(b.ID, unreported) {
			m.ledger.markChanged(x)
		}
	}
}

func (m *Machine) listQueued(r Receiver) (list []*Incident) {
	for _, x := range m.ledger.list {
		if x.isQueuedFor(r) {
			list = append(list, x)
		}
	}
	return list
}

// TakeDeliveries returns the messages to send now. Each has all that is queued for its receiver.
func (m *Machine) TakeDeliveries(now time.Time) (list []Delivery) {
	m.ledger.prune(now, func(x *Incident) bool {
		return slices.ContainsFunc(m.outboxes, func(b *outbox) bool { return x.isQueuedFor(b.Receiver) })
	})
	turn := slices.Index(m.listSenders(now), m.self)
	for _, b := range m.outboxes {
		queue := m.listQueued(b.Receiver)
		queue = queue[:min(len(queue), noticesPerMessage)]
		waited := b.trackQueue(now, queue)
		if turn < 0 || b.sending || now.Before(b.notBefore) || waited < shareTime+time.Duration(turn)*turnTime {
			continue
		}
		d := Delivery{Receiver: b.Receiver}
		for _, x := range queue {
			if now.Sub(b.queued[noticeID{x.ID, x.stage()}]) >= shareTime {
				d.incidents = append(d.incidents, x.clone())
			}
		}
		b.sending = true
		list = append(list, d)
	}
	return list
}

// trackQueue returns how long the oldest notice has waited.
func (b *outbox) trackQueue(now time.Time, queue []*Incident) (longest time.Duration) {
	queued := map[noticeID]time.Time{}
	for _, x := range queue {
		id := noticeID{x.ID, x.stage()}
		queued[id] = cmp.Or(b.queued[id], now)
		longest = max(longest, now.Sub(queued[id]))
	}
	b.queued = queued
	if len(queue) == 0 && b.lastError != "" { // another member has succeeded
		b.lastError, b.retry, b.notBefore = "", 0, now
	}
	return longest
}

// Finish takes the result of a delivery.
func (m *Machine) Finish(now time.Time, d Delivery, err error) {
	b := m.findOutbox(d.Receiver)
	if b == nil {
		return
	}
	b.sending = false
	if err != nil {
		b.retry = min(max(2*b.retry, firstRetry), lastRetry)
		b.lastError, b.notBefore = err.Error(), now.Add(b.retry)
		return
	}
	b.lastError, b.retry = "", 0
	b.sent = append(slices.DeleteFunc(b.sent, func(at time.Time) bool { return now.Sub(at) > burstWindow }), now)
	if len(b.sent) >= burstSize {
		b.notBefore = now.Add(burstPause)
	}
	for _, sent := range d.incidents {
		sent.markDelivered(d.Receiver, m.self)
		m.ledger.markChanged(m.ledger.merge(sent))
	}
}

// ListErrors returns why this member cannot deliver, by the name of the receiver.
func (m *Machine) ListErrors() map[string]string {
	found := map[string]string{}
	for _, b := range m.outboxes {
		if b.lastError != "" {
			found[b.Name] = b.lastError
		}
	}
	return found
}

// Describe returns the receivers and the open incidents.
func (m *Machine) Describe(now time.Time) ops.Notifications {
	out := ops.Notifications{Receivers: []ops.ReceiverStatus{}, Open: []ops.Notice{}}
	for _, b := range m.outboxes {
		s := ops.ReceiverStatus{Name: b.Name, Kind: b.Kind, Target: DescribeTarget(b.Receiver.Receiver),
			Waiting: len(m.listQueued(b.Receiver))}
		for _, id := range m.listSenders(now) {
			if s.Waiting > 0 {
				s.Error = cmp.Or(s.Error, m.peers[id].Errors[b.Name])
			}
		}
		out.Receivers = append(out.Receivers, s)
	}
	for _, x := range m.ledger.list {
		if x.stage() == begun && len(m.outboxes) > 0 { // without a receiver, nobody ends them
			out.Open = append(out.Open, x.describe(unreported))
		}
	}
	return out
}
