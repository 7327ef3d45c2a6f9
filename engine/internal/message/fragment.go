package message

import (
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"slices"
	"time"

	"mainstay/member"
	"mainstay/ring"
)

// fragmentSize bounds the data of a fragment; its JSON is a third larger.
const fragmentSize = ring.MaxPayload / 2

// Fragment is a part of a compressed message. Number identifies the message among its sender's.
type Fragment struct {
	Ring      member.RingID
	Number    uint64
	Index, Of int
	Data      []byte
}

// Transport turns this node's messages into submissions to the provider, and joins the delivered fragments.
type Transport struct {
	partial     map[member.NodeID][]byte // by sender
	ring        member.RingID
	undelivered []largeMessage
	last        uint64 // the number of the latest large message
	burst       burst
}

type largeMessage struct {
	number uint64
	data   []byte // compressed
	safe   bool
	oneUse bool // it has no meaning in a later membership
}

// Send returns the submissions for a message and its wire form. With safe, it is delivered only when
// every member has received it.
func (t *Transport) Send(now time.Duration, m *Message, payload []byte, safe bool) []ring.Submit {
	if len(payload) <= ring.MaxPayload {
		return []ring.Submit{{Payload: payload, Safe: safe, Within: t.burst.delay(now, m)}}
	}
	t.last++
	large := largeMessage{t.last, deflate(payload), safe, m.Head != nil || m.Part != nil}
	t.undelivered = append(t.undelivered, large)
	return t.split(large)
}

// Observe counts a message of another member towards a burst.
func (t *Transport) Observe(now time.Duration, m *Message) { t.burst.delay(now, m) }

// Install begins a membership. Incomplete messages are discarded, and this node's are sent again.
func (t *Transport) Install(id member.RingID) (out []ring.Submit) {
	t.ring, t.partial = id, map[member.NodeID][]byte{}
	t.undelivered = slices.DeleteFunc(t.undelivered, func(m largeMessage) bool { return m.oneUse })
	for _, m := range t.undelivered {
		out = append(out, t.split(m)...)
	}
	return out
}

func (t *Transport) split(m largeMessage) (out []ring.Submit) {
	count := (len(m.data) + fragmentSize - 1) / fragmentSize
	for data := range slices.Chunk(m.data, fragmentSize) {
		f := Fragment{t.ring, m.number, len(out), count, data}
		out = append(out, ring.Submit{Payload: Encode(Message{Fragment: &f}), Safe: m.safe && f.Index == count-1})
	}
	return out
}

// Receive returns the wire form of a message if this is its last fragment, and otherwise nil.
func (t *Transport) Receive(from member.NodeID, own bool, f Fragment) ([]byte, error) {
	if f.Ring != t.ring || t.partial == nil {
		return nil, nil
	}
	if f.Index == 0 {
		t.partial[from] = nil
	}
	data := append(t.partial[from], f.Data...)
	if f.Index < f.Of-1 {
		t.partial[from] = data
		return nil, nil
	}
	delete(t.partial, from)
	if own {
		t.undelivered = slices.DeleteFunc(t.undelivered, func(m largeMessage) bool { return m.number == f.Number })
	}
	payload, err := io.ReadAll(flate.NewReader(bytes.NewReader(data)))
	if err != nil {
		return nil, fmt.Errorf("reassemble a large message from node %s: %w", from, err)
	}
	return payload, nil
}

func deflate(data []byte) []byte {
	var out bytes.Buffer
	z, err := flate.NewWriter(&out, flate.BestSpeed)
	if err == nil {
		_, err = z.Write(data)
	}
	if err == nil {
		err = z.Close()
	}
	if err != nil {
		panic("message: compressing into memory failed: " + err.Error())
	}
	return out.Bytes()
}
