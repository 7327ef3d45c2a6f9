// Package versions stores the recent versions of the configuration on this node's disk. All members
// apply the same changes, so each records its own copy and no messages are needed.
package versions

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node/platform"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
)

const (
	maxVersions = 200
	maxBytes    = 64 << 20
	// writeDelay keeps the write away from the transition that the change causes.
	writeDelay = 2 * time.Second
	suffix     = ".xml.gz"
)

// Store has one gzip file per version. The description of a version is in the gzip header, so
// listing is cheap and no index is held in memory.
type Store struct {
	host platform.Platform
	dir  string
	log  *slog.Logger

	// These belong to the event loop.
	last   identity
	ring   member.RingID
	synced bool

	mu      sync.Mutex // never held during I/O
	pending []snapshot

	disk sync.Mutex
}

// identity changes whenever there is something to record.
type identity struct {
	admin, epoch int
	hash         [16]byte
	quorate      bool
}

type snapshot struct {
	root   *cib.Elem
	seen   time.Time
	joined bool // it is the first CIB of a membership

	provenance replica.Provenance
}

// header describes a stored version.
type header struct {
	ops.ConfigVersion
	Hash  string `json:"hash"`
	Stamp string `json:"stamp"`
	// Provenance ranks the version if it replaces a damaged CIB.
	Provenance string `json:"provenance,omitempty"`
}

// New returns the store in dir, which is created on the first write.
func New(p platform.Platform, dir string, log *slog.Logger) *Store {
	return &Store{host: p, dir: dir, log: log}
}

// Follow notes a new version of the configuration. It runs on the event loop.
func (s *Store) Follow(state engine.State) {
	if s.synced = s.synced && state.Synced; !state.Synced || state.CIB == nil {
		return
	}
	joined := !s.synced || s.ring != state.View.Ring
	s.ring, s.synced = state.View.Ring, true
	v := cib.VersionOf(state.CIB)
	now := identity{v.AdminEpoch, v.Epoch, cib.Hash(state.CIB.Child("configuration")), hasQuorum(state.CIB)}
	if now == s.last {
		return
	}
	s.last = now
	// Pending versions must not keep their status sections alive.
	root := state.CIB.Drop(func(e *cib.Elem) bool { return e.Name() == "status" })
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.pending) == 0 {
		s.host.AfterFunc(writeDelay, s.Flush)
	}
	if len(s.pending) == maxVersions {
		s.pending = slices.Delete(s.pending, 0, 1)
	}
	s.pending = append(s.pending, snapshot{root, s.host.Now(), joined, state.Provenance})
}

func hasQuorum(root *cib.Elem) bool { return root.Get("have-quorum") == "1" }

// Flush writes the pending versions.
func (s *Store) Flush() {
	s.disk.Lock()
	defer s.disk.Unlock()
	s.mu.Lock()
	pending := s.pending
	s.pending = nil
	s.mu.Unlock()
	if len(pending) == 0 {
		return
	}
	var first error
	for _, x := range pending {
		if err := s.record(x); first == nil {
			first = err
		}
	}
	if err := errors.Join(first, s.prune()); err != nil {
		s.log.Warn("cannot record a configuration version; it will not be available for a rollback", "event", "versions", "error", err)
	}
}

func (s *Store) record(x snapshot) error {
	stored, err := s.listFiles()
	if err != nil {
		return err
	}
	v, h := cib.VersionOf(x.root), describe(x)
	v.NumUpdates = 0
	at, exists := slices.BinarySearchFunc(stored, v, cib.Version.Compare)
	if at > 0 && x.joined {
		// A membership change can add a node or update dc-version. That creates a version,
		// but leaves the previous author's stamp in the CIB.
		if before, err := s.readHeader(stored[at-1]); err == nil && before.Stamp == h.Stamp {
			h.ConfigVersion = ops.ConfigVersion{Version: h.Version, Time: x.seen.UTC().Truncate(time.Second), Quorate: h.Quorate}
		}
	}
	write := true
	if exists {
		if have, err := s.readHeader(v); err == nil {
			write = h.Quorate && (have.Hash != h.Hash || !have.Quorate || have.Provenance != h.Provenance)
			if have.Hash == h.Hash {
				have.Quorate, have.Provenance = true, h.Provenance
				h = have
			}
		}
		at++
	}
	if write {
		err = s.writeFile(v, h, x.root)
	}
	if h.Quorate { // higher numbers were superseded, and the cluster will use them again
		for _, later := range stored[at:] {
			err = errors.Join(err, s.host.RemoveFile(s.file(later)))
		}
	}
	return err
}

func describe(x snapshot) header {
	get := x.root.Get
	h := header{Hash: fmt.Sprintf("%x", cib.Hash(x.root.Child("configuration"))),
		ConfigVersion: ops.ConfigVersion{Version: cib.VersionOf(x.root).Number(), User: get("update-user"), Node: get("update-origin"),
			Client: get("update-client"), Quorate: hasQuorum(x.root)}}
	h.Provenance = x.provenance.String()
	h.Stamp = strings.Join([]string{get("cib-last-written"), h.User, h.Node, h.Client}, "|")
	var err error
	if h.Time, err = time.Parse(time.ANSIC, get("cib-last-written")); err != nil {
		h.Time = x.seen.UTC().Truncate(time.Second)
	}
	return h
}

func (s *Store) file(v cib.Version) string { return filepath.Join(s.dir, v.Number()+suffix) }

// writeFile does not sync, because that would delay the writes of the CIB itself. The gzip
// checksum reveals a file that a power failure damaged.
func (s *Store) writeFile(v cib.Version, h header, root *cib.Elem) error {
	extra, err := json.Marshal(h)
	if err != nil {
		return err
	}
	var packed bytes.Buffer
	z, err := gzip.NewWriterLevel(&packed, gzip.BestSpeed)
	if err == nil {
		z.Extra = extra
		_, err = z.Write(replica.ConfigurationOnly(root).AppendXML(nil, false))
		err = errors.Join(err, z.Close())
	}
	if err != nil {
		return err
	}
	return s.host.WriteUnsynced(s.file(v), packed.Bytes())
}

// listFiles returns the stored versions, oldest first.
func (s *Store) listFiles() ([]cib.Version, error) {
	names, err := s.host.ListFiles(s.dir)
	if err != nil {
		return nil, err
	}
	var out []cib.Version
	for _, name := range names {
		if v, err := cib.ParseVersionNumber(strings.TrimSuffix(name, suffix)); err == nil && v.Number()+suffix == name {
			out = append(out, v)
		}
	}
	slices.SortFunc(out, cib.Version.Compare)
	return out, nil
}

// prune removes the oldest versions beyond the limits. The last change can always be undone.
func (s *Store) prune() error {
	stored, err := s.listFiles()
	var size int64
	for i, v := range slices.Backward(stored) {
		if n, err := s.host.FileSize(s.file(v)); err == nil {
			size += n
		}
		if count := len(stored) - i; count > maxVersions || size > maxBytes && count > 2 {
			err = errors.Join(err, s.host.RemoveFile(s.file(v)))
		}
	}
	return err
}

func (s *Store) readHeader(v cib.Version) (header, error) {
	return s.readFile(v, func(io.Reader) error { return nil })
}

func (s *Store) readFile(v cib.Version, body func(io.Reader) error) (header, error) {
	var h header
	f, err := s.host.Open(s.file(v))
	if err != nil {
		return h, err
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		return h, err
	}
	if err := json.Unmarshal(z.Extra, &h); err != nil {
		return h, err
	}
	return h, body(z)
}

func (s *Store) readVersion(v cib.Version) (root *cib.Elem, h header, err error) {
	h, err = s.readFile(v, func(r io.Reader) error {
		text, err := io.ReadAll(r)
		if err == nil {
			root, err = cib.Parse(text)
		}
		return err
	})
	return root, h, err
}

// ReadNewest returns the newest intact version on disk and its provenance, or nil if there is none.
func (s *Store) ReadNewest() (root *cib.Elem, provenance string) {
	stored, err := s.listFiles()
	if err != nil {
		s.log.Warn("cannot list the configuration versions", "error", err)
	}
	for _, v := range slices.Backward(stored) {
		root, h, err := s.readVersion(v)
		if err == nil {
			return root, h.Provenance
		}
		s.log.Warn("skipping a damaged configuration version", "file", s.file(v), "error", err)
	}
	return nil, ""
}

// List returns the stored versions, newest first. It omits damaged files.
func (s *Store) List() ([]ops.ConfigVersion, error) {
	s.Flush()
	stored, err := s.listFiles()
	out := []ops.ConfigVersion{}
	for _, v := range slices.Backward(stored) {
		if h, err := s.readHeader(v); err == nil {
			out = append(out, h.ConfigVersion)
		}
	}
	return out, err
}

// Read returns one version.
func (s *Store) Read(number string) (ops.StoredVersion, error) {
	var out ops.StoredVersion
	v, err := cib.ParseVersionNumber(number)
	if err != nil {
		return out, ops.Problemf(ops.Invalid, "%v", err)
	}
	s.Flush()
	root, h, err := s.readVersion(v)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return out, &ops.Problem{Kind: ops.NotFound, Msg: "configuration version " + v.Number() + " is not stored on this node",
			Remedy: "list the versions with \"mainstay configure versions\", or try another node"}
	case err != nil:
		return out, &ops.Problem{Kind: ops.Failed, Msg: fmt.Sprintf("cannot read configuration version %s: %v", v.Number(), err), Remedy: "try another node"}
	}
	out.Config, out.ConfigVersion = root, h.ConfigVersion
	return out, nil
}
