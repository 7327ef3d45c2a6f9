// Package secret keeps parameters of resources that must not stand in the CIB. They
// are in files of this machine that root alone can read, where Pacemaker keeps them
// and as it does: a file per parameter, its value and a line end, and beside it the
// value's MD5 sum in a file whose name ends in ".sign".
package secret

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/host/hostfs"
)

const (
	// Dir is where secrets are kept.
	Dir = "/var/lib/pacemaker/lrm/secrets"
	// Mark stands in the CIB in a secret's place.
	Mark = "lrm://"
	// Receivers takes the place of the resource for the receivers of notifications. It is no valid
	// ID, so no agent can ask for them. They are always in use, and never deleted.
	Receivers = "#receivers"

	signature = ".sign"
)

// Store is a directory of secrets.
type Store struct{ Dir string }

// Reader is a Store, except in the simulator.
type Reader interface {
	Get(resource, parameter string) (Secret, error)
	All() ([]Secret, error)
}

// ReadWriter can also store secrets.
type ReadWriter interface {
	Reader
	Put(Secret) error
}

// Snapshot is a member's secrets after a change.
type Snapshot struct {
	All    []Secret
	InUse  []Secret // those that the CIB refers to
	Forced []Secret // set, synchronized or deleted by the command that made this change
	// MayRun reports whether the configuration allows a resource on a remote node.
	MayRun func(resource, node string) bool
}

// IsNewer reports whether a secret should replace the stored one.
func IsNewer(stored Reader, x Secret) bool {
	have, err := stored.Get(x.Resource, x.Parameter)
	return err != nil || x.Changed.After(have.Changed)
}

// Secret is the value of one parameter of a resource.
type Secret struct {
	Resource  string
	Parameter string
	Value     []byte    `json:",omitempty"`
	Gone      bool      `json:",omitempty"` // it is to be deleted
	Changed   time.Time // orders the values that nodes have; the same on all
	// Force has a remote node replace its value even if that seems newer.
	Force bool `json:",omitempty"`
}

// Name identifies a secret.
type Name struct{ Resource, Parameter string }

// Name returns the secret's identity.
func (x Secret) Name() Name { return Name{x.Resource, x.Parameter} }

// The ways in which a secret can be unusable.
var (
	ErrName     = errors.New("invalid name")
	ErrMissing  = errors.New("not stored on this node")
	ErrUnsigned = errors.New("MD5 checksum is missing")
	ErrMismatch = errors.New("MD5 checksum does not match")
)

// path is the file of a secret. Names that would leave the directory have none.
func (s Store) path(resource, parameter string) (string, error) {
	for _, n := range []string{resource, parameter} {
		if n == "" || n == "." || n == ".." || strings.ContainsAny(n, "/\x00") || strings.HasSuffix(n, signature) {
			return "", fmt.Errorf("%w %q for a secret", ErrName, n)
		}
	}
	return filepath.Join(s.Dir, resource, parameter), nil
}

// Get reads a secret. The error of one that cannot be used wraps ErrMissing,
// ErrUnsigned or ErrMismatch.
func (s Store) Get(resource, parameter string) (Secret, error) {
	x := Secret{Resource: resource, Parameter: parameter}
	path, err := s.path(resource, parameter)
	if err != nil {
		return x, err
	}
	fail := func(what, err error) (Secret, error) {
		if errors.Is(err, fs.ErrNotExist) {
			err = what
		}
		return x, fmt.Errorf("secret %s of resource %s: %w", parameter, resource, err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return fail(ErrMissing, err)
	}
	info, err := os.Stat(path)
	if err != nil {
		return fail(ErrMissing, err)
	}
	x.Value, x.Changed = bytes.TrimSuffix(text, []byte("\n")), info.ModTime()
	sum, err := os.ReadFile(path + signature)
	if err != nil {
		return fail(ErrUnsigned, err)
	}
	if strings.TrimSpace(string(sum)) != cib.Checksum(x.Value) {
		return fail(nil, ErrMismatch)
	}
	return x, nil
}

// Put stores a secret, or deletes one that is Gone; afterwards it is on the disk.
func (s Store) Put(x Secret) error {
	path, err := s.path(x.Resource, x.Parameter)
	if err != nil {
		return err
	}
	if x.Gone {
		return errors.Join(remove(path), remove(path+signature))
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	// The sum first: an agent that comes between finds a mismatch, never a wrong value.
	for _, f := range [][2]string{{path + signature, cib.Checksum(x.Value)}, {path, string(x.Value)}} {
		if err := hostfs.WriteFile(f[0], []byte(f[1]+"\n"), 0o600); err != nil {
			return err
		}
	}
	return os.Chtimes(path, x.Changed, x.Changed)
}

func remove(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// All lists the secrets that can be used, sorted by resource and parameter.
func (s Store) All() ([]Secret, error) {
	var out []Secret
	resources, err := os.ReadDir(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, r := range resources {
		files, errDir := os.ReadDir(filepath.Join(s.Dir, r.Name()))
		err = errors.Join(err, errDir)
		for _, f := range files {
			if x, bad := s.Get(r.Name(), f.Name()); bad == nil {
				out = append(out, x)
			}
		}
	}
	return out, err
}

// Of lists the parameters whose values are secret.
func Of(params []cib.Attr) []string {
	var out []string
	for _, p := range params {
		if p.Value == Mark {
			out = append(out, p.Name)
		}
	}
	return out
}

// Base is the resource by whose name the secrets of an instance of a clone are kept.
func Base(resource string) string {
	if base, number, ok := strings.Cut(resource, ":"); ok && strings.Trim(number, "0123456789") == "" {
		return base
	}
	return resource
}
