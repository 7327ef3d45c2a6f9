// Package qb implements the shared-memory IPC of libqb, which Corosync's libraries use.
//
// A connection is a Unix stream socket and three ring buffers, for requests, responses and events.
// After the handshake, the socket carries one byte for each request and event, so that both sides
// can poll it and notice each other's exit.
package qb

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// Address returns the socket of a service in a directory. For "", it returns the address that libqb
// uses on this host.
func Address(dir, service string) *net.UnixAddr {
	if _, err := os.Stat("/etc/libqb/force-filesystem-sockets"); err == nil && dir == "" {
		dir = "/var/run"
	}
	if dir != "" {
		return &net.UnixAddr{Net: "unix", Name: filepath.Join(dir, service)}
	}
	padding := len(unix.RawSockaddrUnix{}.Path) - 1 - len(service)
	return &net.UnixAddr{Net: "unix", Name: "@" + service + strings.Repeat("\x00", padding)}
}

// Listen binds the socket of a service. It fails with EADDRINUSE if another process serves it.
func Listen(dir, service string) (*net.UnixListener, error) {
	if strconv.IntSize != 64 {
		return nil, errors.New("libqb's IPC is supported only on 64-bit machines")
	}
	addr := Address(dir, service)
	isFile := addr.Name[0] != '@'
	if isFile {
		removeIfStale(addr)
	}
	l, err := net.ListenUnix("unix", addr)
	if err != nil {
		return nil, fmt.Errorf("listen on socket %s: %w", service, errors.Unwrap(err)) // without the padded address
	}
	if isFile {
		if err := os.Chmod(addr.Name, 0o666); err != nil { // peer credentials control access
			l.Close()
			return nil, err
		}
	}
	return l, nil
}

func removeIfStale(addr *net.UnixAddr) {
	c, dialErr := net.DialUnix("unix", nil, addr)
	if dialErr == nil {
		c.Close()
	}
	if info, err := os.Lstat(addr.Name); err == nil && info.Mode().Type() == fs.ModeSocket && errors.Is(dialErr, unix.ECONNREFUSED) {
		_ = os.Remove(addr.Name) // the bind reports a file that remains
	}
}

// PeerCredentials returns the identity that the peer had when it connected.
func PeerCredentials(socket *net.UnixConn) (peer *unix.Ucred, err error) {
	raw, err := socket.SyscallConn()
	if err != nil {
		return nil, err
	}
	closed := raw.Control(func(fd uintptr) { peer, err = unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED) })
	return peer, errors.Join(closed, err)
}
