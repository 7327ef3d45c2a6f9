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

// Sender turns this node's messages into submissions to the provider.
type Sender struct {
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
func (s *Sender) Send(now time.Duration, m *Message, payload []byte, safe bool) []ring.Submit {
	if len(payload) <= ring.MaxPayload {
		return []ring.Submit{{Payload: payload, Safe: safe, Within: s.burst.delay(now, m)}}
	}
	s.last++
	large := largeMessage{s.last, deflate(payload), safe, m.Head != nil || m.Part != nil}
	s.undelivered = append(s.undelivered, large)
	return s.split(large)
}

// Observe counts a message of another member towards a burst.
func (s *Sender) Observe(now time.Duration, m *Message) { s.burst.delay(now, m) }

// Delivered records that a large message of this node has arrived completely.
func (s *Sender) Delivered(number uint64) {
	s.undelivered = slices.DeleteFunc(s.undelivered, func(m largeMessage) bool { return m.number == number })
}

// Install begins a membership, and sends again what the previous one did not deliver completely.
func (s *Sender) Install(id member.RingID) (out []ring.Submit) {
	s.ring = id
	s.undelivered = slices.DeleteFunc(s.undelivered, func(m largeMessage) bool { return m.oneUse })
	for _, m := range s.undelivered {
		out = append(out, s.split(m)...)
	}
	return out
}

func (s *Sender) split(m largeMessage) (out []ring.Submit) {
	count := (len(m.data) + fragmentSize - 1) / fragmentSize
	for data := range slices.Chunk(m.data, fragmentSize) {
		f := Fragment{s.ring, m.number, len(out), count, data}
		out = append(out, ring.Submit{Payload: Encode(Message{Fragment: &f}), Safe: m.safe && f.Index == count-1})
	}
	return out
}

// Receiver joins the fragments of one membership.
type Receiver struct {
	ring    member.RingID
	partial map[member.NodeID][]byte
}

// Install begins a membership, and discards incomplete messages.
func (r *Receiver) Install(id member.RingID) { r.ring, r.partial = id, map[member.NodeID][]byte{} }

// Add returns the wire form of a message if this is its last fragment, and otherwise nil.
func (r *Receiver) Add(from member.NodeID, f Fragment) ([]byte, error) {
	if f.Ring != r.ring {
		return nil, nil
	}
	if f.Index == 0 {
		r.partial[from] = nil
	}
	data := append(r.partial[from], f.Data...)
	if f.Index < f.Of-1 {
		r.partial[from] = data
		return nil, nil
	}
	delete(r.partial, from)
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
