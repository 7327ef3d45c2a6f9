package engine

import (
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"slices"

	"mainstay/member"
	"mainstay/replica"
	"mainstay/ring"
)

// A message that is too large for the ring goes compressed and in pieces, and is
// handled where its last piece stands in the agreed order. Pieces hold in the view in
// which they were sent: if it ends before all are delivered, members forget what they
// have, and the sender begins anew in the next one.

// pieceSize bounds a piece; its JSON is a third larger.
const pieceSize = ring.MaxPayload / 2

// piece is a part of a large message. Number tells the messages of a sender apart.
type piece struct {
	Ring      member.RingID
	Number    uint64
	Index, Of int
	Data      []byte
}

// bulky is a large message of this node that is on its way.
type bulky struct {
	number uint64
	data   []byte // compressed
	safe   bool
	view   bool // it means nothing in another view
}

// bulk is what a node has of large messages.
type bulk struct {
	sent   []bulky
	last   uint64
	halves map[member.NodeID][]byte // what came of others' and of this node's own
}

// spread hands a message to the ring, in pieces if it is large.
func (e *Engine) spread(m message, safe bool) {
	payload := e.cfg.Shared.encode(m)
	if len(payload) <= ring.MaxPayload {
		e.ringIn(ring.Submit{Payload: payload, Safe: safe, Within: e.company(m)})
		return
	}
	e.bulk.last++
	b := bulky{e.bulk.last, deflate(payload), safe, m.Head != nil || m.Part != nil}
	e.bulk.sent = append(e.bulk.sent, b)
	e.sendPieces(b)
}

func (e *Engine) sendPieces(b bulky) {
	of := (len(b.data) + pieceSize - 1) / pieceSize
	for i := range of {
		data := b.data[i*pieceSize : min(len(b.data), (i+1)*pieceSize)]
		e.ringIn(ring.Submit{Payload: encode(message{Piece: &piece{e.view.Ring, b.number, i, of, data}}), Safe: b.safe && i == of-1})
	}
}

// bulkAgain begins large messages anew that the last view did not deliver whole.
func (e *Engine) bulkAgain() {
	e.bulk.halves = map[member.NodeID][]byte{}
	e.bulk.sent = slices.DeleteFunc(e.bulk.sent, func(b bulky) bool { return b.view })
	for _, b := range e.bulk.sent {
		e.sendPieces(b)
	}
}

// piece takes a part of a large message; the last one has it handled.
func (e *Engine) piece(from member.NodeID, p piece) {
	if p.Ring != e.view.Ring {
		return
	}
	if p.Index == 0 {
		e.bulk.halves[from] = nil
	}
	e.bulk.halves[from] = append(e.bulk.halves[from], p.Data...)
	if p.Index < p.Of-1 {
		return
	}
	whole := e.bulk.halves[from]
	delete(e.bulk.halves, from)
	if from == e.cfg.Self {
		e.bulk.sent = slices.DeleteFunc(e.bulk.sent, func(b bulky) bool { return b.number == p.Number })
	}
	payload, err := inflate(whole)
	if err != nil {
		panic("engine: cannot reassemble a large message from node " + from.String() + ": " + err.Error())
	}
	e.deliver(from, payload)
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
		panic("engine: compressing into memory failed: " + err.Error())
	}
	return out.Bytes()
}

func inflate(data []byte) ([]byte, error) {
	out, err := io.ReadAll(flate.NewReader(bytes.NewReader(data)))
	if err != nil {
		return nil, fmt.Errorf("decompress: %w", err)
	}
	return out, nil
}

// MaxChange bounds one change of the configuration, as XML.
const MaxChange = 64 << 20

// checkSize refuses a change that cannot be told to all members.
func (e *Engine) checkSize(edits []replica.WireEdit) error {
	size := 0
	for _, w := range edits {
		size += len(w.XML)
	}
	limit, why := MaxChange, ""
	if !e.replica.Capabilities().Fragments {
		limit, why = ring.MaxPayload/2, " while a cluster node runs an older version"
	}
	if size <= limit {
		return nil
	}
	return fmt.Errorf("the update is %d bytes, but the limit is %d%s: split it into smaller updates", size, limit, why)
}
