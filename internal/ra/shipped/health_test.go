package shipped

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"mainstay/agent"
)

// run carries out an operation of a service with these parameters.
func run(t *testing.T, d definition, u Units, op string, params map[string]string) (agent.Code, string) {
	t.Helper()
	var out bytes.Buffer
	dir := t.TempDir()
	env := func(name string) string {
		switch name {
		case "HA_RSCTMP":
			return dir
		case "OCF_RESKEY_CRM_meta_timeout":
			return "1000"
		}
		return params[strings.TrimPrefix(name, "OCF_RESKEY_")]
	}
	code := Agent{"openstack", "service", d}.Run(t.Context(), Call{Env: env, Units: u, Out: &out, Err: &out}, op)
	return code, out.String()
}

// systemd is one that has units with states; all its processes are this one.
type systemd struct {
	units map[string]string
	calls []string
}

func (s *systemd) Act(_ context.Context, unit, action string) (string, error) {
	state, there := s.units[unit]
	switch {
	case !there:
		return "not-found", nil
	case action == "status":
		return state, nil
	}
	s.calls = append(s.calls, action+" "+unit)
	s.units[unit] = map[string]string{"start": "active", "stop": "inactive"}[action]
	return "done", nil
}

func (s *systemd) Processes(context.Context, string) ([]int, error) { return []int{os.Getpid()}, nil }

// api is a server of this process that answers with a status, and notes what it is asked.
func api(t *testing.T, status int) (port int, asked *strings.Builder) {
	t.Helper()
	asked = &strings.Builder{}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		asked.WriteString(r.Method + " " + r.URL.Path + " " + string(body) + "\n")
		w.WriteHeader(status)
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().(*net.TCPAddr).Port, asked
}

func TestUnits(t *testing.T) {
	port, _ := api(t, http.StatusOK)
	s := daemonSpec{Units: []string{"neutron-api", "neutron-rpc-server"}, Program: "neutron-server", Port: port, HealthPath: "/healthcheck"}
	d := &systemd{units: map[string]string{"neutron-api": "inactive", "neutron-rpc-server": "failed"}}
	for _, step := range []struct {
		op   string
		code agent.Code
	}{{"monitor", agent.NotRunning}, {"start", agent.OK}, {"monitor", agent.OK}, {"start", agent.OK}, {"stop", agent.OK}, {"monitor", agent.NotRunning}} {
		if code, said := run(t, s.define(""), d, step.op, nil); code != step.code {
			t.Errorf("%s: %d, not %d: %s", step.op, code, step.code, said)
		}
	}
	if got := strings.Join(d.calls, ", "); got != "start neutron-api, start neutron-rpc-server, stop neutron-rpc-server, stop neutron-api" {
		t.Errorf("systemd was told: %s", got)
	}
	d.units["neutron-api"] = "active"
	if code, said := run(t, s.define(""), d, "monitor", nil); code != agent.GenericError || !strings.Contains(said, "neutron-rpc-server.service is inactive") {
		t.Errorf("half of it: %d %s", code, said)
	}
	if code, _ := run(t, s.define(""), &systemd{}, "start", nil); code != agent.NotInstalled {
		t.Errorf("start without the package: %d", code)
	}
	if code, said := run(t, s.define(""), &systemd{}, "stop", nil); code != agent.OK {
		t.Errorf("stop without the package: %d %s", code, said)
	}
}

func TestAnswers(t *testing.T) {
	d := &systemd{units: map[string]string{"api": "active"}}
	params := map[string]string{"os_username": "admin", "os_password": "secrete", "os_tenant_name": "admin"}
	for _, c := range []struct {
		status int
		tokens bool
		code   agent.Code
		asked  string
	}{
		{http.StatusOK, false, agent.OK, "GET /healthcheck \n"},
		{http.StatusUnauthorized, false, agent.OK, "GET /healthcheck \n"},
		{http.StatusServiceUnavailable, false, agent.GenericError, "GET /healthcheck \n"},
		{http.StatusUnauthorized, true, agent.OK, "GET /healthcheck \nPOST /v3/auth/tokens {"},
	} {
		port, asked := api(t, c.status)
		s := daemonSpec{Units: []string{"api"}, Port: port, HealthPath: "/healthcheck", IssuesTokens: c.tokens}
		code, said := run(t, s.define(login), d, "monitor", params)
		if code != c.code || !strings.HasPrefix(asked.String(), c.asked) {
			t.Errorf("%d: exit code %d, %s; asked %s", c.status, code, said, asked)
		}
		if strings.Contains(said, "secrete") {
			t.Errorf("the password is told: %s", said)
		}
	}
	closed, _ := net.Listen("tcp", "127.0.0.1:0")
	port := closed.Addr().(*net.TCPAddr).Port
	_ = closed.Close()
	if code, said := run(t, daemonSpec{Units: []string{"api"}, Port: port, HealthPath: "/"}.define(""), d, "monitor", nil); code != agent.GenericError || !strings.Contains(said, "not listening on port") {
		t.Errorf("nobody listens: %d %s", code, said)
	}
}

// busy is a systemd that answers once, and then not before the caller gives up.
type busy struct {
	systemd
	asked bool
}

func (b *busy) Act(ctx context.Context, unit, action string) (string, error) {
	if b.asked {
		<-ctx.Done()
		return "", ctx.Err()
	}
	b.asked = true
	return b.systemd.Act(ctx, unit, action)
}

// A monitor whose time is over tells what was wrong with the service, not with the clock.
func TestReasonWhenTimeIsOver(t *testing.T) {
	port, _ := api(t, http.StatusServiceUnavailable)
	d := &busy{systemd: systemd{units: map[string]string{"api": "active"}}}
	code, said := run(t, daemonSpec{Units: []string{"api"}, Port: port, HealthPath: "/healthcheck"}.define(""), d, "monitor", nil)
	if code != agent.GenericError || !strings.Contains(said, "returned 503 Service Unavailable") {
		t.Errorf("exit code %d, %s", code, said)
	}
}

func TestAddress(t *testing.T) {
	for text, want := range map[string]string{
		"0100007F:1628":                         "127.0.0.1:5672",
		"00000000000000000000000001000000:0CEA": "[::1]:3306",
		"0000000000000000FFFF00006502A8C0:0050": "192.168.2.101:80",
	} {
		if got := address(text); got != netip.MustParseAddrPort(want) {
			t.Errorf("%s: %s, not %s", text, got, want)
		}
	}
}

// A request that is abandoned and repeated goes to the end of a busy API's queue each time.
func TestBusyAPIGetsOneRequest(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		<-r.Context().Done()
	}))
	defer server.Close()
	s := daemonSpec{Units: []string{"api"}, Port: server.Listener.Addr().(*net.TCPAddr).Port, HealthPath: "/healthcheck"}
	env := func(name string) string { return map[string]string{"OCF_RESKEY_CRM_meta_timeout": "12000"}[name] }
	call := Call{Env: env, Units: &systemd{units: map[string]string{"api": "active"}}, Out: io.Discard, Err: io.Discard}
	if code := (Agent{"openstack", "service", s.define("")}).Run(t.Context(), call, "monitor"); code != agent.GenericError || requests.Load() != 1 {
		t.Errorf("exit code %d after %d requests", code, requests.Load())
	}
}
