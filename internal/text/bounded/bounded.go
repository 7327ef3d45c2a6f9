// Package bounded reads the files and streams that users pass to commands. A disk image, a device
// or an endless pipe that is given by mistake must not exhaust the memory of a cluster node.
package bounded

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"mainstay/cib"
	"mainstay/internal/text/bzip"
)

const (
	// MaxInput is the size limit of an input, after decompression.
	MaxInput = cib.MaxBytes
	// MaxXML is the limit for input that starts with "<". A saved CIB is larger than the
	// cluster's own copy, because it is indented.
	MaxXML = 4 * cib.MaxBytes
)

// SizeError reports an input that exceeds its limit.
type SizeError struct{ Limit int64 }

// Error implements error.
func (e *SizeError) Error() string {
	message, remedy := e.Advice()
	return message + "\n  remedy: " + remedy
}

// Advice returns the message and the remedy.
func (e *SizeError) Advice() (message, remedy string) {
	return fmt.Sprintf("the input exceeds the limit of %d MiB", e.Limit>>20), "check that this is the intended file"
}

// reader fails instead of ending early, so that a part of the input is never taken for the whole.
type reader struct {
	from  io.Reader
	size  int64 // of a regular file, else 0
	limit int64 // 0 until the first byte has been read
	count int64
}

// NewReader returns a reader that fails with a *SizeError when its input exceeds the limit.
func NewReader(from io.Reader) io.Reader { return &reader{from: from, size: regularSize(from)} }

// Read implements io.Reader.
func (r *reader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	if r.limit == 0 && n > 0 {
		if r.limit = MaxInput; p[0] == '<' {
			r.limit = MaxXML
		}
	}
	if r.count += int64(n); r.limit > 0 && max(r.size, r.count) > r.limit {
		return 0, &SizeError{r.limit}
	}
	return n, err
}

// regularSize returns the size of a regular file, or 0 for any other input.
func regularSize(from io.Reader) int64 {
	if file, ok := from.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	}
	return 0
}

// ReadAll is io.ReadAll with the size limit.
func ReadAll(from io.Reader) ([]byte, error) {
	data, err := io.ReadAll(NewReader(from))
	if err != nil {
		return nil, err
	}
	return data, nil
}

// ReadFile is os.ReadFile with the size limit.
func ReadFile(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := ReadAll(file)
	return data, withName(name, err)
}

// IsCompressed reports whether a document with this name is stored with bzip2, as in Pacemaker's tools.
func IsCompressed(name string) bool { return strings.HasSuffix(name, ".bz2") }

// ReadDocument is ReadFile for a file that may be compressed. It returns a string so that a large
// CIB can be parsed without a copy.
func ReadDocument(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	var text strings.Builder
	from := NewReader(file)
	if IsCompressed(name) {
		if from, err = bzip.NewReader(from); err != nil {
			return "", withName(name, err)
		}
		from = NewReader(from)
	} else if size := regularSize(file); size <= MaxXML {
		text.Grow(int(size))
	}
	if _, err := io.Copy(&text, from); err != nil {
		return "", withName(name, err)
	}
	return text.String(), nil
}

// ReadTail returns the last size bytes of a log file, which may be of any length. Of a device or a
// pipe, it returns the first ones.
func ReadTail(name string, size int64) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if skip := regularSize(file) - size; skip > 0 {
		if _, err := file.Seek(skip, io.SeekStart); err != nil {
			return nil, err
		}
	}
	return io.ReadAll(io.LimitReader(file, size))
}

// withName adds the file's name to an error that lacks it.
func withName(name string, err error) error {
	var named *fs.PathError
	if err == nil || errors.As(err, &named) {
		return err
	}
	return &fs.PathError{Op: "read", Path: name, Err: err}
}
