package upgrade

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"mainstay/graph"
	"mainstay/internal/node"
	"mainstay/ops"
)

func TestMain(m *testing.M) {
	switch os.Args[0] {
	case "fake-daemon":
		serveFake()
	case "fake-freezer":
		pid, _ := strconv.Atoi(os.Args[1])
		p, _ := os.FindProcess(pid)
		for {
			_, _ = killFrozen(p, func() string { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL); select {} }, nil)
		}
	}
	os.Exit(m.Run())
}

// serveFake answers from the files in its directory. After it has taken the snapshot for a
// linearizable read, it runs the script "after-read" once, as if an order had just arrived. If
// there is a script "agent", it starts that and does not wait for it.
func serveFake() {
	run := func(name string) *exec.Cmd {
		script, err := os.ReadFile(name)
		if err != nil || os.Remove(name) != nil {
			return nil
		}
		c := exec.Command("/bin/sh", append([]string{"-c"}, strings.Split(string(script), "\n")...)...)
		c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
		if err := c.Start(); err != nil {
			panic(err)
		}
		return c
	}
	http.HandleFunc("/v1/node", func(w http.ResponseWriter, _ *http.Request) {
		text, _ := os.ReadFile("node.json")
		w.Write(text)
	})
	http.HandleFunc("/v1/history/one-7", func(w http.ResponseWriter, _ *http.Request) {
		text, _ := os.ReadFile("transition.json")
		w.Write(text)
	})
	http.HandleFunc("/v1/cib", func(w http.ResponseWriter, r *http.Request) {
		text, _ := os.ReadFile("lrm.xml")
		if r.FormValue("agreed") == "true" {
			if c := run("after-read"); c != nil {
				_ = c.Wait()
			}
			run("agent")
			if state, _ := os.ReadFile("node.json"); !strings.Contains(string(state), `"quorate":true`) {
				http.Error(w, `{"message":"this partition has no quorum"}`, http.StatusInternalServerError)
				return
			}
		}
		w.Write(text)
	})
	_ = os.Remove("s")
	l, err := net.Listen("unix", "s")
	if err != nil {
		panic(err)
	}
	fmt.Println("listening")
	panic(http.Serve(l, http.HandlerFunc(serveDLM)))
}

// fakeService runs serveFake in a run directory.
type fakeService struct {
	t        *testing.T
	dir      string
	daemon   *exec.Cmd
	proofErr error
	startErr error
	starts   int
}

func history(op, status string) string {
	return `<lrm id="1"><lrm_resources><lrm_resource id="db"><lrm_rsc_op operation="` + op + `" op-status="` + status + `"/></lrm_resource></lrm_resources></lrm>`
}

func state(more string) string {
	return `{"self":"one","self_id":1,"quorum":{"quorate":true}` + more + `}`
}

// busyDC returns the files of a DC whose transition has an action with the given task.
func busyDC(task string) map[string]string {
	text, _ := json.Marshal(ops.Transition{Graph: &graph.Graph{Actions: []*graph.Action{{Task: task}}}})
	return map[string]string{"node.json": state(`,"transition":{"known":true,"busy":true,"number":7}`), "transition.json": string(text)}
}

func newFakeService(t *testing.T) *fakeService {
	dir, err := os.MkdirTemp("", "upgrade") // a test's name may be too long for a socket's path
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	s := &fakeService{t: t, dir: dir}
	s.write(map[string]string{"booted": "id", "node.json": state(""), "lrm.xml": history("start", "0")})
	s.launch()
	return s
}

func (s *fakeService) path(name string) string { return filepath.Join(s.dir, name) }

func (s *fakeService) write(files map[string]string) {
	for name, text := range files {
		if err := os.WriteFile(s.path(name), []byte(text), 0o600); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *fakeService) launch() {
	c := &exec.Cmd{Path: "/proc/self/exe", Args: []string{"fake-daemon"}, Dir: s.dir, Stderr: os.Stderr}
	out, err := c.StdoutPipe()
	if err == nil {
		err = c.Start()
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = c.Process.Kill(); _ = c.Wait() })
	if _, err := bufio.NewReader(out).ReadString('\n'); err != nil {
		s.t.Fatal(err)
	}
	s.daemon = c
}

func (s *fakeService) PID(context.Context) (int, error) { return s.daemon.Process.Pid, nil }

func (*fakeService) Program(context.Context) (string, error) { return "/proc/self/exe", nil }

func (s *fakeService) Prove(context.Context) (Proof, error) {
	return Proof{Socket: s.path("s"), RunDir: s.dir, Hosts: node.Hosts{"one.test": "192.0.2.1"}}, s.proofErr
}

func (s *fakeService) Start(context.Context, int) error {
	_ = s.daemon.Wait() // it was killed
	if s.starts++; s.startErr == nil {
		s.launch()
	}
	return s.startErr
}

func (s *fakeService) options(timeout time.Duration) Options {
	return Options{Service: s, Timeout: timeout, Progress: s.t.Logf}
}

// awaitRunning fails if the daemon is dead or stays frozen.
func (s *fakeService) awaitRunning() {
	s.t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(10 * time.Second); ; <-tick.C {
		if st := readStat(procPath(s.daemon.Process.Pid, "stat")).state; st == "S" || st == "R" {
			return
		} else if time.Now().After(end) {
			s.t.Fatalf("the daemon's state is %q", st)
		}
	}
}

func (s *fakeService) checkUntouched() {
	s.t.Helper()
	s.awaitRunning()
	if _, err := os.Stat(s.path(handoverFile)); err == nil || s.starts > 0 {
		s.t.Errorf("%d starts; handover file: %v", s.starts, err)
	}
}
