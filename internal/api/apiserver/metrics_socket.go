package apiserver

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"time"

	"mainstay/internal/pure/authorize"
)

// MetricsGroup may read a node's metrics, and gets nothing else from it.
const MetricsGroup = "mainstay-metrics"

// MetricsSocket is where a node tells its metrics and nothing else: beside the API's socket,
// whose users may stop services.
func MetricsSocket(api string) string { return strings.TrimSuffix(api, ".sock") + "-metrics.sock" }

type exporterKey struct{}

func (s *Server) metricsEndpoint() endpoint {
	return endpoint{"GET /metrics", authorize.ReadMetrics{}, s.serveMetrics}
}

// ServeMetrics answers GET /metrics on a socket of its own until stop is called. A node that
// cannot open it does its work all the same.
func (s *Server) ServeMetrics(api string) (stop func() error) {
	base := func(net.Listener) context.Context {
		return context.WithValue(context.Background(), exporterKey{}, true)
	}
	h := &http.Server{Handler: s.route(s.metricsEndpoint()), BaseContext: base,
		ErrorLog: s.http.ErrorLog, MaxHeaderBytes: maxAsked,
		ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute, IdleTimeout: 5 * time.Minute}
	l, err := Listen(MetricsSocket(api), MetricsGroup)
	if err != nil {
		s.log.Warn("cannot open the metrics socket; metrics are available only on the API socket", "error", err)
		return h.Close
	}
	go func() {
		if err := h.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			s.log.Error("metrics listener failed", "error", err)
		}
	}()
	return h.Close
}
