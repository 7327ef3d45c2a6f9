package logging

import (
	"os"
	"path/filepath"
)

// File appends to a log file, and opens it again when it has been renamed or removed, so that
// rotation needs no signal. It is not safe for concurrent use.
type File struct {
	path   string
	file   *os.File
	opened os.FileInfo
}

// OpenFile opens a log file, creating it and its directory if necessary.
func OpenFile(path string) (*File, error) {
	f := &File{path: path}
	if err := f.open(); err != nil {
		return nil, err
	}
	return f, nil
}

func (f *File) open() error {
	if err := os.MkdirAll(filepath.Dir(f.path), 0o755); err != nil {
		return err
	}
	file, err := os.OpenFile(f.path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o640)
	if err != nil {
		return err
	}
	if f.file != nil {
		f.file.Close()
	}
	f.file = file
	f.opened, err = file.Stat()
	return err
}

// Write implements io.Writer.
func (f *File) Write(line []byte) (int, error) {
	if now, err := os.Stat(f.path); err != nil || !os.SameFile(now, f.opened) {
		_ = f.open() // the old file is better than none
	}
	return f.file.Write(line)
}
