package cli

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
)

// executor is the program by the name of Pacemaker's executor, by which the containers of
// bundles start it; nil if it is called otherwise.
func executor(name string) crmtools.Tool {
	if !slices.Contains(runner.Executors(), name) {
		return nil
	}
	return func(ctx context.Context, env *face.Env, _ []string) face.Code { // its options are about its log
		port := cmp.Or(env.Getenv("PCMK_remote_port"), strconv.Itoa(remote.Port))
		args := []string{"remote", "--listen", net.JoinHostPort(env.Getenv("PCMK_remote_address"), port)}
		if key := env.Getenv(runner.KeyVariable); key != "" {
			args = append(args, "--key", key)
		}
		env.Name = Name
		return commandLine(ctx, env, args)
	}
}

// headsContainer tells whether this is the executor, and the first process of its container.
func headsContainer(args []string) bool {
	return os.Getpid() == 1 && (slices.Contains(runner.Executors(), filepath.Base(args[0])) || len(args) > 1 && args[1] == "remote")
}

// headContainer is the life of a container's first process: it runs this program once more,
// since only the first process can collect what agents leave behind, and ends with it.
func headContainer(env *face.Env) face.Code {
	pid, err := syscall.ForkExec("/proc/self/exe", os.Args, &syscall.ProcAttr{Env: os.Environ(), Files: []uintptr{0, 1, 2}})
	if err != nil {
		env.Errorf("%s: %v\n", env.Name, err)
		return face.Error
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
			env.Errorf("%s: %v\n", env.Name, err)
			return face.Error
		case dead == pid:
			return face.Code(ws.ExitStatus())
		}
	}
}
