package coroserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/adapter/qb"
	"mainstay/ops"
)

const (
	// refusalPause limits the rate of failed connections, which any local user can cause.
	refusalPause  = 5 * time.Millisecond
	changeTimeout = 30 * time.Second
)

// transport is the part of a qb.Conn that sessions use.
type transport interface {
	Notify(event []byte)
	Respond(response []byte)
	Throttle(on bool)
	HasUnreadEvents() bool
	Backlog() int64
	Coalesce()
	Abort(reason error)
}

// client is a connected process.
type client struct {
	transport
	ctx  context.Context // of the server
	node Node
	log  *slog.Logger
}

// change carries out an administrative request.
func (c *client) change(r ops.Request, onFailure result) result {
	ctx, cancel := context.WithTimeout(c.ctx, changeTimeout)
	defer cancel()
	c.log.Info("a library client requests a change", "type", fmt.Sprintf("%T", r), "request", r)
	if err := c.node.Change(ctx, r); err != nil {
		c.log.Warn("the request of a library client failed", "error", err)
		return onFailure
	}
	return ok
}

func (s *Server) accept(l *net.UnixListener, svc service) {
	defer l.Close()
	defer context.AfterFunc(s.ctx, func() { l.Close() })()
	select { // until then, clients wait in the socket's backlog
	case <-s.quorum.known:
	case <-s.ctx.Done():
	}
	for s.ctx.Err() == nil {
		if socket, err := l.AcceptUnix(); err != nil || !s.admit(socket, svc) {
			time.Sleep(refusalPause)
		}
	}
}

// admit starts to serve or to reject a connection, and reports which.
func (s *Server) admit(socket *net.UnixConn, svc service) bool {
	peer, err := qb.PeerCredentials(socket)
	if err != nil {
		socket.Close()
		return false
	}
	release, err := s.access.acquire(peer)
	if err != nil {
		errno, _ := errors.AsType[syscall.Errno](err)
		s.workers.Go(func() { qb.Reject(socket, errno) })
		return false
	}
	s.workers.Go(func() {
		defer release()
		log := s.cfg.Log.With("event", "libraries", "service", svc.name, "pid", peer.Pid, "uid", peer.Uid)
		if err := s.serve(socket, peer, svc, log); !errors.Is(err, io.EOF) && s.ctx.Err() == nil {
			log.Error("disconnected a library client", "error", err)
		}
	})
	return true
}

func (s *Server) serve(socket *net.UnixConn, peer *unix.Ucred, svc service, log *slog.Logger) error {
	defer context.AfterFunc(s.ctx, func() { socket.Close() })()
	s.cfg.Node.Outrank(int(peer.Pid))
	conn, err := qb.Accept(socket, s.bufferPrefix, int(peer.Uid), &s.budget)
	if err != nil {
		return err
	}
	if svc.name == "quorum" {
		conn.HoldEventsWhile(func() bool { return s.groups.hasUnreadLockspaceEvents(int(peer.Pid)) })
	}
	c := &client{conn, s.ctx, s.cfg.Node, log}
	session := svc.open(c)
	defer session.close()
	defer conn.Close()
	for s.ctx.Err() == nil {
		request, err := conn.Receive()
		if err == nil {
			err = svc.dispatch(c, session, request)
		}
		if err != nil {
			return err
		}
	}
	return s.ctx.Err()
}

// dispatch handles one request. After an error the client must be disconnected, since it may not be
// waiting for a response.
func (svc service) dispatch(c *client, s session, request []byte) error {
	if len(request) < requestHeader {
		return fmt.Errorf("truncated request of %d bytes", len(request))
	}
	r := &decoder{request}
	id := r.padded()
	r.padded() // the size that the client claims
	var response *encoder
	switch {
	case id >= uint32(len(svc.sizes)):
		response = respond(errInvalidParam)
	case len(r.rest) < svc.sizes[id]:
		return fmt.Errorf("request %d is truncated to %d bytes", id, len(request))
	default:
		response = s.handle(id, r)
	}
	if response != nil {
		c.Respond(response.finish())
	}
	return nil
}
