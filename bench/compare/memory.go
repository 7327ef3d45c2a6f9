package main

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// The format of /proc/PID/pagemap, which has an entry for each virtual page.
const (
	pagemapEntrySize = 8
	pagePresent      = 1 << 63
	pageFrameMask    = 1<<55 - 1
)

var errHiddenFrames = errors.New("the kernel hides page frame numbers; run with CAP_SYS_ADMIN, outside any user namespace")

// residentBytes returns the size of the distinct physical pages that some processes map, given
// their directories in /proc. That is what they would occupy alone on a host. A sum of RSS would
// count a library once per daemon, and a sum of PSS would charge part of it to other nodes.
func residentBytes(processes []string) (int, error) {
	frames := map[uint64]bool{}
	for _, dir := range processes {
		if err := collectFrames(dir, frames); err != nil {
			return 0, fmt.Errorf("measure the memory of %s: %w", dir, err)
		}
	}
	return len(frames) * os.Getpagesize(), nil
}

// collectFrames adds the physical pages of one process to a set.
func collectFrames(dir string, frames map[uint64]bool) error {
	maps, err := os.ReadFile(filepath.Join(dir, "maps"))
	if err != nil {
		return err
	}
	pagemap, err := os.Open(filepath.Join(dir, "pagemap"))
	if err != nil {
		return err
	}
	defer pagemap.Close()
	pageSize := int64(os.Getpagesize())
	for line := range strings.Lines(string(maps)) {
		if strings.HasSuffix(line, "[vsyscall]\n") { // it is in the kernel's address space
			continue
		}
		var start, end int64
		if _, err := fmt.Sscanf(line, "%x-%x", &start, &end); err != nil {
			return fmt.Errorf("parse mapping %q: %w", line, err)
		}
		pages := (end - start) / pageSize
		entries := bufio.NewReader(io.NewSectionReader(pagemap, start/pageSize*pagemapEntrySize, pages*pagemapEntrySize))
		var raw [pagemapEntrySize]byte
		for range pages {
			if _, err := io.ReadFull(entries, raw[:]); err != nil {
				return fmt.Errorf("read the pages of mapping %q: %w", line, err)
			}
			switch entry := binary.NativeEndian.Uint64(raw[:]); {
			case entry&pagePresent == 0:
			case entry&pageFrameMask == 0:
				return errHiddenFrames
			default:
				frames[entry&pageFrameMask] = true
			}
		}
	}
	return nil
}
