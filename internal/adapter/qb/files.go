package qb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

const (
	headerSuffix = "-header"
	dataSuffix   = "-data"
)

// OpenBuffer maps the buffer whose two files begin with path.
func OpenBuffer(path string) (*Buffer, error) {
	header, headerErr := mapFile(path + headerSuffix)
	data, dataErr := mapFile(path + dataSuffix)
	b := &Buffer{header, data, uint32(len(data) / 4)}
	err := errors.Join(headerErr, dataErr)
	switch {
	case err != nil:
	case len(header) < headerSize:
		err = fmt.Errorf("%s%s: too short (%d bytes)", path, headerSuffix, len(header))
	case b.words < spareWords || int(b.field(atWords).Load())*4 != len(data):
		err = fmt.Errorf("%s: invalid buffer size: %d words in a file of %d bytes", path, b.field(atWords).Load(), len(data))
	default:
		return b, nil
	}
	b.Close()
	return nil, err
}

// CreateBuffer creates and maps a buffer of size bytes, and hands its files to a user. That user must
// not be able to write to the directory. The caller removes the files, also after an error.
func CreateBuffer(path string, size, uid int) (*Buffer, error) {
	headerPath, dataPath := path+headerSuffix, path+dataSuffix
	header := make([]byte, headerSize)
	binary.NativeEndian.PutUint32(header[atWords:], uint32(size/4))
	binary.NativeEndian.PutUint32(header[atReferences:], 1)
	binary.NativeEndian.PutUint32(header[atFutexScope:], futexShared)
	copy(header[atHeaderPath:], headerPath)
	copy(header[atDataPath:], dataPath)
	// The data file stays sparse; libqb allocates it in the client.
	if err := errors.Join(os.WriteFile(headerPath, header, 0o600), os.WriteFile(dataPath, nil, 0o600), os.Truncate(dataPath, int64(size))); err != nil {
		return nil, err
	}
	b, err := OpenBuffer(path)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(os.Chown(headerPath, uid, -1), os.Chown(dataPath, uid, -1)); err != nil {
		b.Close()
		return nil, err
	}
	return b, nil
}

func mapFile(path string) ([]byte, error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	m, err := unix.Mmap(int(f.Fd()), 0, int(info.Size()), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, fmt.Errorf("map %s: %w", path, err)
	}
	return m, nil
}

// Close unmaps the buffer, which may be nil.
func (b *Buffer) Close() {
	if b == nil {
		return
	}
	_, _ = unix.Munmap(b.header), unix.Munmap(b.data) // it fails only for a file that was not mapped
	b.header, b.data = nil, nil
}
