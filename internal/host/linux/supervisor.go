package linux

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"

	"mainstay/internal/host"
)

// Only its parent can learn a process's exit status. An agent whose result must outlive the daemon
// therefore runs under a supervisor: this program, started under another name for that one
// operation. It enforces the timeout, and stores the result in the run's record (runs.go).

// SupervisorName is argv[0] of a supervisor.
const SupervisorName = "mainstay-supervisor"

// recordFD is the descriptor of the locked record in a supervisor.
const recordFD = 3

// supervision is a supervisor's standard input. Arguments would show secret parameters to all users.
type supervision struct {
	Path      string
	Args, Env [][]byte // JSON strings cannot hold arbitrary bytes
	Stdin     []byte
	Timeout   time.Duration
	Grace     time.Duration
	Examine   bool
}

func convertAll[To, From ~string | ~[]byte](list []From) []To {
	out := make([]To, len(list))
	for i, s := range list {
		out[i] = To(s)
	}
	return out
}

// Supervise is the main function of a supervisor, and returns its own exit status.
func Supervise(stderr io.Writer) int {
	if err := supervise(); err != nil {
		fmt.Fprintf(stderr, "%s: %v\n", SupervisorName, err)
		return 1
	}
	return 0
}

func supervise() error {
	syscall.CloseOnExec(recordFD) // a service that inherited the lock would hold it forever
	record := os.NewFile(recordFD, "record")
	var s supervision
	text, err := io.ReadAll(os.Stdin)
	if err = errors.Join(err, json.Unmarshal(text, &s)); err != nil {
		return fmt.Errorf("read the command from the daemon: %w", err)
	}
	lines := json.NewEncoder(record)
	if err := lines.Encode(runEvent{Begun: true}); err != nil {
		return fmt.Errorf("record the start of %s: %w", s.Path, err)
	}
	var result host.Exited
	p := newProcs(func(c host.Completion) { result = c.(host.Exited) }, s.Grace, nil)
	// The daemon has reserved the space for this line.
	p.spawned = func(pid int) { _ = lines.Encode(runEvent{PID: pid, Process: identifyProcess(pid)}) }
	p.command(0, &process{}, host.Cmd{Path: s.Path, Args: convertAll[string](s.Args), Env: convertAll[string](s.Env),
		Stdin: s.Stdin, Timeout: s.Timeout, Examine: s.Examine})
	if err := lines.Encode(runEvent{Result: storedResultOf(result)}); err != nil {
		return fmt.Errorf("record the result of %s: %w", s.Path, err)
	}
	return nil
}

// startSupervisor starts the supervisor of a command, and returns its process ID.
func (p *procs) startSupervisor(c host.Cmd, record *os.File) (pid int, err error) {
	text, err := json.Marshal(supervision{c.Path, convertAll[[]byte](c.Args), convertAll[[]byte](c.Env), c.Stdin,
		c.Timeout, p.grace, c.Examine})
	if err != nil {
		return 0, err
	}
	in, err := input(text)
	if err != nil {
		return 0, err
	}
	defer in.Close()
	err = p.forks.do(func() (err error) {
		// This path names the running program even after a package upgrade has replaced its file.
		pid, err = syscall.ForkExec("/proc/self/exe", []string{SupervisorName}, &syscall.ProcAttr{
			Dir: "/", Env: []string{"GOMAXPROCS=1"}, Files: []uintptr{in.Fd(), in.Fd(), uintptr(syscall.Stderr), record.Fd()},
			Sys: &syscall.SysProcAttr{Setpgid: true},
		})
		return err
	})
	return pid, err
}
