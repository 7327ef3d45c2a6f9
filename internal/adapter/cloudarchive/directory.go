package cloudarchive

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/host/hostfs"
	"mainstay/internal/pure/cloudbackup"
)

// Save creates a private file, which gets its name only after it has been read back from the disk.
func Save(path string, write func(io.Writer) error) error {
	f, err := hostfs.Stage(path, 0o600)
	if err != nil {
		return err
	}
	defer f.Cleanup() // does nothing once the file is in place
	written, read := sha256.New(), sha256.New()
	if err := write(io.MultiWriter(f, written)); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // otherwise the check sees only the cache
	if _, err := io.Copy(read, io.NewSectionReader(f, 0, math.MaxInt64)); err != nil {
		return err
	}
	if !bytes.Equal(written.Sum(nil), read.Sum(nil)) {
		return fmt.Errorf("%s differs from what was written; check its file system", path)
	}
	return errors.Join(f.CloseAtomicallyReplace(), hostfs.SyncDir(filepath.Dir(path)))
}

// abandonedAfter is the time without a write after which a staged archive belongs to no running backup.
const abandonedAfter = 24 * time.Hour

// Prune deletes the expired and the abandoned archives beside one that was just saved.
func Prune(saved, prefix string, keep int, now time.Time) error {
	dir := filepath.Dir(saved)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	var names, abandoned []string
	for _, e := range entries {
		if !hostfs.IsStaged(e.Name()) || !strings.HasPrefix(e.Name(), "."+prefix) {
			names = append(names, e.Name())
		} else if info, err := e.Info(); err == nil && now.Sub(info.ModTime()) > abandonedAfter {
			abandoned = append(abandoned, e.Name())
		}
	}
	for _, name := range append(abandoned, cloudbackup.ListExpired(names, prefix, filepath.Base(saved), keep)...) {
		err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
	}
	return err
}

// IsOnRootDisk reports whether a directory is known to be on the root file system.
func IsOnRootDisk(dir string) bool {
	var a, b syscall.Stat_t
	return syscall.Stat(dir, &a) == nil && syscall.Stat("/", &b) == nil && a.Dev == b.Dev
}
