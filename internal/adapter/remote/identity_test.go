package remote

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"testing"
)

func TestHandshakeFindsSharedKey(t *testing.T) {
	keys := func(list string) Keys { return func() ([][]byte, error) { return bytes.Fields([]byte(list)), nil } }
	for _, c := range []struct {
		member, remote string
		ok             bool
	}{
		{"new old", "old", true}, {"old", "new old", true}, {"new", "new old", true}, {"old new", "new old", true},
		{"new", "old", false}, {"other", "new old", false},
	} {
		member, err := secure(keys(c.member), memberEnd, remoteEnd)
		remote, err2 := secure(keys(c.remote), remoteEnd, memberEnd)
		l, err3 := net.Listen("tcp", "127.0.0.1:0")
		if err := errors.Join(err, err2, err3); err != nil {
			t.Fatal(err)
		}
		go func() {
			if conn, err := tls.NewListener(l, remote).Accept(); err == nil {
				_, _ = conn.Write([]byte("x"))
				conn.Close()
			}
		}()
		conn, err := tls.Dial("tcp", l.Addr().String(), member)
		if err == nil {
			_, err = io.ReadFull(conn, make([]byte, 1))
			conn.Close()
		}
		if l.Close(); (err == nil) != c.ok {
			t.Errorf("member %q, remote node %q: %v", c.member, c.remote, err)
		}
	}
}
