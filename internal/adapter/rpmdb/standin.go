package rpmdb

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"slices"

	"mainstay/migration/removal"
)

// providedVersion satisfies every minimum version, and no conflict with an outdated one.
const providedVersion = "99"

// Event is a moment at which rpm runs a trigger. An update installs the new version, and then
// erases the old one.
type Event uint32

// The events enclose the scriptlets of the other package. The values are rpm's dependency flags.
const (
	BeforeInstall Event = 1 << 25
	AfterInstall  Event = 1 << 16
	BeforeErase   Event = 1 << 17
	AfterErase    Event = 1 << 18
)

// Trigger is a Lua script that rpm runs in its own process when another package changes.
type Trigger struct {
	Package string
	Event   Event
	Script  string
}

// StandIn describes the package removal.StandIn, which has no files.
type StandIn struct {
	Provides   []string // old packages
	Requires   []string
	Recommends []string
	// Triggers of the same package must be adjacent, or rpm runs them several times.
	Triggers []Trigger
}

// encode returns the package in version 4 of the RPM format. Hosts rarely have rpmbuild.
func (s StandIn) encode() []byte {
	payload := encodeEmptyPayload()
	h := s.describe()
	h[tagPayloadFormat], h[tagPayloadCompressor] = text("cpio"), text("gzip")
	h[tagPayloadDigest], h[tagPayloadDigestAlgorithm] = texts(digest(payload)), numbers(algorithmSHA256)
	main := h.encode(tagMainRegion)
	signature := header{tagHeaderDigest: text(digest(main)), tagSignedSize: numbers(uint32(len(main) + len(payload)))}
	return slices.Concat(encodeLead(), pad(signature.encode(tagSignatureRegion), 8), main, payload)
}

func (s StandIn) describe() header {
	h := header{
		tagLocales: texts("C"), tagName: text(removal.StandIn), tagVersion: text("1"), tagRelease: text("1"),
		tagSummary: translated("Mainstay in place of Pacemaker on this host"),
		tagDescription: translated("This empty package keeps Mainstay, its tools and the agents in place when\n" +
			"Pacemaker's packages are updated or erased. Mainstay creates it, and a rollback removes it."),
		tagSize: numbers(0), tagLicense: text("Apache-2.0"), tagOS: text("linux"), tagArch: text("noarch"),
		tagSource: text(removal.StandIn + "-1-1.src.rpm"), // without it, this would be a source package
	}
	provides := []relation{{removal.StandIn, "1-1", flagEqual}}
	for _, old := range s.Provides {
		for _, name := range listCapabilities(old) {
			provides = append(provides, relation{name, providedVersion, flagEqual})
		}
	}
	h.addRelations(tagProvideName, tagProvideVersion, tagProvideFlags, provides)
	h.addRelations(tagRequireName, tagRequireVersion, tagRequireFlags, anyVersion(s.Requires))
	h.addRelations(tagRecommendName, tagRecommendVersion, tagRecommendFlags, anyVersion(s.Recommends))

	var conditions []relation
	var scripts []string
	var indexes []uint32
	for i, t := range s.Triggers {
		conditions = append(conditions, relation{name: t.Package, flags: uint32(t.Event)})
		scripts, indexes = append(scripts, t.Script), append(indexes, uint32(i))
	}
	h.addRelations(tagTriggerName, tagTriggerVersion, tagTriggerFlags, conditions)
	h[tagTriggerScripts], h[tagTriggerIndex] = texts(scripts...), numbers(indexes...)
	h[tagTriggerInterpreter] = texts(slices.Repeat([]string{"<lua>"}, len(scripts))...)
	return h
}

func anyVersion(names []string) (list []relation) {
	for _, name := range names {
		list = append(list, relation{name: name})
	}
	return list
}

func digest(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

// encodeLead returns the fixed beginning of a package file.
func encodeLead() []byte {
	const size, nameAt, systemAt = 96, 10, 76
	lead := make([]byte, size)
	copy(lead, "\xed\xab\xee\xdb\x03")
	copy(lead[nameAt:], removal.StandIn)
	copy(lead[systemAt:], "\x00\x01\x00\x05") // Linux, and a signature in the form of a header
	return lead
}

// encodeEmptyPayload returns a compressed cpio archive that has only its final entry.
func encodeEmptyPayload() []byte {
	const name = "TRAILER!!!\x00"
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	// The name's length is the twelfth of 13 fields. Writing to a buffer cannot fail.
	_, _ = w.Write(pad(fmt.Appendf(nil, "070701%096x%08x%s", len(name), 0, name), 4))
	_ = w.Close()
	return b.Bytes()
}
