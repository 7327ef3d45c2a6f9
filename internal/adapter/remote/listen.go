package remote

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"time"

	"mainstay/jsonread"
)

// Run serves on a listener until the node has left (see Leave), or until ctx ends: then its
// services go on. The error says that it did not begin.
func (s *Server) Run(ctx context.Context, l net.Listener) error {
	defer l.Close()
	ctx, end := context.WithCancel(ctx)
	defer end()
	defer context.AfterFunc(ctx, func() { s.cfg.Host.Inject(stop{}) })()
	if err := s.Begin(); err != nil {
		return err
	}
	go s.accept(ctx, l)
	for s.exit == "" {
		s.Feed(s.cfg.Host.Next(s.Wake()))
	}
	s.cfg.Log.Info("remote node daemon exiting", "event", "stop", "why", s.exit)
	return nil
}

// accept takes links until the listener ends.
func (s *Server) accept(ctx context.Context, l net.Listener) {
	for {
		c, err := l.Accept()
		if err != nil {
			if ctx.Err() == nil {
				s.cfg.Log.Error("listener failed; cluster nodes cannot connect", "error", err)
			}
			return
		}
		go func() {
			if err := s.serve(ctx, c); err != nil && ctx.Err() == nil {
				s.cfg.Log.Warn("connection closed", "from", c.RemoteAddr().String(), "error", err)
			}
		}()
	}
}

// serve takes a link from a member.
func (s *Server) serve(ctx context.Context, plain net.Conn) error {
	c, err := s.secure(ctx, plain)
	if err == nil && c.ConnectionState().NegotiatedProtocol == asking {
		return s.way.bring(ctx, c)
	}
	defer plain.Close()
	if err != nil {
		return err
	}
	if c.ConnectionState().NegotiatedProtocol == requesting {
		return s.respond(ctx, c)
	}
	return s.speak(ctx, c)
}

// secure makes sure that a member is at the other end. It has to speak soon.
func (s *Server) secure(ctx context.Context, plain net.Conn) (*tls.Conn, error) {
	conf, err := secure(s.cfg.Keys, remoteEnd, memberEnd, asking, requesting)
	if err != nil {
		return nil, err
	}
	if err := plain.SetDeadline(time.Now().Add(silence)); err != nil {
		return nil, err
	}
	c := tls.Server(plain, conf)
	return c, c.HandshakeContext(ctx)
}

// speak takes orders on one link, until that ends.
func (s *Server) speak(ctx context.Context, c net.Conn) error {
	from := json.NewDecoder(c)
	var f frame
	if err := from.Decode(&f); err != nil {
		return err
	}
	if f.Hello == nil || f.Hello.Node == "" {
		return fmt.Errorf("the handshake does not include a node name")
	}
	answer := make(chan welcome, 1)
	s.cfg.Host.Inject(greeting{*f.Hello, func() { c.Close() }, answer})
	var w welcome
	select {
	case w = <-answer:
	case <-ctx.Done():
		return ctx.Err()
	}
	if w.session != nil { // the loop counts the link as up, even if the response cannot be sent
		defer s.cfg.Host.Inject(ended{w.link})
	}
	if err := json.NewEncoder(c).Encode(frame{Hello: &w.hello}); err != nil || w.session == nil {
		return err
	}
	return w.session.carry(ctx, c, from, func(seq uint64, text json.RawMessage) {
		o, err := jsonread.As[order](text)
		if err != nil {
			s.cfg.Log.Error("cannot decode a request from the cluster", "error", err)
		}
		if o.Keys != nil {
			s.StoreKeys(o.Keys) // here, since a disk may take its time
		}
		s.StoreSecrets(o.Secrets)
		s.cfg.Host.Inject(asked{w.session, seq, o})
	})
}
