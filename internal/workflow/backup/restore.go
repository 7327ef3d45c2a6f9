package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/engine"
	"mainstay/internal/adapter/settings"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/replica"
)

// Restore is what restoring an archive would do to a node. Paths do not include Layout.Root.
type Restore struct {
	// Displaced are the existing files that are replaced or removed. Apply keeps a copy.
	Displaced []string
	// Conflicts are those of them that may belong to a cluster.
	Conflicts []string
	// External are the files to write outside the cluster's own directories.
	External []string

	layout Layout
	writes []File // the configuration file is last
}

// runtimeState lists the entries of the state directory that would override or contradict a
// restored CIB. The ring sequence number must only grow, and the witness, an arbitrator and a
// remote node have subdirectories of their own, so all of those stay.
func runtimeState() []string {
	return []string{".journal", engine.BaseFile, engine.LostIndex, "lost", engine.QuorumFile, engine.GuestFile, engine.ArmingFile, node.VersionsDir, node.DeskDir}
}

// Prepare compares an archive with a node's files. It changes nothing.
func Prepare(a *Archive, l Layout, ds Decisions) (*Restore, error) {
	root, err := a.CIB()
	if err == nil {
		root, err = ds.Apply(root)
	}
	if err != nil {
		return nil, err
	}
	r := &Restore{layout: l}
	var paths []string
	var config File
	for _, f := range a.Files {
		path := l.Path(f.Name)
		if l.isManaged(path) && strings.HasPrefix(f.Name, hostArea) {
			return nil, fmt.Errorf("%w: entry %s would overwrite the node's state", ErrDamaged, f.Name)
		}
		switch f.Name {
		case cibName:
			f.Data = replica.EncodeFile(root)
		case configArea + a.Config:
			config = f
		}
		paths = append(paths, path)
		if err := r.compareFile(f, path); err != nil {
			return nil, err
		}
	}
	if err := checkDistinct(paths); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if err := errors.Join(r.addDecisions(ds), r.findLeftovers(paths)); err != nil {
		return nil, err
	}
	if len(r.writes)+len(r.Displaced) > 0 {
		r.writes = slices.DeleteFunc(r.writes, func(f File) bool { return f.Name == config.Name })
		// A directory gets its mode from a file directly in it, so those come first.
		slices.SortStableFunc(r.writes, func(x, y File) int { return strings.Count(l.Path(x.Name), "/") - strings.Count(l.Path(y.Name), "/") })
		r.writes = append(r.writes, config)
	}
	return r, nil
}

func (r *Restore) compareFile(f File, path string) error {
	info, err := os.Stat(r.layout.Locate(path))
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s exists and is not a regular file", r.layout.Locate(path))
	default:
		have, err := os.ReadFile(r.layout.Locate(path))
		if err != nil || bytes.Equal(have, f.Data) {
			return err
		}
		r.displace(path)
	}
	if isExternal(f.Name) {
		r.External = append(r.External, path)
	}
	r.writes = append(r.writes, f)
	return nil
}

func (r *Restore) displace(path string) {
	r.Displaced = append(r.Displaced, path)
	if !slices.Contains(settings.SBD().Former, path) { // the sbd package installs one on a fresh host
		r.Conflicts = append(r.Conflicts, path)
	}
}

// findLeftovers finds the files that the archive lacks but the restored node would use.
func (r *Restore) findLeftovers(restored []string) error {
	l := r.layout
	var candidates []string
	for _, name := range append(stateFiles(), runtimeState()...) {
		candidates = append(candidates, filepath.Join(l.State, name))
	}
	for _, name := range keyFiles() {
		candidates = append(candidates, l.Path(configArea+name))
	}
	if slices.ContainsFunc(settings.SBD().Former, func(path string) bool { return slices.Contains(restored, path) }) {
		candidates = append(candidates, settings.SBD().Own) // it would hide the restored settings
	}
	if l.Config == node.CorosyncConfig { // the daemon would prefer the other file
		candidates = append(candidates, node.DefaultConfig)
	}
	secrets, err := fs.Glob(os.DirFS(l.Locate(l.Secrets)), "*/*")
	if err != nil {
		return err
	}
	for _, name := range secrets {
		candidates = append(candidates, filepath.Join(l.Secrets, name))
	}
	for _, path := range candidates {
		if slices.Contains(restored, path) {
			continue
		}
		if _, err := os.Stat(l.Locate(path)); err == nil {
			r.displace(path)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Empty reports whether the node already has exactly the archive's files.
func (r *Restore) Empty() bool { return len(r.writes) == 0 }

// Apply restores the files, and returns the directory that holds the displaced ones, if any. The
// caller must hold the node's lock.
//
// All new files are on disk under temporary names before any existing file changes. The
// configuration file is removed first and installed last, so that a daemon cannot start from a
// restore that was interrupted.
func (r *Restore) Apply(now time.Time) (saved string, err error) {
	if r.Empty() {
		return "", nil
	}
	var staged []*hostfs.Staged
	for _, f := range r.writes {
		p, err := stageFile(r.layout.Locate(r.layout.Path(f.Name)), f)
		if err != nil {
			return "", fmt.Errorf("cannot write %s, so no file was changed: %w", r.layout.Path(f.Name), err)
		}
		defer p.Cleanup() // does nothing once the file is in place
		staged = append(staged, p)
	}
	if saved, err = r.saveDisplaced(now); err != nil {
		return "", fmt.Errorf("cannot save a copy of the existing files, so none was changed: %w", err)
	}
	if err := r.replaceFiles(staged, saved); err != nil {
		return saved, fmt.Errorf("the restore is incomplete; fix the problem and run it again: %w", err)
	}
	return saved, nil
}

func (r *Restore) replaceFiles(staged []*hostfs.Staged, saved string) error {
	for _, path := range append([]string{r.layout.Config}, r.Displaced...) {
		from := r.layout.Locate(path)
		info, err := os.Stat(from)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			continue
		case err == nil && info.IsDir():
			err = os.Rename(from, filepath.Join(saved, path))
		case err == nil:
			err = os.Remove(from)
		}
		if err = errors.Join(err, hostfs.SyncDir(filepath.Dir(from))); err != nil {
			return err
		}
	}
	for _, p := range staged {
		if err := errors.Join(p.CloseAtomicallyReplace(), hostfs.SyncDir(filepath.Dir(p.Name()))); err != nil {
			return err
		}
	}
	return nil
}

// saveDisplaced copies the displaced files, which may be on other file systems. Directories are
// in the state directory, and are renamed later.
func (r *Restore) saveDisplaced(now time.Time) (string, error) {
	if len(r.Displaced) == 0 {
		return "", nil
	}
	dir, err := os.MkdirTemp(r.layout.Locate(r.layout.State), "replaced-"+now.UTC().Format("20060102T150405Z")+"-")
	if err != nil {
		return "", err
	}
	for _, path := range r.Displaced {
		if err := copyFile(r.layout.Locate(path), filepath.Join(dir, path)); err != nil {
			return "", errors.Join(err, os.RemoveAll(dir))
		}
	}
	return dir, nil
}

func copyFile(from, to string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	info, err := os.Stat(from)
	if err != nil || info.IsDir() {
		return err
	}
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return writeFile(to, File{Mode: info.Mode().Perm(), Modified: info.ModTime(), Data: data})
}

// Save writes an encoded archive atomically. Only the caller's user can read it, even if it
// replaces a file with wider permissions.
func Save(path string, data []byte) error {
	if _, err := os.Stat(filepath.Dir(path)); err != nil {
		return err
	}
	return writeFile(path, File{Mode: 0o600, Data: data})
}

func writeFile(path string, f File) error {
	p, err := stageFile(path, f)
	if err != nil {
		return err
	}
	defer p.Cleanup() // does nothing once the file is in place
	return errors.Join(p.CloseAtomicallyReplace(), hostfs.SyncDir(filepath.Dir(path)))
}

// makeParent creates the directory of a file, unless it exists.
func makeParent(dir string, f File) error {
	if hostfs.Exists(dir) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(setOwner(d, File{Owner: f.DirOwner, Group: f.DirGroup}),
		d.Chmod(f.DirMode&0o755|0o700), d.Close())
}

// stageFile writes a file beside path, under a temporary name.
func stageFile(path string, f File) (*hostfs.Staged, error) {
	if err := makeParent(filepath.Dir(path), f); err != nil {
		return nil, err
	}
	p, err := hostfs.Stage(path, 0o600)
	if err != nil {
		return nil, err
	}
	_, err = p.Write(f.Data)
	if err = errors.Join(err, setOwner(p.File, f), p.Chmod(f.Mode), os.Chtimes(p.Name(), f.Modified, f.Modified), p.Sync()); err != nil {
		return nil, errors.Join(err, p.Cleanup())
	}
	return p, nil
}

// setOwner gives a file its recorded owner and group, as far as this host has them.
func setOwner(file *os.File, f File) error {
	if os.Geteuid() != 0 {
		return nil
	}
	uid, gid := "-1", "-1" // unchanged
	if u, err := user.Lookup(f.Owner); err == nil {
		uid = u.Uid
	}
	if g, err := user.LookupGroup(f.Group); err == nil {
		gid = g.Gid
	}
	u, errUser := strconv.Atoi(uid)
	g, errGroup := strconv.Atoi(gid)
	if err := errors.Join(errUser, errGroup); err != nil {
		return err
	}
	return file.Chown(u, g)
}
