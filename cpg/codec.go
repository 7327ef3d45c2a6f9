package cpg

import (
	"bytes"
	"encoding/binary"

	"mainstay/member"
)

// A frame is this prefix, the ring ID, and a sequence of records. Numbers are big-endian.
const (
	framePrefix  = "cpg1"
	frameHeader  = len(framePrefix) + 4 + 8
	recordHeader = 1 + 1 + 1 + 4 + 4 + 4
)

// IsFrame reports whether a multicast payload belongs to this package.
func IsFrame(data []byte) bool { return bytes.HasPrefix(data, []byte(framePrefix)) }

type kind uint8

const (
	kindMessage kind = iota
	kindJoin
	kindLeave
	kindDisconnect
	kindSummary // begins a frame; a join follows for each local member
	kindLag
)

type record struct {
	kind  kind
	group string
	pid   uint32
	Payload
}

func (r record) size() int { return recordHeader + len(r.group) + len(r.Data) }

func newFrame(id member.RingID, capacity int) []byte {
	return appendRing(append(make([]byte, 0, frameHeader+capacity), framePrefix...), id)
}

func appendRing(b []byte, id member.RingID) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, uint32(id.Rep)), id.Seq)
}

func appendRecord(b []byte, r record) []byte {
	b = append(b, byte(r.kind), byte(r.Part), byte(len(r.group)))
	b = binary.BigEndian.AppendUint32(b, r.pid)
	b = binary.BigEndian.AppendUint32(b, r.Total)
	b = binary.BigEndian.AppendUint32(b, uint32(len(r.Data)))
	return append(append(b, r.group...), r.Data...)
}

// parseFrame appends to records, or returns none if the frame is malformed. They share its memory.
func parseFrame(b []byte, records []record) (id member.RingID, _ []record) {
	if len(b) < frameHeader || !IsFrame(b) {
		return id, nil
	}
	header := b[len(framePrefix):]
	id = member.RingID{Rep: member.NodeID(binary.BigEndian.Uint32(header)), Seq: binary.BigEndian.Uint64(header[4:])}
	for b = b[frameHeader:]; len(b) > 0; {
		if len(b) < recordHeader {
			return id, nil
		}
		r := record{kind: kind(b[0]), pid: binary.BigEndian.Uint32(b[3:]), Payload: Payload{Part: Part(b[1]), Total: binary.BigEndian.Uint32(b[7:])}}
		name, size := int(b[2]), binary.BigEndian.Uint32(b[11:])
		b = b[recordHeader:]
		if r.kind > kindLag || r.Part > Last || name > MaxName || size > MaxData || name+int(size) > len(b) {
			return id, nil
		}
		r.group, r.Data, b = string(b[:name]), b[name:][:size], b[name:][size:]
		records = append(records, r)
	}
	return id, records
}
