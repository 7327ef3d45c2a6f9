package qb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"runtime/debug"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Byte offsets in the header file of a buffer, on 64-bit machines with glibc.
const (
	atWrite      = 0 // positions and the capacity are counted in words of 4 bytes
	atRead       = 4
	atWords      = 8
	atHeaderPath = 12
	atDataPath   = atHeaderPath + pathMax
	atReferences = atDataPath + pathMax
	atSemaphore  = atReferences + 4 // a sem_t that counts the chunks
	atFutexScope = atSemaphore + 8
	atFlow       = atSemaphore + 32
	headerSize   = atFlow + 8
)

// A chunk in the data file is its length in bytes, one of these marks, and its padded content.
const (
	markReady     = 0xa1a1a1a1
	markConsumed  = 0xd0d0d0d0
	markAllocated = 0xa110ced0

	chunkHeader = 2  // words
	spareWords  = 64 // stay free, so that a full buffer differs from an empty one
)

const (
	futexWait   = 0
	futexWake   = 1
	futexShared = 128     // glibc's mark for a semaphore that processes share
	oneWaiter   = 1 << 32 // the upper half of the semaphore counts its waiters
)

// ErrFull means that a buffer has no room for a message at present.
var ErrFull = errors.New("IPC buffer is full")

// Buffer is a ring buffer in shared memory with one writer and one reader. Read and Write do not
// trust the other process: they check each shared value after loading it once, and survive the
// truncation of the files.
type Buffer struct {
	header, data []byte
	words        uint32
}

// Write appends a message.
func (b *Buffer) Write(p []byte) (err error) {
	defer recoverFault(debug.SetPanicOnFault(true), &err)
	w, r := b.field(atWrite).Load(), b.field(atRead).Load()
	if w >= b.words || r >= b.words {
		return fmt.Errorf("corrupt IPC buffer of %d words: write offset %d, read offset %d", b.words, w, r)
	}
	used := (w + b.words - r) % b.words
	if uint64(used)+chunkHeader+uint64(len(p)+3)/4+spareWords > uint64(b.words) {
		return ErrFull
	}
	b.word(w + 1).Store(markAllocated)
	n := copy(b.from(w+chunkHeader), p)
	copy(b.data, p[n:])
	b.word(w).Store(uint32(len(p)))
	b.field(atWrite).Store(b.after(w, len(p)))
	b.word(w + 1).Store(markReady)
	if b.semaphore().Add(1) >= oneWaiter {
		b.futex(futexWake, 1, nil)
	}
	return nil
}

// Read removes the oldest message and returns a copy of it, or nil if there is none.
func (b *Buffer) Read() (_ []byte, err error) {
	defer recoverFault(debug.SetPanicOnFault(true), &err)
	r := b.field(atRead).Load()
	if r >= b.words {
		return nil, fmt.Errorf("corrupt IPC buffer of %d words: read offset %d", b.words, r)
	}
	if uint32(b.semaphore().Load()) == 0 {
		return nil, nil
	}
	b.semaphore().Add(^uint64(0)) // only the reader decrements it
	if mark := b.word(r + 1).Load(); mark != markReady {
		return nil, fmt.Errorf("corrupt IPC buffer: invalid chunk marker %x", mark)
	}
	size := b.word(r).Load()
	if size > 4*(b.words-chunkHeader) {
		return nil, fmt.Errorf("corrupt IPC buffer: chunk of %d bytes in a buffer of %d bytes", size, len(b.data))
	}
	p := make([]byte, size)
	n := copy(p, b.from(r+chunkHeader))
	copy(p[n:], b.data)
	b.word(r).Store(0)
	b.word(r + 1).Store(markConsumed)
	b.field(atRead).Store(b.after(r, len(p)))
	return p, nil
}

// Wait returns when there may be a message, or after the timeout. It is for clients.
func (b *Buffer) Wait(timeout time.Duration) {
	limit := unix.NsecToTimespec(timeout.Nanoseconds())
	b.semaphore().Add(oneWaiter)
	b.futex(futexWait, 0, &limit)
	b.semaphore().Add(^uint64(oneWaiter - 1))
}

// Throttled reports whether the server has enabled flow control on a request buffer. It is for clients.
func (b *Buffer) Throttled() bool { return b.field(atFlow).Load() != 0 }

func (b *Buffer) hasMessages() (_ bool, err error) {
	defer recoverFault(debug.SetPanicOnFault(true), &err)
	return uint32(b.semaphore().Load()) != 0, nil
}

func (b *Buffer) store(offset int, value uint32) (err error) {
	defer recoverFault(debug.SetPanicOnFault(true), &err)
	b.field(offset).Store(value)
	return nil
}

// recoverFault turns the SIGBUS of a truncated mapping into an error.
func recoverFault(previous bool, err *error) {
	debug.SetPanicOnFault(previous)
	switch p := recover().(type) {
	case nil:
	case interface{ Addr() uintptr }:
		*err = errors.New("the IPC buffer was truncated, or its file system is full")
	default:
		panic(p)
	}
}

func (b *Buffer) field(offset int) *atomic.Uint32 {
	return (*atomic.Uint32)(unsafe.Pointer(&b.header[offset]))
}

func (b *Buffer) semaphore() *atomic.Uint64 {
	return (*atomic.Uint64)(unsafe.Pointer(&b.header[atSemaphore]))
}

func (b *Buffer) from(position uint32) []byte { return b.data[4*(position%b.words):] }

func (b *Buffer) word(position uint32) *atomic.Uint32 {
	return (*atomic.Uint32)(unsafe.Pointer(&b.from(position)[0]))
}

// after returns the position that follows a chunk of size bytes.
func (b *Buffer) after(position uint32, size int) uint32 {
	return uint32((uint64(position) + chunkHeader + uint64(size+3)/4) % uint64(b.words))
}

// futex operates on the semaphore's counter. Errors do not matter, because waiters check again.
func (b *Buffer) futex(op, value uintptr, timeout *unix.Timespec) {
	counter := b.field(atSemaphore)
	if bigEndian := binary.NativeEndian.Uint16([]byte{0, 1}) == 1; bigEndian {
		counter = b.field(atSemaphore + 4)
	}
	_, _, _ = unix.Syscall6(unix.SYS_FUTEX, uintptr(unsafe.Pointer(counter)), op, value, uintptr(unsafe.Pointer(timeout)), 0, 0)
}
