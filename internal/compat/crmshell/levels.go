package crmshell

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/shell/crm"
)

// levels are the levels of the crm shell.
func levels() []string {
	return []string{"configure", "resource", "node", "status", "cib", "ra", "site", "cluster"}
}

// command carries out a command of a level, if its arguments fit one of its forms.
func (s *Shell) command(ctx context.Context, level string, words []string) error {
	if words[0] == "help" {
		return s.help(level, words[1:])
	}
	var names, usages []string
	var mismatch error
	for _, c := range allForms() {
		if c.level != level {
			continue
		}
		if names = append(names, c.names()...); !slices.Contains(c.names(), words[0]) {
			continue
		}
		args, err := crm.Match(c.usage, words[1:])
		if err == nil {
			return s.runForm(ctx, c, args)
		}
		usages, mismatch = append(usages, c.usageAs(words[0])), err
	}
	switch near := cib.Nearest(words[0], append(names, levels()...)); {
	case len(usages) == 1:
		return face.Failf(face.Usage, "%s: %v\n  usage: %s", words[0], mismatch, usages[0])
	case len(usages) > 1:
		return face.Failf(face.Usage, "%s: invalid arguments\n  usage: %s", words[0], strings.Join(usages, "\n         "))
	case near != "":
		return face.Failf(face.Usage, "unknown command %q at this level; did you mean %q?", words[0], near)
	}
	return face.Failf(face.Usage, "unknown command %q at this level\n  remedy: list the commands with \"help\"", words[0])
}

// matchUsage refuses words that do not fit the only form of a command.
func matchUsage(usage string, words []string) error {
	if _, err := crm.Match(usage, words[1:]); err != nil {
		return face.Failf(face.Usage, "%s: %v\n  usage: %s", words[0], err, usage)
	}
	return nil
}

// runForm carries out one form of a command, and waits for the cluster if -w was given.
func (s *Shell) runForm(ctx context.Context, c form, args crm.Arguments) error {
	var err error
	if c.run != nil {
		err = c.run(s, ctx, args)
	} else {
		err = s.runTool(ctx, c.expand(args)...)
	}
	if err != nil || s.CIBFile() != "" {
		return err
	}
	if err := s.Settle(ctx); c.level != "cluster" || !errors.Is(err, client.ErrNoDaemon) { // it may have stopped this node
		return err
	}
	return nil
}

// runTool runs one of Pacemaker's tools, which reports its own errors.
func (s *Shell) runTool(ctx context.Context, argv ...string) error {
	env := *s.Env
	env.Name = argv[0]
	if code := s.Program.Tool(argv[0])(ctx, &env, argv[1:]); code != face.OK {
		s.failed = true
		return face.Silent(code)
	}
	return nil
}

// use makes a shadow copy the configuration that all commands work on.
func (s *Shell) use(args []string) error {
	name := ""
	if len(args) > 0 && args[0] != "live" {
		name = args[0]
		if _, err := face.ReadCIB(face.ShadowFile(s.Getenv, name)); err != nil {
			return face.Failf(face.NoSuch, "shadow CIB %q not found\n  remedy: create it with \"cib new %s\"", name, name)
		}
	}
	env := *s.Env
	old := s.Getenv
	env.Getenv = func(v string) string {
		if v == "CIB_shadow" {
			return name
		}
		return old(v)
	}
	s.Session = &session.Session{Env: &env, Program: s.Program, Wait: s.Wait, Timeout: s.Timeout}
	return nil
}

// help lists the commands of a level, or one of them.
func (s *Shell) help(level string, names []string) error {
	if level == "" && len(names) == 0 {
		s.Printf("Levels: %s\n\n", strings.Join(levels(), " "))
	}
	found := false
	for _, c := range allForms() {
		for _, name := range c.names() {
			if c.level == level && (len(names) == 0 || slices.Contains(names, name)) {
				s.Printf("  %s\n", c.usageAs(name))
				found = true
			}
		}
	}
	if len(names) > 0 && !found {
		return face.Failf(face.Usage, "no help for %s at this level\n  remedy: list the commands with \"help\"", strings.Join(names, " "))
	}
	if len(names) == 0 {
		s.Printf("  help [COMMAND]\n  ls\n  cd [..|../LEVEL]\n  up\n  quit\n")
	}
	return nil
}

// list lists the levels and commands that can be reached from here.
func (s *Shell) list() {
	var out []string
	if s.level == "configure" {
		out = s.pending.Complete("")
	} else {
		out = tidy(s.words(context.Background(), s.level, nil), "")
	}
	width := 80
	if s.terminal != nil {
		width = s.terminal.width()
	}
	s.Printf("%s", columns(out, width))
}
