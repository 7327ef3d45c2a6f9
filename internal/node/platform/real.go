package platform

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"mainstay/internal/host/hostfs"
)

// Real is the Platform of the Go runtime and the operating system.
type Real struct{}

// Now implements Runtime.
func (Real) Now() time.Time { return time.Now() }

// Go implements Runtime.
func (Real) Go(work func()) { go work() }

// AfterFunc implements Runtime.
func (Real) AfterFunc(d time.Duration, work func()) { time.AfterFunc(d, work) }

// WithTimeout implements Runtime.
func (Real) WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, d)
}

// Wait implements Runtime.
func (Real) Wait(ctx context.Context, signal Signal) bool {
	select {
	case <-signal:
		return true
	case <-ctx.Done():
		return false
	}
}

// NewID implements Runtime.
func (Real) NewID() string { return rand.Text() }

// Open implements Files.
func (Real) Open(path string) (io.ReadCloser, error) { return os.Open(path) }

// ReadFile implements Files.
func (Real) ReadFile(path string) ([]byte, error) { return os.ReadFile(path) }

// WriteFile implements Files.
func (Real) WriteFile(path string, data []byte) error { return hostfs.WriteFile(path, data, 0o600) }

// WriteUnsynced implements Files. Calls for one directory must not overlap.
func (Real) WriteUnsynced(path string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	temp := filepath.Join(filepath.Dir(path), ".new")
	if err := os.WriteFile(temp, data, 0o600); err != nil {
		_ = os.Remove(temp) // it may not have been created
		return err
	}
	return os.Rename(temp, path)
}

// ListFiles implements Files.
func (Real) ListFiles(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

// FileSize implements Files.
func (Real) FileSize(path string) (int64, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// RemoveFile implements Files.
func (Real) RemoveFile(path string) error { return os.Remove(path) }
