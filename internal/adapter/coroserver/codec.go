package coroserver

import (
	"bytes"
	"encoding/binary"

	"mainstay/member"
)

// Messages are C structures in the machine's byte order. Most fields are padded to 8 bytes.
const (
	requestHeader  = 16 // ID and size
	responseHeader = 24 // and a result
)

// result is a cs_error_t.
type result uint32

const (
	ok              result = 1
	errLibrary      result = 2
	errInvalidParam result = 7
	errNoMemory     result = 8
	errBadHandle    result = 9
	errBusy         result = 10
	errAccess       result = 11
	errNotExist     result = 12
	errNameTooLong  result = 13
	errExist        result = 14
	errInterrupt    result = 16
	errNoResources  result = 18
	errNotSupported result = 19
	errFailed       result = 21
	errNoSections   result = 27 // the end of an iteration
)

// decoder reads the fields of a request, whose length the caller has checked.
type decoder struct{ rest []byte }

func (r *decoder) take(n int) []byte {
	field := r.rest[:n]
	r.rest = r.rest[n:]
	return field
}

func (r *decoder) u32() uint32    { return binary.NativeEndian.Uint32(r.take(4)) }
func (r *decoder) u64() uint64    { return binary.NativeEndian.Uint64(r.take(8)) }
func (r *decoder) padded() uint32 { return binary.NativeEndian.Uint32(r.take(8)) }

// text reads a field of fixed size up to its first NUL.
func (r *decoder) text(size int) string {
	text, _, _ := bytes.Cut(r.take(size), []byte{0})
	return string(text)
}

// encoder builds a response or an event.
type encoder struct{ b []byte }

// respond begins a response. The libraries ignore its ID.
func respond(r result) *encoder { return newMessage(0, r, 0) }

func newEvent(id uint32) *encoder { return newMessage(id, ok, 0) }

func newMessage(id uint32, r result, capacity int) *encoder {
	e := &encoder{make([]byte, 0, responseHeader+capacity)}
	return e.padded(id).padded(0).padded(uint32(r))
}

func (e *encoder) bytes(p ...byte) *encoder {
	e.b = append(e.b, p...)
	return e
}

func (e *encoder) u32(values ...uint32) *encoder {
	for _, v := range values {
		e.b = binary.NativeEndian.AppendUint32(e.b, v)
	}
	return e
}

func (e *encoder) u64(v uint64) *encoder {
	e.b = binary.NativeEndian.AppendUint64(e.b, v)
	return e
}

func (e *encoder) padded(v uint32) *encoder { return e.u32(v, 0) }

// align pads the message to a multiple of 8 bytes.
func (e *encoder) align() *encoder { return e.text("", -len(e.b)&7) }

// text fills a field of fixed size.
func (e *encoder) text(s string, size int) *encoder {
	e.b = append(e.b, make([]byte, size)...)
	copy(e.b[len(e.b)-size:], s)
	return e
}

func (e *encoder) ring(id member.RingID) *encoder { return e.padded(uint32(id.Rep)).u64(id.Seq) }

func (e *encoder) nodes(ids []member.NodeID) *encoder {
	for _, id := range ids {
		e.u32(uint32(id))
	}
	return e
}

func (e *encoder) finish() []byte {
	binary.NativeEndian.PutUint32(e.b[8:], uint32(len(e.b)))
	return e.b
}

func count[T any](list []T) uint32 { return uint32(len(list)) }

func boolean(b bool) uint32 {
	if b {
		return 1
	}
	return 0
}
