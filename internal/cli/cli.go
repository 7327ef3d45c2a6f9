// Package cli is the program's entry point. The name under which the program runs selects the
// front end: "mainstay" is the command line, and the name of a Pacemaker, Corosync, booth or
// sbd tool is that tool. Each family of commands has a package below this one.
package cli

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/host/linux"
	"mainstay/internal/lab/playground"
	"mainstay/internal/node/process"
	"mainstay/internal/plan"
	"mainstay/internal/ra/inspect"
)

// Main runs the program for this process and returns its exit code. Version is
// the build's.
func Main(ctx context.Context, version string, args []string) int {
	if args[0] == linux.SupervisorName {
		return linux.Supervise(os.Stderr)
	}
	if args[0] == inspect.ProcessName {
		return inspect.Main(os.Stdin, os.Stdout, os.Stderr)
	}
	if code, handled := playground.Entry(args); handled {
		return code
	}
	env := face.System()
	env.Version, env.Line = version, plan.Line(append([]string{filepath.Base(args[0])}, args[1:]...))
	if isContainerInit(args) {
		code, err := process.RunInit()
		if err != nil {
			env.Errorf("%s: %v\n", env.Name, err)
			return int(face.Error)
		}
		return code
	}
	if isShortLived(args) {
		process.DeferGC(env.Getenv)
	}
	return int(Run(ctx, env, args))
}

// Run runs the program: args[0] is the name it was called by.
func Run(ctx context.Context, env *face.Env, args []string) face.Code {
	env.Name = filepath.Base(args[0])
	tool := lookupTool(args[0])
	if tool == nil {
		if tool = commandLine; slices.Contains(shellNames(), env.Name) {
			tool = shellTool(env.Name)
		}
		env.Name = face.Program
	} else {
		env.Force = slices.Contains(args, "--force") || slices.Contains(args, "-f")
		env.DetectAgent()
	}
	return env.Complete(func() face.Code { return tool(ctx, env, args[1:]) })
}

// commandLine is the program under its own name.
func commandLine(ctx context.Context, env *face.Env, args []string) face.Code {
	return runCommand(ctx, env, args, face.Program)
}

// shellTool is the program under the name of a shell. Its errors start like the original's.
func shellTool(name string) face.Tool {
	prefix := map[string]string{"crm": "ERROR", "pcs": "Error"}[name]
	return func(ctx context.Context, env *face.Env, args []string) face.Code {
		return runCommand(ctx, env, append([]string{name}, args...), prefix)
	}
}

func runCommand(ctx context.Context, env *face.Env, args []string, errorPrefix string) face.Code {
	s := newSession(env)
	root := newRoot(s)
	installGuard(s, root)
	root.SetArgs(args)
	err := executeCheckingHelp(ctx, root)
	if text := face.Describe(explainRemoval(env, err)); text != "" {
		env.Errorf("%s: %s\n", errorPrefix, text)
	}
	return face.CodeOf(err)
}

// isShortLived reports whether a command line reads, prints and exits, so that garbage
// collection can be deferred.
func isShortLived(args []string) bool {
	switch filepath.Base(args[0]) {
	case "crm_simulate", "crm_verify", "crm_diff", "crm_resource", "crm_attribute", "crm_node", "crm_ticket", "crm_rule", "cibadmin":
		return true
	case "crm_mon":
		return slices.Contains(args, "-1") || slices.Contains(args, "--one-shot")
	case face.Program:
		return len(args) > 1 && slices.Contains([]string{"simulate", "configure"}, args[1])
	}
	return false
}

func newSession(env *face.Env) *session.Session {
	return &session.Session{Env: env, Program: session.Program{Run: Run, Execute: execute, Tool: lookupTool, ToolNames: toolNames}}
}

// execute runs a mainstay command in a session.
func execute(ctx context.Context, s *session.Session, args []string) error {
	root := newRoot(s)
	root.SetArgs(args)
	return root.ExecuteContext(ctx)
}
