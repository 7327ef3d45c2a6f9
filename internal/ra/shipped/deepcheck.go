package shipped

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
)

const (
	// deepLevel is the OCF_CHECK_LEVEL from which the monitor sends a request that needs the database.
	deepLevel = 10
	// deepPause separates the attempts of such a monitor.
	deepPause = 2 * time.Second
	// unknownUser makes Keystone search its database without anybody's credentials, and without
	// counting a failed login against a real account.
	unknownUser = `{"auth":{"identity":{"methods":["password"],"password":{"user":{"id":"mainstay-health-check","password":"none"}}}}}`
)

func (d *daemon) wantsDeepCheck() bool {
	level, _ := strconv.Atoi(d.Env("OCF_CHECK_LEVEL"))
	return level >= deepLevel && d.spec.hasProbe()
}

func (d *daemon) degradedMarker() string { return d.stateFile(".degraded") }

// checkDeeply reports an API that runs but cannot serve requests as degraded. The cause is
// usually shared by all nodes, so restarts would only add to the outage.
func (d *daemon) checkDeeply(ctx context.Context) error {
	err := d.awaitRequest(ctx)
	if err == nil {
		_ = os.Remove(d.degradedMarker()) // it seldom exists
		return nil
	}
	_ = writePrivate(d.degradedMarker(), nil) // without it, the next monitor only takes longer
	return failf(agent.Degraded, "%v", err)
}

// awaitRequest outlasts a database failover. It has one request open at a time, because each
// one that hangs occupies a worker of the API.
func (d *daemon) awaitRequest(ctx context.Context) error {
	deadline, _ := ctx.Deadline()
	grace, cancel := context.WithTimeout(ctx, min(d.limit/2, time.Until(deadline)-d.limit/10)) // the rest is for blameKeystone
	defer cancel()
	pause := time.NewTimer(0)
	defer pause.Stop()
	var last error
	for {
		err := d.sendDeepRequest(grace)
		if err == nil || errors.Is(err, errPermanent) {
			return err
		}
		if last == nil || grace.Err() == nil { // an attempt that was cut short says less
			last = err
		}
		if isFile(d.degradedMarker()) { // a running monitor delays a stop
			return d.blameKeystone(ctx, last)
		}
		pause.Reset(min(deepPause, d.limit/20))
		select {
		case <-grace.Done():
			return d.blameKeystone(ctx, last)
		case <-pause.C:
		}
	}
}

func (d *daemon) sendDeepRequest(ctx context.Context) error {
	api := d.trusted
	if api == nil {
		return fmt.Errorf("cannot send an authenticated request: url is neither the service's own address nor verified HTTPS%w", errPermanent)
	}
	if d.spec.IssuesTokens {
		a, err := api.at(tokensPath).send(ctx, nil, []byte(unknownUser))
		return judgeReply("a login request", a, err, http.StatusUnauthorized)
	}
	id, err := d.openIdentity()
	if err != nil {
		return fmt.Errorf("cannot send an authenticated request: %w%w", err, errPermanent)
	}
	t, err := id.obtainToken(ctx)
	if err != nil {
		return err
	}
	a, err := api.at(strings.ReplaceAll(d.spec.ProbePath, "PROJECT", t.Project)).send(ctx, http.Header{"X-Auth-Token": {t.ID}}, nil)
	if err == nil && a.StatusCode == http.StatusUnauthorized {
		id.forgetToken()
	}
	path, _, _ := strings.Cut(d.spec.ProbePath, "?")
	return judgeReply("GET "+path, a, err, http.StatusOK)
}

func judgeReply(request string, a reply, err error, want int) error {
	switch {
	case err != nil:
		return fmt.Errorf("%s fails: %w", request, err)
	case a.StatusCode != want:
		return fmt.Errorf("%s returns %s", request, a.Status)
	}
	return nil
}

// blameKeystone names Keystone as the cause of a failed request if it cannot validate the token.
func (d *daemon) blameKeystone(ctx context.Context, failed error) error {
	if d.spec.IssuesTokens || errors.Is(failed, errKeystone) {
		return failed
	}
	id, err := d.openIdentity()
	if err != nil {
		return failed
	}
	t, ok := id.readToken()
	if !ok {
		return failed
	}
	ctx, cancel := context.WithTimeout(ctx, d.limit/10)
	defer cancel()
	a, err := id.keystone.send(ctx, http.Header{"X-Auth-Token": {t.ID}, "X-Subject-Token": {t.ID}}, nil)
	if err == nil && a.StatusCode < http.StatusInternalServerError {
		return failed
	}
	return fmt.Errorf("%w: %w, and %w", errKeystone, judgeReply("token validation", a, err, http.StatusOK), failed)
}

// excuseTimeout reports an API that does not respond as degraded if Keystone does not respond either.
// All workers of the API then wait for token validations, and restarts would add to Keystone's load.
func (d *daemon) excuseTimeout(ctx context.Context, failed error) error {
	if d.spec.ProbePath == "" {
		return failed
	}
	id, err := d.openIdentity()
	if err != nil {
		return failed
	}
	ctx, cancel := context.WithTimeout(ctx, d.limit/10)
	defer cancel()
	a, err := id.keystone.send(ctx, nil, nil) // any refusal shows that it works
	if isCertificateError(err) || err == nil && a.StatusCode < http.StatusInternalServerError {
		return failed
	}
	return failf(agent.Degraded, "%v: %v, and %v", errKeystone, judgeReply("a request", a, err, http.StatusUnauthorized), failed)
}
