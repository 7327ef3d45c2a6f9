//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/cookiejar"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// browser is one that knows the cluster's authority, on the machine outside.
type browser struct {
	http.Client
	t  *testing.T
	at string
}

// ask sends a request as the console's page does.
func (b *browser) ask(method, path string, body, out any) int {
	b.t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		b.t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(b.t.Context(), method, b.at+path, bytes.NewReader(text))
	if err != nil {
		b.t.Fatal(err)
	}
	r.Header.Set("X-Mainstay-Console", "1")
	r.Header.Set("Origin", b.at)
	answer, err := b.Do(r)
	if err != nil {
		b.t.Fatal(err)
	}
	defer answer.Body.Close()
	if out != nil {
		if err := json.NewDecoder(answer.Body).Decode(out); err != nil {
			b.t.Fatalf("%s %s: %s: %v", method, path, answer.Status, err)
		}
	}
	return answer.StatusCode
}

// TestConsole opens the web console of a real node: before the first link nothing answers,
// then a stranger gets the page alone, and whoever has the link sees the state, plans a move
// and makes it. The page goes on at another node when the one that served it loses its power.
func TestConsole(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-console", playground.Options{Plain: true, Engine: "ring"}), ctx: context.Background()}
	g.load(t, "primitive d1 ocf:heartbeat:Dummy op monitor interval=10s\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness=100\n")
	first := g.Nodes()[0]
	g.cluster(t, time.Minute, "d1 to run", func(s *ops.Status) bool { return place(s, "d1") != "" })
	if c, err := g.Dial(t.Context(), "tcp", "10.107.2.11:7630"); err == nil {
		c.Close()
		t.Error("the console is open although nobody has made a link")
	}

	link := strings.TrimSpace(g.run(t, first, "mainstay", "console", "open"))
	at, code, _ := strings.Cut(link, "/#/enter?code=")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(g.run(t, first, "mainstay", "console", "ca")))
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	b := &browser{t: t, at: at, Client: http.Client{Jar: jar, Timeout: 30 * time.Second, Transport: &http.Transport{DialContext: g.Dial,
		TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}}}
	defer b.CloseIdleConnections()

	for _, path := range []string{"/v1/overview", "/v1/cib", "/v1/node", "/v1/events", "/v1/log"} {
		if got := b.ask("GET", path, nil, nil); got != http.StatusUnauthorized {
			t.Errorf("a stranger asks for %s: %d", path, got)
		}
	}
	var s ops.Session
	if got := b.ask("POST", "/v1/session", ops.LogIn{Code: code}, &s); got != http.StatusOK || s.User != "root" {
		t.Fatalf("login: %d %+v", got, s)
	}
	if got := b.ask("POST", "/v1/session", ops.LogIn{Code: code}, nil); got != http.StatusForbidden {
		t.Errorf("the same link again: %d", got)
	}
	var o ops.Overview
	if got := b.ask("GET", "/v1/overview", nil, &o); got != http.StatusOK || o.Sentence != "all resources are running" || len(o.Nodes) != 3 {
		t.Fatalf("the overview: %d %+v", got, o)
	}
	from := o.Resources[0].Places[0].Node
	to := g.others(from, first)[0]
	var p ops.Plan
	if got := b.ask("POST", "/v1/plans", ops.MakePlan{Command: []string{"mainstay", "resource", "move", "d1", to}}, &p); got != http.StatusOK ||
		len(p.Actions) != 1 || p.Actions[0].To != to || len(p.Outages) != 1 || !p.Outages[0].Measured {
		t.Fatalf("the plan: %d %+v", got, p)
	}
	if got := b.ask("POST", "/v1/plans/"+p.ID+"/apply", struct{}{}, nil); got != http.StatusOK {
		t.Fatalf("apply: %d", got)
	}
	g.cluster(t, time.Minute, "d1 to be on "+to+", and no constraint to be left", func(s *ops.Status) bool { return place(s, "d1") == to && len(s.Cluster.Bans) == 0 })

	var deeds []ops.Deed
	g.eventually(t, 10*time.Second, "the log to tell of the move", func() bool {
		b.ask("GET", "/v1/log", nil, &deeds)
		return slices.ContainsFunc(deeds, func(d ops.Deed) bool {
			return d.Did == "mainstay resource move d1 "+to && d.User == "root" && d.From != "" && d.Result == "ok"
		})
	})

	var token ops.JoinToken
	if got := b.ask("POST", "/v1/nodes/invite", ops.InviteNode{}, &token); got != http.StatusOK || !strings.HasPrefix(token.Command, "mainstay join mainstay1-") {
		t.Errorf("an invitation: %d %+v", got, token)
	}

	// The page reads the codes while the node lives.
	if got := b.ask("GET", "/v1/session", nil, &s); got != http.StatusOK || s.Codes[to] == "" {
		t.Fatalf("the session: %d %+v", got, s)
	}
	next := o.Addresses[to]
	g.cutPower(t, first)
	b.at = next
	if got := b.ask("POST", "/v1/session", ops.LogIn{Code: s.Codes[to]}, &s); got != http.StatusOK || s.User != "root" {
		t.Fatalf("login at the next node: %d %+v", got, s)
	}
	if got := b.ask("GET", "/v1/overview", nil, &o); got != http.StatusOK || o.Self != to {
		t.Errorf("the overview there: %d %+v", got, o)
	}
	renewCertificate(t, g, to, strings.TrimPrefix(next, "https://"))
}

// renewCertificate gives a node a certificate of the operator's while its console runs.
func renewCertificate(t *testing.T, g *rig, node, address string) {
	const file = "/etc/mainstay/console.pem"
	g.run(t, node, "mainstay", "console", "certificate", "own", file)
	own, _ := pem.Decode([]byte(g.run(t, node, "cat", file)))
	g.eventually(t, time.Minute, "the console to show the new certificate", func() bool {
		conn, err := g.Dial(t.Context(), "tcp", address)
		if err != nil {
			return false
		}
		c := tls.Client(conn, &tls.Config{InsecureSkipVerify: true}) // the certificate itself is compared
		defer c.Close()
		return c.HandshakeContext(t.Context()) == nil && bytes.Equal(c.ConnectionState().PeerCertificates[0].Raw, own.Bytes)
	})
}
