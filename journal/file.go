package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"

	"mainstay/lrm"
)

// The file is text. Each line begins with the CRC-32 of its remainder. The first line has a fixed
// length, and holds the format version, the state, a digest of the boot ID, and the length of the
// file. Every other line is an lrm.Saved in JSON, which replaces earlier ones for its resource.
//
// An append takes effect when the header is rewritten. Bytes beyond the header's length belong to a
// step whose effects were never carried out; a shorter file has been truncated.

const (
	version      = 1
	headerFormat = "mainstay-journal %d %c %08x %012d"
	headerSize   = len("00000000 mainstay-journal 1 c 00000000 000000000000\n")
	// minCompaction is the size below which superseded entries are not worth a rewrite.
	minCompaction = 64 << 10
)

// Write changes the file. With Replace, Header and Data atomically become its content. Otherwise
// Data is appended, and then Header overwrites the beginning.
type Write struct {
	Header, Data []byte
	Replace      bool
	// Final marks the last write of a daemon that has left the cluster.
	Final bool
}

// Apply returns the content of a file after the write. It may modify file.
func (w Write) Apply(file []byte) []byte {
	if w.Replace {
		return slices.Concat(w.Header, w.Data)
	}
	file = append(file, w.Data...)
	copy(file, w.Header)
	return file
}

// layout is what the file holds.
type layout struct {
	size    int
	live    int            // the size without superseded entries
	entries map[string]int // resource → size of its entry
}

func newLayout() layout { return layout{size: headerSize, entries: map[string]int{}} }

func (l *layout) wasteful() bool { return l.size > minCompaction+2*l.live }

// append adds the entry of a resource to data. One that is not needed only cancels an earlier one.
func (l *layout) append(data []byte, s lrm.Saved, needed bool) []byte {
	old, stored := l.entries[s.Rsc]
	if !needed && !stored {
		return data
	}
	text, err := json.Marshal(s)
	if err != nil {
		panic("journal: cannot encode an entry: " + err.Error())
	}
	line := seal(text)
	l.size, l.live = l.size+len(line), l.live-old
	if delete(l.entries, s.Rsc); needed {
		l.entries[s.Rsc], l.live = len(line), l.live+len(line)
	}
	return append(data, line...)
}

func seal(text []byte) []byte { return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(text), text) }

func unseal(line []byte) ([]byte, bool) {
	_, text, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte(" "))
	return text, bytes.Equal(seal(text), line)
}

func encodeHeader(boot string, state State, size int) []byte {
	return seal(fmt.Appendf(nil, headerFormat, version, state, crc32.ChecksumIEEE([]byte(boot)), size))
}

// decodeHeader returns the state, and the committed part of the file after the header.
func decodeHeader(file []byte, boot string) (State, []byte, error) {
	text, ok := unseal(file[:min(len(file), headerSize)])
	var format, size int
	var state State
	var digest uint32
	_, err := fmt.Sscanf(string(text), headerFormat, &format, &state, &digest, &size)
	switch {
	case file == nil:
		return 0, nil, errors.New("it is missing")
	case !ok || err != nil || size < headerSize:
		return 0, nil, errors.New("its header is damaged")
	case digest != crc32.ChecksumIEEE([]byte(boot)):
		return 0, nil, errors.New("it belongs to another boot")
	case format != version || !slices.Contains([]State{Complete, Inherited, Lost, Unverified}, state):
		return 0, nil, fmt.Errorf("it has the unknown format %d", format)
	case size > len(file):
		return 0, nil, fmt.Errorf("it has %d of %d bytes", len(file), size)
	}
	return state, file[headerSize:size], nil
}

// decode returns the latest entry of each resource, sorted.
func decode(file []byte, boot string) (State, []lrm.Saved, error) {
	state, body, err := decodeHeader(file, boot)
	if err != nil {
		return 0, nil, err
	}
	latest, number := map[string]lrm.Saved{}, 1
	for line := range bytes.Lines(body) {
		var s lrm.Saved
		number++
		if text, ok := unseal(line); !ok || json.Unmarshal(text, &s) != nil || s.Rsc == "" {
			return 0, nil, fmt.Errorf("line %d is damaged", number)
		}
		latest[s.Rsc] = s
	}
	var entries []lrm.Saved
	for _, id := range slices.Sorted(maps.Keys(latest)) {
		entries = append(entries, latest[id])
	}
	return state, entries, nil
}
