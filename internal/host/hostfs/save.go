package hostfs

import (
	"os"
	"path/filepath"
	"syscall"
)

// Save writes a file that a user named, whole or not at all: on a full disk the old one
// stays. Its owner and mode stay, and a link. A device or a pipe, as /dev/null and
// /dev/stdout are, is written to and not replaced.
func Save(path string, data []byte, mode os.FileMode) error {
	if to, err := filepath.EvalSymlinks(path); err == nil {
		path = to
	}
	have, err := os.Stat(path)
	if err == nil && !have.Mode().IsRegular() {
		return writeTo(path, data)
	}
	if err != nil {
		return WriteFile(path, data, mode)
	}
	return replace(path, data, have.Mode(), func(f *Staged) error {
		if st, ok := have.Sys().(*syscall.Stat_t); ok {
			_ = f.Chown(int(st.Uid), int(st.Gid)) // only root may
		}
		return setMode(f, have.Mode())
	})
}

func writeTo(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	if _, err = f.Write(data); err != nil {
		f.Close()
		return err
	}
	return f.Close()
}

// SyncDir writes the entries of a directory to disk.
func SyncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}
