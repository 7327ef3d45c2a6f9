package qb

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func newBuffer(t testing.TB, size int) *Buffer {
	t.Helper()
	b, err := CreateBuffer(filepath.Join(t.TempDir(), "x"), size, os.Getuid())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Close)
	return b
}

func TestBuffer(t *testing.T) {
	b := newBuffer(t, bufferSize)
	p := bytes.Repeat([]byte("0123456"), 40000)
	var sizes []int
	full := 0
	for i := range 200 {
		n := 1 + i*1399%len(p)
		if err := b.Write(p[:n]); err == nil {
			sizes = append(sizes, n)
			continue
		}
		full++
		for len(sizes) > 1 {
			got, err := b.Read()
			if err != nil || !bytes.Equal(got, p[:sizes[0]]) {
				t.Fatalf("%d bytes are not what was written: %v", len(got), err)
			}
			sizes = sizes[1:]
		}
	}
	if full < 3 {
		t.Errorf("the buffer was full only %d times", full)
	}
	for range sizes {
		if got, err := b.Read(); got == nil || err != nil {
			t.Fatal(err)
		}
	}
	if got, err := b.Read(); got != nil || err != nil {
		t.Errorf("an empty buffer gives %d bytes, %v", len(got), err)
	}
	b.field(atRead).Store(b.words)
	if err := b.Write(p); err == nil {
		t.Error("a damaged buffer was written to")
	}
	if _, err := b.Read(); err == nil {
		t.Error("a damaged buffer was read")
	}
}

// FuzzBuffer uses a buffer whose shared memory has arbitrary content.
func FuzzBuffer(f *testing.F) {
	f.Add(uint32(3), uint32(0), uint64(1), []byte("\x04\x00\x00\x00\xa1\xa1\xa1\xa1data"))
	f.Add(uint32(1023), uint32(1023), uint64(1<<32|2), []byte("\xa1\xa1\xa1\xa1"))
	f.Add(uint32(0), uint32(0), uint64(1), []byte("\xff\xff\xff\xff\xa1\xa1\xa1\xa1"))
	b := newBuffer(f, 4096)
	f.Fuzz(func(t *testing.T, write, read uint32, semaphore uint64, data []byte) {
		b.field(atWrite).Store(write)
		b.field(atRead).Store(read)
		b.semaphore().Store(semaphore)
		clear(b.data)
		copy(b.data, data)
		for range 3 {
			if p, _ := b.Read(); len(p) > len(b.data) {
				t.Fatalf("read %d bytes from a buffer of %d", len(p), len(b.data))
			}
			if err := b.Write(data); err == nil && len(data) > len(b.data) {
				t.Fatalf("wrote %d bytes to a buffer of %d", len(data), len(b.data))
			}
		}
	})
}
