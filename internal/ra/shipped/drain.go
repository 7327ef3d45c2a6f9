package shipped

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"mainstay/blueprint"
)

const (
	// drainNotice is how long all load balancers need to notice the drain: a check every 2 s,
	// a second one after 500 ms, and a margin.
	drainNotice = 3500 * time.Millisecond
	// balancerTimeout limits one command to HAProxy.
	balancerTimeout = 2 * time.Second
)

func (r *resource) balancerSocket() string { return cmp.Or(r.AdminSocket, blueprint.AdminSocket) }

func (d *daemon) hasBalancer() bool {
	if !d.spec.servesHTTP() {
		return false
	}
	_, err := os.Stat(d.balancerSocket())
	return !errors.Is(err, fs.ErrNotExist)
}

// drain has all load balancers avoid this node's API, and waits for its open requests. Problems
// are only logged, because a failed stop gets the node fenced.
func (d *daemon) drain(ctx context.Context, k keeper) {
	ctx, cancel := context.WithTimeout(ctx, d.limit/2)
	defer cancel()
	pids, err := k.processes(ctx)
	if err != nil {
		return
	}
	listeners := slices.DeleteFunc(sockets(pids), func(s socket) bool { return s.state != listening || int(s.local.Port()) != d.spec.Port })
	if len(listeners) == 0 {
		return
	}
	if err := d.commandBalancer(ctx, fmt.Sprintf("set table %s key %d data.gpt0 1", blueprint.DrainTable, d.spec.Port)); err != nil {
		fmt.Fprintf(d.Err, "%s: stopping without draining: %v\n", d.name, err)
		return
	}
	tick := time.NewTicker(step)
	defer tick.Stop()
	for began := time.Now(); time.Since(began) < drainNotice || countClients(pids, listeners) > 0; {
		select {
		case <-ctx.Done():
			fmt.Fprintf(d.Err, "%s: stopping with %d open connections: half of the stop timeout has passed\n", d.name, countClients(pids, listeners))
			return
		case <-tick.C:
		}
	}
}

// undrain returns this node's API to the control of the load balancers' health checks.
func (d *daemon) undrain(ctx context.Context) {
	if err := d.commandBalancer(ctx, fmt.Sprintf("clear table %s key %d", blueprint.DrainTable, d.spec.Port)); err != nil {
		fmt.Fprintf(d.Err, "%s: cannot end draining: %v\n", d.name, err)
	}
}

// commandBalancer runs a command of HAProxy's runtime API that prints nothing if it succeeds.
func (d *daemon) commandBalancer(ctx context.Context, command string) error {
	reply, err := d.askBalancer(ctx, command)
	if reply != "" {
		return fmt.Errorf("HAProxy rejected %q: %s", command, reply)
	}
	return err
}

// askBalancer returns the short reply to a command of HAProxy's runtime API.
func (r *resource) askBalancer(ctx context.Context, command string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, min(balancerTimeout, r.limit/20))
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "unix", r.balancerSocket())
	if err != nil {
		return "", fmt.Errorf("connect to HAProxy: %w", err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	_, err = io.WriteString(conn, command+"\n")
	var reply []byte
	if err == nil {
		reply, err = io.ReadAll(io.LimitReader(conn, 1024))
	}
	if err != nil {
		return "", fmt.Errorf("send %q to HAProxy: %w", command, cmp.Or(ctx.Err(), err))
	}
	return strings.TrimSpace(string(reply)), nil
}

// countClients counts the connections to listeners, including those that no process has accepted
// yet. It compares addresses because HAProxy uses the same port on the virtual address.
func countClients(pids []int, listeners []socket) int {
	n := 0
	for _, s := range readSockets(pids, func(string) bool { return true }) {
		if (s.state == established || s.state == synReceived) && slices.ContainsFunc(listeners, func(l socket) bool {
			return l.local == s.local || l.local.Addr().IsUnspecified() && l.local.Port() == s.local.Port()
		}) {
			n++
		}
	}
	return n
}
