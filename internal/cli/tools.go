package cli

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/adapter/toollink"
	"mainstay/internal/api/client"
	"mainstay/internal/compat/boothtools"
	"mainstay/internal/compat/corotools"
	"mainstay/internal/compat/crmsimulate"
	"mainstay/internal/compat/crmtools"
	"mainstay/internal/compat/dlmtools"
	"mainstay/internal/compat/sbdtools"
	"mainstay/internal/face"
	"mainstay/internal/host/linux"
	"mainstay/internal/ra/shipped"
)

// compatibleTools returns the tools that are implemented outside of package crmtools.
func compatibleTools() map[string]face.Tool {
	all := map[string]face.Tool{"crm_simulate": crmsimulate.Tool, dlmtools.Stonith: dlmtools.RunStonith}
	for _, more := range []map[string]corotools.Tool{corotools.Tools(), boothtools.Tools(), sbdtools.Tools()} {
		for name, t := range more {
			all[name] = t
		}
	}
	return all
}

// compatibleToolNames returns their names, sorted.
func compatibleToolNames() []string { return slices.Sorted(maps.Keys(compatibleTools())) }

// toolNames lists the tools that resource agents call, for the commands that link them.
func toolNames() toollink.Names {
	return toollink.Names{Pacemaker: append(crmtools.Names(), dlmtools.Stonith), Corosync: slices.Sorted(maps.Keys(corotools.Tools())),
		Booth: slices.Sorted(maps.Keys(boothtools.Tools())), SBD: slices.Sorted(maps.Keys(sbdtools.Tools())),
		AgentsOnly: []string{crmtools.Pacemakerd, "crm_simulate"}, Shells: shellNames()}
}

// shellNames lists the subcommands that also run under their own names.
func shellNames() []string { return []string{"crm", "pcs"} }

// lookupTool returns the tool, or the resource agent, that a program is called as; nil if
// it is neither.
func lookupTool(program string) face.Tool {
	if a, ok := shipped.Lookup(program); ok {
		return resourceAgent(a)
	}
	name := filepath.Base(program)
	if name == shipped.FenceCompute {
		return fenceCompute
	}
	if t := crmtools.Lookup(name); t != nil {
		return t
	}
	if t := executorTool(name); t != nil {
		return t
	}
	return compatibleTools()[name]
}

// executorTool is the program by the name of Pacemaker's executor, by which the containers of
// bundles start it; nil if it is called otherwise.
func executorTool(name string) face.Tool {
	if !slices.Contains(runner.Executors(), name) {
		return nil
	}
	return func(ctx context.Context, env *face.Env, _ []string) face.Code { // its options are about its log
		port := cmp.Or(env.Getenv("PCMK_remote_port"), strconv.Itoa(remote.Port))
		args := []string{"remote", "--listen", net.JoinHostPort(env.Getenv("PCMK_remote_address"), port)}
		if key := env.Getenv(runner.KeyVariable); key != "" {
			args = append(args, "--key", key)
		}
		env.Name = face.Program
		return commandLine(ctx, env, args)
	}
}

// isContainerInit reports whether this process is the remote executor and PID 1 of its
// container.
func isContainerInit(args []string) bool {
	return os.Getpid() == 1 && (slices.Contains(runner.Executors(), filepath.Base(args[0])) || len(args) > 1 && args[1] == "remote")
}

// resourceAgent runs a resource agent that ships in this program.
func resourceAgent(a shipped.Agent) face.Tool {
	return func(ctx context.Context, env *face.Env, args []string) face.Code {
		call := shipped.Call{Env: env.Getenv, Cluster: shipped.Tools{}, Out: env.Stdout, Err: env.Stderr}
		call.CheckLibraries = func(ctx context.Context) error { return checkLibraries(ctx, env) }
		if units, ok := linux.NewUnits(slog.New(slog.NewTextHandler(env.Stderr, nil))); ok {
			call.Units = units
		}
		return face.Code(a.Run(ctx, call, strings.Join(args, " ")))
	}
}

// checkLibraries keeps DLM from joining a Corosync that is not this cluster's, in which it could
// be quorate alone.
func checkLibraries(ctx context.Context, env *face.Env) error {
	state, err := env.Client().Node(ctx)
	switch {
	case errors.Is(err, client.ErrNoDaemon): // Pacemaker can run the agent too
		return nil
	case err == nil && state.LibrariesError != "":
		return errors.New(state.LibrariesError)
	}
	return err
}

// fenceCompute runs the fence agent that ships in this program.
func fenceCompute(ctx context.Context, env *face.Env, args []string) face.Code {
	err := shipped.FenceCall{In: env.Stdin, Args: args, Cluster: shipped.Tools{}, Out: env.Stdout, Err: env.Stderr}.Run(ctx)
	if err != nil {
		env.Errorf("%v\n", err)
		return face.Error
	}
	return face.OK
}
