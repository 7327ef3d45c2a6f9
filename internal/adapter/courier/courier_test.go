package courier

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/pure/incident"
	"mainstay/ops"
)

func newMessage() incident.Message { return incident.ComposeTest("shop", "n1", time.Unix(0, 0)) }

func startHTTPS(t *testing.T, handle http.HandlerFunc) (server *httptest.Server, ca string) {
	server = httptest.NewTLSServer(handle)
	t.Cleanup(server.Close)
	return server, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
}

func checkError(t *testing.T, err error, want string) {
	t.Helper()
	if text := fmt.Sprint(err); !strings.Contains(text, want) || strings.Contains(text, "sesame") {
		t.Errorf("got %q, want %q and no secret", text, want)
	}
}

func TestWebhook(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	bodies := make(chan []byte, 8)
	server, ca := startHTTPS(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- body
		switch r.URL.Path {
		case "/moved":
			http.Redirect(w, r, "/ok", http.StatusFound)
		case "/missing":
			http.Error(w, r.URL.String(), http.StatusNotFound)
		case "/hanging":
			giveUp()
			<-t.Context().Done()
		}
	})
	for _, c := range []struct{ path, ca, want string }{
		{"/ok", ca, "<nil>"}, {"/ok", "", "--ca-file"}, {"/moved", ca, "302"}, {"/missing", ca, "404"},
		{"/hanging", ca, "did not respond"},
	} {
		r := ops.Receiver{Name: "hook", Kind: ops.ReceiverWebhook, URL: server.URL + c.path + "?sesame", CA: c.ca}
		checkError(t, Send(ctx, Job{r, newMessage()}), c.want)
	}
	const want = `{"cluster":"shop","node":"n1","sent":"1970-01-01T00:00:00Z",` +
		`"subject":"[shop] NOTE: this is a test notification","text":"NOTE: this is a test notification\n` +
		`  Noticed: 1970-01-01 00:00:00 UTC\n\nSent by n1 of cluster shop.\n",` +
		`"incidents":[{"id":"test-0","state":"event","kind":"test","subject":"","severity":"note",` +
		`"summary":"this is a test notification","began":"1970-01-01T00:00:00Z"}]}`
	if got := <-bodies; string(got) != want {
		t.Errorf("the webhook's format has changed:\n%s", got)
	}
}

// serveSMTP greets one client, and gives one reply to each line.
func serveSMTP(t *testing.T, config *tls.Config, replies map[string]string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		if config != nil {
			conn = tls.Server(conn, config)
		}
		for text, reply := textproto.NewConn(conn), "220 ready"; reply != ""; {
			text.PrintfLine("%s", reply)
			line, _ := text.ReadLine()
			reply = replies[line]
		}
	}()
	return l.Addr().String()
}

// The end-to-end test covers what a real server does. These are the servers that it cannot imitate.
func TestMailSession(t *testing.T) {
	https, ca := startHTTPS(t, nil)
	replies := map[string]string{"EHLO [127.0.0.1]": "250-hello\r\n250 AUTH LOGIN", "AUTH LOGIN": "334 VXNlcm5hbWU6",
		"YW5u": "334 UGFzc3dvcmQ6", "c2VzYW1l": "235 ok", "c2VzYW1lMg==": "535 sesame2 is wrong",
		"MAIL FROM:<a@mail.test>": "250 ok", "RCPT TO:<b@mail.test>": "450 greylisted"}
	for _, c := range []struct {
		config                     *tls.Config
		mode, user, password, want string
	}{
		{https.TLS, ops.MailImplicitTLS, "ann", "sesame", "refused the recipient b@mail.test: 450"},
		{https.TLS, ops.MailImplicitTLS, "ann", "sesame2", "refused the login"},
		{nil, ops.MailStartTLS, "ann", "sesame", "does not offer STARTTLS"},
		{nil, ops.MailNoTLS, "ann", "sesame", "requires TLS"},
		{nil, ops.MailNoTLS, "", "", "greylisted"},
	} {
		r := ops.Receiver{Name: "mail", Kind: ops.ReceiverMail, From: "a@mail.test", To: "b@mail.test",
			Server: serveSMTP(t, c.config, replies), TLS: c.mode, User: c.user, Password: c.password}
		if c.config != nil {
			r.CA = ca
		}
		checkError(t, Send(t.Context(), Job{r, newMessage()}), c.want)
	}
}

func TestTextStaysText(t *testing.T) {
	m := incident.Message{Cluster: "shop", Text: "``` <!channel> @here pg@15 &\n",
		Subject: strings.Repeat("ü", 200) + "\r\nBcc: c@mail.test"}
	if got, want := formatChat(m), "```\n[shop] ''' &lt;!channel&gt; @\u200bhere pg@15 &amp;\n```"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	parsed, err := mail.ReadMessage(bytes.NewReader(formatMail(Job{Message: m})))
	if err != nil {
		t.Fatal(err)
	}
	subject, _ := new(mime.WordDecoder).DecodeHeader(parsed.Header.Get("Subject"))
	if subject != m.Subject || parsed.Header.Get("Bcc") != "" {
		t.Errorf("the subject has left its header: %q", parsed.Header)
	}
	m.Text = strings.Repeat("<ü> ", 2000)
	m.Incidents = slices.Repeat([]ops.Notice{{State: "resolved", Summary: "web is running again"}}, 200)
	if text := formatChat(m); len(text) > 4000 || !strings.Contains(text, "running again\nand 88 more\n") {
		t.Errorf("a long chat message must list what fits, and count the rest:\n%s", text)
	}
}
