package colo

import (
	"fmt"
	"strconv"
	"strings"
)

// Record says which hosts have the guest's present state. It stands in the configuration,
// so all members agree on it and it survives the power loss of all. The zero value is that
// of a guest that never ran.
type Record struct {
	Primary   string // runs the guest, or ran it last
	Secondary string // is invited to hold a copy
	Offer     uint64 // of the secondary, which the invitation takes up
	Size      uint64 // of the disk that the secondary has to make, in bytes
	InStep    bool   // the secondary has all that clients were ever told
}

// String is the record as the configuration has it.
func (r Record) String() string {
	switch {
	case r.Primary == "":
		return ""
	case r.Secondary == "":
		return "primary=" + r.Primary
	}
	return fmt.Sprintf("primary=%s secondary=%s offer=%d size=%d in-step=%t", r.Primary, r.Secondary, r.Offer, r.Size, r.InStep)
}

// ParseRecord reads what String wrote, and nothing else: a guess could start a stale disk.
func ParseRecord(text string) (Record, error) {
	f := fields(text)
	r := Record{Primary: f["primary"], Secondary: f["secondary"], Offer: number(f["offer"]), Size: number(f["size"]), InStep: f["in-step"] == "true"}
	if r.String() != text {
		return Record{}, fmt.Errorf("invalid COLO pair record %q; set it to primary=NODE, where NODE is the host with the newest disk", text)
	}
	return r, nil
}

// Part is what a host does for the guest.
type Part string

// The parts. A host whose instance is stopped has none.
const (
	Spare     Part = "spare"     // runs no QEMU, and offers to become the secondary
	Secondary Part = "secondary" // runs a QEMU that clients do not hear
	Primary   Part = "primary"   // runs the QEMU that clients hear
)

// Word is what a host tells the others, in a transient attribute.
type Word struct {
	Part Part
	// Offer is good for one QEMU. A host whose QEMU ended makes a new one, so nobody takes
	// its next QEMU for the one that was in step.
	Offer   uint64
	Address string // where a secondary listens
}

// String is the word as the attribute has it.
func (w Word) String() string {
	out := string(w.Part)
	if w.Offer != 0 {
		out += fmt.Sprintf(" offer=%d", w.Offer)
	}
	if w.Address != "" {
		out += " address=" + w.Address
	}
	return out
}

// ParseWord reads a word, and ignores what it does not know.
func ParseWord(text string) Word {
	part, rest, _ := strings.Cut(text, " ")
	f := fields(rest)
	return Word{Part: Part(part), Offer: number(f["offer"]), Address: f["address"]}
}

func fields(text string) map[string]string {
	out := map[string]string{}
	for field := range strings.FieldsSeq(text) {
		name, value, _ := strings.Cut(field, "=")
		out[name] = value
	}
	return out
}

// number is 0 for what is none.
func number(text string) uint64 {
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0
	}
	return n
}
