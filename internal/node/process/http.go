package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"mainstay/internal/api/failure"
)

// ServeHTTP serves h at an address until SIGTERM or SIGINT. The remedy is shown if the address
// cannot be bound.
func ServeHTTP(ctx context.Context, log io.Writer, address, remedy string, h http.Handler) error {
	ctx, stop := SignalContext(ctx)
	defer stop()
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return failure.Newf(failure.Failed, "%v", err).WithRemedy("%s", remedy)
	}
	fmt.Fprintf(log, "listening on %s\n", l.Addr())
	server := &http.Server{Handler: h, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return failure.Newf(failure.Failed, "%v", err)
	}
	return nil
}
