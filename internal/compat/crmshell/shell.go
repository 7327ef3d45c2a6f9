// Package crmshell runs the crm shell: single commands, scripts and interactive sessions. The
// configuration language itself is in shell/crm.
package crmshell

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"golang.org/x/term"

	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/shell/crm"
)

// toCrmshError gives an error the exit code of crmsh, which is always 1.
func toCrmshError(err error) error {
	switch {
	case err == nil:
		return nil
	case face.Describe(err) == "":
		return face.Silent(face.Error)
	}
	var missing *intent.NotFound
	if errors.As(err, &missing) { // it would keep its own exit code
		err = errors.New(face.Describe(err))
	}
	return &face.Failure{Code: face.Error, Err: err}
}

// Shell is one run of the shell.
type Shell struct {
	*session.Session
	level    string       // "" is the top
	pending  *crm.Session // of the configure level, nil outside of it
	terminal *terminal    // nil if commands do not come from one
	agents   *agentCache  // metadata of agents, for completion
	force    bool
	failed   bool // a command failed; the exit code says so
}

// New returns a shell at its top level.
func New(s *session.Session) *Shell { return &Shell{Session: s} }

// Run runs the shell with the arguments of the crm program. Errors have crmsh's exit code.
func (s *Shell) Run(ctx context.Context, args []string) error { return toCrmshError(s.run(ctx, args)) }

// errLeave ends the shell.
var errLeave = errors.New("leave the shell")

// run runs one command, or reads them. The name of a level alone enters it first.
func (s *Shell) run(ctx context.Context, args []string) error {
	o, args, err := parseOptions(args)
	if err != nil {
		return err
	}
	if o.version {
		s.Printf("crm 4.4.0 (%s %s)\n", face.Program, s.Version)
		return nil
	}
	s.force, s.Force = o.force, o.force
	if o.cib != "" {
		if err := s.use([]string{o.cib}); err != nil {
			return err
		}
	}
	if o.wait {
		s.Wait, s.Timeout = true, session.DefaultTimeout
	}
	if len(args) == 1 && isLevel(args[0]) {
		if err := s.enter(ctx, args[0]); err != nil {
			return err
		}
		args = nil
	}
	if len(args) > 0 && o.file != "" {
		return face.Failf(face.Usage, "crm: -f cannot be combined with a command\n  remedy: add the command to the file")
	}
	if len(args) > 0 {
		words := args
		if strings.ContainsAny(args[0], " \t") || len(args) == 2 && strings.ContainsAny(args[1], " \t") { // a whole command in quotes
			words = crm.Words(strings.Join(args, " "))
		}
		return s.finish(ctx, s.do(ctx, words, quoted(args)))
	}
	if o.file != "" && o.file != "-" {
		text, err := s.Input(o.file)
		if err != nil {
			return err
		}
		return s.script(ctx, bytes.NewReader(text))
	}
	if in, ok := s.Stdin.(*os.File); ok && s.Terminal && o.file == "" && term.IsTerminal(int(in.Fd())) {
		return s.interactive(ctx, in)
	}
	return s.script(ctx, s.Stdin)
}

// quoted joins words so that the shell's own language reads the same words. A word that holds
// blanks and is no NAME=VALUE is a part of a statement, to be read as it is.
func quoted(args []string) string {
	out := make([]string, len(args))
	for i, a := range args {
		name, value, pair := strings.Cut(a, "=")
		switch special := " \t\n\"'\\"; {
		case pair && strings.ContainsAny(value, special) && !strings.ContainsAny(name, special):
			out[i] = name + "=" + crm.Quote(value)
		case strings.ContainsAny(a, special) && !strings.ContainsAny(a, " \t\n"):
			out[i] = crm.Quote(a)
		default:
			out[i] = a
		}
	}
	return strings.Join(out, " ")
}

// finish commits pending changes when the shell exits.
func (s *Shell) finish(ctx context.Context, err error) error {
	if errors.Is(err, errLeave) {
		err = nil
	}
	if err == nil && s.pending != nil && s.pending.Changed() {
		err = s.commit(ctx)
	}
	if err == nil && s.failed {
		return face.Silent(face.Error)
	}
	return err
}

// reportError prints an error and records it for the exit code.
func (s *Shell) reportError(err error) {
	s.failed = true
	if text := face.Describe(err); text != "" {
		s.Errorf("ERROR: %s\n", text)
	}
}

// line carries out one line.
func (s *Shell) line(ctx context.Context, line string) error {
	return s.do(ctx, crm.Words(line), line)
}

// do carries out a command, given as words and as it was written.
func (s *Shell) do(ctx context.Context, words []string, line string) error {
	if len(words) == 0 {
		return nil
	}
	if slices.Contains([]string{"..", "up", "end", "ls", "quit", "exit", "bye"}, words[0]) {
		if err := matchUsage(words[0], words); err != nil {
			return err
		}
	}
	switch words[0] {
	case "..", "up", "end":
		return s.up(ctx)
	case "cd":
		return s.cd(ctx, strings.Join(words[1:], " "))
	case "ls":
		s.list()
		return nil
	case "quit", "exit", "bye":
		if err := s.up(ctx); err != nil {
			return err
		}
		return errLeave
	}
	switch {
	case s.level == "":
		return s.top(ctx, words, line)
	case s.level == "configure" && len(words) > 1 && slices.Contains([]string{"ra", "cib", "history"}, words[0]):
		return s.visit(ctx, words)
	case s.level == "configure":
		return s.configure(ctx, line)
	}
	return s.command(ctx, s.level, words)
}

// top carries out a command of the top level: the name of a level enters it, with a
// command behind it the level is only visited.
func (s *Shell) top(ctx context.Context, words []string, line string) error {
	switch name := words[0]; {
	case name == "configure" && len(words) > 1:
		if err := s.enter(ctx, name); err != nil {
			return err
		}
		rest := strings.TrimPrefix(strings.TrimLeft(line, " \t"), name)
		err := s.configure(ctx, rest)
		if err == nil && s.pending != nil && s.pending.Changed() {
			err = s.commit(ctx)
		}
		s.level, s.pending = "", nil
		return err
	case isLevel(name) && len(words) == 1:
		return s.enter(ctx, name)
	}
	return s.visit(ctx, words)
}

// visit carries out a command of another level, or of the top.
func (s *Shell) visit(ctx context.Context, words []string) error {
	switch name := words[0]; {
	case name == "history":
		return s.history(ctx, words[1:])
	case isLevel(name):
		return s.command(ctx, name, words[1:])
	}
	return s.command(ctx, "", words)
}

// isLevel tells whether a name is that of a level that can be entered.
func isLevel(name string) bool { return name != "status" && slices.Contains(levels(), name) }

// cd goes to another level: "..", "../LEVEL", "LEVEL", "/" or nothing, which is up.
func (s *Shell) cd(ctx context.Context, path string) error {
	target := strings.TrimPrefix(strings.TrimPrefix(path, "/"), "../")
	switch {
	case path == "" || path == ".." || path == "/":
		return s.up(ctx)
	case path == ".":
		return nil
	case !isLevel(target):
		return face.Failf(face.Usage, "cd: unknown level %q\n  remedy: list the levels with \"ls\"", target)
	case target == path && s.level != "":
		return face.Failf(face.Usage, "cd: level %s not found in %s; did you mean \"cd ../%s\"?", target, s.level, target)
	}
	if err := s.up(ctx); err != nil {
		return err
	}
	return s.enter(ctx, target)
}

// history tells what the cluster did. It needs no ssh and no logs of other nodes: the
// transitions are kept.
func (s *Shell) history(ctx context.Context, words []string) error {
	p := &historyLevel{of: s.Client(), zone: s.Now().Location(), show: s.Printf}
	if known, err := p.run(ctx, words); known {
		return err
	}
	return s.Execute(ctx, append([]string{"history"}, words...))
}

// enter goes into a level.
func (s *Shell) enter(ctx context.Context, level string) error {
	if level == "configure" {
		root, err := s.CIB(ctx)
		if err != nil {
			return err
		}
		s.pending = s.newSession(root)
		s.pending.Force = s.force
	}
	s.level = level
	return nil
}

// up leaves a level. Changes of the configuration are committed; on a terminal
// the user is asked. If it is refused, the level is not left.
func (s *Shell) up(ctx context.Context) error {
	if s.pending != nil && s.pending.Changed() {
		wanted, err := true, error(nil)
		if s.terminal != nil && !s.force {
			wanted, err = s.ask("There are changes pending. Do you want to commit them")
		}
		if err == nil && wanted {
			err = s.commit(ctx)
		}
		if err != nil {
			return err
		}
	}
	s.level, s.pending = "", nil
	return nil
}
