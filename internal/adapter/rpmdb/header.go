package rpmdb

import (
	"encoding/binary"
	"maps"
	"slices"
	"strings"
)

// The tags of the signature header.
const (
	tagSignatureRegion = 62
	tagHeaderDigest    = 273
	tagSignedSize      = 1000
)

// The tags of the main header.
const (
	tagMainRegion             = 63
	tagLocales                = 100
	tagName                   = 1000
	tagVersion                = 1001
	tagRelease                = 1002
	tagSummary                = 1004
	tagDescription            = 1005
	tagSize                   = 1009
	tagLicense                = 1014
	tagOS                     = 1021
	tagArch                   = 1022
	tagSource                 = 1044
	tagProvideName            = 1047
	tagRequireFlags           = 1048
	tagRequireName            = 1049
	tagRequireVersion         = 1050
	tagTriggerScripts         = 1065
	tagTriggerName            = 1066
	tagTriggerVersion         = 1067
	tagTriggerFlags           = 1068
	tagTriggerIndex           = 1069
	tagTriggerInterpreter     = 1092
	tagProvideFlags           = 1112
	tagProvideVersion         = 1113
	tagPayloadFormat          = 1124
	tagPayloadCompressor      = 1125
	tagRecommendName          = 5046
	tagRecommendVersion       = 5047
	tagRecommendFlags         = 5048
	tagPayloadDigest          = 5092
	tagPayloadDigestAlgorithm = 5093
)

// The types of values.
const (
	typeNumbers    = 4
	typeText       = 6
	typeBytes      = 7
	typeTexts      = 8
	typeTranslated = 9
)

const (
	flagEqual       = 8
	algorithmSHA256 = 8
)

// header maps the tags of an RPM header to their values.
type header map[uint32]value

type value struct {
	kind, count uint32
	data        []byte
}

func text(s string) value { return value{typeText, 1, []byte(s + "\x00")} }

func translated(s string) value { return value{typeTranslated, 1, []byte(s + "\x00")} }

func texts(list ...string) value {
	return value{typeTexts, uint32(len(list)), []byte(strings.Join(list, "\x00") + "\x00")}
}

func numbers(list ...uint32) value { return value{typeNumbers, uint32(len(list)), pack(list...)} }

func pack(list ...uint32) (data []byte) {
	for _, n := range list {
		data = binary.BigEndian.AppendUint32(data, n)
	}
	return data
}

func pad(data []byte, multiple int) []byte {
	return append(data, make([]byte, (multiple-len(data)%multiple)%multiple)...)
}

type relation struct {
	name, version string
	flags         uint32
}

func (h header) addRelations(nameTag, versionTag, flagsTag uint32, list []relation) {
	var names, versions []string
	var flags []uint32
	for _, r := range list {
		names, versions, flags = append(names, r.name), append(versions, r.version), append(flags, r.flags)
	}
	h[nameTag], h[versionTag], h[flagsTag] = texts(names...), texts(versions...), numbers(flags...)
}

// encode writes an index and then the values. The first entry and the last value mark the region
// that a digest covers, which is the whole header.
func (h header) encode(regionTag uint32) []byte {
	const magic, entrySize = 0x8eade801, 16
	var index, store []byte
	for _, tag := range slices.Sorted(maps.Keys(h)) {
		v := h[tag]
		if v.count == 0 { // rpm rejects an empty list
			continue
		}
		if v.kind == typeNumbers {
			store = pad(store, 4)
		}
		index = append(index, pack(tag, v.kind, uint32(len(store)), v.count)...)
		store = append(store, v.data...)
	}
	index = append(pack(regionTag, typeBytes, uint32(len(store)), entrySize), index...)
	store = append(store, pack(regionTag, typeBytes, -uint32(len(index)), entrySize)...)
	return slices.Concat(pack(magic, 0, uint32(len(index)/entrySize), uint32(len(store))), index, store)
}
