package process

import (
	"errors"
	"os"
	"os/signal"
	"syscall"
)

// RunInit acts as a container's PID 1: it runs this program again as a child, reaps orphaned
// processes, and returns the child's exit code.
func RunInit() (int, error) {
	pid, err := syscall.ForkExec("/proc/self/exe", os.Args, &syscall.ProcAttr{Env: os.Environ(), Files: []uintptr{0, 1, 2}})
	if err != nil {
		return 0, err
	}
	asked := make(chan os.Signal, 1)
	signal.Notify(asked, syscall.SIGTERM, syscall.SIGINT)
	go func() {
		for range asked {
			_ = syscall.Kill(pid, syscall.SIGTERM) // it may have ended already
		}
	}()
	for {
		var ws syscall.WaitStatus
		dead, err := syscall.Wait4(-1, &ws, 0, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case err != nil:
			return 0, err
		case dead == pid:
			return ws.ExitStatus(), nil
		}
	}
}
