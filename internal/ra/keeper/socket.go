package keeper

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"path/filepath"

	"mainstay/colo"
)

// question is a request of the agent, or "" if it asks for the health alone.
type question struct {
	request colo.Request
	reply   chan reply
}

type reply struct {
	Health  colo.Health
	Refusal string
}

func socket(dir string) string { return filepath.Join(dir, "keeper") }

// serve takes one question from each connection.
func serve(ctx context.Context, l net.Listener, questions chan<- question) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			q := question{reply: make(chan reply, 1)}
			if json.NewDecoder(conn).Decode(&q.request) != nil {
				return
			}
			for ask := questions; ; ask = nil {
				select {
				case ask <- q:
				case r := <-q.reply:
					_ = json.NewEncoder(conn).Encode(r) // the agent may have given up
					return
				case <-ctx.Done():
					return
				}
			}
		}()
	}
}

// Ask makes a request of the keeper in a directory; "" asks for the health alone.
func Ask(ctx context.Context, dir string, request colo.Request) (colo.Health, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket(dir))
	if err != nil {
		return colo.Health{}, fmt.Errorf("the guest's supervisor process is not responding: %w", err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var r reply
	if err = json.NewEncoder(conn).Encode(request); err == nil {
		err = json.NewDecoder(conn).Decode(&r)
	}
	switch {
	case err != nil:
		return r.Health, fmt.Errorf("the guest's supervisor process is not responding: %w", cmp.Or(ctx.Err(), err))
	case r.Refusal != "":
		return r.Health, errors.New(r.Refusal)
	}
	return r.Health, nil
}
