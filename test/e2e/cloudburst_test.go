//go:build e2e

package e2e

import (
	"context"
	"net/http/httptrace"
	"sync"
	"testing"
	"time"
)

// abandonRequests has 300 clients give up on a request after a second, and returns how long the next
// request then takes.
func abandonRequests(t *testing.T, request func(context.Context) error) time.Duration {
	t.Helper()
	var clients sync.WaitGroup
	for range 300 {
		clients.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			// On a busy host, a timeout that included the TLS handshake would expire before most requests were sent.
			giveUp := func(httptrace.WroteRequestInfo) { time.AfterFunc(time.Second, cancel) }
			_ = request(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteRequest: giveUp})) // most of them time out
		})
	}
	clients.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	begin := time.Now()
	if err := request(ctx); err != nil {
		t.Errorf("the request after the burst failed: %v", err)
	}
	return time.Since(begin)
}

// countSkippedTokens counts the token requests that Keystone has dropped because their client had left.
func (p *controlPlane) countSkippedTokens(t *testing.T) (n int) {
	t.Helper()
	for _, node := range p.Nodes() {
		n += len(p.sh(t, node, `sed -n 's|.*POST /v3/auth/tokens .*HTTP/1.1 499.*|x|p' /var/log/keystone/keystone.log | tr -d '\n'`))
	}
	return n
}

func abandonTokenRequests(t *testing.T, p *controlPlane) {
	before := p.countSkippedTokens(t)
	took := abandonRequests(t, func(ctx context.Context) error {
		_, err := p.cloud.Token(ctx)
		return err
	})
	skipped := p.countSkippedTokens(t) - before
	if t.Logf("Keystone skipped %d requests, and the next token took %v", skipped, took); skipped == 0 {
		t.Error("Keystone served the requests of clients that had left")
	}
}
