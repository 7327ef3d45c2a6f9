// Package backup collects the files from which a cluster can be rebuilt, stores them in an
// archive, and restores them on a node.
//
// An archive is a bzip2-compressed tar file. Its first entry is a JSON manifest that lists every
// other entry with its SHA-256 digest. Entry names are not paths: a Layout maps them to paths.
package backup

import (
	"archive/tar"
	"bytes"
	"compress/bzip2"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/text/bzip"
	"mainstay/replica"
)

// Format is the archive format that this release writes, and the newest that it reads. Raise it
// when an older release would restore an archive incorrectly or reject one of its entry names.
const Format = 1

const (
	manifestName = "mainstay-backup.json"
	maxBytes     = 256 << 20 // uncompressed
	maxFiles     = 20000
)

// The reasons for which Decode rejects an archive.
var (
	ErrForeign = errors.New("not a Mainstay backup")
	ErrPcs     = errors.New("the archive was created by pcs, not by Mainstay")
	ErrNewer   = errors.New("the backup has a newer format")
	ErrDamaged = errors.New("the backup is damaged")
)

// Archive is a backup in memory. Its JSON form is the manifest.
type Archive struct {
	Format   int       `json:"format"`
	Created  time.Time `json:"created"`
	Software string    `json:"software"`
	Cluster  string    `json:"cluster"`
	Node     string    `json:"node"`               // on which it was created
	Config   string    `json:"config"`             // cluster.conf or corosync.conf
	Warnings []string  `json:"warnings,omitempty"` // known gaps, repeated by a restore
	Files    []File    `json:"files"`
}

// File is an entry of an archive.
type File struct {
	Name    string      `json:"name"`
	Mode    fs.FileMode `json:"mode"`
	DirMode fs.FileMode `json:"dir_mode"` // of the parent, which may be all that protects a key
	Owner   string      `json:"owner,omitempty"`
	Group   string      `json:"group,omitempty"`
	// DirOwner and DirGroup apply to a parent that a restore creates.
	DirOwner string `json:"dir_owner,omitempty"`
	DirGroup string `json:"dir_group,omitempty"`
	// Modified decides which value of a secret wins when a restored node joins a cluster.
	Modified time.Time `json:"modified"`
	SHA256   string    `json:"sha256"`
	Data     []byte    `json:"-"`
}

func digest(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// File returns the entry with a name, or nil.
func (a *Archive) File(name string) *File {
	if i := slices.IndexFunc(a.Files, func(f File) bool { return f.Name == name }); i >= 0 {
		return &a.Files[i]
	}
	return nil
}

// CIB returns the archived CIB without runtime state, whatever the entry contains.
func (a *Archive) CIB() (*cib.Elem, error) {
	f := a.File(cibName)
	if f == nil {
		return nil, errors.New("the CIB is missing")
	}
	root, err := replica.DecodeFile(f.Data)
	if err != nil {
		return nil, fmt.Errorf("CIB: %w", err)
	}
	if root.Child("configuration") == nil {
		return nil, errors.New("the CIB has no configuration section")
	}
	return replica.ConfigurationOnly(root), nil
}

// Encode returns the archive as a file. It reads the result back, so that it never produces a
// backup that Decode would reject.
func (a *Archive) Encode() ([]byte, error) {
	plain, err := a.encodeTar()
	if err != nil {
		return nil, fmt.Errorf("cannot create the archive: %w", err)
	}
	data, err := bzip.Compress(plain)
	if err != nil {
		return nil, err
	}
	if _, err := Decode(bytes.NewReader(data)); err != nil {
		return nil, fmt.Errorf("the backup could not be restored, so it was not written: %w", err)
	}
	return data, nil
}

func (a *Archive) encodeTar() ([]byte, error) {
	for i, f := range a.Files {
		a.Files[i].SHA256 = digest(f.Data)
	}
	manifest, err := json.MarshalIndent(a, "", " ")
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, f := range append([]File{{Name: manifestName, Data: manifest}}, a.Files...) {
		// Unpacking the archive with tar must not expose a secret.
		if err := w.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: f.Name, Size: int64(len(f.Data)), Mode: 0o600, ModTime: a.Created}); err != nil {
			return nil, err
		}
		if _, err := w.Write(f.Data); err != nil {
			return nil, err
		}
	}
	err = w.Close()
	return out.Bytes(), err
}

// Decode reads and verifies a whole archive. Its error wraps ErrForeign, ErrPcs, ErrNewer or
// ErrDamaged.
func Decode(r io.Reader) (*Archive, error) {
	magic := make([]byte, 3)
	if _, err := io.ReadFull(r, magic); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrForeign, err)
	}
	if string(magic) != "BZh" {
		return nil, ErrForeign
	}
	// Reading to the end checks the stream's CRCs, which protect the manifest itself.
	plain, err := io.ReadAll(io.LimitReader(bzip2.NewReader(io.MultiReader(bytes.NewReader(magic), r)), maxBytes+1))
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return nil, fmt.Errorf("%w: the file is truncated", ErrDamaged)
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	case len(plain) > maxBytes:
		return nil, fmt.Errorf("%w: the contents exceed %d MiB", ErrForeign, maxBytes>>20)
	}
	return decodeTar(plain)
}

func decodeTar(plain []byte) (*Archive, error) {
	r := &entryReader{tar: tar.NewReader(bytes.NewReader(plain)), left: int64(len(plain))}
	name, manifest, err := r.next()
	switch {
	case err == nil && name == "version.txt":
		return nil, ErrPcs
	case err != nil || name != manifestName:
		return nil, ErrForeign
	}
	// A newer format may have changed the type of any other field.
	var head struct{ Format int }
	if json.Unmarshal(manifest, &head) == nil && head.Format > Format {
		return nil, fmt.Errorf("%w: it is format %d, and this release reads up to format %d", ErrNewer, head.Format, Format)
	}
	a := new(Archive)
	if err = json.Unmarshal(manifest, a); err == nil {
		err = a.checkManifest()
	}
	if err == nil {
		err = a.readFiles(r)
	}
	if err == nil {
		err = a.checkContents()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return a, nil
}

// entryReader reads regular files from a tar stream.
type entryReader struct {
	tar  *tar.Reader
	left int64 // bytes; sparse entries could otherwise expand without limit
}

func (r *entryReader) next() (name string, data []byte, err error) {
	h, err := r.tar.Next()
	if err != nil {
		return "", nil, err
	}
	if h.Typeflag != tar.TypeReg {
		return "", nil, fmt.Errorf("entry %q is not a regular file", h.Name)
	}
	if h.Size > r.left {
		return "", nil, fmt.Errorf("entry %q is larger than the archive", h.Name)
	}
	r.left -= h.Size
	data, err = io.ReadAll(r.tar)
	return h.Name, data, err
}

func (a *Archive) readFiles(r *entryReader) error {
	for i, f := range a.Files {
		name, data, err := r.next()
		switch {
		case err != nil:
			return fmt.Errorf("cannot read %s: %w", f.Name, err)
		case name != f.Name:
			return fmt.Errorf("found %q instead of %s", name, f.Name)
		case digest(data) != f.SHA256:
			return fmt.Errorf("the checksum of %s does not match", f.Name)
		}
		a.Files[i].Data = data
	}
	if _, _, err := r.next(); !errors.Is(err, io.EOF) {
		return errors.New("the archive has an entry that its manifest does not list")
	}
	return nil
}

func (a *Archive) checkManifest() error {
	switch {
	case a.Format < 1:
		return errors.New("the manifest has no format number")
	case a.Config != clusterConf && a.Config != corosyncConf:
		return fmt.Errorf("invalid name of the configuration file: %q", a.Config)
	case len(a.Files) > maxFiles:
		return fmt.Errorf("it has %d files; the limit is %d", len(a.Files), maxFiles)
	case slices.ContainsFunc(append([]string{a.Software, a.Cluster, a.Node}, a.Warnings...), hasControl):
		return errors.New("the manifest contains control characters")
	}
	names := make([]string, len(a.Files))
	for i, f := range a.Files {
		if !isValidName(f.Name) {
			return fmt.Errorf("invalid entry name %q", f.Name)
		}
		if (f.Mode|f.DirMode)&^fs.ModePerm != 0 {
			return fmt.Errorf("invalid mode of %s", f.Name)
		}
		names[i] = f.Name
	}
	return checkDistinct(names)
}

func hasControl(s string) bool { return strings.ContainsFunc(s, unicode.IsControl) }

// checkDistinct fails if a path occurs twice, or is both a file and a directory.
func checkDistinct(paths []string) error {
	seen := map[string]bool{}
	for _, p := range paths {
		if seen[p] {
			return fmt.Errorf("%s occurs twice", p)
		}
		seen[p] = true
	}
	for _, p := range paths {
		for dir := path.Dir(p); dir != path.Dir(dir); dir = path.Dir(dir) {
			if seen[dir] {
				return fmt.Errorf("%s is both a file and a directory", dir)
			}
		}
	}
	return nil
}

func (a *Archive) checkContents() error {
	f := a.File(configArea + a.Config)
	if f == nil {
		return fmt.Errorf("%s is missing", a.Config)
	}
	if _, err := parseConfig(f.Data, a.Config); err != nil {
		return err
	}
	_, err := a.CIB()
	return err
}

func parseConfig(text []byte, name string) (*conf.Config, error) {
	c, problems := conf.Parse(text, name)
	for _, p := range problems {
		if p.Severity == conf.Error {
			return nil, fmt.Errorf("invalid configuration file: %q", p.String())
		}
	}
	return c, nil
}
