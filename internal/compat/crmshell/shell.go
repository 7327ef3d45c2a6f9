// Package crmshell runs the crm shell: single commands, scripts and interactive sessions. The
// configuration language itself is in shell/crm.
package crmshell

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"os"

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
	var noCIB *face.NoCIB
	if errors.As(err, &missing) || errors.As(err, &noCIB) { // they would keep their own exit codes
		err = errors.New(face.Describe(err))
	}
	return &face.Failure{Code: face.Error, Err: err}
}

// Shell is one run of the shell.
type Shell struct {
	*session.Session
	level    string       // path of the current level; "" is the top
	pending  *crm.Session // of the configure level, nil outside of it
	terminal *terminal    // nil if commands do not come from one
	agents   *agentCache  // metadata of agents, for completion
	force    bool
	answerNo bool // -n
	failed   bool // a command failed; the exit code says so

	singleCommand                     bool // the command line has the only command
	systemPreferences, ownPreferences map[string]string
	temporaryShadow                   string
	status                            *editedStatus // of the cibstatus level; nil until it is used
	past                              historyFilter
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
		s.Printf("crm 5.0.0\n") // nothing else: programs take the last word or number for the version
		return nil
	}
	if o.help {
		return s.help(ctx, "", nil)
	}
	if err := s.applyOptions(ctx, o); err != nil {
		return err
	}
	defer s.dropTemporaryShadow()
	words, line := s.readCommand(args)
	path, command := descend("", words)
	if len(command) > 0 && o.file != "" {
		return face.Failf(face.Usage, "crm: -f cannot be combined with a command\n  remedy: add the command to the file")
	}
	if s.singleCommand = len(command) > 0; s.singleCommand {
		return s.finish(ctx, s.do(ctx, words, line))
	}
	if err := s.enter(ctx, path); err != nil {
		return err
	}
	if o.file != "" && o.file != "-" {
		text, err := s.Input(o.file)
		if err != nil {
			return err
		}
		return s.script(ctx, bytes.NewReader(text))
	}
	if in := s.terminalInput(); in != nil && o.file == "" {
		return s.interactive(ctx, in)
	}
	in := bufio.NewReader(s.Stdin)
	if _, err := in.Peek(1); err != nil && path == "history" {
		return s.history(ctx, nil)
	}
	return s.script(ctx, in)
}

// terminalInput returns standard input if a user at a terminal can answer, or else nil.
func (s *Shell) terminalInput() *os.File {
	if in, ok := s.Stdin.(*os.File); ok && s.Terminal && term.IsTerminal(int(in.Fd())) {
		return in
	}
	return nil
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
