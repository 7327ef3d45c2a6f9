package linux

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"mainstay/internal/host"
	"mainstay/internal/pure/workload"
)

// watchedServer is a shell with a unique name.
type watchedServer struct {
	*testing.T
	program string
	watch   workload.Watch
	watches *serverWatches
	reports chan host.Completion
}

func newWatchedServer(t *testing.T) *watchedServer {
	dir, name := t.TempDir(), fmt.Sprint("srv", os.Getpid())
	s := &watchedServer{T: t, program: filepath.Join(dir, name), reports: make(chan host.Completion, 8),
		watch: workload.Watch{Programs: []string{name}, PIDFile: filepath.Join(dir, "pid")}}
	// The number in the PID file does not matter.
	if err := errors.Join(os.Symlink("/bin/sh", s.program), os.WriteFile(s.watch.PIDFile, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	s.watches = newServerWatches(func(c host.Completion) { s.reports <- c })
	s.watches.allowance = time.Hour
	return s
}

// run starts a script that prints a process ID. Reading from descriptor 3 blocks until the test ends.
func (s *watchedServer) run(shell, script string) (cmd *exec.Cmd, pid int) {
	r, w, err := os.Pipe()
	if err != nil {
		s.Fatal(err)
	}
	defer r.Close()
	cmd = exec.Command(shell, "-c", script)
	cmd.ExtraFiles, cmd.Dir = []*os.File{r}, s.TempDir()
	out, err := cmd.StdoutPipe()
	if err := errors.Join(err, cmd.Start()); err != nil {
		s.Fatal(err)
	}
	s.Cleanup(func() { w.Close(); _ = cmd.Wait() })
	if _, err := fmt.Fscan(bufio.NewReader(out), &pid); err != nil {
		s.Fatal(err)
	}
	return cmd, pid
}

const idleServer = "echo $$; read x <&3"

func (s *watchedServer) start() *exec.Cmd {
	cmd, _ := s.run(s.program, idleServer)
	return cmd
}

func (s *watchedServer) begin() { s.watches.begin(s.Context(), "db", s.watch, boottime()) }

func (s *watchedServer) kill(pid int) {
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		s.Fatal(err)
	}
}

func (s *watchedServer) crash(cmd *exec.Cmd) {
	s.kill(cmd.Process.Pid)
	_ = cmd.Wait() // it was killed
}

func (s *watchedServer) expectSilence() {
	s.Helper()
	select {
	case <-s.reports:
		s.Fatal("the exit was reported too early")
	case <-time.After(200 * time.Millisecond):
	}
}

func (s *watchedServer) expectReport() {
	s.Helper()
	select {
	case <-s.reports:
	case <-time.After(time.Minute):
		s.Fatal("the exit was not reported")
	}
}

func TestServerWatchAwaitsReaping(t *testing.T) {
	s := newWatchedServer(t)
	server := s.start()
	s.begin()
	s.kill(server.Process.Pid)
	s.expectSilence()
	s.crash(server)
	s.expectReport()
}

func TestServerWatchAwaitsWrapper(t *testing.T) {
	s := newWatchedServer(t)
	wrapper, server := s.run("/bin/sh", s.program+" -c '"+idleServer+"'; read x <&3")
	other := s.start()
	s.begin()
	s.kill(server)
	processID{server, readProcessStat(server).started}.awaitReaping(t.Context())
	s.crash(other)
	s.expectSilence()
	s.crash(wrapper)
	s.expectReport()
}

func TestServerWatchAwaitsOrphans(t *testing.T) {
	s := newWatchedServer(t)
	server, _ := s.run(s.program, "read x <&3 & "+idleServer)
	s.begin()
	s.crash(server)
	s.expectSilence()
}

func TestServerWatchFollowsSuccessor(t *testing.T) {
	s := newWatchedServer(t)
	old := s.start()
	s.begin()
	successor := s.start()
	s.crash(old)
	s.expectSilence()
	s.crash(successor)
	s.expectReport()
}

func TestServerWatchAllowsRestart(t *testing.T) {
	s := newWatchedServer(t)
	s.watch.PIDFile += ".removed"
	s.watches.allowance = time.Second / 2
	server := s.start()
	s.begin()
	began := time.Now()
	s.crash(server)
	if s.expectReport(); time.Since(began) < s.watches.allowance {
		t.Error("a clean shutdown was reported immediately")
	}
}

func TestServerWatchIgnoresOtherInstance(t *testing.T) {
	s := newWatchedServer(t)
	own, other := s.start(), s.start()
	s.watch.Dir = processID{pid: own.Process.Pid}.readLink("cwd")
	s.begin()
	s.crash(other)
	s.expectSilence()
	s.crash(own)
	s.expectReport()
}

func TestServerWatchEnds(t *testing.T) {
	s := newWatchedServer(t)
	server := s.start()
	s.expectSilence() // a server that has only just started is not watched
	s.watches.replace("db", s.watch)
	s.expectSilence()
	s.watches.replace("db", workload.Watch{})
	s.crash(server)
	s.expectSilence()
}
