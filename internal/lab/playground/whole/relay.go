package whole

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

// frame is one message between Relay and the machine. The first names the command, the
// last has its exit code.
type frame struct {
	Args   []string       `json:"args,omitempty"`
	Stream int            `json:"stream,omitempty"` // that Data is for: 0, 1 or 2
	Data   []byte         `json:"data,omitempty"`
	EOF    bool           `json:"eof,omitempty"` // of the standard input
	Signal syscall.Signal `json:"signal,omitempty"`
	Exit   *int           `json:"exit,omitempty"`
}

// sender writes the frames of several goroutines.
type sender struct {
	mu sync.Mutex
	to io.Writer
}

func (s *sender) send(f frame) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return json.NewEncoder(s.to).Encode(f)
}

// stream is one of a command's standard streams.
type stream struct {
	*sender
	number int
}

func (s stream) Write(p []byte) (int, error) { return len(p), s.send(frame{Stream: s.number, Data: p}) }

// Relay runs a command in the machine of the node that this process is in, as if it ran
// here, and returns its exit code. It waits for a machine that boots.
func Relay(args []string) (int, error) {
	var c net.Conn
	err := retry(func() (err error) {
		c, err = net.Dial("unix", commandSocket)
		return err
	})
	if err != nil {
		return 1, fmt.Errorf("the virtual machine has not booted; see the node's console.log: %w", err)
	}
	defer c.Close()
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM)
	return relay(c, args, os.Stdin, os.Stdout, os.Stderr, signals)
}

func relay(c io.ReadWriter, args []string, stdin io.Reader, stdout, stderr io.Writer, signals <-chan os.Signal) (int, error) {
	out := &sender{to: c}
	if err := out.send(frame{Args: args}); err != nil {
		return 1, err
	}
	// The loop below notices a connection that has ended.
	go func() {
		_, _ = io.Copy(stream{out, 0}, stdin)
		_ = out.send(frame{EOF: true})
	}()
	go func() {
		for s := range signals {
			_ = out.send(frame{Signal: s.(syscall.Signal)})
		}
	}()
	for in := json.NewDecoder(c); ; {
		var f frame
		if err := in.Decode(&f); err != nil {
			return 1, fmt.Errorf("the virtual machine stopped responding: %w", err)
		}
		if f.Exit != nil {
			return *f.Exit, nil
		}
		to := stdout
		if f.Stream == 2 {
			to = stderr
		}
		if _, err := to.Write(f.Data); err != nil {
			return 1, err
		}
	}
}

// Exit codes as a shell gives them.
const (
	exitNotStarted = 127
	exitSignalled  = 128
)

// outputDelay is how long the children of a command that has ended may keep its output open.
const outputDelay = 2 * time.Second

// carryOut runs the command of one Relay, and kills it if that goes away.
func carryOut(c net.Conn) {
	in, out := json.NewDecoder(c), &sender{to: c}
	var first frame
	if in.Decode(&first) != nil || len(first.Args) == 0 {
		return
	}
	cmd := exec.Command(first.Args[0], first.Args[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = stream{out, 1}, stream{out, 2}, outputDelay
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	stdin, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	code := exitNotStarted
	if err != nil {
		fmt.Fprintln(cmd.Stderr, err)
	} else {
		go steer(cmd.Process, in, stdin)
		_ = cmd.Wait() // the state tells
		code = cmd.ProcessState.ExitCode()
		if status := cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signaled() {
			code = exitSignalled + int(status.Signal())
		}
	}
	_ = out.send(frame{Exit: &code}) // a relay that went away does not want it
}

// steer passes input and signals to a process, which may have ended or closed its input.
func steer(p *os.Process, in *json.Decoder, stdin io.WriteCloser) {
	for {
		var f frame
		switch err := in.Decode(&f); {
		case err != nil:
			_ = p.Kill()
			return
		case f.Signal != 0:
			_ = p.Signal(f.Signal)
		case f.EOF:
			stdin.Close()
		default:
			_, _ = stdin.Write(f.Data)
		}
	}
}
