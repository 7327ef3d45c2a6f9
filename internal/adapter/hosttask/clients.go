package hosttask

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"mainstay/internal/pure/workload"
	"mainstay/procedure"
)

// databasePause is added between the tests of a database, each of which starts a client and a session.
const databasePause = 150 * time.Millisecond

// testDatabase also reports whether a commit would complete.
func (e *Executor) testDatabase(ctx context.Context, t procedure.Target) (writable bool, err error) {
	// A client waits for seconds on a silent address, which would count as part of the outage.
	if address, err := netip.ParseAddrPort(net.JoinHostPort(t.Host, t.Database.Port)); err == nil {
		if err := connect(ctx, address); err != nil {
			return false, err
		}
	}
	r := e.cfg.Replicas.ProbeClient(ctx, *t.Database, t.Host)
	if r.Level < workload.Answered || t.MustCommit && r.Level < workload.Writable {
		return false, errors.New(r.Detail)
	}
	return r.Level == workload.Writable, nil
}

// fetch opens a new connection, as a new client would. It uses no proxy and follows no redirect, because
// another server's answer says nothing about the service.
func fetch(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return errors.New("the URL is invalid") // the error quotes it, with any password
	}
	client := http.Client{
		Transport: &http.Transport{DisableKeepAlives: true,
			DialContext: (&net.Dialer{Timeout: time.Second}).DialContext},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	var withURL *url.Error
	if errors.As(err, &withURL) {
		return withURL.Err
	} else if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("HTTP status %d", response.StatusCode)
	}
	return nil
}
