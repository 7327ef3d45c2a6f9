package shipped_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"mainstay/agent"
	"mainstay/internal/ra/shipped"
)

// site is a resource of the agent openstack:nova-scheduler, which runs the stand-in.
type site struct {
	t   *testing.T
	env map[string]string
	err bytes.Buffer // what the last operation said
}

func newSite(t *testing.T, words ...string) *site {
	t.Helper()
	broker, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = broker.Close() })
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	config := filepath.Join(dir, "nova.conf")
	if err := os.WriteFile(config, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(broker.Addr().String())
	s := &site{t: t, env: map[string]string{
		"HA_RSCTMP":                         dir,
		"OCF_RESOURCE_INSTANCE":             "p_scheduler",
		"OCF_RESKEY_CRM_meta_timeout":       "60000",
		"OCF_RESKEY_binary":                 program,
		"OCF_RESKEY_config":                 config,
		"OCF_RESKEY_user":                   me.Username,
		"OCF_RESKEY_os_password":            "secrete",
		"OCF_RESKEY_amqp_server_port":       port,
		"OCF_RESKEY_database_server_port":   "0",
		"OCF_RESKEY_additional_parameters":  strings.Join(append([]string{"stand-in", broker.Addr().String()}, words...), " "),
		"OCF_RESKEY_keystone_get_token_url": "http://127.0.0.1:5000/v2.0/tokens",
	}}
	t.Cleanup(func() { s.want("stop", agent.OK) })
	return s
}

func (s *site) run(op string) agent.Code {
	a, ok := shipped.Lookup("/usr/lib/ocf/resource.d/openstack/nova-scheduler")
	if !ok {
		s.t.Fatal("no such agent")
	}
	s.err.Reset()
	return a.Run(context.WithoutCancel(s.t.Context()), shipped.Call{Env: func(name string) string { return s.env[name] }, Out: &s.err, Err: &s.err}, op)
}

func (s *site) want(op string, code agent.Code) {
	s.t.Helper()
	if got := s.run(op); got != code {
		s.t.Errorf("%s: exit code %d, not %d: %s", op, got, code, &s.err)
	}
}

// pid reads the process number that the agent noted.
func (s *site) pid() int {
	s.t.Helper()
	text, err := os.ReadFile(filepath.Join(s.env["HA_RSCTMP"], "p_scheduler.pid"))
	if err != nil {
		s.t.Fatal(err)
	}
	first, _, _ := strings.Cut(string(text), "\n")
	pid, err := strconv.Atoi(first)
	if err != nil {
		s.t.Fatal(err)
	}
	return pid
}

// Start and stop may be repeated, and the password stays with the agent.
func TestStartAndStop(t *testing.T) {
	s := newSite(t)
	s.want("monitor", agent.NotRunning)
	s.want("stop", agent.OK)
	s.want("validate-all", agent.OK)
	s.want("start", agent.OK)
	pid := s.pid()
	s.want("monitor", agent.OK)
	s.want("start", agent.OK)
	if again := s.pid(); again != pid {
		t.Errorf("a second start began process %d beside %d", again, pid)
	}
	for _, file := range []string{"cmdline", "environ"} {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(text, []byte("secrete")) {
			t.Errorf("the password is in %s of the service", file)
		}
	}
	s.want("stop", agent.OK)
	s.want("monitor", agent.NotRunning)
}

// When the first process dies, its workers are told of, and ended before a new start.
func TestWorkersLeft(t *testing.T) {
	s := newSite(t)
	s.want("start", agent.OK)
	old := s.pid()
	if err := syscall.Kill(old, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	s.env["OCF_RESKEY_CRM_meta_timeout"] = "2000"
	for s.run("monitor") == agent.OK { // the kernel takes a moment
	}
	s.want("monitor", agent.GenericError)
	if !strings.Contains(s.err.String(), "ocf-exit-reason:the main process of p_scheduler has exited") {
		t.Errorf("said %q", &s.err)
	}
	s.env["OCF_RESKEY_CRM_meta_timeout"] = "60000"
	s.want("start", agent.OK)
	if s.pid() == old {
		t.Error("no new process")
	}
}

// A service that does not end when it is asked is killed before the time is over.
func TestDeafService(t *testing.T) {
	s := newSite(t, "deaf")
	s.want("start", agent.OK)
	s.env["OCF_RESKEY_CRM_meta_timeout"] = "3000"
	s.want("stop", agent.OK)
	s.want("monitor", agent.NotRunning)
}

// A process number that was given to somebody else is not the service's.
func TestForeignProcess(t *testing.T) {
	s := newSite(t)
	other := exec.Command("sleep", "600")
	if err := other.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- other.Wait() }()
	t.Cleanup(func() {
		_ = other.Process.Kill()
		<-ended
	})
	text := fmt.Sprintf("%d\nstarted=1\n", other.Process.Pid)
	if err := os.WriteFile(filepath.Join(s.env["HA_RSCTMP"], "p_scheduler.pid"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	s.want("monitor", agent.NotRunning)
	s.want("stop", agent.OK)
	select {
	case err := <-ended:
		t.Errorf("the other process was ended: %v", err)
	default:
	}
}

// A service that runs without its broker has failed; one that cannot run says why.
func TestFailures(t *testing.T) {
	s := newSite(t)
	s.want("start", agent.OK)
	s.env["OCF_RESKEY_CRM_meta_timeout"] = "500"
	port := s.env["OCF_RESKEY_amqp_server_port"]
	s.env["OCF_RESKEY_amqp_server_port"] = port[:len(port)-1] // a part of the text, another number
	s.want("monitor", agent.GenericError)
	if !strings.Contains(s.err.String(), "none of its processes is connected to port "+port[:len(port)-1]) {
		t.Errorf("said %q", &s.err)
	}
	s.env["OCF_RESKEY_zeromq"] = "true"
	s.want("monitor", agent.OK)
	s.env["OCF_RESKEY_amqp_server_port"] = "rabbit"
	s.want("validate-all", agent.NotConfigured)
	s.env["OCF_RESKEY_CRM_meta_timeout"] = "60000"
	s.want("stop", agent.OK)

	s.env["OCF_RESKEY_amqp_server_port"], s.env["OCF_RESKEY_zeromq"] = port, ""
	s.want("migrate_to", agent.Unimplemented)
	s.env["OCF_RESKEY_additional_parameters"] = "stand-in 127.0.0.1:x"
	s.env["OCF_RESKEY_binary"] = "/bin/false"
	s.want("start", agent.GenericError)
	if !strings.Contains(s.err.String(), "/bin/false exited immediately (exit status 1)") {
		t.Errorf("said %q", &s.err)
	}
	s.env["OCF_RESKEY_binary"] = "nova-of-another-machine"
	s.want("start", agent.NotInstalled)
	s.want("stop", agent.OK)
}

func TestMetadata(t *testing.T) {
	for _, a := range shipped.All() {
		var out bytes.Buffer
		if code := a.Run(t.Context(), shipped.Call{Env: func(string) string { return "" }, Out: &out, Err: &out}, "meta-data"); code != agent.OK {
			t.Errorf("%s/%s: %s", a.Provider, a.Type, &out)
		}
		m, err := agent.ParseMetadata(out.Bytes())
		if err != nil {
			t.Fatalf("%s/%s: %v", a.Provider, a.Type, err)
		}
		for _, p := range m.Parameters {
			if p.Short == "" || p.Long == "" || p.Type == "" {
				t.Errorf("%s/%s: parameter %s is not described", a.Provider, a.Type, p.Name)
			}
		}
	}
}

func TestDamagedPIDFile(t *testing.T) {
	s := newSite(t)
	link := filepath.Join(t.TempDir(), fmt.Sprint("service", os.Getpid()))
	if err := os.Symlink(s.env["OCF_RESKEY_binary"], link); err != nil {
		t.Fatal(err)
	}
	s.env["OCF_RESKEY_binary"] = link
	write := func(text string) {
		if err := os.WriteFile(filepath.Join(s.env["HA_RSCTMP"], "p_scheduler.pid"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("")
	s.want("monitor", agent.NotRunning)
	s.want("start", agent.OK)
	defer write(strconv.Itoa(s.pid()))
	write("")
	for _, op := range []string{"monitor", "start", "stop"} {
		s.want(op, agent.GenericError)
	}
}
