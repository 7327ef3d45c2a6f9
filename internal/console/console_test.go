package console_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/api/access"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/cli"
	"mainstay/internal/console"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
	"mainstay/status"
)

// house is a console in front of a fake cluster, joined as the daemon joins them.
type house struct {
	*fake.Cluster
	gate    *access.Gate
	url     string
	roots   *x509.CertPool
	ended   chan error
	logFile string
	// rehearse stands for the simulator.
	rehearse func(ctx context.Context, only string, told func(done, all int, playing []string)) (any, string, error)
}

func settled(root *cib.Elem) *cib.Elem {
	for range 5 {
		in := sched.Input{CIB: root, Now: time.Now()}
		root = dryrun.Outcome(in, sched.Schedule(in).Graph)
	}
	return root
}

const conf = `node 1: n1
node 2: n2
node 3: n3
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive db ocf:heartbeat:Dummy op monitor interval=10s
primitive vip ocf:heartbeat:IPaddr2 params ip=10.0.0.9
location db-here db 10: n1
location vip-here vip 10: n2
`

func open(t *testing.T, idle time.Duration) *house {
	t.Helper()
	root, _, problems := crm.Load(conf, cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		t.Fatal(problems)
	}
	root = root.With("have-quorum", "1").With("dc-uuid", "1")
	for _, name := range []string{"n1", "n2", "n3"} {
		root = insight.Return(root, name)
	}
	h := &house{Cluster: fake.New(settled(root), "n1", "n2", "n3"), ended: make(chan error, 1), logFile: filepath.Join(t.TempDir(), "log")}
	h.Settle = settled
	h.Unpack = func(root *cib.Elem) *status.Cluster { return sched.Unpack(sched.Input{CIB: root, Now: time.Now()}) }
	log := slog.New(slog.DiscardHandler)
	key := []byte("the cluster's key")
	ca, err := access.NewAuthority(key, "test", []string{"n1"})
	if err != nil {
		t.Fatal(err)
	}
	registry, err := access.OpenRegistry(filepath.Join(t.TempDir(), "registry"), time.Now, func([]access.Record) {})
	if err != nil {
		t.Fatal(err)
	}
	h.gate = access.New(access.Config{Self: "n1", Log: log, Now: time.Now, Keys: func() [][]byte { return [][]byte{key} },
		Nodes: func() []string { return []string{"n1", "n2"} }, Open: func() (string, error) { return h.url, nil }, Account: apiserver.AccountOf, Group: "haclient", Owner: apiserver.Owner,
		Registry: registry, Authority: func() (*access.Authority, error) { return ca, nil },
		Consoles: func() map[string]string { return map[string]string{"n1": h.url} },
		Password: func(_ context.Context, _ string, password *string) error {
			if password == nil {
				return nil
			}
			return ops.Problemf(ops.Denied, "user or password is wrong")
		}, Tell: func(string) {}})
	cert, err := ca.Issue("n1", []string{"n1"}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	h.roots = x509.NewCertPool()
	h.roots.AppendCertsFromPEM(ca.PEM())
	ours, theirs := pair(t)
	daemon := &http.Server{Handler: apiserver.New(apiserver.Config{Cluster: h.Cluster, Deeds: h.Log, Gate: h.gate, LogFile: h.logFile}).ConsoleHandler(), Protocols: new(http.Protocols)}
	daemon.Protocols.SetUnencryptedHTTP2(true)
	go daemon.Serve(&once{conn: ours, done: make(chan struct{})}) // ends with the test
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	h.url = "https://" + port.Addr().String()
	go func() {
		h.ended <- console.Serve(t.Context(), console.Config{Listener: port, Node: theirs, Certificate: cert, Version: "test", Token: time.Second,
			Consoles: map[string]string{"n1": h.url, "n2": "https://10.0.0.2:7630"}, Log: log, Now: time.Now, Idle: idle,
			Page: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "the page") }),
			Tools: console.Tools{Run: cli.Run, Agents: func() []agent.Name { return nil }, Metadata: func(agent.Name) *agent.Metadata { return nil },
				Translate: translate,
				Rehearse: func(ctx context.Context, _ *cib.Elem, only string, told func(int, int, []string)) (any, string, error) {
					return h.rehearse(ctx, only, told)
				}}})
	}()
	t.Cleanup(func() { daemon.Close() })
	return h
}

// pair is a socket with two ends.
func pair(t *testing.T) (a, b net.Conn) {
	t.Helper()
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	var out [2]net.Conn
	for i, fd := range fds {
		f := os.NewFile(uintptr(fd), "")
		if out[i], err = net.FileConn(f); err != nil {
			t.Fatal(err)
		}
		f.Close()
	}
	return out[0], out[1]
}

// once is a listener of one connection.
type once struct {
	conn net.Conn
	done chan struct{}
}

func (o *once) Accept() (net.Conn, error) {
	if c := o.conn; c != nil {
		o.conn = nil
		return c, nil
	}
	<-o.done
	return nil, net.ErrClosed
}

func (o *once) Close() error {
	close(o.done)
	return nil
}

func (o *once) Addr() net.Addr { return &net.UnixAddr{} }

// browser is a user's browser.
type browser struct {
	http.Client
	t   *testing.T
	url string
}

func (h *house) browser(t *testing.T) *browser {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	b := &browser{t: t, url: h.url, Client: http.Client{Jar: jar, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: h.roots}, ForceAttemptHTTP2: true}}}
	t.Cleanup(b.CloseIdleConnections)
	return b
}

// ask sends a request as the page does, and returns the status; out may be nil.
func (b *browser) ask(method, path string, body, out any, without ...string) int {
	b.t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		b.t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(b.t.Context(), method, b.url+path, bytes.NewReader(text))
	if err != nil {
		b.t.Fatal(err)
	}
	r.Header.Set("X-Mainstay-Console", "1")
	r.Header.Set("Origin", b.url)
	for _, name := range without {
		r.Header.Del(name)
	}
	answer, err := b.Do(r)
	if err != nil {
		b.t.Fatal(err)
	}
	defer answer.Body.Close()
	got, err := io.ReadAll(answer.Body)
	if err != nil {
		b.t.Fatal(err)
	}
	if out != nil && json.Unmarshal(got, out) != nil {
		b.t.Fatalf("%s %s: %d %s", method, path, answer.StatusCode, got)
	}
	for _, c := range answer.Cookies() {
		if !c.Secure || !c.HttpOnly || c.SameSite != http.SameSiteStrictMode || c.Path != "/" || !strings.HasPrefix(c.Name, "__Host-") {
			b.t.Errorf("%s %s sets a cookie that others may get: %v", method, path, c)
		}
		if c.Value != "" && bytes.Contains(got, []byte(c.Value)) {
			b.t.Errorf("%s %s tells the page the token", method, path)
		}
	}
	return answer.StatusCode
}

// enter logs a user in by a link.
func (b *browser) enter(h *house, user string, mode ops.Mode) ops.Session {
	b.t.Helper()
	who := apiserver.AccountOf(user)
	who.Groups = append(who.Groups, "haclient")
	link, err := h.gate.Invite(who, mode)
	if err != nil {
		b.t.Fatal(err)
	}
	_, code, _ := strings.Cut(link.URL, "code=")
	var s ops.Session
	if got := b.ask("POST", "/v1/session", ops.LogIn{Code: code}, &s); got != 200 || s.Token != "" {
		b.t.Fatalf("login: %d %+v", got, s)
	}
	return s
}

// A stranger gets the page and nothing else.
func TestStranger(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	for _, way := range append(ops.Routes(), ops.ConsoleRoutes()...) {
		path := strings.NewReplacer("{", "", "}", "").Replace(way.Path)
		if got := b.ask(way.Method, path, struct{}{}, nil); got != 401 && (way.Path != "/v1/session" || way.Method == "GET") && got != 403 {
			t.Errorf("%s %s: %d, want 401", way.Method, path, got)
		}
	}
	for _, path := range []string{"/v1/events", "/v1/metrics", "/v1/openapi.json"} {
		if got := b.ask("GET", path, nil, nil); got != 401 && got != 404 {
			t.Errorf("GET %s: %d, want 401", path, got)
		}
	}
	if got := b.ask("GET", "/", nil, nil); got != 200 {
		t.Errorf("the page: %d", got)
	}
	if got := b.ask("POST", "/v1/session", ops.LogIn{User: "root", Password: "x"}, nil); got != 403 {
		t.Errorf("a wrong password: %d", got)
	}
}

// From the link to the move: look, plan, apply, look again.
func TestMove(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	s := b.enter(h, "root", "")
	if s.User != "root" || len(s.Codes) != 1 {
		t.Errorf("the session: %+v", s)
	}
	var o ops.Overview
	if got := b.ask("GET", "/v1/overview", nil, &o); got != 200 || o.Level != ops.LevelOK || o.Sentence != "all resources are running" || o.Me.User != "root" || o.Addresses["n2"] == "" {
		t.Fatalf("%d %+v", got, o)
	}
	var lost ops.Survival
	if got := b.ask("GET", "/v1/survival", nil, &lost); got != 200 || len(lost.Nodes) != 3 || len(lost.Nodes[0].Outages) != 1 || lost.Nodes[0].Outages[0].Service != "db" {
		t.Errorf("%d %+v", got, lost)
	}
	var why ops.Explanation
	if got := b.ask("GET", "/v1/explain/db", nil, &why); got != 200 || len(why.Nodes) != 3 || why.Nodes[0].Node != "n1" || !why.Nodes[0].Here || len(why.Changes) == 0 {
		t.Errorf("%d %+v", got, why)
	}
	var p ops.Plan
	if got := b.ask("POST", "/v1/plans", ops.MakePlan{Command: []string{"mainstay", "resource", "move", "db", "n3"}}, &p); got != 200 || !strings.HasPrefix(p.Sentence, "db moves from n1 to n3") {
		t.Fatalf("%d %+v", got, p)
	}
	var done ops.Applied
	if got := b.ask("POST", "/v1/plans/"+p.ID+"/apply", struct{}{}, &done); got != 200 || done.Version == "" {
		t.Fatalf("%d %+v", got, done)
	}
	if got := b.ask("GET", "/v1/overview", nil, &o); got != 200 || o.Resources[0].Places[0].Node != "n3" {
		t.Errorf("afterwards: %d %+v", got, o.Resources[0])
	}
	if got := b.ask("GET", "/v1/explain/nothing", nil, nil); got != 404 {
		t.Errorf("about what is not there: %d", got)
	}
}

// A plan that was overtaken is not carried out, and the new one comes back.
func TestOvertaken(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", "")
	var first, second, newer ops.Plan
	stop := ops.MakePlan{Command: []string{"mainstay", "node", "standby", "n1"}}
	b.ask("POST", "/v1/plans", stop, &first)
	b.ask("POST", "/v1/plans", ops.MakePlan{Command: []string{"mainstay", "resource", "move", "vip", "n1"}}, &second)
	if got := b.ask("POST", "/v1/plans/"+second.ID+"/apply", struct{}{}, nil); got != 200 {
		t.Fatalf("the move: %d", got)
	}
	if got := b.ask("POST", "/v1/plans/"+first.ID+"/apply", struct{}{}, &newer); got != 409 || len(newer.Actions) != 2 || newer.ID == first.ID {
		t.Errorf("%d %+v, want the plan with two moves", got, newer)
	}
	if got := b.ask("POST", "/v1/plans/"+newer.ID+"/apply", struct{}{}, nil); got != 200 {
		t.Errorf("the new plan: %d", got)
	}
	other := h.browser(t)
	other.enter(h, "hacluster", "")
	if got := other.ask("POST", "/v1/plans/"+newer.ID+"/apply", struct{}{}, nil); got != 404 {
		t.Errorf("somebody else's plan: %d", got)
	}
}

// Another site cannot use a session: neither its page nor its forms.
func TestForgedRequests(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", "")
	plan := ops.MakePlan{Command: []string{"mainstay", "resource", "stop", "db"}}
	for _, missing := range []string{"Origin", "X-Mainstay-Console"} {
		if got := b.ask("POST", "/v1/plans", plan, nil, missing); got != 403 {
			t.Errorf("without %s: %d, want 403", missing, got)
		}
		if got := b.ask("DELETE", "/v1/session", nil, nil, missing); got != 403 {
			t.Errorf("logout without %s: %d, want 403", missing, got)
		}
	}
}

// A program brings its token itself, and gets it in the answer.
func TestProgram(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.Jar = nil
	link, err := h.gate.Invite(apiserver.AccountOf("root"), "")
	if err != nil {
		t.Fatal(err)
	}
	ask := func(method, path, token, body string) (int, ops.Session) {
		r, err := http.NewRequestWithContext(t.Context(), method, h.url+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", token)
		answer, err := b.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		var s ops.Session
		if err := json.NewDecoder(answer.Body).Decode(&s); err != nil {
			t.Fatal(err)
		}
		return answer.StatusCode, s
	}
	body := `{"code":"` + link.URL[strings.Index(link.URL, "code=")+5:] + `"}`
	if got, _ := ask("POST", "/v1/session", "Basic YTpi", body); got != 403 {
		t.Errorf("another way to log in: %d, want 403", got)
	}
	got, s := ask("POST", "/v1/session", "Bearer login", body)
	if got != 200 || s.Token == "" {
		t.Fatalf("%d %+v", got, s)
	}
	if got, _ := ask("POST", "/v1/cleanup", "Bearer "+s.Token, "{}"); got != 200 {
		t.Errorf("a change: %d", got)
	}
}

func TestLook(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", ops.ModeLook)
	var o ops.Overview
	if got := b.ask("GET", "/v1/overview", nil, &o); got != 200 || o.Me.Mode != ops.ModeLook || len(o.Me.May) != 0 || o.Me.Why == "" {
		t.Errorf("%d %+v", got, o.Me)
	}
	var p ops.Plan
	if got := b.ask("POST", "/v1/plans", ops.MakePlan{Command: []string{"mainstay", "resource", "stop", "db"}}, &p); got != 200 || p.Refused == "" {
		t.Errorf("a plan may be looked at: %d %+v", got, p)
	}
	if got := b.ask("POST", "/v1/plans/"+p.ID+"/apply", struct{}{}, nil); got != 403 {
		t.Errorf("a read-only session applied a plan: status %d, want 403", got)
	}
	if got := b.ask("POST", "/v1/cleanup", struct{}{}, nil); got != 403 {
		t.Errorf("cleanup: %d, want 403", got)
	}
}

// A role that reads a part sees that part, whatever it is, and is told why it can change nothing.
func TestReadOnlyRole(t *testing.T) {
	for _, path := range []string{"/cib", "//resources | //status", "//primitive[@id='db']", "//nodes"} {
		h := open(t, time.Minute)
		h.Change(func(s *ops.State) {
			acls, err := cib.Parse([]byte(`<acls><acl_role id="reader"><acl_permission id="p" kind="read" xpath="` + path + `"/></acl_role><acl_target id="ann"><role id="reader"/></acl_target></acls>`))
			if err != nil {
				t.Fatal(err)
			}
			conf := s.CIB.Child("configuration")
			set := conf.Path("crm_config", "cluster_property_set")
			on := set.Append(cib.New("nvpair", cib.Attr{Name: "id", Value: "acl"}, cib.Attr{Name: "name", Value: "enable-acl"}, cib.Attr{Name: "value", Value: "true"}))
			s.CIB = s.CIB.Put(conf.Put(conf.Child("crm_config").Put(on)).Append(acls))
			s.CIB = s.CIB.Put(s.CIB.Child("configuration"))
		})
		b := h.browser(t)
		b.enter(h, "ann", "")
		var o ops.Overview
		if got := b.ask("GET", "/v1/overview", nil, &o); got != 200 || o.Sentence == "" || len(o.Me.May) != 0 || o.Me.Why == "" {
			t.Errorf("%s: %d %+v", path, got, o)
		}
		if path != "/cib" && o.Level == ops.LevelOK {
			t.Errorf("%s: who sees a part is told that all is well: %s", path, o.Sentence)
		}
		for _, q := range []string{"/v1/survival", "/v1/explain/db", "/v1/timings/db", "/v1/difference"} {
			if got := b.ask("GET", q, nil, nil); got >= 500 {
				t.Errorf("%s: %s: %d", path, q, got)
			}
		}
		var p ops.Plan
		if got := b.ask("POST", "/v1/plans", ops.MakePlan{Command: []string{"mainstay", "resource", "stop", "db"}}, &p); got >= 500 || got == 200 && p.Refused == "" {
			t.Errorf("%s: a plan: %d %+v", path, got, p)
		}
	}
}

// After the logout the cookie is worth nothing, also if somebody kept it.
func TestLogOut(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", "")
	kept := b.Jar
	if got := b.ask("DELETE", "/v1/session", nil, nil); got != 200 {
		t.Fatalf("logout: %d", got)
	}
	b.Jar = kept
	if got := b.ask("GET", "/v1/overview", nil, nil); got != 401 {
		t.Errorf("afterwards: %d, want 401", got)
	}
}

// The process ends when nobody looks, and when the daemon is gone.
func TestEnds(t *testing.T) {
	h := open(t, time.Millisecond)
	if err := <-h.ended; err != nil {
		t.Errorf("when nobody came: %v", err)
	}
}

// Events come over one stream, with what a page has missed.
func TestEvents(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", "")
	listen := func(after string) *json.Decoder {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, h.url+"/v1/events", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Last-Event-ID", after)
		answer, err := b.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { answer.Body.Close() })
		return json.NewDecoder(data(answer.Body))
	}
	next := func(d *json.Decoder) string {
		for {
			var e ops.Event
			if err := d.Decode(&e); err != nil {
				t.Fatal(err)
			}
			if e.Text != "" {
				return e.Text
			}
		}
	}
	first := listen("")
	var hello ops.Event // from then on nothing is missed
	if err := first.Decode(&hello); err != nil {
		t.Fatal(err)
	}
	for i, text := range []string{"one", "two", "three"} {
		h.Emit(ops.Event{Kind: ops.EventAlarm, Text: text, ID: string(rune('a' + i))})
	}
	if got := next(first) + next(first) + next(first); got != "onetwothree" {
		t.Errorf("%s", got)
	}
	if got := next(listen("a")); got != "two" {
		t.Errorf("after the first one comes %s", got)
	}
}

// data leaves the fields of a stream's events that are JSON.
func data(from io.Reader) io.Reader {
	r, w := io.Pipe()
	go func() {
		buf, rest := make([]byte, 4096), []byte{}
		for {
			n, err := from.Read(buf)
			rest = append(rest, buf[:n]...)
			for {
				line, more, ok := bytes.Cut(rest, []byte("\n"))
				if !ok {
					break
				}
				if text, is := bytes.CutPrefix(line, []byte("data: ")); is {
					w.Write(text)
				}
				rest = more
			}
			if err != nil {
				w.CloseWithError(err)
				return
			}
		}
	}()
	return r
}
