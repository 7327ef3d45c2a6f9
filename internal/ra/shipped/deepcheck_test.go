package shipped

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mainstay/agent"
)

// checkedAPI is an API and its Keystone, both served by this process.
type checkedAPI struct {
	t                       *testing.T
	service                 daemonSpec
	env                     map[string]string
	api, keystone           *httptest.Server
	apiStatus, loginStatus  atomic.Int64 // 0 is healthy, and -1 hangs
	pageStatus              atomic.Int64
	failures, logins, calls atomic.Int64
}

func newCheckedAPI(t *testing.T, secure bool) *checkedAPI {
	c := &checkedAPI{t: t}
	fails := func(w http.ResponseWriter, r *http.Request, status int64) bool {
		if status < 0 {
			<-r.Context().Done()
		} else if status > 0 {
			w.WriteHeader(int(status))
		}
		return status != 0
	}
	serve := func(h http.HandlerFunc) *httptest.Server {
		s := httptest.NewUnstartedServer(h)
		s.Config.ErrorLog = log.New(io.Discard, "", 0)
		if t.Cleanup(s.Close); secure {
			s.StartTLS()
		} else {
			s.Start()
		}
		return s
	}
	c.keystone = serve(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if fails(w, r, c.loginStatus.Load()) || r.Method == http.MethodGet {
			return
		}
		if r.URL.Path != tokensPath || !bytes.Contains(body, []byte(`"password":"se$cret"`)) {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		w.Header().Set("X-Subject-Token", fmt.Sprint("token", c.logins.Add(1)))
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, `{"token":{"expires_at":%q,"project":{"id":"p1"}}}`, time.Now().Add(time.Hour).Format(time.RFC3339))
	})
	c.api = serve(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/healthcheck" {
			fails(w, r, c.pageStatus.Load())
			return
		}
		switch c.calls.Add(1); {
		case r.URL.RequestURI() != "/v1/p1/things?limit=1" || r.Header.Get("X-Auth-Token") != fmt.Sprint("token", c.logins.Load()):
			w.WriteHeader(http.StatusUnauthorized)
		case c.failures.Add(-1) >= 0:
			w.WriteHeader(http.StatusInternalServerError)
		default:
			fails(w, r, c.apiStatus.Load())
		}
	})
	dir := t.TempDir()
	c.service = daemonSpec{Units: []string{"api"}, Config: dir + "/api.conf", Port: c.api.Listener.Addr().(*net.TCPAddr).Port,
		HealthPath: "/healthcheck", ProbePath: "/v1/PROJECT/things?limit=1"}
	c.env = map[string]string{"HA_RSCTMP": dir, "OCF_CHECK_LEVEL": "10", "OCF_RESKEY_CRM_meta_timeout": "4000"}
	c.configure("password = se$$cret")
	return c
}

func (c *checkedAPI) write(file, text string) string {
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
	return file
}

func (c *checkedAPI) configure(lines string) {
	c.write(c.service.Config, "[keystone_authtoken]\nauth_url = "+c.keystone.URL+"/v3/\nusername = api\nproject_name = service\n"+lines+"\n")
}

func (c *checkedAPI) expect(op string, code agent.Code, reason string) {
	c.t.Helper()
	var out bytes.Buffer
	call := Call{Env: func(name string) string { return c.env[name] }, Units: &systemd{units: map[string]string{"api": "active"}}, Out: &out, Err: &out}
	got := Agent{"openstack", "api", c.service.define(login)}.Run(c.t.Context(), call, op)
	if got != code || !strings.Contains(out.String(), reason) || strings.Contains(out.String(), "se$cret") {
		c.t.Errorf("%s: exit code %d, %q; want %d, %q", op, got, &out, code, reason)
	}
}

func TestDeepCheck(t *testing.T) {
	t.Parallel()
	c := newCheckedAPI(t, false)
	c.expect("monitor", agent.OK, "")
	c.failures.Store(2) // a database failover
	c.expect("monitor", agent.OK, "")
	if st, err := os.Stat(filepath.Join(c.env["HA_RSCTMP"], "api.token")); err != nil || st.Mode().Perm() != 0o600 || c.logins.Load() != 1 {
		t.Errorf("token file: %v, %v after %d logins", st, err, c.logins.Load())
	}
	c.logins.Add(1) // the token is revoked
	c.expect("monitor", agent.OK, "")

	for status, reason := range map[int64]string{500: ":GET /v1/PROJECT/things returns 500", -1: ":GET /v1/PROJECT/things fails: timed out"} {
		c.apiStatus.Store(status)
		c.expect("monitor", agent.Degraded, reason)
		c.calls.Store(0)
		if c.expect("monitor", agent.Degraded, reason); c.calls.Load() != 1 {
			t.Errorf("a degraded API got %d requests", c.calls.Load())
		}
		c.env["OCF_CHECK_LEVEL"] = ""
		c.expect("monitor", agent.OK, "")
		c.env["OCF_CHECK_LEVEL"] = "10"
		c.apiStatus.Store(0)
		c.expect("monitor", agent.OK, "")
	}
}

func TestDeepCheckNamesTheCause(t *testing.T) {
	t.Parallel()
	c := newCheckedAPI(t, false)
	c.loginStatus.Store(-1)
	c.expect("monitor", agent.Degraded, "the cause is Keystone: the login at")
	c.loginStatus.Store(0)
	c.expect("monitor", agent.OK, "")
	c.loginStatus.Store(500)
	c.apiStatus.Store(503)
	c.expect("monitor", agent.Degraded, "the cause is Keystone: token validation returns 500")
	c.loginStatus.Store(0)
	c.configure("password = wrong")
	c.expect("monitor", agent.Degraded, "is rejected by Keystone")
	c.configure("")
	c.expect("monitor", agent.Degraded, "lacks auth_url")
}

func TestAPIThatWaitsForKeystoneIsNotRestarted(t *testing.T) {
	t.Parallel()
	c := newCheckedAPI(t, false)
	c.env["OCF_CHECK_LEVEL"] = ""
	c.pageStatus.Store(-1)
	c.expect("monitor", agent.GenericError, "not responding")
	for _, status := range []int64{-1, 503} {
		c.loginStatus.Store(status)
		c.expect("monitor", agent.Degraded, "the cause is Keystone")
	}
	c.pageStatus.Store(500)
	c.expect("monitor", agent.GenericError, "returned 500")
}

func TestDeepCheckOfKeystone(t *testing.T) {
	t.Parallel()
	c := newCheckedAPI(t, false)
	var status atomic.Int64
	keystone := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == tokensPath {
			w.WriteHeader(int(status.Load()))
		}
	}))
	defer keystone.Close()
	c.service.IssuesTokens, c.service.ProbePath, c.service.Port = true, "", keystone.Listener.Addr().(*net.TCPAddr).Port
	status.Store(401)
	c.expect("monitor", agent.OK, "")
	status.Store(500)
	c.expect("monitor", agent.Degraded, "a login request returns 500")
}

func TestHTTPS(t *testing.T) {
	t.Parallel()
	c := newCheckedAPI(t, true)
	ca := c.write(c.service.Config+".ca", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.api.Certificate().Raw})))
	c.expect("start", agent.OK, "")
	c.configure("password = se$$cret\ninsecure = true")
	if c.expect("monitor", agent.Degraded, "failed to verify certificate"); c.logins.Load() > 0 {
		t.Error("an unverified Keystone got the password")
	}
	c.configure("password = se$$cret\ncafile = " + ca)
	c.expect("monitor", agent.OK, "")
	c.env["OCF_RESKEY_url"] = c.api.URL + "/healthcheck"
	c.expect("monitor", agent.OK, "")
	c.env["OCF_RESKEY_url"], c.env["OCF_RESKEY_ca_file"] = "", ca
	c.expect("monitor", agent.OK, "")
	c.env["OCF_RESKEY_server_name"] = "example.com"
	c.expect("monitor", agent.OK, "")

	c.calls.Store(0)
	c.env["OCF_RESKEY_server_name"] = "other.test"
	c.expect("monitor", agent.Degraded, "not other.test")
	c.expect("start", agent.OK, "not other.test")
	c.env["OCF_RESKEY_server_name"], c.env["OCF_RESKEY_ca_file"] = "", c.service.Config
	c.expect("monitor", agent.Degraded, "contains no PEM certificate")
	c.expect("validate-all", agent.NotInstalled, "contains no PEM certificate")
	if c.calls.Load() > 0 {
		t.Error("an unverified API got the token")
	}
}

// The sockets that the test passes stand for a service that does not listen at the URL.
func TestForeignServerGetsNoCredentials(t *testing.T) {
	for _, secure := range []bool{false, true} {
		c := newCheckedAPI(t, secure)
		c.service.IssuesTokens = true
		params := map[string]string{"url": c.api.URL + "/healthcheck", "os_username": "admin", "os_password": "secret", "os_tenant_name": "admin"}
		r := c.service.open(&resource{description: c.service.define(login).description, Call: Call{Err: io.Discard, Env: func(name string) string { return params[strings.TrimPrefix(name, "OCF_RESKEY_")] }}})
		err := r.answers(t.Context(), nil)
		if want := map[bool]agent.Code{true: agent.Degraded}[secure]; codeOf(err) != want || c.calls.Load() > 0 || r.trusted != nil {
			t.Errorf("HTTPS %v: %v, with %d logins", secure, err, c.calls.Load())
		}
	}
}
