package ovsdb

import (
	"context"
	"crypto/fips140"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"mainstay/ovndb"
)

// store owns the database file. It replaces the file atomically, so that a crash never makes a
// node with data look empty, and keeps the previous one under another name.
type store struct {
	Database
	read    fs.FileInfo // identifies the version of the file that content describes
	content content
}

// inspect classifies the file. It reads the file again only if that has changed.
func (s *store) inspect() (content, error) {
	f, err := os.Open(s.file())
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Lstat(s.file()); err == nil {
			return content{}, fmt.Errorf("%s links to a file that does not exist; mount its volume, or remove the link", s.file())
		}
		return content{File: ovndb.File{State: ovndb.Empty}}, nil
	} else if err != nil {
		return content{}, err
	}
	defer f.Close()
	now, err := f.Stat()
	if err != nil {
		return content{}, err
	}
	if s.read != nil && os.SameFile(s.read, now) && s.read.Size() == now.Size() && s.read.ModTime().Equal(now.ModTime()) {
		return s.content, nil
	}
	var c content
	fips140.WithoutEnforcement(func() { c, err = readContent(f, s.name) }) // SHA-1 is only a checksum here
	if err != nil {
		return content{}, err
	}
	s.read, s.content = now, c
	return c, nil
}

// found creates the file of a cluster's first server.
func (s *store) found(ctx context.Context, host netip.Addr, timer time.Duration) error {
	return s.replace(func(old content, next string) error {
		source := s.file()
		if old.State != ovndb.Standalone {
			source = next + ".seed"
			if err := runTool(ctx, nil, "ovsdb-tool", "create", source, s.schemaFile()); err != nil {
				return err
			}
			// Clients expect the row that "ovn-nbctl init" creates.
			insert := fmt.Sprintf(`[%q,{"op":"insert","table":%q,"row":{}}]`, s.name, s.globalTable)
			if err := runTool(ctx, nil, "ovsdb-tool", "transact", source, insert); err != nil {
				return err
			}
		}
		return runTool(ctx, nil, "ovsdb-tool", fmt.Sprint("--election-timer=", timer.Milliseconds()), "create-cluster", next, source, s.raftAddress(host))
	})
}

// prepareJoin creates the file of a server that asks the other members for admission. Unlike
// "ovsdb-tool join-cluster", it can keep the server ID of an interrupted join.
func (s *store) prepareJoin(cluster, server string, host netip.Addr, contacts []netip.Addr) error {
	h := header{Name: s.name, ClusterID: cluster, ServerID: server, Local: s.raftAddress(host)}
	for _, contact := range contacts {
		h.Remotes = append(h.Remotes, s.raftAddress(contact))
	}
	return s.replace(func(_ content, next string) (err error) {
		var record []byte
		fips140.WithoutEnforcement(func() { record, err = formatRecord(clusteredFormat, h) })
		if err != nil {
			return err
		}
		return os.WriteFile(next, record, 0o640)
	})
}

// replace has write create a file, and moves that into place.
func (s *store) replace(write func(old content, next string) error) error {
	old, err := s.inspect()
	if err != nil {
		return err
	}
	path := s.file()
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	scratch := path + ".new"
	if err := errors.Join(os.RemoveAll(scratch), os.MkdirAll(scratch, 0o750)); err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	next := filepath.Join(scratch, "db")
	if err := write(old, next); err != nil {
		return err
	}
	if len(old.header.Remotes) == 0 { // a mere request to join is not worth keeping
		if err := keepAside(path, string(old.State)); err != nil {
			return err
		}
	}
	if err := errors.Join(syncPath(next), syncPath(filepath.Dir(path))); err != nil {
		return err
	}
	if err := os.Rename(next, path); err != nil {
		return err
	}
	s.read = nil
	return syncPath(filepath.Dir(path))
}

// keepAside gives a file, if there is one, a second name that is not in use.
func keepAside(path, label string) error {
	for n := 1; ; n++ {
		switch err := os.Link(path, fmt.Sprintf("%s.%s-%d", path, label, n)); {
		case errors.Is(err, fs.ErrNotExist):
			return nil
		case !errors.Is(err, fs.ErrExist):
			return err
		}
	}
}

// convert saves a standalone copy of the running database, and then changes its schema.
func (s *store) convert(ctx context.Context, version string) error {
	socket := "unix:" + s.runFile(".sock")
	backup, err := os.OpenFile(s.file()+".before-"+version, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o640)
	if err != nil {
		return err
	}
	err = runTool(ctx, backup, "ovsdb-client", "--no-leader-only", "backup", socket, s.name)
	if err := errors.Join(err, backup.Sync(), backup.Close()); err != nil {
		return err
	}
	return runTool(ctx, nil, "ovsdb-client", "--no-leader-only", "convert", socket, s.schemaFile())
}

func syncPath(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.Sync()
}

// newServerID returns a random UUID.
func newServerID() string {
	var b [16]byte
	rand.Read(b[:])
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
