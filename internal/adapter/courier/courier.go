// Package courier sends one notification by mail or to a webhook. The daemon runs it in a process
// without privileges, because it parses the responses of servers outside the cluster.
package courier

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"mainstay/internal/pure/incident"
	"mainstay/ops"
)

// Job is the input of that process.
type Job struct {
	Receiver ops.Receiver
	Message  incident.Message
}

// Check validates a receiver, including its certificates.
func Check(r ops.Receiver) error {
	if err := incident.CheckReceiver(r); err != nil {
		return err
	}
	_, err := configureTLS(r)
	return err
}

// Send returns when the receiver has accepted the message. Its errors quote no secret.
func Send(ctx context.Context, job Job) error {
	if err := incident.CheckReceiver(job.Receiver); err != nil {
		return err
	}
	config, err := configureTLS(job.Receiver)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	timeout := time.AfterFunc(incident.SendTimeout, cancel)
	defer timeout.Stop()
	if job.Receiver.Kind == ops.ReceiverMail {
		err = sendMail(ctx, job, config, timeout)
	} else {
		err = post(ctx, job, config)
	}
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		return errors.New("the server did not respond in time")
	}
	text := err.Error()
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Source != nil { // its port differs in each attempt
		text = strings.Replace(text, fmt.Sprint(op.Source, "->"), "", 1)
	}
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		text += "; give the server's CA certificate with --ca-file"
	}
	return errors.New(incident.CleanLine(text))
}

func configureTLS(r ops.Receiver) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if r.CA != "" {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM([]byte(r.CA)) {
			return nil, errors.New("the CA file contains no certificate in PEM format")
		}
	}
	return config, nil
}
