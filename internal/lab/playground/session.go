package playground

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"
)

// sqlClient is MariaDB's, which speaks for us: so the program needs no driver for databases.
const sqlClient = "mariadb"

// Limits of one statement: after that the client gives up, and the next one goes over a
// new connection.
const (
	dialTimeout  = 300 * time.Millisecond
	writeTimeout = time.Second
	readTimeout  = 20 * time.Second
)

// database is a database behind an address, asked from a network namespace over one
// connection at a time.
type database struct {
	ns   space
	addr netip.AddrPort
	mu   sync.Mutex
	conn *session // nil: none at present
}

// ask has a statement carried out, and returns its rows.
func (d *database) ask(ctx context.Context, sql string, limit time.Duration) ([]string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.conn == nil {
		s, err := dial(d.ns, d.addr)
		if err != nil {
			return nil, err
		}
		d.conn = s
	}
	rows, err := d.conn.ask(ctx, sql, limit)
	if err != nil {
		return nil, errors.Join(err, d.hangUp())
	}
	return rows, nil
}

// close ends the connection, if there is one.
func (d *database) close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hangUp()
}

func (d *database) hangUp() error {
	if d.conn == nil {
		return nil
	}
	s := d.conn
	d.conn = nil
	return s.close()
}

// session is a running client.
type session struct {
	cmd   *exec.Cmd
	wire  net.Conn // to the database
	dir   string   // of the socket between the two
	in    io.WriteCloser
	lines chan string // closed at its end
	errs  bytes.Buffer
}

// dial connects, and then starts a client that speaks over this connection: by itself it
// would wait for seconds where an address is on its way to another node.
func dial(ns space, addr netip.AddrPort) (*session, error) {
	s := &session{lines: make(chan string)}
	err := ns.do(func() (err error) {
		s.wire, err = net.DialTimeout("tcp", addr.String(), dialTimeout)
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := s.start(); err != nil {
		return nil, errors.Join(err, s.wire.Close(), os.RemoveAll(s.dir))
	}
	return s, nil
}

func (s *session) start() (err error) {
	if s.dir, err = os.MkdirTemp("", "mainstay-rows-"); err != nil {
		return err
	}
	door, err := net.Listen("unix", filepath.Join(s.dir, "socket"))
	if err != nil {
		return err
	}
	s.cmd = exec.Command(sqlClient, "--no-defaults", "--protocol=socket", "--socket="+door.Addr().String(),
		"--user="+dbUser, "--password="+dbPassword, "--database="+dbName, "--batch", "--skip-column-names", "--unbuffered", "--skip-reconnect")
	s.cmd.Stderr = &s.errs
	if s.in, err = s.cmd.StdinPipe(); err != nil {
		return errors.Join(err, door.Close())
	}
	out, err := s.cmd.StdoutPipe()
	if err == nil {
		err = s.cmd.Start()
	}
	if err != nil {
		return errors.Join(err, door.Close())
	}
	go s.relay(door)
	go func() {
		defer close(s.lines)
		defer door.Close() // the client may have ended before it connected
		for r := bufio.NewScanner(out); r.Scan(); {
			s.lines <- r.Text()
		}
	}()
	return nil
}

// relay joins client and database until one of them ends.
func (s *session) relay(door net.Listener) {
	defer s.wire.Close()
	near, err := door.Accept()
	if err != nil {
		return
	}
	defer near.Close()
	ended := make(chan struct{}, 2)
	join := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // the client tells what is wrong
		ended <- struct{}{}
	}
	go join(s.wire, near)
	go join(near, s.wire)
	<-ended
}

// over is the row behind those of each statement.
const over = "."

func (s *session) ask(ctx context.Context, sql string, limit time.Duration) ([]string, error) {
	late := time.NewTimer(limit)
	defer late.Stop()
	if _, err := fmt.Fprintf(s.in, "%s; SELECT '%s';\n", sql, over); err != nil {
		return nil, fmt.Errorf("connection lost: %w", err)
	}
	var rows []string
	for {
		select {
		case line, ok := <-s.lines:
			switch {
			case !ok:
				err := s.cmd.Wait()
				return nil, fmt.Errorf("%s", cmp.Or(lastLines(s.errs.Bytes()), fmt.Sprint(err)))
			case line == over:
				return rows, nil
			}
			rows = append(rows, line)
		case <-late.C:
			return nil, fmt.Errorf("no response within %v", limit)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// close ends the client at once: it may wait for a server that is gone.
func (s *session) close() error {
	if s.cmd.ProcessState == nil { // else it has ended by itself
		_ = s.cmd.Process.Kill() // what has ended just now needs none
		for range s.lines {
		}
		_ = s.cmd.Wait() // it was killed
	}
	_ = s.wire.Close() // the relay may have closed it
	return os.RemoveAll(s.dir)
}
