package hostfs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/renameio/v2"
)

// Staged is a file that replaces its destination when CloseAtomicallyReplace is called. Cleanup
// removes it unless that has happened.
type Staged = renameio.PendingFile

// Stage creates the file that will replace path, with mode less the umask.
//
// The file is created in path's directory. A file gets its SELinux label, group and default ACL
// where it is created, and keeps them when it is renamed: systemd may not read a unit that was
// staged in /tmp. The name begins with a dot and ends with digits, so systemd, APT and patterns
// such as *.conf skip it. Code that reads every entry of a directory must test IsStaged.
func Stage(path string, mode fs.FileMode) (*Staged, error) {
	f, err := renameio.NewPendingFile(path, renameio.WithTempDir(filepath.Dir(path)), renameio.WithPermissions(mode))
	if failed := (*fs.PathError)(nil); errors.As(err, &failed) {
		failed.Path = path // the temporary name means nothing to the user
	}
	return f, err
}

// IsStaged reports whether a directory entry is a file that is being staged, or that a crash left.
func IsStaged(name string) bool {
	const minDigits = 8 // of a random 63-bit number
	return strings.HasPrefix(name, ".") && len(name)-len(strings.TrimRight(name, "0123456789")) >= minDigits
}

// WriteFile is an atomic os.WriteFile: an existing file keeps its mode, and the umask applies to a
// new one. It replaces a symbolic link, whereas Save follows it.
func WriteFile(path string, data []byte, mode fs.FileMode) error {
	if old, err := os.Lstat(path); err == nil && old.Mode().IsRegular() {
		return WriteFileMode(path, data, old.Mode().Perm())
	}
	return replace(path, data, mode, func(*Staged) error { return nil })
}

// WriteFileMode is like WriteFile, but the file gets exactly this mode.
func WriteFileMode(path string, data []byte, mode fs.FileMode) error {
	return replace(path, data, mode, func(f *Staged) error { return setMode(f, mode) })
}

// setMode skips a needless chmod, which some file systems reject.
func setMode(f *Staged, mode fs.FileMode) error {
	if info, err := f.Stat(); err != nil || info.Mode().Perm() == mode.Perm() {
		return err
	}
	return f.Chmod(mode.Perm())
}

// replace stages a file, lets prepare set its attributes, writes it and renames it to path.
func replace(path string, data []byte, mode fs.FileMode, prepare func(*Staged) error) error {
	f, err := Stage(path, mode)
	if err != nil {
		return err
	}
	defer f.Cleanup()
	if err := prepare(f); err != nil {
		return err
	}
	if _, err := f.Write(data); err != nil {
		return err
	}
	return f.CloseAtomicallyReplace()
}

// Symlink atomically makes path a symbolic link to target. The link is staged below path's directory.
func Symlink(target, path string) error { return renameio.Symlink(target, path) }
