package sbdtools

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"

	"mainstay/internal/face"
)

// workerVariable marks the child process of inWorker.
const workerVariable = "MAINSTAY_SBD_WORKER"

// inWorker runs the whole command in a child process, which reports its exit code through a pipe.
// A process with I/O on a hanging disk cannot exit, so its caller would never learn that the other
// disks were enough.
func inWorker(ctx context.Context, env *face.Env, run func() face.Code) face.Code {
	if env.Stdin != os.Stdin || env.Stderr != os.Stderr { // the command is not this process's own
		return run()
	}
	if os.Getenv(workerVariable) != "" {
		code := env.Complete(run)
		os.Stdout.Close() // callers read both to their end
		os.Stderr.Close()
		_, _ = os.NewFile(readyFD, "result").Write([]byte{byte(code)}) // fails only if nobody waits
		return code
	}
	code, err := awaitWorker(ctx)
	if err != nil {
		env.Errorf("sbd: worker process: %v\n", err)
		return face.Error
	}
	return code
}

func awaitWorker(ctx context.Context) (face.Code, error) {
	from, to, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	defer from.Close()
	cmd := exec.CommandContext(ctx, "/proc/self/exe")
	cmd.Args, cmd.Env = os.Args, append(os.Environ(), workerVariable+"=1")
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = os.Stdin, os.Stdout, os.Stderr, []*os.File{to}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread() // that signal follows the thread
	defer runtime.UnlockOSThread()
	err = cmd.Start()
	to.Close()
	if err != nil {
		return 0, err
	}
	defer context.AfterFunc(ctx, func() { from.Close() })()
	var code [1]byte
	if _, err := from.Read(code[:]); err != nil {
		return 0, fmt.Errorf("exited without a result: %w", err)
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	select {
	case <-exited:
	case <-time.After(100 * time.Millisecond): // init reaps it when the disk is back
	}
	return face.Code(code[0]), nil
}
