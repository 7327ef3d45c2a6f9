package ticket

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"net/netip"
	"slices"
	"time"
)

// ID is how a member is called on the wire.
type ID uint32

// Nobody stands where a member's ID would, if there is none.
const Nobody ID = 0xFFFFFFFF

// IDOf is the ID of the member with an address.
func IDOf(a netip.Addr) ID { return ID(crc32.ChecksumIEEE(a.AsSlice()) & 0x7FFFFFFF) }

// Code is a word of the protocol: four letters, or 0 for none.
type Code uint32

func code(letters string) Code { return Code(binary.BigEndian.Uint32([]byte(letters))) }

// String is the word's letters.
func (c Code) String() string {
	if c == 0 {
		return "-"
	}
	return string(binary.BigEndian.AppendUint32(nil, uint32(c)))
}

// Requests of members to each other.
var (
	AskState  = code("Stat") // what do you know of this ticket?
	TellState = code("MIdx")
	AskVote   = code("RVot")
	Vote      = code("VtFr")
	Heartbeat = code("HrtB")
	Update    = code("UpdE")
	Revoked   = code("Revk")
	Ack       = code("Ack.")
	Reject    = code("RJC!")
)

// Requests of clients, and the answers.
var (
	AskList      = code("CLst")
	AskPeers     = code("Peer")
	AskGrant     = code("CGnt")
	AskRevoke    = code("CRvk")
	AttrList     = code("ALst")
	AttrGet      = code("AGet")
	AttrSet      = code("ASet")
	AttrDelete   = code("ADel")
	AnswerText   = code("RLst")
	AnswerResult = code("Rslt")
	// These are our own; installed booth daemons answer that they do not know the command.
	AskOutlook   = code("Look") // what would the site do with the ticket, or without the option IfGranted, without it?
	AskRules     = code("Rule") // by which configuration does the member decide?
	AnswerSealed = code("RSeL") // a text that the signature covers
)

// Why something is said.
var (
	ByPerson    = code("Admn")
	LeaseOver   = code("TLst")
	OwnAgain    = code("Racq")
	SteppedDown = code("Spdn")
	CheckFailed = code("LocF")
)

// Results; 0 is success.
var (
	StillValid  = code("TVld")
	TermTooLow  = code("TOdt")
	NotLost     = code("Outd")
	More        = code("More")
	Pending     = code("Pend")
	Redirect    = code("Redr")
	Granted     = code("Over")
	NotGranted  = code("Tidl")
	BadArgument = code("IArg")
	BadAuth     = code("Auth")
	BadHandler  = code("XPrg")
	BadPrereq   = code("APrq")
	Failed      = code("Fail")
	NoAttribute = code("NAtr")
)

// Options of a client's request.
const (
	AtOnce    = 1 // a grant does not wait for sites that are silent
	Wait      = 2 // answer when it has ended
	WaitGrant = 4 // answer when the cluster has the ticket
	IfGranted = 1 // of AskOutlook
	IfLost    = 2 // of AskOutlook: granted because the site that had it was lost
)

// AllStopped is an option of our own among members: what needed the ticket has stopped, so
// acquire-after need not be waited for. Installed booth daemons do not look at it.
const AllStopped = 8

// HandOver is an option of our own for a revocation: the member that the request names as
// leader is to have the ticket next. The owner tells it YourTurn with the news that the
// ticket was revoked, so that a move ends also when its client is gone. Installed booth
// daemons look at neither.
const (
	HandOver = 16
	YourTurn = 32
)

// Sizes and constants of the format.
const (
	magic       = 0x5F1BA08C
	version     = 0x00010003
	HeaderSize  = 48
	ticketSize  = 76
	attrSize    = 256
	digestSize  = 28
	hmacSHA1    = 2
	nameSize    = 64
	valueSize   = 128
	MaxMessage  = HeaderSize + attrSize + digestSize
	MaxAnswer   = 1 << 20 // of a text
	maxKeySize  = 64
	minKeySize  = 8
	flagSigned  = 1
	lengthField = 24
)

// Message is one message of the protocol. Ticket and what follows it are there as far as
// the kind of message has them.
type Message struct {
	Sent    time.Time // zero without a key
	From    ID
	Cmd     Code
	Request Code // that this answers
	Options uint32
	Reason  Code
	Result  Code

	Ticket string
	Leader ID
	Term   uint32
	Left   uint32 // of the lease, in the unit of the configuration

	Name, Value string // of an attribute
	Body        Body
}

// Body is what follows the header of a message.
type Body uint8

// The bodies.
const (
	NoBody Body = iota
	TicketBody
	AttrBody
)

// Errors of messages that are not taken.
var (
	ErrFormat = errors.New("not a valid booth message")
	ErrDigest = errors.New("missing or invalid signature")
)

// Encode makes the bytes of a message, signed if there is a key.
func (m *Message) Encode(key []byte) []byte { return m.encode(key, "") }

// encode has a text follow the message, which its length counts and its signature does not
// cover; but in our own answers it does.
func (m *Message) encode(key []byte, text string) []byte {
	size := HeaderSize + len(text) + map[Body]int{TicketBody: ticketSize, AttrBody: attrSize}[m.Body]
	var flags, secs, micros uint32
	if len(key) > 0 {
		size += digestSize
		flags, secs, micros = flagSigned, uint32(m.Sent.Unix()), uint32(m.Sent.Nanosecond()/1000)
	}
	b := make([]byte, 0, size)
	for _, n := range []uint32{flags, secs, micros, magic, version, uint32(m.From), uint32(size),
		uint32(m.Cmd), uint32(m.Request), m.Options, uint32(m.Reason), uint32(m.Result)} {
		b = binary.BigEndian.AppendUint32(b, n)
	}
	switch m.Body {
	case TicketBody:
		b = appendText(b, m.Ticket, nameSize)
		b = binary.BigEndian.AppendUint32(b, uint32(m.Leader))
		b = binary.BigEndian.AppendUint32(b, m.Term)
		b = binary.BigEndian.AppendUint32(b, m.Left)
	case AttrBody:
		b = appendText(b, m.Ticket, nameSize)
		b = appendText(b, m.Name, nameSize)
		b = appendText(b, m.Value, valueSize)
	}
	if m.Cmd == AnswerSealed {
		b, text = append(b, text...), ""
	}
	if len(key) > 0 {
		b = append(b, digest(key, b)...)
	}
	return append(b, text...)
}

// appendText appends a text padded with zeros; one is always left.
func appendText(b []byte, s string, size int) []byte {
	field := make([]byte, size)
	copy(field[:size-1], s)
	return append(b, field...)
}

// textOf reads it back; what stands in the place of the last zero is none of it.
func textOf(b []byte) string {
	text, _, _ := bytes.Cut(b[:len(b)-1], []byte{0})
	return string(text)
}

// digest is what a signed message ends with.
func digest(key, covered []byte) []byte {
	h := hmac.New(sha1.New, key)
	h.Write(covered)
	out := make([]byte, digestSize)
	binary.BigEndian.PutUint32(out, hmacSHA1)
	copy(out[4:], h.Sum(nil))
	return out
}

// sender is whom a message says to be from.
func sender(b []byte) ID { return ID(binary.BigEndian.Uint32(b[20:])) }

// Length is how long a message says that it is; 0 if its header is not complete.
func Length(b []byte) int {
	if len(b) < HeaderSize {
		return 0
	}
	return int(binary.BigEndian.Uint32(b[lengthField:]))
}

// Decode reads a message whose text, if it is followed by one, was cut off. With a key it
// must be signed.
func Decode(b, key []byte) (*Message, error) {
	if len(b) < HeaderSize {
		return nil, fmt.Errorf("%w: %d bytes", ErrFormat, len(b))
	}
	at := func(i int) uint32 { return binary.BigEndian.Uint32(b[i:]) }
	if at(12) != magic || at(16) != version || at(lengthField) != uint32(len(b)) {
		return nil, fmt.Errorf("%w: magic %#x, version %#x, length %d of %d", ErrFormat, at(12), at(16), at(lengthField), len(b))
	}
	m := &Message{From: ID(at(20)), Cmd: Code(at(28)), Request: Code(at(32)), Options: at(36), Reason: Code(at(40)), Result: Code(at(44))}
	body := b[HeaderSize:]
	if n := len(body); n == digestSize || n == ticketSize+digestSize || n == attrSize+digestSize {
		body = body[:n-digestSize]
		m.Sent = time.Unix(int64(at(4)), int64(at(8)%1e6)*1000)
	}
	covered := HeaderSize + len(body)
	if len(key) > 0 && !hmac.Equal(digest(key, b[:covered]), b[covered:]) {
		return nil, ErrDigest
	}
	switch len(body) {
	case 0:
	case ticketSize:
		m.Body, m.Ticket = TicketBody, textOf(body[:nameSize])
		m.Leader, m.Term, m.Left = ID(at(112)), at(116), at(120)
	case attrSize:
		m.Body, m.Ticket = AttrBody, textOf(body[:nameSize])
		m.Name, m.Value = textOf(body[nameSize:2*nameSize]), textOf(body[2*nameSize:])
	default:
		return nil, fmt.Errorf("%w: unexpected body size of %d bytes", ErrFormat, len(body))
	}
	return m, nil
}

// DecodeAnswer reads what a client is answered. The text of a booth command is not covered
// by the signature.
func DecodeAnswer(b, key []byte) (*Message, string, error) {
	if len(b) < HeaderSize {
		return nil, "", ErrFormat
	}
	switch Code(binary.BigEndian.Uint32(b[28:])) {
	case AnswerText, AttrList, AttrGet:
	case AnswerSealed:
		return decodeSealed(b, key)
	default:
		m, err := Decode(b, key)
		return m, "", err
	}
	end := HeaderSize
	if b[3]&flagSigned != 0 {
		end += digestSize
	}
	if len(b) < end || len(key) > 0 && !hmac.Equal(digest(key, b[:HeaderSize]), b[HeaderSize:end]) {
		return nil, "", ErrDigest
	}
	head := slices.Clone(b[:HeaderSize])
	binary.BigEndian.PutUint32(head[lengthField:], HeaderSize)
	m, err := Decode(head, nil)
	return m, string(b[end:]), err
}

// decodeSealed reads an answer whose signature is its end and covers all of it.
func decodeSealed(b, key []byte) (*Message, string, error) {
	end := len(b)
	if b[3]&flagSigned != 0 {
		end -= digestSize
	}
	if end < HeaderSize || len(key) > 0 && !hmac.Equal(digest(key, b[:end]), b[end:]) {
		return nil, "", ErrDigest
	}
	head := slices.Clone(b[:HeaderSize])
	binary.BigEndian.PutUint32(head[lengthField:], HeaderSize)
	m, err := Decode(head, nil)
	return m, string(b[HeaderSize:end]), err
}

// Key makes the shared key of a key file's contents.
func Key(file []byte) ([]byte, error) {
	key := file[:min(len(file), maxKeySize)]
	if !bytes.ContainsFunc(key, func(r rune) bool { return r >= 0x80 }) {
		key = bytes.Trim(key, " \t\n\v\f\r")
	}
	const remedy = "generate a new key with booth-keygen and copy it to all members"
	switch {
	case len(key) < minKeySize:
		return nil, &ConfError{Msg: fmt.Sprintf("the key is %d bytes; the minimum is %d", len(key), minKeySize), Remedy: remedy}
	case key[0] == 0:
		return nil, &ConfError{Msg: "the key begins with a zero byte, which makes booth silently skip signing", Remedy: remedy}
	}
	return key, nil
}
