// Package replay reads the scheduler inputs that Pacemaker has saved, on a node or in a report,
// and runs them through Pacemaker's scheduler and Mainstay's.
package replay

import (
	"bytes"
	"cmp"
	"compress/bzip2"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
	"mainstay/internal/text/textfile"
)

// Where a Pacemaker node keeps its files.
const (
	InputDir     = "/var/lib/pacemaker/pengine"
	savedCIB     = "/var/lib/pacemaker/cib/cib.xml"
	corosyncConf = "/etc/corosync/corosync.conf"
)

// File is a file on disk or in an archive.
type File struct {
	Name     string
	Modified time.Time
	size     int64
	data     []byte // nil if the file is on disk
}

// Read returns the file's text, decompressed.
func (f File) Read() ([]byte, error) {
	data := f.data
	if data == nil {
		var err error
		if data, err = bounded.ReadFile(f.Name); err != nil {
			return nil, err
		}
	}
	if bytes.HasPrefix(data, []byte("BZh")) {
		var err error
		if data, err = bounded.ReadAll(bzip2.NewReader(bytes.NewReader(data))); err != nil {
			return nil, fmt.Errorf("decompress: %w", err)
		}
	}
	if text, err := textfile.Decode(data); err == nil {
		return text, nil
	}
	return data, nil // the parser names the place, and ignores comments
}

// Source is the files of one cluster.
type Source struct {
	Inputs     []File // oldest first
	CIB        *File  // the newest configuration; nil if there is none
	Corosync   *File  // nil if there is none
	QueryError error  // why a node's live CIB is unknown
	Lockspaces []string
	Dirs       []string // where further inputs may appear
}

// OpenNode reads the files of this node. The CIB is the live one if Pacemaker responds.
func OpenNode(ctx context.Context) (*Source, error) {
	s := &Source{Dirs: []string{InputDir}}
	if err := s.addNode("/"); err != nil {
		return nil, err
	}
	var text []byte
	if text, s.QueryError = queryCIB(ctx); s.QueryError == nil {
		s.CIB = &File{Name: "the live CIB", Modified: time.Now(), data: text}
	}
	s.Lockspaces = hostfs.ListLockspaces()
	s.finish()
	return s, nil
}

// addNode adds a node's files. The stored CIB is no input: it has no status, so every node
// would appear to be lost.
func (s *Source) addNode(root string) error {
	if err := s.addDir(filepath.Join(root, InputDir)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, name := range []string{savedCIB, corosyncConf} {
		path := filepath.Join(root, name)
		if info, err := os.Stat(path); err == nil {
			s.add(File{Name: path, Modified: info.ModTime(), size: info.Size()})
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Open reads reports, directories and single files.
func Open(paths []string) (*Source, error) {
	s := &Source{}
	for _, path := range paths {
		if err := s.addPath(path); err != nil {
			return nil, err
		}
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			s.Dirs = append(s.Dirs, path)
		}
	}
	s.finish()
	return s, nil
}

func (s *Source) addPath(path string) error {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return s.addDir(path)
	}
	if archive, err := s.addArchive(path); archive || err != nil {
		return err
	}
	f := File{Name: path, Modified: info.ModTime(), size: info.Size()}
	if strings.Contains(filepath.Base(path), ".conf") {
		s.Corosync = &f
		return nil
	}
	s.add(f)
	if isInput(path) {
		return nil
	}
	text, err := f.Read()
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if bytes.Contains(text, []byte("<node_state")) { // a CIB with a status is an input as well
		s.Inputs = append(s.Inputs, f)
	}
	return nil
}

func (s *Source) addDir(dir string) error {
	// The separator makes the walk follow a symbolic link to a directory.
	return filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !wanted(path) || e.IsDir() {
			return err
		}
		info, err := os.Stat(path)
		if errors.Is(err, fs.ErrNotExist) { // a dangling link in a report, or an input being replaced
			return nil
		}
		if err == nil && info.Mode().IsRegular() {
			s.add(File{Name: path, Modified: info.ModTime(), size: info.Size()})
		}
		return err
	})
}

// isInput recognizes pe-input-1.bz2, pe-warn-1.bz2 and pe-error-1.bz2, also after bunzip2.
func isInput(path string) bool {
	name := strings.TrimSuffix(strings.TrimSuffix(filepath.Base(path), ".bz2"), ".xml")
	for _, series := range []string{"pe-input-", "pe-warn-", "pe-error-"} {
		if number, ok := strings.CutPrefix(name, series); ok {
			return number != "" && strings.Trim(number, "0123456789") == ""
		}
	}
	return false
}

func wanted(path string) bool {
	return isInput(path) || slices.Contains([]string{"cib.xml", "cib.xml.live", "corosync.conf"}, filepath.Base(path))
}

// add sorts a file by its name. Of several nodes' configurations, the newest counts.
func (s *Source) add(f File) {
	slot := &s.CIB
	switch {
	case isInput(f.Name):
		s.Inputs = append(s.Inputs, f)
		return
	case f.size == 0: // what a report has of a node whose cluster was down
		return
	case filepath.Base(f.Name) == "corosync.conf":
		slot = &s.Corosync
	}
	if *slot == nil || f.Modified.After((*slot).Modified) {
		*slot = &f
	}
}

// finish orders the inputs, and takes the configuration from the last one if there is no other.
func (s *Source) finish() {
	slices.SortFunc(s.Inputs, func(a, b File) int {
		return cmp.Or(a.Modified.Compare(b.Modified), cmp.Compare(len(a.Name), len(b.Name)), cmp.Compare(a.Name, b.Name))
	})
	if s.CIB == nil && len(s.Inputs) > 0 {
		last := s.Inputs[len(s.Inputs)-1]
		s.CIB = &last
	}
}
