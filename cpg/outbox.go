package cpg

import "mainstay/member"

const (
	// window is the number of undelivered bytes at which the ring gets no further frame. The cluster's
	// own messages queue behind them.
	window = 128 << 10
	// batchSize is the size up to which records share a frame.
	batchSize = 16 << 10
)

type request struct {
	client Client
	record
}

// outbox holds the requests of local clients until this node has delivered them.
type outbox struct {
	queue    []request
	sent     int // leading requests that the ring has
	inFlight int // their size
	byClient map[Client]int
}

func (o *outbox) push(r request) {
	o.queue = append(o.queue, r)
	o.byClient[r.client] += r.size()
}

// nextFrame returns nil if there is nothing to send, or the window is full.
func (o *outbox) nextFrame(id member.RingID) []byte {
	if o.sent == len(o.queue) || o.inFlight >= window {
		return nil
	}
	end, size := o.sent+1, o.queue[o.sent].size()
	for ; end < len(o.queue) && size+o.queue[end].size() <= batchSize; end++ {
		size += o.queue[end].size()
	}
	frame := newFrame(id, size)
	for _, r := range o.queue[o.sent:end] {
		frame = appendRecord(frame, r.record)
	}
	o.sent, o.inFlight = end, o.inFlight+size
	return frame
}

// acknowledge removes the oldest request, which has been delivered, and returns its client.
func (o *outbox) acknowledge() Client {
	r := o.queue[0]
	o.queue[0] = request{}
	o.queue, o.sent, o.inFlight = o.queue[1:], o.sent-1, o.inFlight-r.size()
	if o.byClient[r.client] -= r.size(); o.byClient[r.client] == 0 {
		delete(o.byClient, r.client)
	}
	return r.client
}

// rewind causes all undelivered requests to be sent again.
func (o *outbox) rewind() { o.sent, o.inFlight = 0, 0 }
