package apiserver

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"
)

const (
	// maxAsked is what the header of a request for metrics may have, in bytes.
	maxAsked = 16 << 10
	// maxTold is how much a node may tell: 16 nodes with 10,000 resources are 40 MB.
	maxTold = 256 << 20
	// nodeTimeout is how long the node may take. Prometheus gives up after ten seconds, and
	// would not learn whether the machine or the daemon is gone.
	nodeTimeout = 8 * time.Second
	// freshFor bounds what many askers cost the node: one answer a second.
	freshFor = time.Second
)

// Relay passes a node's metrics on to the network, and nothing else: what is asked never
// reaches the node. It adds mainstay_up, and answers with that alone while no daemon does.
type Relay struct {
	node *http.Client
	log  *slog.Logger
	now  func() time.Time

	mu    sync.Mutex
	told  []byte
	taken time.Time
	away  string // why the node did not answer last time
}

// NewRelay makes a relay for the node with an API socket.
func NewRelay(api string, log *slog.Logger, now func() time.Time) *Relay {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "unix", MetricsSocket(api))
	}
	return &Relay{log: log, now: now, node: &http.Client{Timeout: nodeTimeout, Transport: &http.Transport{DialContext: dial, DisableCompression: true, IdleConnTimeout: time.Minute}}}
}

// Serve answers on a listener until ctx ends; it returns nil then.
func (r *Relay) Serve(ctx context.Context, l net.Listener) error {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /metrics", r.answer)
	h := &http.Server{Handler: mux, ErrorLog: slog.NewLogLogger(r.log.Handler(), slog.LevelDebug), MaxHeaderBytes: maxAsked,
		ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute, IdleTimeout: 5 * time.Minute}
	defer context.AfterFunc(ctx, func() { h.Close() })()
	err := h.Serve(l)
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (r *Relay) answer(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", metricsType)
	w.Write(r.tell()) // an error here means that the asker left
}

// tell returns what the node told within the last second, or asks it.
func (r *Relay) tell() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.told != nil && r.now().Sub(r.taken).Abs() < freshFor {
		return r.told
	}
	text, err := r.ask()
	why := ""
	if err != nil {
		text, why = nil, err.Error()
	}
	switch {
	case why == r.away:
	case why == "":
		r.log.Info("node daemon is responding")
	default:
		r.log.Warn("cannot get metrics from the node daemon", "error", why)
	}
	r.away = why
	var b samples
	b.gauge("up", "Whether the node daemon is responding.", truth(err == nil))
	r.told, r.taken = append(text, b.String()...), r.now()
	return r.told
}

// ask fetches the node's metrics as a whole: half of them would look like a cluster that
// lost the rest.
func (r *Relay) ask() ([]byte, error) {
	resp, err := r.node.Get("http://node/metrics")
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("%w; run this command as user %s, and restart the node daemon if it started before that group existed", err, MetricsGroup)
	}
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the node daemon returned %s", resp.Status)
	}
	var b bytes.Buffer
	if _, err := io.Copy(&b, http.MaxBytesReader(nil, resp.Body, maxTold)); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}
