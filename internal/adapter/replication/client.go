package replication

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os/exec"
	"os/user"
	"strings"
	"time"

	"mainstay/internal/pure/workload"
	"mainstay/replicacheck"
)

// clientTimeout limits one attempt of a client probe.
const clientTimeout = 3 * time.Second

// ProbeClient tests once whether the server at an address serves clients.
func (c Checker) ProbeClient(ctx context.Context, p workload.ClientProbe, host string) workload.ClientResult {
	server := replicacheck.Server(p.Server)
	if err := errors.Join(checkProbe(p, host), c.resolvePassword(p.Primitive, &server)); err != nil {
		return workload.ClientResult{Level: workload.Untested, Detail: "cannot probe " + p.Primitive + ": " + err.Error()}
	}
	ctx, cancel := context.WithTimeout(ctx, clientTimeout)
	defer cancel()
	reply, err := ask(ctx, replicacheck.Kind(p.Kind), server, host, p.Request())
	if err != nil && ctx.Err() != nil {
		err = errors.New("the server did not complete the request in time")
	}
	return p.Interpret(reply, err)
}

// checkProbe finds what this node lacks for a probe, which must not count against the server.
func checkProbe(p workload.ClientProbe, host string) (err error) {
	switch {
	case host == "":
		return errors.New("it has no address")
	case p.Request() == "":
		return errors.New("this release has no probe for " + string(p.Kind))
	case p.Client != "":
		_, err = exec.LookPath(p.Client)
	}
	if err == nil && p.Account != "" {
		_, err = user.Lookup(p.Account)
	}
	return err
}

func dial(ctx context.Context, s replicacheck.Server, host string) (net.Conn, error) {
	if host == "" {
		return new(net.Dialer).DialContext(ctx, "unix", s.Socket)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(host, s.Port))
}

// greetBroker returns the header and the method of the broker's first AMQP frame.
func greetBroker(ctx context.Context, s replicacheck.Server, host, greeting string) (string, error) {
	const tlsAlert = "\x15\x03"
	reply, err := sendGreeting(ctx, s, host, greeting, nil)
	if strings.HasPrefix(reply, tlsAlert) {
		// The probe sends no credentials, so it need not know the broker's CA.
		return sendGreeting(ctx, s, host, greeting, &tls.Config{InsecureSkipVerify: true})
	}
	return reply, err
}

func sendGreeting(ctx context.Context, s replicacheck.Server, host, greeting string, c *tls.Config) (string, error) {
	conn, err := dial(ctx, s, host)
	if err != nil {
		return "", err
	}
	if c != nil {
		conn = tls.Client(conn, c)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := io.WriteString(conn, greeting); err != nil {
		return "", err
	}
	var reply [11]byte
	_, err = io.ReadFull(conn, reply[:])
	return string(reply[:]), err
}
