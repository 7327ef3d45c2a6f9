package daemon

import (
	"bytes"
	"log/slog"
	"net"
	"sync"
)

// single is a listener of one connection that is there already.
type single struct {
	mu   sync.Mutex
	conn net.Conn
	done chan struct{}
	once sync.Once
}

// Accept implements net.Listener: first the connection, then it waits for Close.
func (s *single) Accept() (net.Conn, error) {
	s.mu.Lock()
	c := s.conn
	s.conn = nil
	s.mu.Unlock()
	if c != nil {
		return c, nil
	}
	<-s.done
	return nil, net.ErrClosed
}

// Close implements net.Listener.
func (s *single) Close() error {
	s.once.Do(func() { close(s.done) })
	return nil
}

// Addr implements net.Listener.
func (s *single) Addr() net.Addr { return &net.UnixAddr{Net: "unix"} }

// lines writes what a process says to the log, line by line.
type lines struct {
	log  *slog.Logger
	rest []byte
}

// longestLine is how many bytes one line of the log takes.
const longestLine = 2000

// Write implements io.Writer.
func (l *lines) Write(text []byte) (int, error) {
	l.rest = append(l.rest, text...)
	for {
		line, rest, whole := bytes.Cut(l.rest, []byte("\n"))
		if !whole && len(l.rest) < longestLine {
			return len(text), nil
		}
		if len(line) > longestLine {
			line, rest = l.rest[:longestLine], l.rest[longestLine:]
		}
		if len(line) > 0 {
			l.log.Warn("output from the web console process", "event", "console", "text", string(line))
		}
		l.rest = append([]byte(nil), rest...)
	}
}
