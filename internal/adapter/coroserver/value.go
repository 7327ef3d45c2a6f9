package coroserver

import (
	"encoding/binary"
	"math"
	"strconv"
	"strings"

	"mainstay/conf"
)

// valueType is a cmap_value_types_t. The integers come in pairs, signed before unsigned.
type valueType uint8

const (
	typeInt8   valueType = 1
	typeUint8  valueType = 2
	typeUint16 valueType = 4
	typeInt32  valueType = 5
	typeUint32 valueType = 6
	typeUint64 valueType = 8
	typeFloat  valueType = 9
	typeDouble valueType = 10
	typeString valueType = 11
	typeBinary valueType = 12
)

const maxValueSize = 16 << 10

func (t valueType) isInteger() bool { return t >= typeInt8 && t <= typeUint64 }

// size returns the length of a numeric type in bytes, and -1 for others.
func (t valueType) size() int {
	switch {
	case t.isInteger():
		return 1 << ((t - typeInt8) / 2)
	case t == typeFloat:
		return 4
	case t == typeDouble:
		return 8
	}
	return -1
}

// value is the value of a key as C programs see it. The zero value stands for a missing key.
type value struct {
	kind valueType
	data string
}

// newValue validates what a client has sent. A string may come with or without its terminator.
func newValue(kind valueType, data []byte) (_ value, valid bool) {
	switch {
	case len(data) > maxValueSize:
		return value{}, false
	case kind == typeString:
		text, rest, _ := strings.Cut(string(data), "\x00")
		return value{kind, text + "\x00"}, rest == ""
	}
	return value{kind, string(data)}, kind == typeBinary || len(data) == kind.size()
}

// newNumber truncates bits to the size of a numeric type.
func newNumber(kind valueType, bits uint64) value {
	var data []byte
	switch kind.size() {
	case 1:
		data = []byte{byte(bits)}
	case 2:
		data = binary.NativeEndian.AppendUint16(nil, uint16(bits))
	case 4:
		data = binary.NativeEndian.AppendUint32(nil, uint32(bits))
	default:
		data = binary.NativeEndian.AppendUint64(nil, bits)
	}
	return value{kind, string(data)}
}

// bits is the inverse of newNumber.
func (v value) bits() uint64 {
	data := []byte(v.data)
	switch len(data) {
	case 1:
		return uint64(data[0])
	case 2:
		return uint64(binary.NativeEndian.Uint16(data))
	case 4:
		return uint64(binary.NativeEndian.Uint32(data))
	}
	return binary.NativeEndian.Uint64(data)
}

// valuesOf converts the keys that Mainstay provides, except for the cluster's authentication key.
func valuesOf(entries []conf.Entry) map[string]value {
	integers := map[string]valueType{"u8": typeUint8, "u16": typeUint16, "i32": typeInt32, "u32": typeUint32, "u64": typeUint64}
	values := make(map[string]value, len(entries))
	for _, e := range entries {
		v := value{typeString, e.Value + "\x00"}
		if n, err := strconv.ParseInt(e.Value, 10, 64); err == nil && integers[e.Type] != 0 {
			v = newNumber(integers[e.Type], uint64(n))
		} else if f, err := strconv.ParseFloat(e.Value, 32); err == nil && e.Type == "flt" {
			v = newNumber(typeFloat, uint64(math.Float32bits(float32(f))))
		}
		if e.Name != "totem.key" && isValidKey(e.Name) && len(v.data) <= maxValueSize {
			values[e.Name] = v
		}
	}
	return values
}

func isValidKey(name string) bool {
	return len(name) >= 3 && len(name) < keyNameSize && !strings.ContainsFunc(name, func(c rune) bool {
		return (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && !strings.ContainsRune("._-/:", c)
	})
}
