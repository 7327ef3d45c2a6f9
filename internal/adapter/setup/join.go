package setup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"syscall"
	"time"

	"mainstay/internal/host/hostnet"
	"mainstay/internal/text/bounded"
	"mainstay/ops"
)

// Joined is what a machine gets that was let in.
type Joined struct {
	Config string
	Key    []byte // none if the cluster does not protect its packets
}

// ErrStranger says that whoever answered is not the member that gave the token.
var ErrStranger = errors.New("certificate mismatch: the machine at that address is not the cluster node that issued this token")

// Join asks the member that a token names to let this machine in. Addrs are this
// machine's, one per link; none leaves it to the member, if there is one link.
func Join(ctx context.Context, t Token, name string, addrs []string) (*Joined, error) {
	j, err := join(ctx, t, joinPath, joinRequest{Secret: t.Secret, Name: name, Addrs: addrs})
	if err == nil && j.Config == "" {
		return nil, errors.New("the cluster node's response contains no configuration")
	}
	return j, err
}

// join asks at one of the paths of a member.
func join(ctx context.Context, t Token, path string, q joinRequest) (*Joined, error) {
	body, err := json.Marshal(q)
	if err != nil {
		return nil, fmt.Errorf("encode the request: %w", err)
	}
	c := &http.Client{Timeout: joinTimeout + 10*time.Second, Transport: &http.Transport{
		DialContext:     hostnet.Dialer(t.Node, 5*time.Second),
		TLSClientConfig: pinned(t.Fingerprint),
	}}
	began := time.Now()
	for {
		j, err := askAll(ctx, c, t.urls(path), body)
		if !errors.Is(err, syscall.ECONNREFUSED) || time.Since(began) > opening {
			return j, err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(opening / 20):
		}
	}
}

// opening is how long the port of a member may stay shut after an invitation.
const opening = 5 * time.Second

// askAll asks one address after the other until one answers.
func askAll(ctx context.Context, c *http.Client, urls []string, body []byte) (*Joined, error) {
	var failures []error
	for _, u := range urls {
		j, err := ask(ctx, c, u, body)
		var refused *ops.Problem
		switch {
		case err == nil:
			return j, nil
		case errors.As(err, &refused), errors.Is(err, ErrStranger):
			return nil, err
		}
		failures = append(failures, err)
	}
	return nil, hostnet.JoinAttempts(failures)
}

// pinned accepts the one certificate with a fingerprint, whatever it says.
func pinned(fingerprint []byte) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		// Names and issuers mean nothing here; VerifyPeerCertificate decides.
		InsecureSkipVerify: true,
		VerifyPeerCertificate: func(raw [][]byte, _ [][]*x509.Certificate) error {
			if len(raw) == 0 {
				return ErrStranger
			}
			print := sha256.Sum256(raw[0])
			if subtle.ConstantTimeCompare(print[:], fingerprint) != 1 {
				return ErrStranger
			}
			return nil
		},
	}
}

func ask(ctx context.Context, c *http.Client, url string, body []byte) (*Joined, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	resp, err := c.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	text, err := bounded.ReadAll(io.LimitReader(resp.Body, 8<<20))
	if err != nil {
		return nil, fmt.Errorf("read the response from %s: %w", url, err)
	}
	if resp.StatusCode != http.StatusOK {
		p := &ops.Problem{}
		if json.Unmarshal(text, p) != nil || p.Msg == "" {
			return nil, fmt.Errorf("%s returned %s", url, resp.Status)
		}
		return nil, p
	}
	var reply joinReply
	if err := json.Unmarshal(text, &reply); err != nil {
		return nil, fmt.Errorf("cannot parse the response from %s: %w", url, err)
	}
	return &Joined{Config: reply.Config, Key: reply.Key}, nil
}
