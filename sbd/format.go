// Package sbd knows how nodes fence each other by messages on a shared disk: the layout
// of such a disk as the program sbd writes it, its settings, and the rules by which a
// node that watches its own slot lives or ends.
package sbd

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// The layout: the header is in sector 0; slot N has the node's name in sector 1+2N and
// the message for it in the sector after that.
const (
	magic       = "SBD_SBD_"
	major       = 2
	minor       = 1
	DefaultSlot = 255 // slots of a new disk
	MaxName     = 63  // bytes of a node's name
	nameField   = MaxName + 1
	// MinSector is the smallest sector there is.
	MinSector = 512
)

// Header is the first sector of a disk.
type Header struct {
	Minor      uint8 // of the version; the major one is 2
	UUID       [16]byte
	Slots      int
	SectorSize int
	Timeouts   Timeouts
}

// Timeouts are those that all nodes share, because they stand on the disk; whole seconds.
type Timeouts struct {
	Watchdog time.Duration // a node that cannot read the disks for so long resets itself
	Allocate time.Duration // between taking a slot and seeing that nobody else took it
	Loop     time.Duration // between two looks at the slot
	Msgwait  time.Duration // after it a message has been obeyed, or the node is reset
}

// DefaultTimeouts are those of a new disk.
func DefaultTimeouts() Timeouts {
	return Timeouts{Watchdog: 5 * time.Second, Allocate: 2 * time.Second, Loop: time.Second, Msgwait: 10 * time.Second}
}

// NewHeader is the header of a new disk.
func NewHeader(uuid [16]byte, sector int, t Timeouts) Header {
	return Header{Minor: minor, UUID: uuid, Slots: DefaultSlot, SectorSize: sector, Timeouts: t}
}

// Errors of disks that hold something else.
var (
	ErrNoHeader = errors.New("no SBD header found; \"sbd -d DEVICE create\" initializes the device and overwrites its contents")
	ErrNoSlot   = errors.New("the node has no slot on this disk")
	ErrFull     = errors.New("all slots are in use")
)

// ParseHeader reads the first sector of a disk whose sectors have a size.
func ParseHeader(b []byte, sector int) (Header, error) {
	if len(b) < 0x31 || string(b[:len(magic)]) != magic {
		return Header{}, ErrNoHeader
	}
	if b[8] != major {
		return Header{}, fmt.Errorf("unsupported SBD header version %d (expected %d)", b[8], major)
	}
	u := func(at int) uint32 { return binary.BigEndian.Uint32(b[at:]) }
	sec := func(at int) time.Duration { return time.Duration(u(at)) * time.Second }
	h := Header{Minor: b[0x20], UUID: [16]byte(b[0x21:0x31]), Slots: int(b[9]), SectorSize: int(u(0x0c)),
		Timeouts: Timeouts{Watchdog: sec(0x10), Allocate: sec(0x14), Loop: sec(0x18), Msgwait: sec(0x1c)}}
	if h.SectorSize != sector {
		return Header{}, fmt.Errorf("the SBD header specifies a sector size of %d bytes, but the disk uses %d", h.SectorSize, sector)
	}
	return h, nil
}

// Sector is the header as it stands on the disk.
func (h Header) Sector() []byte {
	b := make([]byte, h.SectorSize)
	copy(b, magic)
	b[8], b[9] = major, byte(h.Slots)
	for i, v := range []uint32{uint32(h.SectorSize), seconds(h.Timeouts.Watchdog), seconds(h.Timeouts.Allocate),
		seconds(h.Timeouts.Loop), seconds(h.Timeouts.Msgwait)} {
		binary.BigEndian.PutUint32(b[0x0c+4*i:], v)
	}
	b[0x20] = h.Minor
	copy(b[0x21:], h.UUID[:])
	return b
}

func seconds(d time.Duration) uint32 { return uint32(d / time.Second) }

// ID writes the UUID as people read it.
func (h Header) ID() string {
	s := hex.EncodeToString(h.UUID[:])
	return s[:8] + "-" + s[8:12] + "-" + s[12:16] + "-" + s[16:20] + "-" + s[20:]
}

// NameSector is the number of the sector with the name of a slot's node; the message for
// it follows.
func NameSector(slot int) int { return 1 + 2*slot }

// Sectors is how many sectors a disk uses.
func (h Header) Sectors() int { return 1 + 2*h.Slots }

// Message is what a slot holds.
type Message byte

// The messages.
const (
	Clear Message = iota
	Test
	Reset
	Off
	Exit
	Crashdump
)

var words = []string{"clear", "test", "reset", "off", "exit", "crashdump"}

// String implements fmt.Stringer.
func (m Message) String() string {
	if int(m) < len(words) {
		return words[m]
	}
	return "undefined"
}

// ParseMessage reads the name of a message.
func ParseMessage(s string) (Message, error) {
	if i := slices.Index(words, s); i >= 0 {
		return Message(i), nil
	}
	return 0, fmt.Errorf("unknown message %q: expected one of %s", s, strings.Join(words, ", "))
}

// Fences tells whether a message ends the node that it is for.
func (m Message) Fences() bool { return m == Reset || m == Off || m == Crashdump }

// Slot is a node's place on a disk.
type Slot struct {
	Number int
	Name   string
	Mail
}

// Mail is a message and its sender.
type Mail struct {
	Message Message
	From    string
}

// ParseName reads a name's sector; used is false if nobody has the slot.
func ParseName(b []byte) (name string, used bool) { return text(b[1:]), b[0] != 0 }

// ParseMail reads a message's sector.
func ParseMail(b []byte) Mail { return Mail{Message(b[0]), text(b[1:])} }

// text reads a name, which ends with a zero byte.
func text(b []byte) string {
	b = b[:min(len(b), MaxName)]
	if i := slices.Index(b, 0); i >= 0 {
		b = b[:i]
	}
	return string(b)
}

// NameText is the sector of a slot that a node has.
func NameText(name string, sector int) []byte { return field(1, name, sector) }

// MailText is the sector of a message.
func MailText(m Mail, sector int) []byte { return field(byte(m.Message), m.From, sector) }

func field(first byte, name string, sector int) []byte {
	b := make([]byte, max(sector, 1+nameField))
	b[0] = first
	copy(b[1:nameField], Short(name))
	return b
}

// Short is a name as far as it fits on a disk.
func Short(name string) string { return name[:min(len(name), MaxName)] }

// Same tells whether two names are of one node: as on the disk, without regard to case.
func Same(a, b string) bool { return strings.EqualFold(Short(a), Short(b)) }
