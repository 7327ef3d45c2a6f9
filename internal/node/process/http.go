package process

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"

	"mainstay/internal/face"
)

// ServeHTTP serves h at an address until SIGTERM or SIGINT. The remedy is shown if the address
// cannot be bound.
func ServeHTTP(ctx context.Context, env *face.Env, address, remedy string, h http.Handler) error {
	ctx, stop := SignalContext(ctx)
	defer stop()
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return face.Failf(face.Error, "%v\n  remedy: %s", err, remedy)
	}
	env.Errorf("listening on %s\n", l.Addr())
	server := &http.Server{Handler: h, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return face.Failf(face.Error, "%v", err)
	}
	return nil
}
