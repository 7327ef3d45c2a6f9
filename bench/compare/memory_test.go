package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// fakeProcess returns a directory like one in /proc, with a mapping that has the given entries.
func fakeProcess(t *testing.T, entries ...uint64) string {
	t.Helper()
	dir, size := t.TempDir(), os.Getpagesize()
	maps := fmt.Appendf(nil, "%x-%x r-xp 00000000 08:01 12 /usr/lib/a library\n"+
		"ffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0 [vsyscall]\n", size, size*(1+len(entries)))
	pagemap := binary.NativeEndian.AppendUint64(nil, pagePresent|999) // it precedes the mapping
	for _, e := range entries {
		pagemap = binary.NativeEndian.AppendUint64(pagemap, e)
	}
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "maps"), maps, 0o600), os.WriteFile(filepath.Join(dir, "pagemap"), pagemap, 0o600)); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestResidentBytesCountsEachPageOnce(t *testing.T) {
	const swapped, softDirty = 1 << 62, 1 << 55
	first := fakeProcess(t, pagePresent|1, pagePresent|2, 0, swapped|7, pagePresent|2)
	second := fakeProcess(t, pagePresent|softDirty|1, pagePresent|3)
	for pages, processes := range map[int][]string{2: {first}, 3: {first, second}} {
		if got, err := residentBytes(processes); err != nil || got != pages*os.Getpagesize() {
			t.Errorf("%d processes: %d bytes, %v; want %d pages", len(processes), got, err, pages)
		}
	}
}

func TestResidentBytesRefusesToGuess(t *testing.T) {
	for dir, want := range map[string]error{fakeProcess(t, pagePresent): errHiddenFrames, t.TempDir(): os.ErrNotExist} {
		if _, err := residentBytes([]string{dir}); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}
